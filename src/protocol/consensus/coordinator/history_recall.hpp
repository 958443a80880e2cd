// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "protocol/consensus/coordinator/history_walk.hpp"

namespace rollcall::consensus {

/// Brings old changes back into memory for readers that resume. All readers share the pages.
///
/// Limits: the pages are dropped after Timing::history_linger without a reader, or when
///         history_bytes_max of newer changes have been added to them.
class HistoryRecall {
 public:
  /// As Agreement::recall(). advance() must follow.
  void add(RequestToken token, registry::HistorySearch search, Instant until, const Moment& moment);
  void on_reply(const HistoryReply& reply);
  /// The registry has given up its oldest page.
  void on_archived(const registry::HistoryPage& page);
  /// The registry's history no longer continues the pages.
  void on_reset(const Moment& moment);
  /// Answers the readers that can be answered, and fetches for the others.
  void advance(HistorySources& sources, const Moment& moment);

  /// Newest first.
  [[nodiscard]] std::span<const registry::History> pages() const { return pages_; }
  [[nodiscard]] Instant next_deadline() const;

 private:
  struct Reader {
    RequestToken token{};
    registry::HistorySearch search;
    Instant until{};
  };

  void drop_pages();

  std::vector<Reader> readers_;
  std::optional<HistoryWalk> walk_;
  std::vector<registry::History> pages_;
  std::size_t added_bytes_ = 0;  // by on_archived()
  Instant due_ = never;          // a reader's time ends, or that of the pages
};

}  // namespace rollcall::consensus

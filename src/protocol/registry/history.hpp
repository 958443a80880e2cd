// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "base/shared_bytes.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/types.hpp"

namespace rollcall::registry {

/// All changes of clients' groups whose log index is above `after` and at most `upto`.
struct HistoryPage {
  std::uint64_t after = 0;
  std::uint64_t upto = 0;
  std::size_t views = 0;
  SharedBytes deltas;  // encoded as in a snapshot, oldest first

  [[nodiscard]] bool has(std::uint64_t index) const { return after < index && index <= upto; }
};

/// Looks for the views of a group from `wanted` down to `after` + 1, in ever older histories.
struct HistorySearch {
  std::string group;
  std::uint64_t after = 0;
  std::uint64_t wanted = 0;
  bool has_gap = false;  // an older view came before the wanted one

  [[nodiscard]] bool is_over() const { return has_gap || wanted <= after; }
};

/// The latest views of some groups, as encoded deltas in one buffer, for readers that resume.
///
/// Order:  that of the log. What is forgotten is always the oldest.
/// Limits: views_max deltas and bytes_max of content_bytes(); at least the latest delta is kept.
class History {
 public:
  struct Limits {
    std::size_t views_max = 0;
    std::size_t bytes_max = 0;
  };
  static constexpr Limits of_cluster{cluster_history_views_max, cluster_history_bytes_max};
  static constexpr Limits of_clients{history_views_max, history_bytes_max};

  explicit History(Limits limits) : limits_(limits) {}
  /// Reads a page's deltas up to a log index. Returns nothing if they are invalid or there are
  /// none.
  static std::optional<History> read(Bytes deltas, std::uint64_t upto);

  void append(const ViewDelta& delta);
  /// Readers that resume begin with the present views.
  void clear() { *this = History(limits_); }

  /// Advances the search, and adds what it finds to `found`, newest first. Those bytes are valid
  /// until this history changes.
  void search(HistorySearch& search, std::vector<Bytes>& found) const;

  /// The newest changes up to a log index: `bytes` of them, rounded up to whole commands.
  [[nodiscard]] HistoryPage page_before(std::uint64_t upto, std::size_t bytes) const;
  /// Removes the oldest `bytes`, rounded up to whole commands, if as many remain.
  std::optional<HistoryPage> take_oldest(std::size_t bytes);

  [[nodiscard]] std::size_t size() const { return entries_.size(); }
  /// All deltas, oldest first.
  [[nodiscard]] Bytes encoded() const { return between(0, size()); }
  /// The log index before the oldest delta. There must be one.
  [[nodiscard]] std::uint64_t begins_after() const { return entries_.front().index - 1; }
  [[nodiscard]] bool has_promotion() const;

 private:
  struct Entry {
    std::uint64_t offset = 0;  // counts the bytes that were dropped, too
    std::uint64_t index = 0;
    std::uint32_t content_bytes = 0;
    std::uint16_t group_hash = 0;
    bool is_promotion = false;
  };

  /// The entries from position `first` to before `end`.
  [[nodiscard]] Bytes between(std::size_t first, std::size_t end) const;
  [[nodiscard]] bool splits_command(std::size_t position) const;
  void forget_oldest(std::size_t count);

  Limits limits_;
  ByteVector buffer_;
  std::uint64_t dropped_bytes_ = 0;  // from the front of the buffer
  std::deque<Entry> entries_;
  std::size_t content_bytes_ = 0;
};

/// For bytes that History::search() has found.
ViewDelta decode_delta(Bytes delta);

}  // namespace rollcall::registry

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "protocol/consensus/coordinator/cluster_picture.hpp"
#include "protocol/consensus/coordinator/history_recall.hpp"

namespace rollcall::consensus {

/// Keeps the registry's history short. Voters store its older pages on their disks and serve them;
/// other members drop them. A new voter copies the pages that it lacks from the others.
///
/// Nothing is moved out of the registry without voters, as with etcd.
class HistoryArchive {
 public:
  explicit HistoryArchive(const AgreementConfig& config)
      : page_bytes_(config.history_page_bytes),
        sources_{.self = config.self, .last_token = first_number(config)} {}

  /// Returns true if that is news. Then on_picture() must follow.
  bool on_status(const LogStatus& status);
  void on_picture(const ClusterPicture& picture, const Moment& moment);
  /// After each change of the history or the picture.
  void shorten(registry::History& history, const Moment& moment);
  /// The registry was replaced or renumbered.
  void on_reset(const Moment& moment);

  void recall(RequestToken token, registry::HistorySearch search, Instant until,
              const Moment& moment);
  void on_request(const std::string& from, const HistoryRequest& request,
                  const Moment& moment) const;
  void on_reply(const std::string& from, const HistoryReply& reply, const Moment& moment);
  void on_deadline(const Moment& moment);

  [[nodiscard]] Instant next_deadline() const;
  [[nodiscard]] std::span<const registry::History> recalled() const { return recall_.pages(); }

 private:
  /// A history that is shorter than a page has never been shortened.
  [[nodiscard]] bool may_have_older(const Moment& moment) const {
    return moment.registry.history().encoded().size() >= page_bytes_;
  }
  void restart_backfill(const Moment& moment);
  void advance_backfill(const Moment& moment);

  std::size_t page_bytes_;
  HistorySources sources_;
  std::vector<std::string> voters_;
  std::vector<std::string> former_voters_;  // their heirs may still need their pages
  bool is_learner_ = false;
  bool stores_ = false;  // as a voter or a learner
  HistoryRecall recall_;
  std::optional<HistoryWalk> backfill_;
  Instant backfill_again_ = never;
};

}  // namespace rollcall::consensus

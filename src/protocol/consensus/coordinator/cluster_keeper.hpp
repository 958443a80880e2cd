// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "protocol/consensus/coordinator/agreement_parts.hpp"
#include "protocol/consensus/coordinator/cluster_picture.hpp"
#include "protocol/consensus/frames.hpp"
#include "protocol/registry/cut_detector.hpp"

namespace rollcall::consensus {

/// Maintains the group `cluster` on the leader: members that join, leave, or are settled on by the
/// cut detector, one change at a time.
///
/// A change that is refused or gets no answer is not repeated as it was. A new one is made from the
/// current state; if the first was committed after all, the second has nothing left to do.
///
/// Limits:  change_bytes_max for each change; members that do not fit follow in the next one.
/// Threads: none; the caller serialises calls.
class ClusterKeeper {
 public:
  static constexpr std::size_t change_bytes_max = std::size_t{512} << 10U;
  static constexpr std::size_t change_entries_max = 8192;

  /// Reports that arrive before this member knows that it leads are kept for this many observers:
  /// followers learn of a new leader before it may act as one.
  static constexpr std::size_t early_reports_max = 256;

  explicit ClusterKeeper(const AgreementConfig& config);

  void on_leading(const ClusterPicture& picture, const Moment& moment);
  void on_following();
  /// The picture changed, by peers or time.
  void on_picture(const ClusterPicture& picture, const Moment& moment);
  /// The agreed view changed; before on_picture().
  void on_view(const Moment& moment);
  void on_report(const std::string& observer, const CutReport& report,
                 const ClusterPicture& picture, const Moment& moment);
  /// A command of nobody's session was seen committed; after on_view() and on_picture().
  void on_committed(Bytes command, const ClusterPicture& picture, const Moment& moment);
  void on_refused(const ProposalRefused& refused, const Moment& moment);
  void on_deadline(const ClusterPicture& picture, const Moment& moment);

  [[nodiscard]] Instant next_deadline() const;
  /// A sentence that names members that cannot join; empty if there are none.
  [[nodiscard]] const std::string& trouble() const { return trouble_; }
  void check_invariants() const;

 private:
  struct UnderWay {
    ProposalToken token{};
    ByteVector command;
    std::vector<registry::MemberSpec> joined;
    Instant again{};
  };

  void keep_early(const std::string& observer, const CutReport& report, const Moment& moment);
  void take_up(const std::string& observer, const CutReport& report, Instant now);
  /// Proposes what there is to change, if anything is due.
  void act(const ClusterPicture& picture, const Moment& moment);
  void note_joining(const ClusterPicture& picture, const Moment& moment);
  [[nodiscard]] registry::ChangeCluster next_change(const ClusterPicture& picture,
                                                    const Moment& moment);
  void propose(registry::ChangeCluster change, const Moment& moment);
  void hear(const ClusterPicture& picture, Instant now);
  void give_up(Instant again);

  Duration silence_;
  registry::CutDetector cut_;
  /// The members that each observer reported last.
  std::map<std::string, std::vector<std::string>> reported_;
  struct Early {
    CutReport report;
    Instant when{};
  };
  std::map<std::string, Early> early_;
  bool is_leading_ = false;
  std::uint64_t last_attempt_ = 0;
  std::optional<UnderWay> under_way_;
  Instant not_before_ = Instant::min();
  Duration retry_{};
  std::vector<registry::MemberSpec> joining_;  // who may join, as it is known now
  Instant joining_since_ = never;
  Instant joins_not_before_ = Instant::min();
  Instant heard_{};  // when the picture was last given to the cut detector
  Instant act_at_ = never;
  std::string trouble_;
};

}  // namespace rollcall::consensus

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "protocol/consensus/frames.hpp"
#include "protocol/consensus/log.hpp"
#include "protocol/registry/group.hpp"
#include "protocol/registry/types.hpp"

namespace rollcall::consensus {

/// Compares what this member's failure detector knows with the agreed view of the cluster: which
/// members are in the view but should not be, and the reverse.
///
/// A member of the view that the detector does not know, or only knows in an earlier life, counts
/// as failed after `absent_after`. Otherwise a member that died while all others were away would
/// stay in the view forever.
///
/// Limits:  O(peers + members) for a change of either.
/// Threads: none; the caller serialises calls.
class ClusterPicture {
 public:
  using Named = CutReport::Failed;

  ClusterPicture(std::string self, Duration absent_after)
      : self_(std::move(self)),
        absent_after_(absent_after) {}

  void set_peers(const Peers& peers, Instant now);
  void set_view(const registry::Group& cluster, Instant now);
  /// Looks again who has been absent for long enough.
  void on_deadline(Instant now);
  [[nodiscard]] Instant next_deadline() const { return next_absent_; }

  // --- by name; the lives are those of the view ---
  [[nodiscard]] const std::vector<Named>& failed() const { return failed_; }
  [[nodiscard]] const std::vector<Named>& left() const { return left_; }
  /// In the view, and alive as far as this member knows. Names' hashes in the same order.
  [[nodiscard]] const std::vector<std::string_view>& alive() const { return alive_; }
  [[nodiscard]] const std::vector<std::uint64_t>& alive_hashes() const { return alive_hashes_; }
  /// Alive or suspect, and not in the view with this life, address and zone.
  [[nodiscard]] const std::vector<registry::MemberSpec>& joining() const { return joining_; }

  [[nodiscard]] const Peers& peers() const { return peers_; }
  /// Null if the failure detector does not know it.
  [[nodiscard]] const Peer* peer(std::string_view name) const;
  /// Of this member itself; null: not told yet, or it is leaving.
  [[nodiscard]] const Life* own_life() const { return own_life_ ? &*own_life_ : nullptr; }
  /// Sentences that name the members whose details keep them out of the view; empty if there are
  /// none.
  [[nodiscard]] const std::string& trouble() const { return trouble_; }
  void check_invariants() const;

 private:
  /// Only its name, life, address and zone count. It is the detector's own Peer while they agree.
  using InView = std::shared_ptr<const Peer>;

  void compare(Instant now);
  void compare_both(const Peer& member, const Peer& known, Instant now);
  void on_absent(const Peer& member, Instant now);
  void join_or_say_why_not(const Peer& known);

  std::string self_;
  Duration absent_after_;
  Peers peers_;
  std::vector<InView> view_;  // by name
  std::map<std::string, Instant> absent_since_;
  Instant next_absent_ = never;

  std::vector<Named> failed_;
  std::vector<Named> left_;
  std::vector<std::string_view> alive_;  // into view_
  std::vector<std::uint64_t> alive_hashes_;
  std::vector<registry::MemberSpec> joining_;
  std::optional<Life> own_life_;
  std::string trouble_;
};

}  // namespace rollcall::consensus

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "protocol/gossip/membership/lineage.hpp"
#include "protocol/member/extension.hpp"

namespace rollcall::member {

/// Gives the node's gossip::Lineage the id of the log that this member follows. It advertises and
/// stores that id, and warns of other clusters.
class LineageKeeper final : public Extension {
 public:
  /// Another cluster is reported when it has been heard for this long, and then at this interval.
  static constexpr Duration report_after = std::chrono::seconds(3);
  static constexpr Duration report_interval = std::chrono::minutes(10);
  /// A member that is alone for this long forgets a cluster whose log it has never followed.
  static constexpr Duration unconfirmed_time = std::chrono::seconds(10);

  /// `saved` is what the data directory has.
  LineageKeeper(Context& context, gossip::Lineage& lineage, std::string saved, bool has_log);

  bool on_command(CommandId id, const Command& command) override;
  void after_input(std::span<const gossip::Slot> changed) override;
  [[nodiscard]] Instant next_deadline() const override;

  [[nodiscard]] const gossip::ClusterClaim& own() const { return lineage_.own(); }
  /// The cluster that this member would go over to if its log allowed that; nobody: none.
  [[nodiscard]] LifeId other_cluster() const;
  /// The clusters that it stays apart from.
  [[nodiscard]] std::vector<gossip::OtherCluster> reported() const;

 private:
  void follow_successor_without_log();
  void forget_if_unconfirmed();
  void advertise();
  void report();

  gossip::Lineage& lineage_;
  gossip::ClusterClaim advertised_;
  std::string saved_;
  bool has_log_;
  /// The id comes from a log or from the data directory, and not only from another member's record.
  bool is_confirmed_;
  bool is_saved_ = false;  // saved_ has been compared with the confirmed id
  Instant forget_at_ = never;
  Instant next_report_{};
  LifeId last_reported_;
};

/// The log that a member stores, by its tags; nobody if it stores none.
LifeId stored_log_in(Bytes tags);

}  // namespace rollcall::member

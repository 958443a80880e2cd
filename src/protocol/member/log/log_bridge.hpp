// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "protocol/member/extension.hpp"
#include "protocol/member/log/agent_peers.hpp"
#include "protocol/member/log/lineage_keeper.hpp"

namespace rollcall::member {

/// How long to wait between two copies of the member list: longer in a larger cluster, and on a
/// busier machine. One change is thus passed on at once, and a thousand joins cost few copies.
Duration copy_interval(Duration time_per_member, const gossip::Node& node);

/// Between gossip and the replicated log: the members go one way, and this member's Advertisement
/// goes the other. It also keeps rollcall's own tags when a user sets the rest.
class LogBridge final : public Extension {
 public:
  /// Without a log, no PublishPeers is ever asked for.
  LogBridge(Context& context, const LineageKeeper& lineage, bool has_log);

  bool on_command(CommandId id, const Command& command) override;
  void after_input(std::span<const gossip::Slot> changed) override;
  [[nodiscard]] Instant next_deadline() const override { return std::min(due_, refresh_at_); }

 private:
  void advertise(const Advertisement& advertisement);
  void anticipate_log();
  void follow_batches(bool has_batches);
  void measure_distances();
  void follow_outdated();
  void note_changes(std::span<const gossip::Slot> changed);
  void set_tags(CommandId id, Tags tags);

  const LineageKeeper& lineage_;
  bool has_log_;
  std::pair<LifeId, LifeId> clusters_;  // its own, and the one that it could go over to
  consensus::LogId persisted_log_;
  std::optional<Advertisement> advertised_;
  bool anticipates_log_ = false;
  AgentPeers peers_;
  bool are_peers_new_ = false;
  bool is_cut_off_ = false;
  bool lacks_seeds_ = false;
  std::vector<std::string> outdated_;  // as in consensus::Peer
  /// It has joined, or has found nobody to join.
  bool has_looked_ = false;
  Instant published_{};
  Instant due_ = never;
  bool has_batches_ = false;
  bool knows_log_ = false;
  bool may_create_log_ = false;
  Instant refresh_at_ = never;
  Instant measure_at_{};
  // Of the changes that are not published yet.
  bool has_any_ended_ = false;
  Instant first_change_ = never;
  Instant last_change_{};
};

}  // namespace rollcall::member

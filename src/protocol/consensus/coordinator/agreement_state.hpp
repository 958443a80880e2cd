// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "protocol/consensus/coordinator/agreement.hpp"
#include "protocol/consensus/coordinator/agreement_parts.hpp"
#include "protocol/consensus/coordinator/check_duty.hpp"
#include "protocol/consensus/coordinator/cluster_keeper.hpp"
#include "protocol/consensus/coordinator/cluster_picture.hpp"
#include "protocol/consensus/coordinator/evictions.hpp"
#include "protocol/consensus/coordinator/failure_reports.hpp"
#include "protocol/consensus/coordinator/heartbeats.hpp"
#include "protocol/consensus/coordinator/history_archive.hpp"
#include "protocol/consensus/coordinator/reads.hpp"
#include "protocol/consensus/coordinator/requests.hpp"
#include "protocol/consensus/coordinator/shard_keeper.hpp"
#include "protocol/consensus/coordinator/version_keeper.hpp"

namespace rollcall::consensus {

/// The registry and the parts around it; who is told what when.
class Agreement::State {
 public:
  State(const AgreementConfig& config, Instant now);

  // --- the log's words (agreement_log.cpp) ---
  void on(Committed& committed, AgreementEffects& effects);
  void on(Restored& restored, AgreementEffects& effects);
  void on(const ReadReady& ready, AgreementEffects& effects);
  void on(const ReadFailed& failed, AgreementEffects& effects);
  void on(const ProposalRefused& refused, AgreementEffects& effects);
  void on(Leadership& next, AgreementEffects& effects);
  void on(const Ended& ended, AgreementEffects& effects);
  void on_status(const LogStatus& status, AgreementEffects& effects);

  // --- the other members' ---
  void on_peers(const Peers& peers, AgreementEffects& effects);
  void on_frame(const std::string& from, const Frame& frame, AgreementEffects& effects);

  // --- the clients' ---
  void on_check_failed(const registry::LeaseName& lease, AgreementEffects& effects);
  void submit(RequestToken token, registry::Action action, Instant until,
              AgreementEffects& effects);
  void read(RequestToken token, Instant until, AgreementEffects& effects);
  void recall(RequestToken token, const std::string& group, std::uint64_t after, Instant until,
              AgreementEffects& effects);
  void heartbeat(RequestToken token, registry::MemberName member, Instant until,
                 AgreementEffects& effects);

  void on_deadline(AgreementEffects& effects);
  [[nodiscard]] Instant next_deadline() const;

  /// With every input; must not decrease. A pause that it shows does not count against any lease.
  void set_now(Instant now);
  void set_wall_clock(Instant now, WallTime wall_time) {
    wall_offset_ = wall_time.time_since_epoch() - now.time_since_epoch();
  }
  [[nodiscard]] WallTime wall_time(Instant at) const {
    return WallTime(at.time_since_epoch() + wall_offset_);
  }
  [[nodiscard]] const registry::Registry& registry() const { return registry_; }
  [[nodiscard]] Instant writes_wait_since() const { return requests_.waiting_since(); }
  [[nodiscard]] Instant renewals_wait_since() const { return heartbeats_.waiting_since(); }
  [[nodiscard]] Instant stopped_at() const { return stopped_at_; }
  [[nodiscard]] std::size_t leases() const { return evictions_.keeper().size(); }
  [[nodiscard]] const Leadership& leadership() const { return leadership_; }
  [[nodiscard]] std::string trouble() const;
  [[nodiscard]] const ClusterPicture& picture() const { return picture_; }
  [[nodiscard]] const HistoryArchive& archive() const { return archive_; }
  [[nodiscard]] const ShardKeeper& shards() const { return shards_; }
  void check_invariants() const;

 private:
  [[nodiscard]] bool has_stopped() const { return stopped_at_ != never; }
  [[nodiscard]] bool leads() const { return leadership_.is_leading && !has_stopped(); }
  Moment at(AgreementEffects& effects) const {
    return {.now = now_,
            .registry = registry_,
            .leadership = leadership_,
            .is_leading = leads(),
            .effects = effects,
            .wall_time = wall_time(now_)};
  }
  void stop(std::string why, AgreementEffects& effects);
  void begin_anew(const Moment& moment);
  void begin_duties(const Moment& moment);
  void end_duties();
  void on_cluster_view(const Moment& moment);
  void on_picture(const Moment& moment);
  void update_archive(const Moment& moment);
  void send_report(const Moment& moment);
  void tell_if_removed(const Moment& moment);
  [[nodiscard]] const Life* later_life(const Life& own) const;
  [[nodiscard]] registry::ChangeCluster removal_from_cluster(const registry::Member& member) const;
  void tell_first_view(const Moment& moment);
  [[nodiscard]] bool is_failed_check(const std::string& from,
                                     const registry::LeaseName& lease) const;

  std::string self_;
  LifeId cluster_;
  Instant now_;
  Duration wall_offset_{};
  registry::Registry registry_;
  std::uint64_t applied_ = 0;
  Leadership leadership_;
  bool has_first_view_ = false;
  Instant stopped_at_ = never;  // nothing has been applied since
  std::string trouble_;         // why it has stopped
  std::optional<Life> told_;

  Requests requests_;
  Reads reads_;
  LeaseHeartbeats heartbeats_;
  Evictions evictions_;
  ClusterPicture picture_;
  FailureReports reports_;
  ClusterKeeper keeper_;
  CheckDuty checks_;
  HistoryArchive archive_;
  ShardKeeper shards_;
  VersionKeeper version_;
};

}  // namespace rollcall::consensus

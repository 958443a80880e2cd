// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/api/json.hpp"
#include "client/api/types/settings.hpp"
#include "rollcall/agent.hpp"
#include "rollcall/counters.hpp"
#include "rollcall/error.hpp"
#include "rollcall/groups.hpp"
#include "rollcall/phase.hpp"

namespace rollcall {

BOOST_DESCRIBE_ENUM(Phase, starting, joining, alone, joined, leaving, left, conflict, aside);
BOOST_DESCRIBE_ENUM(JoinStage, none, saved_peers, seeds, hosts_file, lan, waiting);
BOOST_DESCRIBE_STRUCT(FieldProblem, (), (field, message));
BOOST_DESCRIBE_STRUCT(OtherCluster, (), (id, member, address, is_copy));
BOOST_DESCRIBE_STRUCT(LimitUsage, (), (name, used, limit));
BOOST_DESCRIBE_STRUCT(AgreementStatus::GivenUp, (), (log, successor, file));
BOOST_DESCRIBE_STRUCT(AgreementStatus, (),
                      (role, term, leader, log, commit, applied, voters, learners, stale_for,
                       trouble, voters_wanted, voters_in_memory, unready, voters_lack, given_up,
                       voters_without_data, fork, stuck_learners, limits, cannot_apply,
                       outdated_absent, registry_version));

}  // namespace rollcall

/// The state of the agent itself, and its errors.
namespace rollcall::api {

ROLLCALL_API_FIELD(AgreementStatus::stale_for, .name = "stale_ms");
ROLLCALL_API_FIELD(AgreementStatus::voters_without_data, .if_default = Default::omitted);
ROLLCALL_API_FIELD(AgreementStatus::limits, .if_default = Default::omitted);
ROLLCALL_API_FIELD(AgreementStatus::cannot_apply, .if_default = Default::omitted);
ROLLCALL_API_FIELD(AgreementStatus::outdated_absent, .if_default = Default::omitted);
ROLLCALL_API_FIELD(AgreementStatus::registry_version,
                   .help = "7, or 6 until all members have release 0.5.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(AgreementStatus::fork, .if_default = Default::omitted);
ROLLCALL_API_FIELD(AgreementStatus::stuck_learners, .if_default = Default::omitted);

struct Counters {
  ROLLCALL_COUNTERS(ROLLCALL_COUNTER_FIELD)
};
#define ROLLCALL_COUNTER_NAME(name, metric, text) name,
#define ROLLCALL_COUNTER_HELP(name, metric, text) \
  ROLLCALL_API_FIELD(Counters::name, .help = (text));
BOOST_DESCRIBE_STRUCT(Counters, (), (ROLLCALL_COUNTERS(ROLLCALL_COUNTER_NAME)));
ROLLCALL_COUNTERS(ROLLCALL_COUNTER_HELP)
#undef ROLLCALL_COUNTER_NAME
#undef ROLLCALL_COUNTER_HELP

struct ProtocolVersions {
  unsigned speaks = 0;
  unsigned cluster = 0;
};
BOOST_DESCRIBE_STRUCT(ProtocolVersions, (), (speaks, cluster));

struct Security {
  bool sealed = false;
  bool accepts_open = false;
  std::string identities = {};
  std::string http = {};
  bool tokens = false;
  std::optional<std::vector<std::string>> without_identity = {};
};
BOOST_DESCRIBE_STRUCT(Security, (),
                      (sealed, accepts_open, identities, http, tokens, without_identity));
ROLLCALL_API_FIELD(Security::identities, .help = "none, accepted or required.");
ROLLCALL_API_FIELD(Security::http, .help = "plain or tls.");
ROLLCALL_API_FIELD(Security::without_identity, .if_default = Default::omitted);

struct MemberCounts {
  std::uint64_t alive = 0;
  std::uint64_t suspect = 0;
  std::uint64_t failed = 0;
  std::uint64_t left = 0;
};
BOOST_DESCRIBE_STRUCT(MemberCounts, (), (alive, suspect, failed, left));

struct LostLease {
  WallTime time = {};
  std::string group = {};
  std::string id = {};
  std::string reason = {};
  std::string agent = {};
  std::string token_name = {};
};
BOOST_DESCRIBE_STRUCT(LostLease, (), (time, group, id, reason, agent, token_name));
ROLLCALL_API_FIELD(LostLease::agent, .if_default = Default::omitted);
ROLLCALL_API_FIELD(LostLease::token_name, .if_default = Default::omitted);

struct Agreement {
  std::string engine = "off";
  std::optional<AgreementStatus> state = {};
  Entries<std::uint64_t> leases_lost = {};
  std::vector<LostLease> recent_losses = {};
};
BOOST_DESCRIBE_STRUCT(Agreement, (), (engine, state, leases_lost, recent_losses));
ROLLCALL_API_FIELD(Agreement::leases_lost, .help = "By reason, since this agent started.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(Agreement::recent_losses, .help = "At most 16, the latest first.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(Agreement::engine,
                   .help = "raft or etcd; or off, and then there are no other fields.");
ROLLCALL_API_FIELD(Agreement::state, .is_flat = true);

struct Status {
  std::string cluster = {};
  std::string cluster_id = {};
  std::string name = {};
  std::string id = {};
  std::string address = {};
  std::string version = {};
  std::string commit = {};
  ProtocolVersions protocol = {};
  Security security = {};
  Phase phase = {};
  JoinStage join_stage = {};
  bool shut_out = false;
  bool seeds_disagree = false;
  std::vector<OtherCluster> other_clusters = {};
  bool risks_second_log = false;
  double uptime_s = 0;
  unsigned health = 0;
  Duration loop_lag_ms = {};
  std::string transport = {};
  std::uint64_t links = 0;
  std::uint64_t udp_unreachable = 0;
  std::string address_trouble = {};
  std::string reload_trouble = {};
  std::vector<std::string> skipped_files = {};
  Duration probe_interval_ms = {};
  std::uint64_t event_index = 0;
  std::uint64_t faults = 0;
  std::uint64_t descriptors_max = 0;
  std::vector<LimitUsage> limits = {};
  MemberCounts members = {};
  Entries<std::uint64_t> join_tries = {};
  Agreement agreement = {};
  Counters counters = {};
};
BOOST_DESCRIBE_STRUCT(Status, (),
                      (cluster, cluster_id, name, id, address, version, commit, protocol, security,
                       phase, join_stage, shut_out, seeds_disagree, other_clusters,
                       risks_second_log, uptime_s, health, loop_lag_ms, transport, links,
                       udp_unreachable, address_trouble, reload_trouble, skipped_files,
                       probe_interval_ms, event_index, faults, descriptors_max, limits, members,
                       join_tries, agreement, counters));
ROLLCALL_API_FIELD(Status::cluster_id,
                   .help = "Drawn when the cluster was founded, restored or recovered.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(Status::seeds_disagree,
                   .help = "The seeds belong to different clusters, so this member joins none.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(Status::other_clusters,
                   .help = "Clusters with the same name that were met in the last minute.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(Status::commit, .help = "The commit that the agent was built from.");
ROLLCALL_API_FIELD(Status::join_tries, .help = "How often each stage of joining has begun.");
ROLLCALL_API_FIELD(Status::reload_trouble, .if_default = Default::omitted);
ROLLCALL_API_FIELD(Status::skipped_files,
                   .help = "Service files that are not loaded, each with the reason.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(Status::limits, .help = "The use of this agent's own limits.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(Status::counters, .is_flat = true);

struct Ready {
  std::string status = {};
  std::optional<Phase> phase = {};
};
BOOST_DESCRIBE_STRUCT(Ready, (), (status, phase));
ROLLCALL_API_FIELD(Ready::phase, .if_default = Default::omitted);

struct Session {
  bool tokens = false;
  std::optional<std::string> role = {};
};
BOOST_DESCRIBE_STRUCT(Session, (), (tokens, role));

struct ErrorDetail {
  std::string code = {};
  std::string message = {};
  std::optional<std::string> field = {};
  std::vector<FieldProblem> problems = {};
};
BOOST_DESCRIBE_STRUCT(ErrorDetail, (), (code, message, field, problems));
ROLLCALL_API_FIELD(ErrorDetail::code, .help = "Kebab-case, and stable.");
ROLLCALL_API_FIELD(ErrorDetail::field, .if_default = Default::omitted);
ROLLCALL_API_FIELD(ErrorDetail::problems, .if_default = Default::omitted);

struct Error {
  ErrorDetail error = {};
  /// With version-mismatch.
  std::optional<SettingsStamp> in_force = {};
  std::optional<Phase> phase = {};
};
BOOST_DESCRIBE_STRUCT(Error, (), (error, in_force, phase));
ROLLCALL_API_FIELD(Error::in_force, .is_flat = true);
ROLLCALL_API_FIELD(Error::phase, .if_default = Default::omitted);

}  // namespace rollcall::api

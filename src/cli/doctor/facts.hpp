// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "rollcall/agent.hpp"
#include "rollcall/groups.hpp"

/// What `rollcall doctor` has found out, before anybody judges it.
namespace rollcall::cli::doctor {

struct MemberFacts {
  std::string name;
  std::string address;
  std::string state = "alive";
  std::string version = {};
  bool is_short_lived = false;
};

/// How one member reaches another, as it says itself.
struct PathFacts {
  std::string member;
  /// It can open a connection to it.
  bool stream = true;
  /// Datagrams come from it.
  bool heard = true;
  std::string state = "alive";
  /// None of its full-size datagrams arrives.
  bool small_only = false;
};

/// What one member answered when it was asked for its paths.
struct OutlookFacts {
  std::string member;
  /// Why it did not answer; empty: it did.
  std::string trouble = {};
  std::vector<PathFacts> paths = {};
  /// How far the time in its answer was ahead of this machine's when the answer arrived.
  std::chrono::milliseconds clock_ahead{0};
  /// From the question to the answer. It read its clock at some moment in between.
  std::chrono::milliseconds answer_time{0};
};

struct VoterDistance {
  std::string from;
  std::string to;
  std::chrono::nanoseconds round_trip{};
};

/// A group with shards.
struct ShardFacts {
  std::string group;
  std::uint32_t shards = 0;
  std::uint32_t unowned = 0;
  std::uint32_t workers = 0;
  std::uint32_t draining = 0;
  std::uint32_t condemned = 0;
  /// The longest that a worker has been asked for shards without releasing one.
  std::chrono::nanoseconds stuck_for{};
};

struct LossFacts {
  std::string group;
  std::string reason;
  std::chrono::nanoseconds age{};
};

/// A running agent, by its own words.
struct AgentFacts {
  std::string name;
  std::string address;
  std::string version;
  std::string cluster = "default";
  /// Why it is not in its cluster; empty: it is.
  std::string not_member = {};
  /// As `rollcall status` shows it: "joined".
  std::string phase = {};
  /// Whom it was told to join (`join`).
  std::vector<std::string> seeds = {};
  /// Faults set on purpose.
  unsigned faults = 0;
  /// The others have another key, or ask for another identity.
  bool shut_out = false;
  /// Why it is in, but not ready; empty: it is.
  std::string not_ready = {};
  /// Why no member should be stopped now; empty: one may.
  std::string not_to_restart = {};
  /// Of the whole cluster: how many instances there are, how many do not pass, and some of those
  /// with their reasons.
  std::uint64_t instances = 0;
  std::uint64_t ailing = 0;
  std::vector<std::string> service_troubles = {};
  /// Why nothing can be decided; empty: it can.
  std::string undecided = {};

  bool sealed = false;
  bool accepts_open = false;
  bool has_key_file = false;
  std::vector<std::string> differing_key_files = {};
  /// Where its API listens, and how it is protected.
  std::string http = "127.0.0.1:7480";
  bool http_tls = false;
  bool http_asks = false;  // for a token or a certificate

  unsigned protocol_speaks = 0;
  unsigned protocol_cluster = 0;
  /// 0: it does not say.
  std::uint64_t descriptors_max = 0;
  std::vector<MemberFacts> members = {};
  std::vector<OutlookFacts> outlooks = {};
  /// Why members could not be asked at all; empty: they were.
  std::string outlook_trouble = {};
  bool risks_second_log = false;
  std::string address_trouble = {};
  std::string reload_trouble = {};
  std::vector<std::string> skipped_files = {};
  std::string transport = {};
  /// As in AgreementStatus.
  std::string fork = {};
  std::vector<std::string> voters_in_memory = {};
  std::string cluster_id = {};
  bool seeds_disagree = false;
  std::vector<OtherCluster> other_clusters = {};
  std::vector<std::string> stuck_learners = {};
  std::vector<std::string> cannot_apply = {};
  std::vector<std::string> outdated_absent = {};
  /// Its members still write the commands of the previous release.
  bool awaits_switch = false;
  std::vector<LimitUsage> limits = {};
  /// Zero if the agent does not say.
  std::chrono::nanoseconds election_timeout{};
  VoterDistance farthest_voters = {};
  std::vector<std::string> voters = {};
  std::vector<ShardFacts> shards = {};
  /// The latest lost leases, the latest first.
  std::vector<LossFacts> losses = {};
  /// Its own, unlike `limits`.
  std::vector<LimitUsage> agent_limits = {};
};

struct DirectoryFacts {
  std::string path;
  /// Empty: it is there, on a disk that can be written to.
  std::string trouble = {};
  /// Whom the agent runs as, or would.
  std::string user = {};
  /// The directory or a file of the agent's in it, if that user may not write to it.
  std::string denied = {};
  /// A database that an agent has found damaged, and that is still in its place.
  std::string damaged = {};
  std::uint64_t free_bytes = 0;
};

struct InterfaceFacts {
  std::string name;
  int mtu = 1500;
  /// It is up and has a carrier.
  bool is_running = true;
};

/// What an agent with a configuration would meet that does not run yet.
struct StartFacts {
  std::vector<std::string> problems = {};
  std::vector<std::string> port_troubles = {};
  /// What others would be told to send to; it is this machine's, or not.
  std::string address = {};
  bool is_own_address = true;
  struct Seed {
    std::string address;
    std::string trouble = {};
  };
  std::vector<Seed> seeds = {};
  bool begins_alone = false;
  bool sealed = false;
  std::string http = {};
  bool http_tls = false;
  bool http_asks = false;
  bool risks_second_log = false;
  std::vector<std::string> skipped_files = {};
};

struct DoctorFacts {
  /// Where the agent was asked.
  std::string http;
  /// Why it did not answer, and what to do.
  std::string agent_trouble = {};
  std::string agent_todo = {};
  /// There is one, but it does not tell.
  bool agent_refuses = false;
  std::optional<AgentFacts> agent = {};
  std::optional<StartFacts> start = {};

  // This machine. Absent: not known, or the agent is on another one.
  /// An empty path: the agent keeps nothing.
  std::optional<DirectoryFacts> data = {};
  std::optional<InterfaceFacts> interface = {};
  std::optional<bool> clock_synchronised = {};
  bool lacks_pidfd = false;
};

}  // namespace rollcall::cli::doctor

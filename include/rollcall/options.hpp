// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "rollcall/member.hpp"
#include "rollcall/service.hpp"
#include "rollcall/settings.hpp"
#include "rollcall/transport.hpp"

namespace rollcall {

class Loop;

/// The set of rules that the failure detector follows.
enum class Profile : std::uint8_t {
  rollcall,  // even probing, proof of death, eager push, pause budget (PROTOCOL.md)
  swim       // the published parameters of SWIM with Lifeguard, for comparison
};

/// Whether a member may become a voter of the replicated log.
enum class VotePolicy : std::uint8_t {
  never,      // for short-lived members; it still reads and writes
  automatic,  // if the leader chooses it
  prefer      // before members with `automatic`
};

/// Whether and how this member takes part in agreed views, leaders and groups.
struct AgreementOptions {
  /// Enables Agent::groups(), which runs on its own thread.
  bool enabled = false;
  /// Begins the cluster's log whenever it finds none, which suits tests. With an empty disk it may
  /// begin a second one, so a lasting cluster is founded with Agent::bootstrap() instead.
  bool is_introducer = false;
  /// Begins the log together with this many members that have the same value; 0 disables this.
  std::uint16_t bootstrap_expect = 0;
  /// How long a founder first looks for a member that has a log, or is about to begin one. This
  /// is longer than a running cluster takes to look for a failed member.
  std::chrono::nanoseconds begin_after = std::chrono::seconds(3);
  /// The number of voters, 1, 3 or 5, for a log that this member begins. Groups::set_voters()
  /// changes it later.
  std::size_t voters = 3;
  /// A voter that has failed for this long is replaced.
  std::chrono::nanoseconds voter_replace_after = std::chrono::seconds(30);
  /// A follower that hears nothing from the leader for one to two times this long starts an
  /// election.
  std::chrono::nanoseconds election_timeout = std::chrono::milliseconds(300);
  /// "etcd://HOST:PORT[,HOST:PORT...]" (etcds:// for TLS) keeps groups in an etcd cluster; if
  /// empty, the members' own log keeps them.
  std::string registry = {};
  std::string registry_user = {};
  std::string registry_password = {};
  /// PEM files; if empty, the system's authorities and no client certificate are used.
  std::string registry_ca_file = {};
  std::string registry_cert_file = {};
  std::string registry_key_file = {};
  /// A member with `never` cannot begin the log.
  VotePolicy vote = VotePolicy::automatic;
  /// An introducer begins no log while it is alone and most of its seeds are silent. A begin_after
  /// other than the default also turns this off.
  bool wait_for_seeds = true;
};

/// How to run one member. The defaults suit a data centre. Fields that ClusterSettings also has are
/// only initial values: settings that were changed in the running cluster override them.
struct Options {
  /// Unique in the cluster; empty means the host name.
  std::string name = {};
  std::string cluster = "default";
  /// "HOST:PORT" to listen on, for UDP and TCP; port 0 picks a free one. Without a HOST, a member
  /// listens on 0.0.0.0 if it has a key or is `insecure`, and otherwise on 127.0.0.1.
  std::string bind = ":7420";
  /// The address that other members send to. If empty, it is the bind address. If that is
  /// unspecified, it is the address of the interface with the default route; without such a route,
  /// the address from which the seeds are reached; otherwise that of the first interface that is
  /// up, or loopback. Such a choice is made again when it stops working.
  std::string advertise = {};
  /// The directory for the boot counter, known peers, the cluster's settings, services and the
  /// replicated log; if empty, nothing is kept.
  std::string data_dir = {};
  /// "HOST:PORT" of members to join, or "_service._proto.name" for SRV records that list them;
  /// resolved again at each attempt.
  std::vector<std::string> seeds = {};
  /// A file with more members to join, one HOST or HOST:PORT per line, reread at each attempt;
  /// empty for none.
  std::string hosts_file = {};
  /// The keys that seal (encrypt and authenticate) all traffic between members, one per line as
  /// `rollcall keygen` prints them: the first one seals, all of them open. Give either a file,
  /// which must not be readable by everyone, or the text itself; with neither, traffic is not
  /// sealed, and the member stays on loopback unless it is `insecure`.
  std::string key_file = {};
  std::string keys = {};
  /// A file with this member's identity (`rollcall identity create`). Others then accept updates
  /// about this member only if it signed them, and it accepts only members that prove their
  /// identity. Needs a key. If empty, any member that has the key can speak for all others.
  std::string identity_file = {};
  /// Also accepts members without an identity, while identities are rolled out to a running
  /// cluster.
  bool accept_unsigned = false;
  /// The addresses from which datagrams and streams are accepted: "10.0.0.0/24", "fd00::/64",
  /// "10.0.0.7"; if empty, all. This also applies to loopback and this host's own addresses.
  std::vector<std::string> allow = {};
  Tags tags = {};
  /// The services that it offers from the start. Services registered at run time are kept in the
  /// data directory; if two have the same id, the one given here applies.
  std::vector<Service> services = {};
  /// Looks for members on the LAN when no other member can be joined, and lets others find this
  /// one.
  bool broadcast = false;
  /// The UDP port of that, the same on every member.
  std::uint16_t broadcast_port = 7419;

  Profile profile = Profile::rollcall;
  Detector detector = Detector::pingack;
  /// 0 means auto: 500 ms after loss or changes, and up to 2.5 s in a calm cluster.
  std::chrono::nanoseconds probe_interval = std::chrono::seconds(1);
  std::chrono::nanoseconds probe_timeout = std::chrono::milliseconds(500);
  std::size_t indirect_probes = 3;
  bool suspicion = true;
  /// How long a member may pause without being declared failed; 0 means auto.
  std::chrono::nanoseconds suspicion_time{0};
  std::chrono::nanoseconds gossip_interval = std::chrono::milliseconds(200);
  /// 0 means auto.
  std::size_t gossip_fanout = 0;
  /// How long a heartbeat may stand still before its member counts as silent (detector gossip); 0
  /// means auto.
  std::chrono::nanoseconds fail_time{0};
  /// Phi value at which a member counts as silent, instead of fail_time (detector gossip); 0
  /// disables this.
  double accrual_threshold = 0;
  HeartbeatCast heartbeat_cast = HeartbeatCast::unicast;
  std::chrono::nanoseconds cleanup_time = std::chrono::hours(24);
  std::chrono::nanoseconds leave_timeout = std::chrono::seconds(2);

  /// Drops this share of incoming datagrams, for tests. 0 to 1.
  double drop_rate = 0;
  /// Allows faults to be set while this member runs (Agent::set_faults). Not for production.
  bool allow_faults = false;
  AgreementOptions agreement = {};

  /// The number of events that are kept for late readers; fewer if they take more than 1.5 KiB on
  /// average, and more than 6 MiB in all.
  std::size_t events_kept = 4096;
  /// Runs this member on a shared loop; null gives it a thread of its own.
  std::shared_ptr<Loop> loop = {};
  /// Members with different transports form one cluster.
  Transport transport = Transport::automatic;
  /// Whether Event::member lists its services. They are copied each time that an event is read.
  bool events_list_services = true;
  /// How many members must report a suspect for it to fail after suspicion_time; with fewer, it
  /// gets up to three times as long. 0 means auto.
  std::size_t suspicion_reports = 0;
  /// Checks of the whole member, which count for all of its services.
  std::vector<NamedCheck> checks = {};
  /// Lets a member without a key listen and join beyond loopback. Any host that reaches its port
  /// can then join, vote and stop jobs. Keys that include `open` count as no key.
  bool insecure = false;
};

}  // namespace rollcall

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <expected>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "protocol/gossip/node.hpp"
#include "protocol/member/coordinates/coordinate_updater.hpp"
#include "protocol/member/events/event_relay.hpp"
#include "protocol/member/extension.hpp"
#include "protocol/member/join_news.hpp"
#include "protocol/member/keys/identity_notary.hpp"
#include "protocol/member/keys/key_rotation.hpp"
#include "protocol/member/log/clone_guard.hpp"
#include "protocol/member/log/lineage_keeper.hpp"
#include "protocol/member/log/log_bridge.hpp"
#include "protocol/member/queries/query_client.hpp"
#include "protocol/member/queries/query_server.hpp"
#include "protocol/member/services/arrival.hpp"
#include "protocol/member/services/local_services.hpp"
#include "protocol/member/services/long_suspects.hpp"
#include "protocol/member/services/restart_holds.hpp"
#include "protocol/seal/stream_identity.hpp"

namespace rollcall::member {

/// What a member is started with, and what it finds on its disk.
struct Setup {
  /// It must have passed gossip::validate().
  gossip::Config config = {};
  std::uint64_t boot = 1;
  std::uint64_t seed = 0;
  std::vector<HostPort> seeds = {};
  seal::StreamIdentity identity = {};
  KeySetup keys = {};
  Services services = {};
  /// Whether a replica and an agreement run beside it.
  bool has_log = false;

  bool has_directory = false;
  std::vector<Address> saved_peers = {};
  /// They must have passed gossip::validate().
  std::optional<gossip::VersionedSettings> saved_settings = {};
  ServiceRows saved_services = {};
  std::string saved_lineage = {};
  /// The log that the data directory has; nobody: none.
  LifeId saved_log = {};
  /// False: the disk was full. If the counter is used again, the cluster has it raised.
  bool is_boot_stored = true;
  /// Whether it may create a cluster if it finds none.
  bool may_be_first = false;
  bool may_vote = true;
};

/// The member that this process is: gossip::Node with its extensions, and what it stores.
///
/// Pure, like the node, whose inputs it has: the agent runs it on sockets and disks
/// (runtime/node/node_loop), and the simulator in virtual time (sim/world). Only new keys, and the
/// nonces that they are wrapped with, do not follow from the seed.
///
/// Order:   now must not decrease. A command that changes what is stored is answered after the
///          write, or with the reason why it failed.
/// Threads: none; the caller serialises calls.
class LocalMember {
 public:
  LocalMember(Setup setup, Instant now, WallTime wall_time);

  /// People and programs set the wall clock. Call it before inputs, as often as is convenient.
  void set_wall_clock(Instant now, WallTime wall_time);

  void start(Instant now, MemberEffects& effects);
  /// The last input. Commands that wait for the disk fail, and what is not stored yet is asked to
  /// be, without an on_stored().
  void stop(Instant now, MemberEffects& effects);

  void on_datagram(const Address& from, Bytes datagram, Instant now, MemberEffects& effects,
                   gossip::LinkId link = gossip::LinkId::none);
  void on_link(const gossip::LinkNews& news, Instant now, MemberEffects& effects);
  void on_unreachable(const Address& to, gossip::Unreachable what, Instant now,
                      MemberEffects& effects);
  void on_request(gossip::StreamId id, const Address& from, Bytes frame, Instant now,
                  MemberEffects& effects);
  void on_stream_closed(gossip::StreamId id, gossip::CloseReason reason, Instant now,
                        MemberEffects& effects);
  void on_exchange_reply(gossip::ExchangeId id, Bytes frame, Instant now, MemberEffects& effects);
  void on_exchange_failed(gossip::ExchangeId id, gossip::ExchangeError error, Instant now,
                          MemberEffects& effects);
  void on_watch_opened(gossip::WatchId id, Bytes frame, Instant now, MemberEffects& effects);
  void on_watch_closed(gossip::WatchId id, gossip::CloseReason reason, Instant now,
                       MemberEffects& effects);
  void on_resolved(gossip::ResolveId id, std::span<const Address> addresses,
                   gossip::ResolveError error, Instant now, MemberEffects& effects);
  void on_hosts(std::span<const HostPort> hosts, Instant now, MemberEffects& effects);
  void on_command(CommandId id, const Command& command, Instant now, MemberEffects& effects);
  /// The Persist that was asked for last has ended.
  void on_stored(const WriteResult& result, Instant now, MemberEffects& effects);
  void on_deadline(Instant now, MemberEffects& effects);
  [[nodiscard]] Instant next_deadline() const { return next_deadline_; }

  /// What the encrypted stream of the next on_request() or on_exchange_reply() began with, for
  /// identities to sign. The bytes must stay until that call returns.
  void set_handshake(Bytes handshake) { handshake_ = handshake; }

  // --- Queries -------------------------------------------------------------------------------

  [[nodiscard]] const gossip::Node& node() const { return node_; }
  /// Slots whose record, facts or own services changed since the last call, each once.
  [[nodiscard]] std::vector<gossip::Slot> take_changed_members();
  [[nodiscard]] const gossip::ClusterClaim& cluster() const { return lineage_.own(); }
  /// The clusters with the same name that this member has met lately, and stays apart from.
  [[nodiscard]] std::vector<gossip::OtherCluster> other_clusters() const {
    return lineage_keeper_.reported();
  }
  [[nodiscard]] const Services& services() const { return services_.all(); }
  [[nodiscard]] std::vector<DrainInForce> drains() const { return services_.drains(); }
  [[nodiscard]] ServiceUsage service_usage() const { return services_.usage(); }
  [[nodiscard]] bool knows_services() const { return arrival_.is_over(); }
  [[nodiscard]] bool has_checked_services() const { return services_.has_checked(); }
  /// The members whose services count as critical here.
  [[nodiscard]] const std::set<gossip::Slot>& long_suspects() const { return long_suspects_.all(); }
  /// The members whose services are those of MemberTable::legacy().
  [[nodiscard]] const std::set<gossip::Slot>& restarting() const { return restarts_.all(); }
  [[nodiscard]] std::expected<KeyReport, Error> key_report() const { return keys_.report(); }
  /// The first frame of an exchange for which is_query() holds.
  [[nodiscard]] ByteVector question(gossip::ExchangeId id, Bytes handshake, Instant now) const {
    return query_client_.question(id, handshake, now);
  }
  /// The address of a member that opens a stream of the agreement. One that has just joined
  /// elsewhere is refused, and asks again until it is known here.
  [[nodiscard]] std::expected<Address, wire::RefusalCode> admit(const LifeId& life,
                                                                std::string_view name,
                                                                Bytes handshake,
                                                                std::string_view proof) const;

 private:
  template <class Input>
  void handle(Instant now, MemberEffects& effects, Input input);
  void on_node_effect(const gossip::Effect& effect);
  void on_node_answer(const gossip::CommandDone& done);
  void warn_of_failed_joins();
  void finish_input(std::size_t next_effect);

  seal::StreamIdentity identity_;
  std::optional<IdentityNotary> notary_;
  gossip::Lineage lineage_;
  gossip::Node node_;
  Context context_;

  KeyRotation keys_;
  LocalServices services_;
  EventRelay events_;
  CoordinateUpdater coordinates_;
  QueryServer query_server_;
  QueryClient query_client_;
  CloneGuard clone_guard_{context_};
  LineageKeeper lineage_keeper_;
  LogBridge log_bridge_;
  LongSuspects long_suspects_{context_};
  RestartHolds restarts_{context_};
  Arrival arrival_;
  std::array<Extension*, 12> extensions_{&keys_,          &services_,       &events_,
                                         &coordinates_,   &query_server_,   &query_client_,
                                         &clone_guard_,   &lineage_keeper_, &log_bridge_,
                                         &long_suspects_, &restarts_,       &arrival_};

  Bytes handshake_;
  /// The latest change of the cluster's settings; local ones are not stored.
  CommandId settings_command_ = unanswered;
  Instant next_disk_warning_{};
  JoinNews join_news_;
  std::uint64_t failed_joins_ = 0;
  std::vector<gossip::Slot> changed_;
  std::vector<bool> is_changed_;  // by slot
  Instant next_deadline_ = never;
};

}  // namespace rollcall::member

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/detector/detector.hpp"
#include "protocol/gossip/detector/helper_desk.hpp"
#include "protocol/gossip/detector/lost_members.hpp"
#include "protocol/gossip/detector/neighbour_streams.hpp"
#include "protocol/gossip/detector/ping_log.hpp"
#include "protocol/gossip/detector/standing_aside.hpp"
#include "protocol/gossip/dissemination/anti_entropy.hpp"
#include "protocol/gossip/dissemination/batch_client.hpp"
#include "protocol/gossip/dissemination/batch_server.hpp"
#include "protocol/gossip/dissemination/gossip.hpp"
#include "protocol/gossip/dissemination/outbox.hpp"
#include "protocol/gossip/exchanges.hpp"
#include "protocol/gossip/facts/fact_keeper.hpp"
#include "protocol/gossip/joining/joiner.hpp"
#include "protocol/gossip/joining/leaver.hpp"
#include "protocol/gossip/joining/peer_saver.hpp"
#include "protocol/gossip/membership/log_removal.hpp"
#include "protocol/gossip/membership/membership.hpp"
#include "protocol/gossip/membership/name_claim.hpp"
#include "protocol/gossip/membership/own_address.hpp"
#include "protocol/gossip/settings/settings_keeper.hpp"
#include "protocol/gossip/transport/partners.hpp"
#include "protocol/gossip/transport/udp_fallback.hpp"

namespace rollcall::gossip {

/// The parts of one node and how they are connected: the only place where they meet.
class Node::State final : private Registrar,
                          private MembershipListener,
                          private JoinListener,
                          private SettingsListener {
 public:
  /// A timer later than this share of the pause budget, or than pause_min, is a pause.
  static constexpr Duration pause_min = std::chrono::milliseconds(250);

  /// What comes first after so long a silence may have waited for as long.
  static constexpr Duration backlog_silence = 2 * UpdateQueue::news_time;
  /// With fewer others, one that is down would say too much of this node's own network.
  static constexpr std::size_t path_needs = 3;

  State(Config config, std::uint64_t boot, std::uint64_t seed, Instant now);

  /// Call first with every input. Notices when this node did not run for a while.
  void enter(Instant now, Effects& effects);
  /// Call last with every input.
  void exit();

  void start();
  void start_among(const MemberTable& everybody);
  void on_datagram(const Address& from, Bytes datagram, LinkId link);
  void on_link(const LinkNews& news);
  void on_unreachable(const Address& to, Unreachable what);
  void on_request(StreamId id, const Address& from, Bytes frame);
  void on_stream_closed(StreamId id);
  void on_exchange_reply(ExchangeId id, Bytes frame);
  void on_exchange_failed(ExchangeId id, ExchangeError error);
  void on_watch_opened(WatchId id, Bytes frame);
  void on_watch_closed(WatchId id, CloseReason reason);
  void on_resolved(ResolveId id, std::span<const Address> addresses, ResolveError error);
  void on_command(CommandId id, const Command& command);
  void on_deadline();
  [[nodiscard]] Instant next_deadline() const { return next_deadline_; }
  [[nodiscard]] QueueSizes queue_sizes() const;
  [[nodiscard]] const PingLog& pings() const { return pings_; }
  [[nodiscard]] std::vector<Steadiness> unsteady() const;

  Context context;
  [[nodiscard]] Bytes name_holder_tags() const { return name_holder_tags_; }
  [[nodiscard]] const OwnAddress& own_address() const { return own_address_; }
  Joiner& joiner() { return joiner_; }
  const OutdatedMembers& outdated() { return membership_.outdated(); }
  SettingsKeeper& settings() { return settings_; }
  [[nodiscard]] bool is_trying_to_join() const { return joiner_.is_trying(); }
  [[nodiscard]] bool is_introducing_itself() const { return gossip_.is_introducing_itself(); }
  [[nodiscard]] bool awaits_first_batch() const {
    return batch_client_.is_active() && !has_synced();
  }
  [[nodiscard]] bool has_synced() const { return anti_entropy_.has_synced(); }
  [[nodiscard]] Duration paused_time() const { return paused_time_; }

 private:
  // What the parts tell one another.
  void learn(const wire::Update& update, Provenance provenance) override;
  void confirm(Slot slot) override;
  void stream_ping(Slot slot, Duration timeout) override;
  void on_member_changed(Slot slot) override;
  bool on_witness(Slot slot, const LifeId& witness) override;
  void on_failed_elsewhere(Slot slot) override;
  void on_found_unfit() override;
  void on_rival(const wire::Update& rival) override;
  void on_welcomed(const wire::JoinReply& reply) override;
  void on_joined() override;
  void on_not_joined() override;
  void on_name_in_use(const NameClaim::Rival& holder) override;
  void on_settings_changed(const ClusterSettings& before) override;

  // Datagrams, one handler a message.
  [[nodiscard]] bool believes_refusal(Slot slot) const;
  void note_arrival(const Address& from, LinkId link, const LifeId& sender);
  void count_refusal(wire::DecodeError error);
  void handle(const wire::Ping& ping, const Address& from, const LifeId& sender);
  void handle(const wire::Ack& ack, const Address& from, const LifeId& sender);
  void handle(const wire::PingRequest& request, const Address& from, const LifeId& sender);
  void handle(const wire::Report& report, const Address& from, const LifeId& sender);
  void handle(const wire::Update& update, const Address& from, const LifeId& sender);
  void handle(const wire::Seek& seek, const Address& from, const LifeId& sender);
  void handle(const wire::Here& here, const Address& from, const LifeId& sender);
  void handle(const wire::Heartbeats& heartbeats, const Address& from, const LifeId& sender);
  void handle(const wire::Settings& settings, const Address& from, const LifeId& sender);
  void handle(const wire::Facts& facts, const Address& from, const LifeId& sender);
  void handle(const wire::Later& message, const Address& from, const LifeId& sender);
  void respond(const wire::Ping& ping, const Address& from, const LifeId& sender);
  void answer_ping(const wire::Ping& ping, const Address& from, const LifeId& sender);
  void add_notices(Slot asker, wire::DatagramWriter& writer) const;
  void introduce_itself(wire::DatagramWriter& writer) const;
  void on_batch_offer(const LifeId& sender);
  void on_answered(const SentPing& ping, const LifeId& sender);

  // Requests on streams, one handler a message.
  void answer(StreamId id, const wire::JoinRequest& request, const LifeId& sender);
  void answer(StreamId id, const wire::SyncOpen& request, const LifeId& sender);
  void answer(StreamId id, const wire::SyncRecords& request, const LifeId& sender);
  void answer(StreamId id, const wire::FactsOpen& request, const LifeId& sender);
  void answer(StreamId id, const wire::FactsExchange& request, const LifeId& sender);
  void answer(StreamId id, const wire::Batch& request, const LifeId& sender);
  void answer(StreamId id, const wire::StreamPing& request, const LifeId& sender);
  void answer(StreamId id, const wire::Watch& request, const LifeId& sender);
  /// Anything else is an answer, and no request.
  template <class Other>
  void answer(StreamId id, const Other& request, const LifeId& sender);
  void refuse(StreamId id, wire::RefusalCode code, const std::string& detail) const;
  [[nodiscard]] std::string unreachable_at(const Address& from, const Address& told) const;
  void let_in(StreamId id, wire::Update newcomer);
  void reply_in_the_way(StreamId id, wire::JoinStatus status, const Record& record) const;
  [[nodiscard]] wire::JoinReply welcome_reply(std::uint16_t batch_ms = 0) const;

  // Answers on own exchanges.
  void on_join_reply(ExchangeId id, const wire::Envelope& envelope,
                     const wire::StreamMessage& message);
  void on_batch_reply(const wire::StreamMessage& message);
  void on_sync_reply(ExchangeId id, const wire::StreamMessage& message);
  void on_stream_ping_answer(const Exchange& exchange, const LifeId& sender);

  // Commands, one handler each.
  void execute(CommandId id, const JoinCommand& command);
  void execute(CommandId id, const CancelJoinCommand& command);
  void execute(CommandId id, const LeaveCommand& command);
  void execute(CommandId id, const ForceLeaveCommand& command);
  void execute(CommandId id, const SetTagsCommand& command);
  void execute(CommandId id, const SetFactsCommand& command);
  void execute(CommandId id, const ChangeFactsCommand& command);
  void execute(CommandId id, const ChangeSettingsCommand& command);
  void execute(CommandId id, const BeginLifeCommand& command);
  void execute(CommandId id, const LookForCommand& command);
  void execute(CommandId id, const PingCommand& command);
  void execute(CommandId id, const ChangeClusterCommand& command);
  void execute(CommandId id, const HostNetwork& host);
  void done(CommandId id, CommandResult result) const;

  void take_part();
  void set_phase(Phase phase);
  void stand_down(const NameClaim::Rival& holder);
  void step_aside(const std::string& why);
  void come_back();
  void move_to(const Address& address);
  void finish_leaving();
  void settle_claim();
  void stop_all();
  void note_lateness(Instant last_input, Instant now);
  [[nodiscard]] Instant earliest_deadline() const;

  Gossip gossip_;
  Outbox outbox_;
  PingLog pings_;
  Exchanges exchanges_;
  SettingsKeeper settings_;
  FactKeeper facts_;
  HelperDesk helper_desk_;
  Membership membership_;
  LogRemoval log_removal_;
  NameClaim name_claim_;
  std::unique_ptr<Detector> detector_;
  NeighbourStreams streams_;
  LostMembers lost_members_;
  StandingAside standing_aside_;
  AntiEntropy anti_entropy_;
  Joiner joiner_;
  Leaver leaver_;
  PeerSaver peer_saver_;
  Partners partners_{context, pings_};
  UdpFallback fallback_{context, pings_};
  OwnAddress own_address_{context, streams_};
  BatchServer batch_server_{context, gossip_};
  BatchClient batch_client_{context, gossip_, exchanges_, anti_entropy_};
  /// The stream of the welcome being read, if it offers batches.
  std::optional<ExchangeId> offered_stream_;

  /// How the datagram being read came.
  struct Arrival {
    LinkId link = LinkId::none;
    Address source = {};
    /// Its round trip includes connecting.
    bool is_first_on_link = false;
    bool is_padded = false;
  } arrival_;
  /// The first ping of the datagram being read; answered when all of it is, for it may change the
  /// answer. More would make this node send more than it is sent.
  std::optional<wire::Ping> unanswered_;
  /// The heartbeats that came with it, which are answered alike.
  std::optional<wire::Heartbeats> heartbeats_;
  std::vector<CommandId> leave_commands_;
  /// This node was paused, or received nothing, for so long that waiting updates may be outdated:
  /// anything that arrives before its next deadline has an unknown age.
  bool reads_backlog_ = false;
  Duration paused_time_{};
  /// Links are read piece by piece, so their backlog may come after that deadline.
  Instant link_backlog_until_{};
  Instant next_foreign_answer_{};
  ByteVector name_holder_tags_;
  /// As of the end of the last input, for nothing but input changes it.
  Instant next_deadline_ = never;
};

}  // namespace rollcall::gossip

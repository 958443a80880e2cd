// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include "embedded/runtime/agreement/agreement_news.hpp"
#include "embedded/runtime/network/bound_sockets.hpp"
#include "embedded/runtime/network/exchanges.hpp"
#include "embedded/runtime/network/fault_layer.hpp"
#include "embedded/runtime/network/health_checks.hpp"
#include "embedded/runtime/network/inbound_streams.hpp"
#include "embedded/runtime/network/loop.hpp"
#include "embedded/runtime/network/stream_host.hpp"
#include "embedded/runtime/network/watches.hpp"
#include "embedded/runtime/node/address_watch.hpp"
#include "embedded/runtime/node/datagram_port.hpp"
#include "embedded/runtime/node/hosts_file.hpp"
#include "embedded/runtime/node/path_probe.hpp"
#include "embedded/runtime/node/publisher.hpp"
#include "embedded/runtime/node/query_runner.hpp"
#include "embedded/runtime/storage/store_writer.hpp"
#include "protocol/member/local_member.hpp"

namespace rollcall::runtime {

/// What one member needs to run.
struct NodeSetup {
  member::Setup member;
  /// The file of further members, and what it named at the start; empty: there is none.
  std::string hosts_file;
  std::vector<HostPort> hosts;
  BoundSockets sockets;
  /// Where members of the LAN are heard; nothing where this one takes no part in that.
  std::optional<LanListeners> lan;
  std::optional<Store> store;
  /// The keys of `member`, for all threads; null: traffic is not encrypted.
  std::shared_ptr<KeysInForce> keys;
  /// Where the keys were read from; empty: they were given as text.
  std::string key_file;
  /// What readers are to be warned of once it runs; empty is nothing.
  std::string warning;
  bool allow_faults = false;
  /// Neither advertise nor bind names an address.
  bool chooses_address = false;
};

/// The main loop of one member: it gives member::LocalMember every input and performs its effects.
///
/// Order:   datagrams that have arrived are given to the member before a deadline is, so that
///          answers which waited in the socket while the process slept are seen first.
/// Limits:  batches_per_wake_max batches of datagrams are read before other work has its turn.
/// Threads: the loop's thread, except where a call says otherwise.
// NOLINTNEXTLINE(misc-multiple-inheritance): the private bases are interfaces for callbacks
class NodeLoop final : public std::enable_shared_from_this<NodeLoop>,
                       private StreamHost,
                       private LinkHost,
                       private FaultHost {
 public:
  static constexpr std::size_t batches_per_wake_max = 16;
  /// A timer later than this means that more may have arrived than datagrams.
  static constexpr Duration late_timer = std::chrono::milliseconds(50);

  NodeLoop(Loop::Impl& loop, NodeSetup setup, const std::shared_ptr<NoticeBoard>& board);
  ~NodeLoop();

  /// Call this before start(). The hooks receive the agreement's streams, and changes of peers and
  /// faults.
  void set_agreement(AgreementHooks hooks) { agreement_ = std::move(hooks); }
  void start();
  /// Stops immediately, without leaving. Pending commands fail. `done` is called, on any thread,
  /// when the data directory is released.
  void stop(std::function<void()> done);
  /// After an exception: closes the sockets and fails pending commands, without another input to
  /// the member. The data directory stays locked until stop().
  void halt();

  // --- From any thread. Callbacks run on the loop's, and may do anything but wait. ---------------

  using OnDone = std::function<void(const member::Outcome&)>;
  /// Errors: the member's; closed; frozen.
  void command(member::Command command, OnDone done);
  /// The query must have passed member::check_query().
  void query(Query query, QueryHooks hooks);
  /// A command without an answer. It waits while the member is frozen.
  void submit(member::Command command);
  /// Calls back with null if the member is closed.
  void inspect(std::function<void(const member::LocalMember*)> look);
  /// Only where faults are allowed. False says that the member is closed.
  void set_faults(CheckedFaults faults, std::function<void(bool)> done);
  /// Tells readers, in order.
  void tell(std::vector<AgreementNews> news);
  [[nodiscard]] QueryHandlers& query_handlers() { return queries_.handlers(); }

 private:
  /// What the loop counts itself.
  struct StreamCounts {
    std::uint64_t refused = 0;
    std::uint64_t wrong_version = 0;
    std::uint64_t not_allowed = 0;
  };
  struct Timer {
    boost::asio::steady_timer timer;
    Instant armed_for = never;
    /// It fired late, and what arrived meanwhile is being read.
    bool is_catching_up = false;
  };

  template <class Call>
  void post(Call call);
  template <class Call>
  void when_thawed(Call call);
  template <class Call>
  auto unless_gone(Call call);
  template <class Input>
  void drive(Input input);
  void execute(member::CommandId id, const member::Command& command, OnDone done);
  void disconnect();
  void refuse_commands();
  void add_events();
  void report_pauses(Instant now);
  void perform_effects();
  void publish();
  void publish_numbers();
  void publish_settings();
  void warn(std::string message);
  void answer_queries(const std::shared_ptr<NoticeBoard>& board);

  void wait_for_datagrams();
  void receive_all();
  void receive(const Address& from, Bytes datagram, Instant now,
               gossip::LinkId link = gossip::LinkId::none);
  void on_lan_datagram(const Address& from, Bytes datagram);
  void report_unreachable();
  bool warn_not_allowed(const Address& from);
  void arm_timer();
  void on_timer();
  void on_deadline();

  void perform(const gossip::SendDatagram& effect);
  void perform(const gossip::CastDatagram& effect);
  void perform(const gossip::StartExchange& effect);
  void perform(const gossip::ContinueExchange& effect);
  void perform(const gossip::EndExchange& effect) { exchanges_.end(effect.id); }
  void perform(const gossip::Reply& effect);
  void perform(const gossip::OpenWatch& effect);
  void perform(const gossip::CloseWatch& effect) { watches_.close(effect.id); }
  void perform(const gossip::OpenLink& effect) { datagrams_.open_link(effect); }
  void perform(const gossip::CloseLink& effect) { datagrams_.close_link(effect.id); }
  void perform(const gossip::Resolve& effect);
  void perform(const gossip::ReadHosts& effect);
  void perform(member::Persist& effect);
  void perform(member::Done& effect);
  void perform(const member::UseKeys& effect) { datagrams_.use_keys(effect.keys); }
  void perform(const member::StartCheck& effect);
  void perform(const member::StopCheck& effect);
  void perform(member::PublishPeers& effect) const;
  void on_resolved(gossip::ResolveId id, const Resolved& result);

  // StreamHost
  void on_exchange_reply(gossip::ExchangeId id, Bytes frame) override;
  void on_exchange_failed(gossip::ExchangeId id, gossip::ExchangeError error) override;
  void on_watch_opened(gossip::WatchId id, Bytes frame) override;
  void on_watch_closed(gossip::WatchId id, gossip::CloseReason reason) override;
  void on_request(gossip::StreamId id, const Address& from, Bytes frame) override;
  void on_stream_closed(gossip::StreamId id, gossip::CloseReason reason) override;
  void on_stream_refused(wire::RefusalCode code) override;
  [[nodiscard]] bool hears_stream(const Address& from) override;
  void on_no_descriptor() override;
  [[nodiscard]] std::expected<Address, wire::RefusalCode> admit_agreement(
      const AgreementAsker& asker) override;
  void on_agreement_stream(AgreementStream stream) override;
  void on_link_stream(const LinkStream& stream) override { datagrams_.accept_link(stream); }
  [[nodiscard]] wire::Envelope envelope() const override { return member::envelope_of(node()); }
  [[nodiscard]] std::shared_ptr<KeysInForce> keys() const override { return datagrams_.keys(); }
  [[nodiscard]] FaultLayer* faults() override { return faults_.get(); }

  // LinkHost
  void on_link(const gossip::LinkNews& news) override;
  void on_link_datagram(gossip::LinkId id, const Address& from, Bytes datagram) override;

  // FaultHost
  void send_late(const Address& to, Bytes datagram) override {
    datagrams_.send_now(to, datagram, node().link_to(to));
  }
  void receive_late(const Address& from, Bytes datagram) override;
  void on_faults_changed(std::string what) override;
  [[nodiscard]] std::optional<Address> address_of(const LifeId& life) const override;

  [[nodiscard]] const gossip::Node& node() const { return member_.node(); }
  [[nodiscard]] bool is_frozen() const { return faults_ && faults_->is_frozen(); }

  Loop::Impl& loop_;
  member::LocalMember member_;
  member::MemberEffects effects_;
  /// How many of the node's effects, and of the member's, add_events() has seen.
  std::pair<std::size_t, std::size_t> effects_seen_;
  Duration reported_pauses_{};
  member::IncidentThrottle pause_throttle_;
  bool is_stopped_ = false;

  /// Null unless faults are allowed. Outlives the sockets, which ask it.
  std::unique_ptr<FaultLayer> faults_;
  DatagramPort datagrams_;
  ExchangeStreams exchanges_;
  WatchStreams watches_;
  InboundStreams inbound_;
  StreamCounts streams_;
  Instant next_allow_warning_{};
  bool is_reporting_ = false;
  Timer timer_;

  StoreWriter store_;
  std::optional<HostsFile> hosts_file_;
  HealthChecks checks_;
  AgreementHooks agreement_;
  Publisher publisher_;

  QueryRunner queries_;
  std::shared_ptr<PathProbe> paths_;
  std::shared_ptr<AddressWatch> addresses_;
  std::vector<Subscription> answerers_;
  std::uint64_t last_command_ = 0;
  std::map<member::CommandId, OnDone> commands_;
};

}  // namespace rollcall::runtime

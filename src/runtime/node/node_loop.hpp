// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <deque>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/steady_timer.hpp>

#include "core/node.hpp"
#include "rollcall/keys.hpp"
#include "rollcall/steadiness.hpp"
#include "runtime/agreement/agreement_news.hpp"
#include "runtime/network/bound_sockets.hpp"
#include "runtime/network/exchanges.hpp"
#include "runtime/network/fault_layer.hpp"
#include "runtime/network/inbound_streams.hpp"
#include "runtime/network/lan_socket.hpp"
#include "runtime/network/loop.hpp"
#include "runtime/network/stream_host.hpp"
#include "runtime/network/stream_identity.hpp"
#include "runtime/network/udp_socket.hpp"
#include "runtime/network/watches.hpp"
#include "runtime/node/agent_peers.hpp"
#include "runtime/node/hosts_file.hpp"
#include "runtime/node/identity_notary.hpp"
#include "runtime/node/inquiries.hpp"
#include "runtime/node/join_news.hpp"
#include "runtime/node/key_keeper.hpp"
#include "runtime/node/member_report.hpp"
#include "runtime/node/member_snapshots.hpp"
#include "runtime/node/message_tally.hpp"
#include "runtime/node/notice_board.hpp"
#include "runtime/node/query_handlers.hpp"
#include "runtime/node/question_desk.hpp"
#include "runtime/node/sealed_datagrams.hpp"
#include "runtime/node/service_checks.hpp"
#include "runtime/node/service_facts.hpp"
#include "runtime/node/service_removals.hpp"
#include "runtime/node/surveyor.hpp"
#include "runtime/node/user_events.hpp"
#include "runtime/storage/store_writer.hpp"
#include "runtime/storage/write_waiters.hpp"
#include "runtime/system/clock.hpp"
#include "runtime/system/clock_steps.hpp"

namespace rollcall::runtime {

/// What one member needs to run.
struct NodeSetup {
  core::Config config;
  std::uint64_t boot = 1;
  std::uint64_t seed = 0;
  std::vector<HostPort> seeds;
  std::vector<Address> saved_peers;
  /// The file of further members, and what it named at the start; empty: there is none.
  std::string hosts_file;
  std::vector<HostPort> hosts;
  BoundSockets sockets;
  /// Where members of the LAN are heard; nothing where this one takes no part in that.
  std::optional<LanListeners> lan;
  /// Where boot counters, peers and settings are kept; nothing keeps nothing.
  std::optional<Store> store;
  /// Settings kept from an earlier life; they must have passed core::validate().
  std::optional<core::VersionedSettings> settings;
  /// What members seal their words with; null: they speak in the open.
  std::shared_ptr<KeysInForce> keys;
  StreamIdentity identity;
  /// What it offers from its start on.
  Services services;
  /// Where the keys were read from; empty: they were given as text.
  std::string key_file;
  /// What readers are to be warned of once it runs; empty is nothing.
  std::string warning;
  bool allow_faults = false;
};

/// THE main loop of one member: every input to the core, and every effect it asks for, passes
/// through here.
///
/// Order:   datagrams that have arrived are given to the core before a deadline is, so that answers
///          which waited in the socket while the process slept are seen first. Readers see a new
///          member list before the events that led to it.
/// Limits:  datagrams_per_wake_max datagrams are read before other work has its turn. The member
///          list for readers is rebuilt at most once per publish_time_per_member times the number
///          of members, and that for the agreement at most once per peers_time_per_member times
///          that number. So a single change is visible immediately, while a thousand simultaneous
///          joins do not each cost a rebuild of the whole list.
/// Threads: everything on the loop's thread, except command() and what NoticeBoard offers.
class NodeLoop final : public std::enable_shared_from_this<NodeLoop>,
                       private StreamHost,
                       private FaultHost {
 public:
  static constexpr std::size_t batches_per_wake_max = 16;
  static constexpr Duration publish_time_per_member = std::chrono::microseconds(10);
  static constexpr Duration peers_time_per_member = std::chrono::microseconds(40);
  /// Neither waits for longer than that, however large the cluster is.
  static constexpr Duration publish_interval_max = std::chrono::milliseconds(250);
  /// A timer later than this means that more may have arrived than datagrams.
  static constexpr Duration late_timer = std::chrono::milliseconds(50);

  NodeLoop(Loop::Impl& loop, NodeSetup setup, std::shared_ptr<NoticeBoard> board);
  ~NodeLoop();

  /// Call this before start(). The hooks receive the agreement's streams, and changes of peers and
  /// faults.
  void set_agreement(AgreementHooks hooks) { agreement_ = std::move(hooks); }
  void start();
  /// Stops immediately, without leaving. Pending commands fail with ErrorCode::closed. `done` is
  /// called, on any thread, when the data directory is released.
  void stop(std::function<void()> done);

  /// Why a command has no result: the member was closed before, or is frozen and did not take it.
  enum class Unanswered : std::uint8_t { closed, frozen };
  using Outcome = std::expected<core::CommandDone, Unanswered>;
  using OnDone = std::function<void(const Outcome&)>;
  /// From any thread. done runs on the loop's thread, and may do anything but wait.
  void command(core::Command command, OnDone done);

  /// From any thread; only where faults are allowed. Takes effect also while the member is frozen.
  /// done runs on the loop's thread; false says that the member is closed.
  void set_faults(CheckedFaults faults, std::function<void(bool)> done);

  /// Who is suspected or has flapped lately, by name; nothing if the member was closed. As
  /// command().
  using OnUnsteady = std::function<void(std::optional<std::vector<Steadiness>>)>;
  void unsteady(OnUnsteady done);

  /// Which keys the members have, after the change if there is one. As command().
  using OnKeys = std::function<void(std::expected<KeyReport, Error>)>;
  void keys(OnKeys done);
  void change_keys(KeyChange change, OnKeys done);

  /// What this member offers. As command(); the service must have passed checked_service().
  using OnServiceDone = std::function<void(std::expected<void, Error>)>;
  void register_service(Service service, OnServiceDone done);
  void deregister_service(std::string id, OnServiceDone done);
  void report_service(std::string id, Health health, std::string note, OnServiceDone done);

  /// Tells all members; the event must have passed UserEvents::check(). As command().
  void send_user_event(UserEvent event, OnServiceDone done);

  /// Asks the programs on some members; the query must have passed checked_query(). As command(),
  /// but that hooks are called later.
  void query(Query query, QueryHooks hooks);
  /// Who answers on this member; any thread.
  [[nodiscard]] QueryHandlers& query_handlers() { return query_handlers_; }

  // --- for the agreement, from any thread. While the member is frozen they wait.
  /// Keeps in the data directory, if there is one, which log it has a part in.
  void keep_log(const consensus::LogId& log);
  /// Sets one of rollcall's own tags; an empty value takes it away.
  void set_system_tag(std::string key, std::string value);
  /// This life was removed by agreement: the next one begins, if it has not.
  void begin_life(const LifeId& ended, std::uint64_t boot_above);
  /// Looks for members that are missed (core::LookForCommand).
  void look_for(std::vector<std::string> names);
  /// Tells readers, in order.
  void tell(std::vector<AgreementNews> news);

 private:
  template <class Input>
  void drive(Input input);
  void settle();
  void receive_all();
  bool receive_batch();

  void wait_for_datagrams();
  void on_readable();
  void receive(const Address& from, Bytes datagram, Instant now);
  void send(const Address& to, Bytes datagram);
  void arm_timer();
  void on_timer();
  void on_deadline();
  void report_unreachable();

  void note_events();
  void note_warning(const Error& error);
  [[nodiscard]] bool is_news(const Member& member) const;
  void add_event(const core::Publish& news);
  void add_warning(std::string message);
  void note_settings();
  void note_join_trouble();
  void publish();
  /// Readers are told when a state began by the wall clock, which may be set at any time.
  void heed_clock();
  bool publish_members();
  void publish_peers();
  void publish_numbers();

  void perform(const core::SendDatagram& effect);
  void perform(const core::CastDatagram& effect);
  void perform(const core::StartExchange& effect);
  void perform(const core::ContinueExchange& effect);
  void perform(const core::EndExchange& effect);
  void perform(const core::Reply& effect);
  void perform(const core::OpenWatch& effect);
  void perform(const core::CloseWatch& effect);
  void perform(const core::Resolve& effect);
  void perform(const core::ReadHosts& effect);
  void perform(const core::PersistBoot& effect);
  void perform(const core::PersistPeers& effect);
  void perform(const core::PersistSettings& effect);
  void perform(const core::FactsTold& effect);
  void perform(const core::Publish& effect);
  void perform(const core::CommandDone& effect);

  void on_exchange_reply(core::ExchangeId id, Bytes frame) override;
  void on_exchange_failed(core::ExchangeId id, core::ExchangeError error) override;
  void on_watch_opened(core::WatchId id, Bytes frame) override;
  void on_watch_closed(core::WatchId id, core::CloseReason reason) override;
  void on_request(core::StreamId id, const Address& from, Bytes frame) override;
  void on_stream_closed(core::StreamId id, core::CloseReason reason) override;
  void on_stream_refused(const Address& from, wire::RefusalCode code) override;
  [[nodiscard]] bool hears_stream(const Address& from) override;
  void on_no_descriptor() override;
  [[nodiscard]] std::expected<Address, wire::RefusalCode> admit_agreement(
      const AgreementAsker& asker) override;
  void on_agreement_stream(AgreementStream stream) override;
  [[nodiscard]] wire::Envelope envelope() const override;
  [[nodiscard]] std::shared_ptr<KeysInForce> keys() const override { return keys_; }
  [[nodiscard]] FaultLayer* faults() override { return faults_.get(); }
  [[nodiscard]] bool is_frozen() const { return faults_ && faults_->is_frozen(); }
  void send_late(const Address& to, Bytes datagram) override;
  void receive_late(const Address& from, Bytes datagram) override;
  void on_faults_changed(std::string what) override;
  [[nodiscard]] std::optional<Address> address_of(const LifeId& life) const override;
  void on_resolved(core::ResolveId id, Resolved result);
  void on_hosts(const std::vector<HostPort>& hosts, std::string warning);
  void on_lan_datagram(const Address& from, Bytes datagram);
  void start_lan();
  [[nodiscard]] std::optional<Error> objection_to_keys() const;
  void on_keys_told(const std::string& name);
  void note_user_events(const std::string& name);
  bool warn_not_allowed(const Address& from);
  void survey();
  void answer_paths();
  void look_at_paths(const AnswerQuery& answer);
  [[nodiscard]] std::expected<std::deque<Inquiries::Asked>, Error> members_for(const Query& query);
  void on_question(core::StreamId id, Bytes frame);
  void reply_to_question(core::StreamId id, const wire::StreamMessage& reply,
                         core::AfterReply then);
  void add_user_event(core::Slot slot, UserEvent event);
  void on_keys_changed();
  void save_keys();
  void remember_keys();
  void on_keys_saved(const SharedKeys& keys, const std::expected<void, Error>& result);
  [[nodiscard]] std::optional<Error> objection_to_service(const std::string& id) const;
  void check(const std::string& id);
  void on_service_health(const std::string& id, Health health, const std::string& note);
  void on_service_given_up(const std::string& id);
  void drop_service(const std::string& id);
  void keep_service(const std::string& id, const std::string& encoded);
  void answer_when_stored(OnServiceDone done);
  void on_store_failed(const Error& error);
  void watch_store();
  void tell_services();
  void tell_keys();

  void execute(core::Command command, OnDone done);
  void execute_later(Duration rest, core::Command command, OnDone done);
  template <class Call>
  void call_thawed(Call call);
  void add_system_tags(core::Command& command) const;
  [[nodiscard]] Instant next_deadline() const;

  Loop::Impl& loop_;
  std::shared_ptr<NoticeBoard> board_;
  Family family_;
  std::shared_ptr<StoreWriter> store_;
  StreamIdentity identity_;
  std::optional<IdentityNotary> notary_;
  core::Node node_;
  core::Effects effects_;
  std::size_t noted_ = 0;  // effects already looked through for events
  bool is_stopped_ = false;

  /// Null unless faults are allowed. Outlives the sockets, which ask it.
  std::unique_ptr<FaultLayer> faults_;
  std::shared_ptr<KeysInForce> keys_;
  std::string key_file_;
  bool are_keys_corrected_ = false;  // at the start, and nobody knows yet
  std::uint32_t first_key_ = 0;      // the id that it sealed with at its start
  std::string key_file_trouble_;
  std::optional<KeyKeeper> key_keeper_;
  std::optional<SealedDatagrams> sealed_;
  AllowList allowed_;
  UdpSocket udp_;
  std::shared_ptr<LanSocket> lan_;  // null where this member takes no part in it
  bool was_lan_warned_ = false;
  std::optional<HostsFile> hosts_file_;
  AgreementHooks agreement_;
  Exchanges exchanges_;
  Watches watches_;
  InboundStreams inbound_;

  boost::asio::steady_timer timer_;
  boost::asio::steady_timer key_file_timer_;
  boost::asio::steady_timer store_timer_;
  bool is_store_watched_ = false;
  Instant next_store_warning_{};
  WriteWaiters service_writes_;
  Instant armed_for_ = never;
  bool is_armed_ = false;
  bool is_catching_up_ = false;
  bool is_reporting_ = false;

  AgentPeers peers_;
  bool are_peers_new_ = false;
  Instant peers_told_{};
  Instant peers_due_ = never;
  bool was_placed_ = false;
  Tags system_tags_;

  MemberSnapshots snapshots_;
  ClockSteps clock_steps_;
  std::vector<core::Slot> changed_;
  std::vector<Event> events_;
  std::map<std::string, std::size_t, std::less<>> updates_;  // those that show all of a member
  Instant published_{};
  Instant publish_due_ = never;
  std::uint64_t streams_refused_ = 0;
  Services services_;
  Store::ServiceRows registered_;  // of these, what is kept over restarts
  std::uint64_t streams_not_allowed_ = 0;
  Instant next_allow_warning_{};
  std::uint64_t streams_of_another_version_ = 0;
  JoinNews join_news_;
  std::uint64_t join_troubles_ = 0;
  std::string start_warning_;
  MessageTally messages_;
  ServiceChecks service_checks_;
  ServiceRemovals service_removals_;
  std::map<std::string, Instant, std::less<>> noted_services_;  // when their notes were told
  UserEvents user_events_;
  QueryHandlers query_handlers_;
  QuestionDesk question_desk_;
  Inquiries inquiries_;
  Subscription paths_answerer_;
  std::vector<Subscription> report_answerers_;
  /// Where datagrams came from while anybody wants to know (looks_).
  std::set<Address> heard_;
  std::size_t looks_ = 0;
  Surveyor surveyor_;
  Instant survey_due_{};
  std::size_t surveys_ = 0;
  core::Phase phase_ = core::Phase::starting;
  Instant joined_at_{};

  std::uint64_t next_command_ = 1;
  std::map<core::CommandId, OnDone> commands_;
};

}  // namespace rollcall::runtime

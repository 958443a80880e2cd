// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/node_loop.hpp"

#include <algorithm>
#include <utility>

#include <sys/resource.h>

#include "base/schema/errors.hpp"
#include "embedded/runtime/node/check_rules.hpp"
#include "embedded/runtime/node/member_report.hpp"
#include "embedded/runtime/node/settings_conversion.hpp"
#include "system/io/process/always_answered.hpp"
#include "system/io/process/shielded.hpp"

namespace rollcall::runtime {
namespace {

/// Effects that grew beyond this by one large frame give their memory back.
constexpr std::size_t effect_bytes_kept_max = std::size_t{16} << 10U;

template <class Effect, class... List>
constexpr bool is_one_of = (std::is_same_v<Effect, List> || ...);

/// By add_events(), or by the member itself.
template <class Effect>
constexpr bool is_handled =
    is_one_of<Effect, gossip::Publish, member::DeliverEvent, gossip::FactsTold, gossip::CommandDone,
              gossip::PersistBoot, gossip::PersistPeers, gossip::PersistSettings>;

/// On a busy host that thread takes this one's core, so the datagrams leave first.
bool wakes_a_thread(const member::Effect& effect) {
  return std::holds_alternative<member::PublishPeers>(effect) ||
         std::holds_alternative<member::Persist>(effect);
}

std::string name_of_check(const member::CheckKey& key) {
  return key.service + "\n" + key.check;
}

}  // namespace

NodeLoop::NodeLoop(Loop::Impl& loop, NodeSetup setup, const std::shared_ptr<NoticeBoard>& board)
    : loop_(loop),
      member_(setup.member, io::current_instant(), std::chrono::system_clock::now()),
      faults_(setup.allow_faults ? new FaultLayer(loop.io(), Prng(setup.member.seed + 2), *this)
                                 : nullptr),
      datagrams_(loop, node(),
                 {.sockets = setup.sockets,
                  .lan = std::move(setup.lan),
                  .keys = std::move(setup.keys),
                  .faults = faults_.get(),
                  .seed = setup.member.seed + 1,
                  .streams = *this,
                  .links = *this}),
      exchanges_(loop.io(), setup.sockets.local_end(), *this),
      watches_(loop.io(), setup.sockets.local_end(), *this),
      inbound_(loop.io(), std::move(setup.sockets.tcp), *this, {}),
      timer_{.timer = boost::asio::steady_timer(loop.io())},
      store_(std::move(setup.store), std::move(setup.key_file), loop.disk()),
      checks_(loop.io(), loop.resolver(), setup.member.seed + 3),
      publisher_(member_, board),
      queries_(loop.io(), [this](member::Command command) { submit(std::move(command)); }) {
  addresses_ = std::make_shared<AddressWatch>(
      loop.io(), node(),
      AddressWatch::Setup{.local = setup.sockets.local_end(),
                          .chooses = setup.chooses_address,
                          .seeds = setup.member.seeds.empty() ? setup.hosts : setup.member.seeds,
                          .saved_peers = setup.member.saved_peers,
                          .tell = [this](gossip::HostNetwork host) { submit(std::move(host)); }});
  publish_settings();
  if (!setup.hosts_file.empty()) {
    hosts_file_.emplace(std::move(setup.hosts_file), std::move(setup.hosts));
  }
  answer_queries(board);
  if (!setup.warning.empty()) effects_.add(member::warning_of(node(), std::move(setup.warning)));
}

NodeLoop::~NodeLoop() = default;

/// The queries that rollcall itself answers. Handlers are called only while this loop runs.
void NodeLoop::answer_queries(const std::shared_ptr<NoticeBoard>& board) {
  paths_ = std::make_shared<PathProbe>(
      loop_.io(), board,
      PathProbe::Calls{
          .ping = [this](gossip::PingCommand ping) { submit(std::move(ping)); },
          .query = [this](Query asked,
                          QueryHooks hooks) { query(std::move(asked), std::move(hooks)); }});
  answerers_ = answer_reports(query_handlers(), board);
  answerers_.push_back(query_handlers().add(
      std::string(PathProbe::query_name),
      [this](const ReceivedQuery&, const AnswerQuery& answer) { paths_->run(answer); }));
}

void NodeLoop::start() {
  inbound_.start();
  if (LanSocket* const lan = datagrams_.lan()) {
    lan->start([weak = weak_from_this()](const Address& from, Bytes datagram) {
      if (const auto self = weak.lock()) self->on_lan_datagram(from, datagram);
    });
  }
  drive([this](Instant now) { member_.start(now, effects_); });
  if (const std::error_code error = addresses_->start()) {
    warn(
        "this member will not notice when its host's addresses change, because it cannot use "
        "netlink: " +
        error.message() + "; under systemd, add AF_NETLINK to RestrictAddressFamilies");
    publish();
  }
  wait_for_datagrams();
}

void NodeLoop::disconnect() {
  is_stopped_ = true;
  agreement_ = {};
  datagrams_.close();
  exchanges_.close_all();
  watches_.close_all();
  inbound_.close_all();
  queries_.close();
  paths_.reset();
  addresses_->stop();
  checks_.stop();
  if (faults_) faults_->stop();
  timer_.timer.cancel();
}

void NodeLoop::stop(std::function<void()> done) {
  if (is_stopped_) return store_.close(std::move(done));
  disconnect();
  member::MemberEffects last;
  member_.stop(io::current_instant(), last);
  for (member::Effect& effect : last.own) {
    if (auto* const value = std::get_if<member::Persist>(&effect)) perform(*value);
    if (const auto* const answer = std::get_if<member::Done>(&effect)) {
      commands_.extract(answer->id).mapped()(answer->outcome);
    }
  }
  refuse_commands();
  store_.close(std::move(done));
}

void NodeLoop::halt() {
  if (!is_stopped_) disconnect();
  post([this] { refuse_commands(); });  // later, because a callback may destroy the agent
}

void NodeLoop::refuse_commands() {
  for (const auto& [id, on_done] : std::exchange(commands_, {})) {
    on_done(std::unexpected(closed_error()));
  }
}

// --- The cycle: input, effects, publish, timer -----------------------------------------------

/// From any thread.
template <class Call>
void NodeLoop::post(Call call) {
  boost::asio::post(loop_.io(),
                    [self = shared_from_this(), call = std::move(call)]() mutable { call(); });
}

/// For what is neither refused nor lost while the member is frozen.
template <class Call>
void NodeLoop::when_thawed(Call call) {
  if (is_stopped_) return;
  if (!is_frozen()) return call();
  faults_->after_thaw(
      [self = shared_from_this(), call = std::move(call)] { self->when_thawed(call); });
}

/// A callback for an answer that may come after the end of this loop, or while it is frozen.
template <class Call>
auto NodeLoop::unless_gone(Call call) {
  return [weak = weak_from_this(), call](const auto&... answer) {
    if (const auto self = weak.lock()) self->when_thawed([call, answer...] { call(answer...); });
  };
}

template <class Input>
void NodeLoop::drive(Input input) {
  if (is_stopped_) return;
  const Clocks clocks = read_clocks();
  member_.set_wall_clock(clocks.steady, clocks.wall);
  input(clocks.steady);
  if (addresses_->follow()) datagrams_.socket().set_source(addresses_->source());
  add_events();
  perform_effects();
  report_pauses(clocks.steady);
}

void NodeLoop::report_pauses(Instant now) {
  member::Incidents found;
  const Duration total = node().paused_time();
  if (const Duration length = total - std::exchange(reported_pauses_, total); length > Duration()) {
    pause_throttle_.add({.kind = member::Incident::Kind::pause, .length = length}, now, found);
  }
  pause_throttle_.flush(now, found);
  for (const member::Incident& one : found) publisher_.board().pauses.call(one);
}

/// Makes events of what the last input published, while the members are as they were after it.
void NodeLoop::add_events() {
  auto& [of_node, of_member] = effects_seen_;
  while (of_node < effects_.list().size()) {
    const auto* const news = std::get_if<gossip::Publish>(&effects_.list()[of_node++]);
    if (news == nullptr) continue;
    if (!news->settings.empty()) publish_settings();
    publisher_.add(*news);
  }
  while (of_member < effects_.own.size()) {
    auto* const user = std::get_if<member::DeliverEvent>(&effects_.own[of_member++]);
    if (user == nullptr) continue;
    publisher_.add_own(user->sender).user = std::make_shared<UserEvent>(std::move(user->event));
  }
}

void NodeLoop::perform_effects() {
  const auto perform_one = [this]<class Effect>(Effect& effect) {
    if constexpr (requires { queries_.perform(effect); }) {
      queries_.perform(effect);
    } else if constexpr (!is_handled<std::remove_const_t<Effect>>) {
      perform(effect);
    }
  };
  for (member::Effect& effect : effects_.own) {
    if (!wakes_a_thread(effect)) std::visit(perform_one, effect);
  }
  for (const gossip::Effect& effect : effects_.list()) std::visit(perform_one, effect);
  datagrams_.flush();
  for (member::Effect& effect : effects_.own) {
    if (wakes_a_thread(effect)) std::visit(perform_one, effect);
  }
  const bool is_oversized =
      effects_.buffer().capacity() + effects_.list().size() * sizeof(gossip::Effect) >
      effect_bytes_kept_max;
  effects_.clear();
  effects_.own.clear();
  effects_seen_ = {};
  if (is_oversized) effects_ = {};
  if (datagrams_.socket().has_reports()) report_unreachable();
  publish();
}

void NodeLoop::publish() {
  publish_numbers();
  publisher_.publish([this] { arm_timer(); });
}

void NodeLoop::publish_settings() {
  datagrams_.socket().set_drop_rate(node().settings().settings.drop_rate);
  publisher_.board().set_settings(std::make_shared<SettingsInForce>(to_public(node().settings())));
}

void NodeLoop::publish_numbers() {
  const FaultCounts fault_counts = faults_ ? faults_->counts() : FaultCounts{};
  const auto& socket = datagrams_.socket().counters();
  gossip::Counters counters = node().counters();
  // Counted at the sockets, before anything reaches the core.
  counters.datagrams_refused +=
      socket.cut + datagrams_.foreign() + socket.not_allowed + datagrams_.link_counts().strays;
  counters.datagrams_dropped += socket.dropped + fault_counts.dropped;
  counters.datagrams_foreign += datagrams_.foreign();
  counters.datagrams_not_allowed += socket.not_allowed;
  counters.links_refused += datagrams_.link_counts().refused;
  counters.link_drops += datagrams_.link_counts().drops;
  counters.streams_refused += streams_.refused;
  counters.streams_not_allowed += streams_.not_allowed;
  counters.wrong_version += streams_.wrong_version;
  publisher_.board().set_numbers({.phase = node().phase(),
                                  .join_stage = node().join_stage(),
                                  .is_shut_out = node().is_shut_out(),
                                  .health = node().health(),
                                  .lag = node().lag(),
                                  .counters = counters,
                                  .queues = node().queue_sizes(),
                                  .faults = faults_ ? faults_->size() : 0,
                                  .fault_counts = fault_counts,
                                  .messages = datagrams_.traffic(),
                                  .checks = checks_.counts(),
                                  .address_trouble = node().address_trouble(),
                                  .probe_interval = node().probe_interval(),
                                  .has_checked_services = member_.has_checked_services(),
                                  .paused_time = node().paused_time(),
                                  .services = member_.service_usage(),
                                  .cluster = member_.cluster().id,
                                  .other_clusters = member_.other_clusters(),
                                  .do_seeds_disagree = node().do_seeds_disagree()});
}

/// Readers see it with the next publish().
void NodeLoop::warn(std::string message) {
  publisher_.add_own(member::warning_of(node(), std::move(message)));
}

// --- Datagrams -------------------------------------------------------------------------------

void NodeLoop::wait_for_datagrams() {
  if (is_stopped_) return;
  datagrams_.socket().wait_readable([self = shared_from_this()] {
    self->when_thawed([loop = self.get()] {
      loop->receive_all();
      loop->wait_for_datagrams();
    });
  });
}

void NodeLoop::receive_all() {
  UdpSocket& socket = datagrams_.socket();
  for (std::size_t batch = 0; batch < batches_per_wake_max && !is_stopped_; ++batch) {
    Instant now = io::current_instant();
    const std::size_t count = socket.receive([this, &now](const Address& from, Bytes datagram) {
      if (!datagrams_.take_quic(from, datagram)) return receive(from, datagram, now);
      now = io::current_instant();  // that was an input of its own
    });
    if (const auto dropped = socket.take_not_allowed()) warn_not_allowed(*dropped);
    if (count > 0 || socket.has_reports()) perform_effects();
    if (count < DatagramBatch::size_max) return;
  }
}

void NodeLoop::receive(const Address& from, Bytes datagram, Instant now, gossip::LinkId link) {
  datagrams_.open(from, datagram, now, [this, now, link](const Address& peer, Bytes plain) {
    if (!node().is_fallback(link)) paths_->on_datagram(peer, plain.size());
    member_.on_datagram(peer, plain, now, effects_, link);
    add_events();
  });
}

/// What waited for a frozen member is old when it thaws: it was for whoever was there.
void NodeLoop::on_lan_datagram(const Address& from, Bytes datagram) {
  UdpSocket& socket = datagrams_.socket();
  if (is_stopped_ || is_frozen() || !socket.hears(from) || socket.drops_one()) return;
  drive([&](Instant now) { receive(from, datagram, now); });
}

void NodeLoop::on_link(const gossip::LinkNews& news) {
  when_thawed([this, news] { drive([&](Instant now) { member_.on_link(news, now, effects_); }); });
}

void NodeLoop::on_link_datagram(gossip::LinkId id, const Address& from, Bytes datagram) {
  // QUIC's packets have passed the drop rate already.
  if (node().config().transport != Transport::quic && datagrams_.socket().drops_one()) return;
  drive([&](Instant now) { receive(from, datagram, now, id); });
}

void NodeLoop::receive_late(const Address& from, Bytes datagram) {
  drive([&](Instant now) {
    member_.on_datagram(from, datagram, now, effects_, node().link_to(from));
  });
}

/// Later, for it is an input: inputs are never given while effects are being performed.
void NodeLoop::report_unreachable() {
  if (std::exchange(is_reporting_, true)) return;
  post([this] {
    is_reporting_ = false;
    for (const UnreachableReport& report : datagrams_.socket().take_reports()) {
      drive([&](Instant now) { member_.on_unreachable(report.to, report.what, now, effects_); });
    }
  });
}

/// Returns whether it warned: once in ten minutes at most.
bool NodeLoop::warn_not_allowed(const Address& from) {
  const Instant now = io::current_instant();
  if (now < next_allow_warning_) return false;
  next_allow_warning_ = now + std::chrono::minutes(10);
  warn("dropped traffic from " + to_text(from) +
       ", which the allow list does not cover; if that is a member, add its IP address");
  return true;
}

// --- Time ------------------------------------------------------------------------------------

/// Leaves a timer that fires a little early as it is: that is harmless, and costs less than to set
/// it anew. Much too early it would be a wake-up more, as after each ping that is answered.
void NodeLoop::arm_timer() {
  const Instant deadline = std::min(member_.next_deadline(), publisher_.next_deadline());
  if (timer_.is_catching_up || deadline == never) return;
  if (timer_.armed_for <= deadline && deadline - timer_.armed_for < io::early_max) return;
  timer_.armed_for = deadline;
  timer_.timer.expires_at(io::to_steady(deadline));  // cancels the previous wait
  timer_.timer.async_wait([self = shared_from_this()](const boost::system::error_code& error) {
    if (!error) self->when_thawed([loop = self.get()] { loop->on_timer(); });
  });
}

void NodeLoop::on_timer() {
  const bool is_late = io::current_instant() - late_timer >= std::exchange(timer_.armed_for, never);
  if (!is_late) return on_deadline();
  // The process slept. What else has arrived meanwhile is in the queue before this.
  timer_.is_catching_up = true;
  post([this] {
    timer_.is_catching_up = false;
    on_deadline();
  });
}

void NodeLoop::on_deadline() {
  receive_all();
  drive([this](Instant now) { member_.on_deadline(now, effects_); });
}

// --- Effects ---------------------------------------------------------------------------------

void NodeLoop::perform(const gossip::SendDatagram& effect) {
  datagrams_.send(effect.to, effects_.bytes(effect.payload), effect.link);
}

void NodeLoop::perform(const gossip::CastDatagram& effect) {
  if (datagrams_.cast(effects_.bytes(effect.payload))) return;
  warn(
      "no network interface of this host can broadcast, so members on the LAN cannot be found; "
      "bring one up, or name members with --join");
}

void NodeLoop::perform(const gossip::StartExchange& effect) {
  if (!member::is_query(effect.id)) {
    return exchanges_.start(effect.id, effect.to, effects_.bytes(effect.frame), effect.timeout);
  }
  const auto question = [this, id = effect.id](Bytes handshake) {
    return member_.question(id, handshake, io::current_instant());
  };
  exchanges_.start(effect.id, effect.to, question, effect.timeout);
}

void NodeLoop::perform(const gossip::ContinueExchange& effect) {
  exchanges_.proceed(effect.id, effects_.bytes(effect.frame), effect.timeout);
}

void NodeLoop::perform(const gossip::Reply& effect) {
  inbound_.reply(effect.id, effects_.bytes(effect.frame), effect.then);
}

void NodeLoop::perform(const gossip::OpenWatch& effect) {
  watches_.open(effect.id, effect.to, effects_.bytes(effect.frame), effect.timeout);
}

void NodeLoop::perform(const gossip::Resolve& effect) {
  loop_.resolver().resolve(
      effect.host_port,
      unless_gone([this, id = effect.id](const Resolved& result) { on_resolved(id, result); }));
}

void NodeLoop::on_resolved(gossip::ResolveId id, const Resolved& result) {
  std::vector<Address> addresses = result.value_or(std::vector<Address>());
  // What the socket cannot send to comes last: the core says why it is of no use.
  std::ranges::stable_partition(addresses,
                                [this](const Address& to) { return datagrams_.reaches(to); });
  auto error = result ? gossip::ResolveError::none : result.error();
  if (result && addresses.empty()) error = gossip::ResolveError::not_found;
  drive([&](Instant now) { member_.on_resolved(id, addresses, error, now, effects_); });
}

void NodeLoop::perform(const gossip::ReadHosts&) {
  if (!hosts_file_) return;
  const auto on_read =
      unless_gone([this](const std::vector<HostPort>& hosts, const std::string& warning) {
        if (!warning.empty()) warn(warning);
        drive([&](Instant now) { member_.on_hosts(hosts, now, effects_); });
      });
  hosts_file_->read(loop_.disk(), loop_.io(), on_read);
}

void NodeLoop::perform(member::Persist& effect) {
  const auto on_stored = unless_gone([this](const member::WriteResult& result) {
    drive([&](Instant now) { member_.on_stored(result, now, effects_); });
  });
  store_.write(std::move(effect), [&io = loop_.io(), on_stored](const member::WriteResult& result) {
    boost::asio::post(io, [on_stored, result] { on_stored(result); });
  });
}

/// Later, for the user's function may do anything, even close this member.
void NodeLoop::perform(member::Done& effect) {
  publisher_.hurry();  // whoever asked sees at once what came of it
  auto waiting = commands_.extract(effect.id);
  if (waiting.empty()) return;
  post(
      [done = std::move(waiting.mapped()), outcome = std::move(effect.outcome)] { done(outcome); });
}

void NodeLoop::perform(const member::StartCheck& effect) {
  if (effect.is_repeated) return checks_.hurry(name_of_check(effect.key));
  auto target = target_of(effect.check, effect.service);
  if (!target) return checks_.end(name_of_check(effect.key));
  // A frozen process finds nothing out; the next check after that reports again.
  const auto report = [this, key = effect.key](Health health, const std::string& note) {
    if (is_frozen()) return;
    const auto self = shared_from_this();
    drive([&](Instant now) {
      member_.on_command(member::unanswered, member::CheckResult{key, health, note}, now, effects_);
    });
  };
  const auto on_late = [this] {
    warn("health checks run late, so the health of services may be out of date: only " +
         std::to_string(io::CommandPool::at_once_max) + " commands and " +
         std::to_string(HealthChecks::probes_max) +
         " connections run at a time; shorten timeouts or lengthen intervals");
    publish();
  };
  checks_.begin(name_of_check(effect.key), {.subject = HealthChecks::Subject::service,
                                            .check = effect.check,
                                            .target = std::move(*target),
                                            .on_health = report,
                                            .has_failed = effect.has_failed,
                                            .has_passed = effect.has_passed,
                                            .on_late = on_late});
}

void NodeLoop::perform(const member::StopCheck& effect) {
  checks_.end(name_of_check(effect.key));
}

void NodeLoop::perform(member::PublishPeers& effect) const {
  if (agreement_.on_peers) agreement_.on_peers(std::move(effect.peers));
}

// --- Streams ---------------------------------------------------------------------------------

void NodeLoop::on_exchange_reply(gossip::ExchangeId id, Bytes frame) {
  if (member::is_query(id)) member_.set_handshake(exchanges_.greetings(id));
  drive([&](Instant now) { member_.on_exchange_reply(id, frame, now, effects_); });
}

void NodeLoop::on_exchange_failed(gossip::ExchangeId id, gossip::ExchangeError error) {
  drive([&](Instant now) { member_.on_exchange_failed(id, error, now, effects_); });
}

void NodeLoop::on_watch_opened(gossip::WatchId id, Bytes frame) {
  drive([&](Instant now) { member_.on_watch_opened(id, frame, now, effects_); });
}

void NodeLoop::on_watch_closed(gossip::WatchId id, gossip::CloseReason reason) {
  drive([&](Instant now) { member_.on_watch_closed(id, reason, now, effects_); });
}

void NodeLoop::on_request(gossip::StreamId id, const Address& from, Bytes frame) {
  member_.set_handshake(inbound_.greetings(id));
  drive([&](Instant now) { member_.on_request(id, from, frame, now, effects_); });
}

void NodeLoop::on_stream_closed(gossip::StreamId id, gossip::CloseReason reason) {
  drive([&](Instant now) { member_.on_stream_closed(id, reason, now, effects_); });
}

void NodeLoop::on_stream_refused(wire::RefusalCode code) {
  ++streams_.refused;
  if (code == wire::RefusalCode::wrong_version) ++streams_.wrong_version;
  publish_numbers();
}

bool NodeLoop::hears_stream(const Address& from) {
  if (datagrams_.allows(from)) return true;
  ++streams_.not_allowed;
  warn_not_allowed(from) ? publish() : publish_numbers();
  return false;
}

void NodeLoop::on_no_descriptor() {
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  warn("no file descriptors are left (limit " + std::to_string(limit.rlim_cur) +
       "), so other members may fail to connect; raise the limit with LimitNOFILE= "
       "(systemd) or 'ulimit -n'");
  publish();
}

std::expected<Address, wire::RefusalCode> NodeLoop::admit_agreement(const AgreementAsker& asker) {
  if (asker.envelope.cluster != envelope().cluster) {
    return std::unexpected(wire::RefusalCode::wrong_cluster);
  }
  if (!agreement_.on_stream) return std::unexpected(wire::RefusalCode::no_agreement);
  return member_.admit(asker.envelope.sender, asker.name, asker.greetings, asker.proof);
}

void NodeLoop::on_agreement_stream(AgreementStream stream) {
  if (agreement_.on_stream) agreement_.on_stream(std::move(stream));
}

// --- Calls from other threads ----------------------------------------------------------------

void NodeLoop::command(member::Command command, OnDone done) {
  post([this, command = std::move(command), done = io::always_answered(std::move(done))]() mutable {
    execute(member::CommandId{++last_command_}, command, std::move(done));
  });
}

void NodeLoop::query(Query query, QueryHooks hooks) {
  hooks.on_answer = io::shielded(std::move(hooks.on_answer));
  hooks.on_part = io::shielded(std::move(hooks.on_part));
  hooks.done = io::always_answered(std::move(hooks.done));
  post([this, query = std::move(query), hooks = std::move(hooks)]() mutable {
    const member::CommandId id{++last_command_};
    const member::StartQuery start{std::move(query), hooks.on_part != nullptr};
    queries_.begin(id, std::move(hooks));
    execute(id, start, [this, id](const member::Outcome& outcome) { queries_.end(id, outcome); });
  });
}

void NodeLoop::execute(member::CommandId id, const member::Command& command, OnDone done) {
  if (is_stopped_) return done(std::unexpected(closed_error()));
  // To wait for the thaw could take for ever, and whoever asked may have given up by then.
  if (is_frozen()) return done(std::unexpected(frozen_error()));
  commands_.emplace(id, std::move(done));
  drive([&](Instant now) { member_.on_command(id, command, now, effects_); });
}

void NodeLoop::submit(member::Command command) {
  post([this, command = std::move(command)] {
    when_thawed([this, command] {
      drive([&](Instant now) { member_.on_command(member::unanswered, command, now, effects_); });
    });
  });
}

void NodeLoop::inspect(std::function<void(const member::LocalMember*)> look) {
  post([this, look = io::shielded(std::move(look))] { look(is_stopped_ ? nullptr : &member_); });
}

void NodeLoop::tell(std::vector<AgreementNews> news) {
  post([this, news = std::move(news)] {
    when_thawed([this, news] {
      for (const AgreementNews& one : news) {
        gossip::Publish about_self = member::warning_of(node(), one.message);
        about_self.kind = one.type;
        publisher_.add_own(about_self).view = one.view;
      }
      publish();
    });
  });
}

// --- Injected faults -------------------------------------------------------------------------

void NodeLoop::set_faults(CheckedFaults faults, std::function<void(bool)> done) {
  post([this, faults = std::move(faults), done = io::shielded(std::move(done))]() mutable {
    if (is_stopped_) return done(false);
    const std::string what = describe(faults);
    const bool was_on = faults_->any();
    faults_->set(std::move(faults), io::current_instant());
    if (was_on || faults_->any()) {
      on_faults_changed(what.empty() ? "injected faults have ended"
                                     : "injected faults are active: " + what);
    }
    done(true);
  });
}

/// Whoever looks at this member must be able to see that its network is not what it seems.
void NodeLoop::on_faults_changed(std::string what) {
  if (is_stopped_) return;
  publisher_.board().set_faults(faults_->report());
  if (agreement_.on_faults) agreement_.on_faults(faults_->stream_faults());
  warn(std::move(what));
  publish();
}

std::optional<Address> NodeLoop::address_of(const LifeId& life) const {
  const auto slot = node().members().find(life);
  return slot ? std::optional(node().members().at(*slot).address) : std::nullopt;
}

}  // namespace rollcall::runtime

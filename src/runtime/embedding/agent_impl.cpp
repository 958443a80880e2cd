// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "runtime/embedding/agent_impl.hpp"

#include <algorithm>
#include <filesystem>
#include <future>
#include <utility>

#include <boost/asio/dispatch.hpp>
#include <sys/random.h>

#include "base/check.hpp"
#include "runtime/embedding/agent_agreement.hpp"
#include "runtime/embedding/checked_options.hpp"
#include "runtime/network/bound_sockets.hpp"
#include "runtime/node/settings_conversion.hpp"
#include "runtime/storage/raft_store.hpp"
#include "runtime/storage/store.hpp"
#include "runtime/system/random_seed.hpp"
#include "schema/errors.hpp"
#include "wire/messages.hpp"

namespace rollcall {
namespace {

using runtime::NodeLoop;

/// The origins too, where the numbers are the same.
std::string mismatch_text(const SettingsVersion& in_force, const SettingsVersion& expected) {
  const bool is_number = in_force.number != expected.number;
  const auto text = [is_number](const SettingsVersion& version) {
    return std::to_string(version.number) + (is_number ? "" : " of " + version.origin);
  };
  return "the current settings have version " + text(in_force) + ", not " + text(expected) +
         "; read them again and retry";
}

/// Opens the data directory and begins a new life in it.
std::expected<runtime::Store, Error> open_member_store(const Options& options) {
  // A restored directory has only a log. A start under the wrong name must not claim the rest.
  if (options.agreement.enabled && !runtime::Store::is_in(options.data_dir)) {
    const std::string cluster = runtime::RaftStore::cluster_in(options.data_dir);
    if (!cluster.empty() && cluster != options.cluster) {
      return std::unexpected(
          storage_error("the log in " + std::filesystem::path(options.data_dir).string() +
                        " belongs to cluster '" + cluster + "', not '" + options.cluster +
                        "'; give --cluster " + cluster + ", or another --data-dir"));
    }
  }
  auto store =
      runtime::Store::open(options.data_dir, {.cluster = options.cluster, .name = options.name});
  if (!store) return store;
  if (auto saved = store->save_boot(store->boot() + 1); !saved) {
    return std::unexpected(saved.error());
  }
  return store;
}

std::string outcomes_text(const std::vector<core::JoinAttempt>& attempts) {
  std::string text;
  for (const core::JoinAttempt& attempt : attempts) {
    text += (text.empty() ? "" : "; ") + attempt.seed + ": " + attempt.outcome;
  }
  return text;
}

/// Kept settings that this member can follow; otherwise a warning that says why not.
void take_kept_settings(const runtime::Store& store, const std::string& directory,
                        runtime::NodeSetup& setup) {
  std::string trouble = store.settings_trouble();
  if (store.settings()) {
    const auto problems = core::validate(store.settings()->settings, setup.member.config.profile);
    if (problems.empty()) {
      setup.member.saved_settings = store.settings();
      return;
    }
    trouble = problems.front().field + ": " + problems.front().message;
  }
  if (trouble.empty()) return;
  setup.warning = "the cluster's settings saved in " + directory + " are ignored (" + trouble +
                  "); the configuration applies until this member meets others";
}

/// All that is wrong, the first field named.
Error invalid_settings(const std::vector<core::ConfigProblem>& problems) {
  Error error{ErrorCode::invalid_option, {}, problems.front().field};
  for (const core::ConfigProblem& problem : problems) {
    if (!error.message.empty()) error.message += "; " + problem.field + ": ";
    error.message += problem.message;
    error.problems.push_back({problem.field, problem.message});
  }
  return error;
}

/// The error that a result stands for; only for results other than done.
Error to_error(const core::CommandDone& done) {
  switch (done.result) {
    case core::CommandResult::join_failed:
      return {ErrorCode::join_failed,
              "no seed could be joined: " + outcomes_text(done.attempts) +
                  "; name a member of this cluster that is up",
              {}};
    case core::CommandResult::name_in_use:
      return {ErrorCode::name_in_use,
              "another live member has this name: " + outcomes_text(done.attempts), "name"};
    case core::CommandResult::cancelled:
      return {ErrorCode::join_failed, "the join was cancelled", {}};
    case core::CommandResult::unknown_member:
      return {ErrorCode::unknown_member, "no member of that name is known", "name"};
    case core::CommandResult::invalid:
      if (!done.problems.empty()) return invalid_settings(done.problems);
      return {ErrorCode::invalid_option, "the tags are not allowed", "tag"};
    case core::CommandResult::version_mismatch:
      return {ErrorCode::version_mismatch,
              "the settings have changed: their version is not the expected one",
              {}};
    case core::CommandResult::done:
    case core::CommandResult::not_allowed:
      break;
  }
  // The core refuses but one thing besides force-leave, which has words of its own.
  return {ErrorCode::not_allowed, "this member is leaving; join again once it has left", {}};
}

/// A command that the node has refused is an error, too.
member::Outcome with_refusals(const member::Outcome& outcome) {
  const auto* const done = outcome ? std::get_if<core::CommandDone>(&*outcome) : nullptr;
  if (done == nullptr || done->result == core::CommandResult::done) return outcome;
  return std::unexpected(to_error(*done));
}

/// Any command whose only result is that it was done.
void give(NodeLoop& node_loop, member::Command command, Agent::DoneCallback done) {
  node_loop.command(std::move(command), [done = std::move(done)](const member::Outcome& outcome) {
    const member::Outcome result = with_refusals(outcome);
    result ? done({}) : done(std::unexpected(result.error()));
  });
}

/// What all who live speak.
std::uint8_t protocol_of(const MemberList& members) {
  std::uint8_t protocol = wire::protocol_latest;
  for (const Member& member : members) {
    const bool is_live = member.state == MemberState::alive || member.state == MemberState::suspect;
    if (is_live) protocol = std::min(protocol, member.protocol);
  }
  return protocol;
}

}  // namespace

// --- Life ------------------------------------------------------------------------------------

std::expected<std::shared_ptr<Agent::Impl>, Error> Agent::Impl::create(Options options) {
  auto checked = runtime::check_options(std::move(options));
  if (!checked) return std::unexpected(checked.error());
  auto sockets = runtime::bind_sockets(checked->bind);
  if (!sockets) return std::unexpected(sockets.error());
  const auto advertise =
      runtime::choose_advertise(checked->advertise, sockets->address, checked->named());
  if (!advertise) return std::unexpected(advertise.error());
  checked->config.advertise = *advertise;
  checked->config.bound = sockets->address;
  sockets->source = runtime::source_for(sockets->address, *advertise);
  sockets->allowed = std::move(checked->allowed);
  checked->options.bind = to_text(sockets->address);
  checked->options.advertise = to_text(*advertise);

  runtime::NodeSetup setup;
  if (checked->options.broadcast) {
    auto lan = runtime::listen_on_lan(sockets->address, checked->options.broadcast_port);
    if (!lan) return std::unexpected(lan.error());
    setup.lan = std::move(*lan);
  }
  setup.member.config = std::move(checked->config);
  consensus::LogId kept_log;
  if (!checked->options.data_dir.empty()) {
    auto store = open_member_store(checked->options);
    if (!store) return std::unexpected(store.error());
    setup.member.has_directory = true;
    setup.member.boot = store->boot();
    setup.member.saved_peers = store->peers();
    setup.member.saved_services = store->services();
    setup.member.keys.changes = store->key_changes();
    take_kept_settings(*store, checked->options.data_dir, setup);
    kept_log = store->log();
    setup.store = std::move(*store);
  }
  setup.member.seed = random_seed();
  setup.member.seeds = std::move(checked->seeds);
  setup.hosts_file = checked->options.hosts_file;
  setup.hosts = std::move(checked->hosts);
  setup.sockets = std::move(*sockets);
  setup.allow_faults = checked->options.allow_faults;
  if (checked->keys) setup.keys = std::make_shared<runtime::KeysInForce>(checked->keys);
  setup.key_file = checked->options.key_file;
  setup.member.keys.keys = checked->keys;
  setup.member.keys.has_file = !setup.key_file.empty();
  setup.member.has_log = checked->options.agreement.enabled;
  setup.member.services = std::move(checked->services);
  setup.member.identity = {.own = checked->identity,
                           .accepts_unsigned = checked->options.accept_unsigned};
  setup.member.config.accepts_unsigned = checked->options.accept_unsigned;

  std::shared_ptr<runtime::AgreementLoop> agreement;
  if (checked->options.agreement.enabled) {
    auto opened = runtime::open_agreement(checked->options, kept_log, setup.sockets.local_end(),
                                          setup.keys, setup.member.identity);
    if (!opened) return std::unexpected(opened.error());
    agreement = std::move(*opened);
  }

  auto loop = checked->options.loop ? checked->options.loop : std::make_shared<Loop>();
  std::shared_ptr<Impl> impl(new Impl(std::move(loop), std::move(checked->options),
                                      std::move(setup), std::move(agreement)));
  impl->start();
  return impl;
}

Agent::Impl::Impl(std::shared_ptr<Loop> loop, Options options, runtime::NodeSetup setup,
                  std::shared_ptr<runtime::AgreementLoop> agreement)
    : loop_(std::move(loop)),
      options_(std::move(options)),
      keys_(setup.keys),
      board_(std::make_shared<runtime::NoticeBoard>(options_.events_kept)),
      node_loop_(std::make_shared<NodeLoop>(loop_->impl(), std::move(setup), board_)),
      agreement_(std::move(agreement)),
      groups_(agreement_ ? new runtime::GroupsImpl(agreement_, [this] { return may_wait(); })
                         : nullptr),
      dispatcher_(board_->shared_events()) {
  if (agreement_) node_loop_->set_agreement(runtime::hooks_to(agreement_));
}

Agent::Impl::~Impl() {
  close();
}

/// Waits until this member lists itself, so that no reader finds an empty list.
void Agent::Impl::start() {
  std::promise<void> started;
  boost::asio::dispatch(loop_->impl().io(), [this, &started] {
    node_loop_->start();
    started.set_value();
  });
  started.get_future().wait();
  if (agreement_) agreement_->start(runtime::hooks_to(node_loop_));
}

void Agent::Impl::close() {
  if (is_closed_.exchange(true)) return;
  if (agreement_) agreement_->close();
  const auto stopped = std::make_shared<std::promise<void>>();
  boost::asio::dispatch(loop_->impl().io(), [node_loop = node_loop_, stopped] {
    node_loop->stop([stopped] { stopped->set_value(); });
  });
  stopped->get_future().wait();
  dispatcher_.close();
}

// --- Commands --------------------------------------------------------------------------------

void Agent::Impl::join(const std::vector<std::string>& seeds, JoinCallback done) {
  if (is_closed_) return done(std::unexpected(closed_error()));
  auto parsed = runtime::parse_seeds(seeds);
  if (!parsed) return done(std::unexpected(parsed.error()));
  if (parsed->empty()) {
    return done(std::unexpected(
        Error{ErrorCode::invalid_option, "no seed is given; give HOST:PORT of a member", "join"}));
  }
  node_loop_->command(core::JoinCommand{std::move(*parsed)},
                      [done = std::move(done)](const member::Outcome& outcome) {
                        const member::Outcome result = with_refusals(outcome);
                        if (!result) return done(std::unexpected(result.error()));
                        done(JoinReport{std::get<core::CommandDone>(*result).attempts});
                      });
}

void Agent::Impl::leave(consensus::Departure departure, DoneCallback done) {
  if (is_closed_ || !agreement_) return command(core::LeaveCommand{}, std::move(done));
  agreement_->prepare_to_leave(departure,
                               [loop = loop_, node_loop = node_loop_, done = std::move(done)] {
                                 give(*node_loop, core::LeaveCommand{}, done);
                               });
}

void Agent::Impl::command(member::Command command, DoneCallback done) {
  if (is_closed_) return done(std::unexpected(closed_error()));
  give(*node_loop_, std::move(command), std::move(done));
}

void Agent::Impl::change_settings(const SettingsChange& change, SettingsScope scope,
                                  const std::optional<SettingsVersion>& expected,
                                  SettingsCallback done) {
  if (is_closed_) return done(std::unexpected(closed_error()));
  const auto answer = [board = board_, expected,
                       done = std::move(done)](const member::Outcome& outcome) {
    const member::Outcome result = with_refusals(outcome);
    const auto in_force = board->settings();
    if (result) return done(*in_force);
    Error error = result.error();
    if (error.code == ErrorCode::version_mismatch) {
      error.message = mismatch_text(in_force->version, expected.value_or(SettingsVersion{}));
    }
    done(std::unexpected(std::move(error)));
  };
  core::ChangeSettingsCommand command{
      .change = change, .scope = scope, .expected_number = std::nullopt};
  if (expected) command.expected_number = expected->number;
  if (expected && !expected->origin.empty()) {
    command.expected_origin = runtime::to_origin(expected->origin);
  }
  node_loop_->command(command, answer);
}

void Agent::Impl::unsteady(UnsteadyCallback done) const {
  if (is_closed_) return done(std::unexpected(closed_error()));
  node_loop_->inspect([done = std::move(done)](const member::LocalMember* local) {
    if (local == nullptr) return done(std::unexpected(closed_error()));
    done(runtime::steadiness_of_members(local->node(), runtime::read_clocks()));
  });
}

void Agent::Impl::keys(KeysCallback done) const {
  if (is_closed_) return done(std::unexpected(closed_error()));
  node_loop_->inspect([done = std::move(done)](const member::LocalMember* local) {
    done(local == nullptr ? std::unexpected(closed_error()) : local->key_report());
  });
}

void Agent::Impl::change_keys(const KeyChange& change, KeysCallback done) {
  if (is_closed_) return done(std::unexpected(closed_error()));
  node_loop_->command(change, [done = std::move(done)](const member::Outcome& outcome) {
    outcome ? done(std::get<KeyReport>(*outcome)) : done(std::unexpected(outcome.error()));
  });
}

void Agent::Impl::register_service(const Service& service, DoneCallback done) {
  if (is_closed_) return done(std::unexpected(closed_error()));
  auto checked = runtime::checked_service(service);
  if (!checked) return done(std::unexpected(std::move(checked).error()));
  command(member::RegisterService{std::move(*checked)}, std::move(done));
}

void Agent::Impl::send_event(const std::string& name, const std::string& payload,
                             DoneCallback done) {
  if (is_closed_) return done(std::unexpected(closed_error()));
  UserEvent event{.name = name, .payload = payload};
  if (auto checked = member::UserEvents::check(event); !checked) {
    return done(std::unexpected(std::move(checked).error()));
  }
  command(std::move(event), std::move(done));
}

void Agent::Impl::query(const Query& query, QueryHooks hooks) {
  auto checked = member::check_query(query);
  if (is_closed_) checked = std::unexpected(closed_error());
  if (checked) return node_loop_->query(query, std::move(hooks));
  if (hooks.done) hooks.done(std::unexpected(std::move(checked).error()));
}

void Agent::Impl::set_faults(const FaultPlan& plan, DoneCallback done) {
  if (is_closed_) return done(std::unexpected(closed_error()));
  if (!options_.allow_faults) {
    return done(std::unexpected(
        Error{ErrorCode::not_allowed,
              "this member does not allow faults; to set some, start it with allow_faults",
              "allow-faults"}));
  }
  auto checked = runtime::check_faults(plan, board_->members());
  if (!checked) return done(std::unexpected(std::move(checked).error()));
  node_loop_->set_faults(std::move(*checked), [done = std::move(done)](bool is_open) {
    if (!is_open) return done(std::unexpected(closed_error()));
    done({});
  });
}

// --- Queries ---------------------------------------------------------------------------------

Status Agent::Impl::status() const {
  const runtime::StatusNumbers numbers = board_->numbers();
  const core::Counters& counters = numbers.counters;
  const runtime::SharedKeys keys = keys_ ? keys_->all() : nullptr;
  Status status{.cluster = options_.cluster,
                .name = options_.name,
                .phase = numbers.phase,
                .join_stage = numbers.join_stage,
                .shut_out = numbers.is_shut_out,
                .join_stages = counters.join_stages,
                .health = numbers.health,
                .loop_lag = numbers.lag,
                .uptime = board_->uptime(),
                .event_index = board_->events().newest(),
                .faults = numbers.faults,
                .protocol = wire::protocol_latest,
                .cluster_protocol = protocol_of(board_->members()),
                .sealed = keys && !keys->first().is_open(),
                .accepts_open = !keys || keys->accepts_open(),
                .has_identity = !options_.identity_file.empty(),
                .round_trips = counters.round_trips,
                .waiting = {.updates = numbers.queues.updates + numbers.queues.pushes,
                            .facts = numbers.queues.facts,
                            .streams = numbers.queues.exchanges},
                .messages = {numbers.messages.begin(), numbers.messages.end()},
                .checks = numbers.checks};
#define ROLLCALL_COPY_COUNTER(name, metric, help) status.name = counters.name;
  ROLLCALL_COUNTERS(ROLLCALL_COPY_COUNTER)
#undef ROLLCALL_COPY_COUNTER
  // Counted at the sockets, before anything reaches the core.
  status.datagrams_refused +=
      numbers.datagrams_cut + numbers.datagrams_foreign + numbers.datagrams_not_allowed;
  status.datagrams_dropped += numbers.datagrams_dropped;
  status.datagrams_foreign += numbers.datagrams_foreign;
  status.datagrams_not_allowed += numbers.datagrams_not_allowed;
  status.streams_refused += numbers.streams_refused;
  status.streams_not_allowed += numbers.streams_not_allowed;
  return status;
}

FaultsInForce Agent::Impl::faults() const {
  const runtime::FaultReport report = board_->faults();
  const Instant now = runtime::current_instant();
  const auto left = [now](Instant ends) -> std::optional<Duration> {
    if (ends == never) return std::nullopt;
    return std::max(ends - now, Duration::zero());
  };
  FaultsInForce in_force{.counts = board_->numbers().fault_counts};
  for (const runtime::FaultRules::Rule& rule : report.rules) {
    const auto& peer = rule.checked.peer;
    in_force.faults.push_back(
        {rule.checked.fault, peer ? to_text(*peer) : std::string(), left(rule.ends)});
  }
  if (report.freeze) {
    in_force.freeze = {.freeze = *report.freeze, .left = left(report.freeze_ends)};
  }
  return in_force;
}

}  // namespace rollcall

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "rollcall/agent.hpp"

#include <algorithm>
#include <utility>

#include "base/cluster_id.hpp"
#include "base/ids.hpp"
#include "base/letters.hpp"
#include "base/phrases.hpp"
#include "base/schema/errors.hpp"
#include "embedded/runtime/embedding/agent_impl.hpp"
#include "embedded/runtime/embedding/checked_options.hpp"
#include "embedded/runtime/node/settings_conversion.hpp"
#include "protocol/wire/messages.hpp"
#include "system/io/process/always_answered.hpp"
#include "system/io/process/exceptions.hpp"
#include "system/io/process/process_limits.hpp"

namespace rollcall {
namespace {

/// The origins too, where the numbers are the same.
std::string mismatch_text(const SettingsVersion& in_force, const SettingsVersion& expected) {
  const bool is_number = in_force.number != expected.number;
  const auto text = [is_number](const SettingsVersion& version) {
    return std::to_string(version.number) + (is_number ? "" : " of " + version.origin);
  };
  return "the current settings have version " + text(in_force) + ", not " + text(expected) +
         "; read them again and retry";
}

std::string outcomes_text(const std::vector<gossip::JoinAttempt>& attempts) {
  return joined(attempts, "; ",
                [](const gossip::JoinAttempt& one) { return one.seed + ": " + one.outcome; });
}

/// All that is wrong, the first field named.
Error invalid_settings(const std::vector<gossip::ConfigProblem>& problems) {
  Error error{ErrorCode::invalid_option, {}, problems.front().field};
  for (const gossip::ConfigProblem& problem : problems) {
    if (!error.message.empty()) error.message += "; " + problem.field + ": ";
    error.message += problem.message;
    error.problems.push_back({problem.field, problem.message});
  }
  return error;
}

/// The error that a result stands for; only for results other than done.
Error to_error(const gossip::CommandDone& done) {
  switch (done.result) {
    case gossip::CommandResult::join_failed:
      return {ErrorCode::join_failed,
              "no seed could be joined: " + outcomes_text(done.attempts) +
                  "; name a member of this cluster that is up",
              {}};
    case gossip::CommandResult::name_in_use:
      return {ErrorCode::name_in_use,
              "another live member has this name: " + outcomes_text(done.attempts), "name"};
    case gossip::CommandResult::cancelled:
      return {ErrorCode::join_failed, "the join was cancelled", {}};
    case gossip::CommandResult::unknown_member:
      return {ErrorCode::unknown_member, "no member of that name is known", "name"};
    case gossip::CommandResult::invalid:
      if (!done.problems.empty()) return invalid_settings(done.problems);
      return {ErrorCode::invalid_option, "the tags are not allowed", "tag"};
    case gossip::CommandResult::version_mismatch:
      return {ErrorCode::version_mismatch,
              "the settings have changed: their version is not the expected one",
              {}};
    case gossip::CommandResult::done:
    case gossip::CommandResult::not_allowed:
      break;
  }
  // The core refuses but one thing besides force-leave, which has words of its own.
  return {ErrorCode::not_allowed, "this member is leaving; join again once it has left", {}};
}

/// Without descriptors, every seed looks unknown or unreachable.
Error join_error(const Error& error) {
  if (error.code != ErrorCode::join_failed) return error;
  return io::descriptor_shortage().value_or(error);
}

/// A command that the node has refused is an error, too.
member::Outcome with_refusals(const member::Outcome& outcome) {
  const auto* const done = outcome ? std::get_if<gossip::CommandDone>(&*outcome) : nullptr;
  if (done == nullptr || done->result == gossip::CommandResult::done) return outcome;
  return std::unexpected(to_error(*done));
}

/// Any command whose only result is that it was done.
void give(runtime::NodeLoop& node_loop, member::Command command, Agent::DoneCallback done) {
  node_loop.command(std::move(command), [done = std::move(done)](const member::Outcome& outcome) {
    const member::Outcome result = with_refusals(outcome);
    result ? done({}) : done(std::unexpected(result.error()));
  });
}

/// Says which member it is about, and what can be done.
void explain_force_leave(Error& error, const std::string& name, bool is_self) {
  if (error.code == ErrorCode::unknown_member) {
    error.message = "no member named '" + name + "' is known; choose one of the member list";
  }
  if (error.code != ErrorCode::not_allowed) return;
  error.field = "name";
  error.message = is_self ? "'" + name + "' is this member itself; use leave"
                          : "'" + name +
                                "' is alive, and only a failed or suspected member can be forced "
                                "out; have it leave by itself, or wait until it has failed";
}

}  // namespace

std::expected<Agent, Error> Agent::create(Options options) {
  // Otherwise a file that cannot be opened could pass for a damaged one.
  if (auto shortage = io::descriptor_shortage()) return std::unexpected(*std::move(shortage));
  auto impl = io::or_error([&] { return Impl::create(std::move(options)); });
  if (!impl) return std::unexpected(impl.error());
  return Agent(std::move(*impl));
}

Agent::Agent(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}
Agent::Agent(Agent&&) noexcept = default;
Agent& Agent::operator=(Agent&&) noexcept = default;
Agent::~Agent() = default;

// --- Commands --------------------------------------------------------------------------------

void Agent::join(const std::vector<std::string>& seeds, JoinCallback done) {
  if (impl_->is_closed()) return done(std::unexpected(closed_error()));
  auto parsed = runtime::parse_seeds(seeds);
  if (!parsed) return done(std::unexpected(parsed.error()));
  if (parsed->empty()) {
    return done(std::unexpected(
        Error{ErrorCode::invalid_option, "no seed is given; give HOST:PORT of a member", "join"}));
  }
  impl_->node_loop().command(gossip::JoinCommand{std::move(*parsed)},
                             [done = std::move(done)](const member::Outcome& outcome) {
                               const member::Outcome result = with_refusals(outcome);
                               if (!result) {
                                 return done(std::unexpected(join_error(result.error())));
                               }
                               done(JoinReport{std::get<gossip::CommandDone>(*result).attempts});
                             });
}

void Agent::Impl::leave(consensus::Departure departure, DoneCallback done) {
  if (is_closed() || !agreement_) return command(gossip::LeaveCommand{}, std::move(done));
  agreement_->prepare_to_leave(departure, [loop = loop_, node_loop = node_loop_,
                                           done = io::always_answered(std::move(done))] {
    give(*node_loop, gossip::LeaveCommand{}, done);
  });
}

void Agent::Impl::command(member::Command command, DoneCallback done) {
  if (is_closed()) return done(std::unexpected(closed_error()));
  give(*node_loop_, std::move(command), std::move(done));
}

void Agent::change_settings(const SettingsChange& change, SettingsScope scope,
                            const std::optional<SettingsVersion>& expected, SettingsCallback done) {
  if (impl_->is_closed()) return done(std::unexpected(closed_error()));
  const auto answer = [board = impl_->board(), expected,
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
  gossip::ChangeSettingsCommand command{
      .change = change, .scope = scope, .expected_number = std::nullopt};
  if (expected) command.expected_number = expected->number;
  if (expected && !expected->origin.empty()) {
    command.expected_origin = parse_life_id(lower_case(expected->origin)).value_or(LifeId{});
  }
  impl_->node_loop().command(command, answer);
}

void Agent::unsteady(UnsteadyCallback done) const {
  if (impl_->is_closed()) return done(std::unexpected(closed_error()));
  impl_->node_loop().inspect(
      [done = io::always_answered(std::move(done))](const member::LocalMember* local) {
        if (local == nullptr) return done(std::unexpected(closed_error()));
        done(runtime::steadiness_of_members(local->node(), runtime::read_clocks()));
      });
}

void Agent::keys(KeysCallback done) const {
  if (impl_->is_closed()) return done(std::unexpected(closed_error()));
  impl_->node_loop().inspect(
      [done = io::always_answered(std::move(done))](const member::LocalMember* local) {
        done(local == nullptr ? std::unexpected(closed_error()) : local->key_report());
      });
}

void Agent::change_keys(const KeyChange& change, KeysCallback done) {
  if (impl_->is_closed()) return done(std::unexpected(closed_error()));
  impl_->node_loop().command(change, [done = std::move(done)](const member::Outcome& outcome) {
    outcome ? done(std::get<KeyReport>(*outcome)) : done(std::unexpected(outcome.error()));
  });
}

void Agent::register_service(const Service& service, DoneCallback done) {
  change_services(RegisterService{service}, std::move(done));
}

void Agent::change_services(const ServiceChange& change, DoneCallback done) {
  if (impl_->is_closed()) return done(std::unexpected(closed_error()));
  auto checked = runtime::checked_change(change);
  if (!checked) return done(std::unexpected(std::move(checked).error()));
  // A frozen member refuses commands, and nobody is left to repeat this one.
  if (std::holds_alternative<ReleaseService>(change)) impl_->node_loop().submit(change);
  impl_->command(std::move(*checked), std::move(done));
}

void Agent::drains(DrainsCallback done) const {
  if (impl_->is_closed()) return done(std::unexpected(closed_error()));
  impl_->node_loop().inspect(
      [done = io::always_answered(std::move(done))](const member::LocalMember* local) {
        local == nullptr ? done(std::unexpected(closed_error())) : done(local->drains());
      });
}

void Agent::send_event(const std::string& name, const std::string& payload, DoneCallback done) {
  if (impl_->is_closed()) return done(std::unexpected(closed_error()));
  UserEvent event{.name = name, .payload = payload};
  if (auto checked = member::UserEvents::check(event); !checked) {
    return done(std::unexpected(std::move(checked).error()));
  }
  impl_->command(std::move(event), std::move(done));
}

void Agent::query(const Query& query, QueryHooks hooks) {
  auto checked = member::check_query(query);
  if (impl_->is_closed()) checked = std::unexpected(closed_error());
  if (checked) return impl_->node_loop().query(query, std::move(hooks));
  if (hooks.done) hooks.done(std::unexpected(std::move(checked).error()));
}

void Agent::set_faults(const FaultPlan& plan, DoneCallback done) {
  if (impl_->is_closed()) return done(std::unexpected(closed_error()));
  if (!options().allow_faults) {
    return done(std::unexpected(
        Error{ErrorCode::not_allowed,
              "this member does not allow faults; to set some, start it with allow_faults",
              "allow-faults"}));
  }
  auto checked = runtime::check_faults(plan, impl_->board()->members());
  if (!checked) return done(std::unexpected(std::move(checked).error()));
  impl_->node_loop().set_faults(std::move(*checked),
                                [done = io::always_answered(std::move(done))](bool is_open) {
                                  if (!is_open) return done(std::unexpected(closed_error()));
                                  done({});
                                });
}

void Agent::cancel_join() {
  impl_->command(gossip::CancelJoinCommand{}, [](const std::expected<void, Error>&) {});
}

void Agent::leave(DoneCallback done) {
  impl_->leave(consensus::Departure::stop, std::move(done));
}

void Agent::leave_for_restart(DoneCallback done) {
  impl_->command(member::PlanRestart{}, [](const std::expected<void, Error>&) {});
  leave(std::move(done));
}

void Agent::leave_for_good(DoneCallback done) {
  impl_->leave(consensus::Departure::leave, std::move(done));
}

void Agent::force_leave(const std::string& name, DoneCallback done) {
  const bool is_self = name == impl_->options().name;
  impl_->command(gossip::ForceLeaveCommand{name},
                 [name, is_self, done = std::move(done)](std::expected<void, Error> result) {
                   if (!result) explain_force_leave(result.error(), name, is_self);
                   done(std::move(result));
                 });
}

void Agent::deregister_service(const std::string& id, DoneCallback done) {
  impl_->command(member::DeregisterService{id}, std::move(done));
}

Subscription Agent::answer_queries(const std::string& name, QueryHandler handler) {
  return impl_->node_loop().query_handlers().add(name, std::move(handler));
}

Subscription Agent::answer_in_parts(const std::string& name, PartsHandler handler) {
  return impl_->node_loop().query_handlers().add_in_parts(name, std::move(handler));
}

void Agent::report_service(const std::string& id, Health health, const std::string& note,
                           DoneCallback done) {
  impl_->command(member::ReportService{id, health, note}, std::move(done));
}

// --- Queries ---------------------------------------------------------------------------------

bool Agent::knows_services() const {
  return !failure() && impl_->board()->knows_services();
}

Status Agent::status() const {
  const runtime::StatusNumbers numbers = impl_->board()->numbers();
  const gossip::Counters& counters = numbers.counters;
  const runtime::SharedKeys keys = impl_->keys();
  Status status{.cluster = options().cluster,
                .name = options().name,
                .phase = numbers.phase,
                .join_stage = numbers.join_stage,
                .shut_out = numbers.is_shut_out,
                .join_stages = counters.join_stages,
                .health = numbers.health,
                .loop_lag = numbers.lag,
                .uptime = impl_->board()->uptime(),
                .event_index = impl_->board()->events().newest(),
                .faults = numbers.faults,
                .protocol = wire::protocol_latest,
                .cluster_protocol = impl_->board()->cluster_protocol(),
                .sealed = keys && !keys->first().is_open(),
                .accepts_open = !keys || keys->accepts_open(),
                .has_identity = !options().identity_file.empty(),
                .round_trips = counters.round_trips,
                .waiting = {.updates = numbers.queues.updates + numbers.queues.pushes,
                            .facts = numbers.queues.facts,
                            .streams = numbers.queues.exchanges},
                .messages = {numbers.messages.begin(), numbers.messages.end()},
                .checks = numbers.checks,
                .links = numbers.queues.links,
                .udp_unreachable = numbers.queues.detours,
                .address_trouble = numbers.address_trouble,
                .probe_interval = numbers.probe_interval,
                .has_checked_services = numbers.has_checked_services};
#define ROLLCALL_COPY_COUNTER(name, metric, help) status.name = counters.name;
  ROLLCALL_COUNTERS(ROLLCALL_COPY_COUNTER)
#undef ROLLCALL_COPY_COUNTER
  if (!numbers.cluster.is_nobody()) status.cluster_id = to_text(numbers.cluster);
  for (const gossip::OtherCluster& other : numbers.other_clusters) {
    status.other_clusters.push_back(
        {.id = other.claim.id.is_nobody() ? "" : to_text(other.claim.id),
         .member = other.member,
         .address = to_text(other.address),
         .is_copy = are_related(other.claim.id, numbers.cluster)});
  }
  status.seeds_disagree = numbers.do_seeds_disagree;
  return status;
}

FaultsInForce Agent::faults() const {
  const runtime::FaultReport report = impl_->board()->faults();
  const Instant now = io::current_instant();
  const auto left = [now](Instant ends) -> std::optional<Duration> {
    if (ends == never) return std::nullopt;
    return std::max(ends - now, Duration::zero());
  };
  FaultsInForce in_force{.counts = impl_->board()->numbers().fault_counts};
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

std::shared_ptr<const SettingsInForce> Agent::settings() const {
  return impl_->board()->settings();
}

MemberList Agent::members() const {
  return impl_->board()->members();
}

std::string Agent::address() const {
  return impl_->board()->members().self().address;
}
const Options& Agent::options() const {
  return impl_->options();
}

Subscription Agent::subscribe(std::function<void(const Event&)> callback) {
  return impl_->dispatcher().subscribe(std::move(callback));
}

EventBatch Agent::events_since(std::uint64_t since, std::size_t max) const {
  return impl_->board()->events().since(since, max);
}

Subscription Agent::on_new_events(std::function<void()> wake) {
  return impl_->board()->events().on_append(std::move(wake));
}

Groups* Agent::groups() const {
  return impl_->groups();
}

std::optional<Error> Agent::failure() const {
  return impl_->failure();
}

void Agent::close() {
  impl_->close();
}

}  // namespace rollcall

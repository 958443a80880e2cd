// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <future>
#include <memory>
#include <utility>

#include "embedded/runtime/embedding/agent_impl.hpp"
#include "embedded/runtime/embedding/checked_options.hpp"
#include "embedded/runtime/embedding/groups_impl.hpp"
#include "rollcall/agent.hpp"
#include "rollcall/groups.hpp"

/// The calls of Agent and Groups that wait for the answer of their form with a callback.
namespace rollcall {
namespace {

/// Starts something that calls back with the result, and waits for it.
template <class T, class Start>
std::expected<T, Error> wait_or_refuse(bool may_wait, const char* refusal, Start start) {
  if (!may_wait) return std::unexpected(Error{ErrorCode::not_allowed, refusal, {}});
  const auto promise = std::make_shared<std::promise<std::expected<T, Error>>>();
  auto future = promise->get_future();
  start([promise](std::expected<T, Error> result) { promise->set_value(std::move(result)); });
  return future.get();
}

template <class T, class Start>
std::expected<T, Error> wait_for_agent(bool may_wait, Start start) {
  return wait_or_refuse<T>(
      may_wait, "this call would block the protocol's own thread; pass a callback", start);
}

template <class T, class Start>
std::expected<T, Error> wait_for_groups(const Groups& groups, Start start) {
  const auto* const impl = dynamic_cast<const runtime::GroupsImpl*>(&groups);
  return wait_or_refuse<T>(impl == nullptr || impl->may_wait(),
                           "this call would block the protocol; pass a callback", start);
}

}  // namespace

std::expected<JoinReport, Error> Agent::join(const std::vector<std::string>& seeds) {
  return wait_for_agent<JoinReport>(impl_->may_wait(),
                                    [&](auto done) { join(seeds, std::move(done)); });
}

std::expected<void, Error> Agent::leave() {
  return wait_for_agent<void>(impl_->may_wait(), [&](auto done) { leave(std::move(done)); });
}

std::expected<void, Error> Agent::leave_for_restart() {
  return wait_for_agent<void>(impl_->may_wait(),
                              [&](auto done) { leave_for_restart(std::move(done)); });
}

std::expected<void, Error> Agent::leave_for_good() {
  return wait_for_agent<void>(impl_->may_wait(),
                              [&](auto done) { leave_for_good(std::move(done)); });
}

std::expected<void, Error> Agent::force_leave(const std::string& name) {
  return wait_for_agent<void>(impl_->may_wait(),
                              [&](auto done) { force_leave(name, std::move(done)); });
}

std::expected<void, Error> Agent::set_tags(const Tags& tags) {
  if (auto error = runtime::check_tags(tags)) return std::unexpected(std::move(*error));
  return wait_for_agent<void>(impl_->may_wait(), [&](auto done) {
    impl_->command(gossip::SetTagsCommand{tags}, std::move(done));
  });
}

std::expected<SettingsInForce, Error> Agent::change_settings(
    const SettingsChange& change, SettingsScope scope,
    const std::optional<SettingsVersion>& expected) {
  return wait_for_agent<SettingsInForce>(impl_->may_wait(), [&](auto done) {
    change_settings(change, scope, expected, std::move(done));
  });
}

std::expected<void, Error> Agent::set_faults(const FaultPlan& plan) {
  return wait_for_agent<void>(impl_->may_wait(),
                              [&](auto done) { set_faults(plan, std::move(done)); });
}

std::expected<std::vector<Steadiness>, Error> Agent::unsteady() const {
  return wait_for_agent<std::vector<Steadiness>>(impl_->may_wait(),
                                                 [&](auto done) { unsteady(std::move(done)); });
}

std::expected<KeyReport, Error> Agent::keys() const {
  return wait_for_agent<KeyReport>(impl_->may_wait(), [&](auto done) { keys(std::move(done)); });
}

std::expected<std::vector<DrainInForce>, Error> Agent::drains() const {
  return wait_for_agent<std::vector<DrainInForce>>(impl_->may_wait(),
                                                   [&](auto done) { drains(std::move(done)); });
}

std::expected<void, Error> Agent::register_service(const Service& service) {
  return wait_for_agent<void>(impl_->may_wait(),
                              [&](auto done) { register_service(service, std::move(done)); });
}

std::expected<void, Error> Agent::change_services(const ServiceChange& change) {
  return wait_for_agent<void>(impl_->may_wait(),
                              [&](auto done) { change_services(change, std::move(done)); });
}

std::expected<void, Error> Agent::deregister_service(const std::string& id) {
  return wait_for_agent<void>(impl_->may_wait(),
                              [&](auto done) { deregister_service(id, std::move(done)); });
}

std::expected<void, Error> Agent::send_event(const std::string& name, const std::string& payload) {
  return wait_for_agent<void>(impl_->may_wait(),
                              [&](auto done) { send_event(name, payload, std::move(done)); });
}

std::expected<std::vector<QueryAnswer>, Error> Agent::query(const Query& query) {
  using Answers = std::vector<QueryAnswer>;
  return wait_for_agent<Answers>(impl_->may_wait(), [&](const auto& done) {
    const auto answers = std::make_shared<Answers>();
    this->query(query, {.on_answer =
                            [answers](const QueryAnswer& answer) {
                              if (answer.state != AnswerState::heard) answers->push_back(answer);
                            },
                        .done =
                            [answers, done](const std::expected<std::size_t, Error>& end) {
                              if (!end) return done(std::unexpected(end.error()));
                              std::ranges::sort(*answers, {}, &QueryAnswer::member);
                              done(std::move(*answers));
                            }});
  });
}

std::expected<void, Error> Agent::report_service(const std::string& id, Health health,
                                                 const std::string& note) {
  return wait_for_agent<void>(
      impl_->may_wait(), [&](auto done) { report_service(id, health, note, std::move(done)); });
}

std::expected<KeyReport, Error> Agent::change_keys(const KeyChange& change) {
  return wait_for_agent<KeyReport>(impl_->may_wait(),
                                   [&](auto done) { change_keys(change, std::move(done)); });
}

std::expected<GroupOutcome, Error> Groups::join(const std::string& group,
                                                const GroupMemberSpec& member, Timeout timeout) {
  return wait_for_groups<GroupOutcome>(
      *this, [&](auto done) { join(group, member, timeout, std::move(done)); });
}

std::expected<GroupOutcome, Error> Groups::leave(const std::string& group, const std::string& id,
                                                 Timeout timeout) {
  return wait_for_groups<GroupOutcome>(
      *this, [&](auto done) { leave(group, id, timeout, std::move(done)); });
}

std::expected<void, Error> Groups::bootstrap(Timeout timeout) {
  return wait_for_groups<void>(*this, [&](auto done) { bootstrap(timeout, std::move(done)); });
}

std::expected<void, Error> Groups::heartbeat(const std::string& group, const std::string& id,
                                             Timeout timeout) {
  return wait_for_groups<void>(*this,
                               [&](auto done) { heartbeat(group, id, timeout, std::move(done)); });
}

std::expected<std::vector<View>, Error> Groups::list(Consistency consistency, Timeout timeout) {
  return wait_for_groups<std::vector<View>>(
      *this, [&](auto done) { list(consistency, timeout, std::move(done)); });
}

std::expected<Group, Error> Groups::get(const std::string& group, Consistency consistency,
                                        Timeout timeout) {
  return wait_for_groups<Group>(
      *this, [&](auto done) { get(group, consistency, timeout, std::move(done)); });
}

}  // namespace rollcall

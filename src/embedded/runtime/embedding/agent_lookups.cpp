// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <future>

#include "base/phrases.hpp"
#include "base/schema/errors.hpp"
#include "client/lease/turns.hpp"
#include "embedded/runtime/embedding/agent_impl.hpp"
#include "embedded/runtime/embedding/cut_off.hpp"
#include "embedded/runtime/embedding/shard_service.hpp"
#include "embedded/runtime/node/instances.hpp"
#include "protocol/member/readiness.hpp"
#include "rollcall/agent.hpp"
#include "system/io/process/background.hpp"
#include "system/io/process/shielded.hpp"
#include "system/io/process/state_reader.hpp"

namespace rollcall {
namespace {

/// A watch is woken by news; this is for what changes without any, such as having caught up.
constexpr Duration watch_interval = std::chrono::seconds(1);

Error without_agreement() {
  return {ErrorCode::not_allowed, "groups need agreement, which is off for this member",
          "agreement"};
}

std::string why_agent_is_not_ready(const Agent& agent) {
  const Status status = agent.status();
  const bool knows_services = agent.knows_services();
  // One that is alone knows the services only if it is meant to be alone.
  std::string why = member::why_not_in_cluster(status.phase, status.shut_out, knows_services);
  if (why.empty() && agent.groups() != nullptr) {
    const AgreementStatus log = agent.groups()->status();
    why = member::why_not_serving(log.trouble, log.stale_for.has_value());
  }
  return why.empty() ? member::why_services_wait(knows_services, true) : why;
}

/// `groups` is null if agreement is off.
std::expected<ServiceInstances, Error> known_instances(runtime::NoticeBoard& board,
                                                       const Groups* groups,
                                                       const std::string& service) {
  if (!board.knows_services()) {
    return std::unexpected(Error{ErrorCode::not_ready, member::why_services_wait(false, true)});
  }
  const MemberList members = board.members();
  ServiceInstances found = runtime::usable_instances(members, service);
  if (auto error = found.empty() ? runtime::cut_off_error(members, groups) : std::nullopt) {
    return std::unexpected(*std::move(error));
  }
  return found;
}

void report_instances(runtime::NoticeBoard& board, const Groups* groups, const std::string& service,
                      const OnInstances& callback, const std::stop_token& stop) {
  io::Wakeup news;
  const Subscription waker = board.events().on_append([&news] { news.notify(); });
  const auto read = [&] {
    auto found = known_instances(board, groups, service);
    return found ? std::optional(*std::move(found)) : std::nullopt;
  };
  io::StateReader<ServiceInstances> reader(read, [&](const auto& latest) { callback(latest); });
  for (; !stop.stop_requested(); news.wait(stop, watch_interval)) {
    reader.on_change();
    reader.deliver();
  }
}

/// Advances `since`, so that a new run after an exception repeats no event.
void report_events(runtime::EventLog& log, std::uint64_t& since,
                   const std::function<void(const Event&)>& callback, const std::stop_token& stop) {
  constexpr std::size_t batch_max = 256;
  if (since < log.start() || since > log.newest()) {
    since = log.start();
    io::call_shielded(callback, Event{.index = since,
                                      .type = EventType::protocol_warning,
                                      .time = std::chrono::system_clock::now(),
                                      .message = std::string(restart_gap_text)});
  }
  io::Wakeup news;
  const Subscription waker = log.on_append([&news] { news.notify(); });
  while (!stop.stop_requested()) {
    const EventBatch batch = log.since(since, batch_max);
    if (batch.events.empty()) news.wait(stop, watch_interval);
    for (const auto& event : batch.events) {
      if (event->index != since + 1) {
        io::call_shielded(callback,
                          runtime::EventDispatcher::lost_events(since + 1, event->index - 1));
      }
      if (stop.stop_requested()) return;
      since = event->index;
      io::call_shielded(callback, *event);
    }
  }
}

Error must_not_wait() {
  return {ErrorCode::not_allowed,
          "this call waits, so it cannot be made on the member's own threads"};
}

std::expected<ShardMap, Error> await_shard_map(runtime::MemberGroups& groups,
                                               const std::string& name, Consistency consistency,
                                               runtime::ShardService::IfNone if_none) {
  const auto answer = std::make_shared<std::promise<std::expected<ShardMap, Error>>>();
  runtime::ShardService(groups, Groups::default_timeout)
      .map(name, consistency, if_none, [answer](auto map) { answer->set_value(std::move(map)); });
  return answer->get_future().get();
}

std::expected<Group, Error> watched_group(runtime::MemberGroups& groups, const std::string& name) {
  auto group = groups.get(name, Consistency::local, Groups::Timeout::zero());
  if (group || group.error().code != ErrorCode::unknown_member) return group;
  return Group{.view = {.group = name}};
}

std::expected<ShardMap, Error> watched_shard_map(runtime::MemberGroups& groups,
                                                 const std::string& name) {
  return await_shard_map(groups, name, Consistency::local,
                         runtime::ShardService::IfNone::empty_map);
}

/// The work of a watch that reads a state of one group. A member's own watch has no errors. It
/// repeats its state, which has `stale_for`, when the member becomes stale and when that ends.
template <class State>
auto group_watch(std::shared_ptr<runtime::AgreementLoop> loop, const std::string& name,
                 std::expected<State, Error> (*read)(runtime::MemberGroups&, const std::string&),
                 std::function<void(const State&)> callback) {
  return [loop = std::move(loop), name, read,
          callback = std::move(callback)](const std::stop_token& stop) {
    runtime::GroupsImpl own(loop, [] { return true; });
    runtime::MemberGroups& groups = own;
    const auto read_now = [&] {
      auto state = read(groups, name);
      return state ? std::optional(*std::move(state)) : std::nullopt;
    };
    io::StateReader<State> reader(read_now, [&](const auto& latest) { callback(latest); });
    io::Wakeup news;
    const Subscription waker = groups.on_change_of(name, [&](const auto&) {
      reader.on_change();
      news.notify();
    });
    for (bool was_stale = false; !stop.stop_requested(); news.wait(stop, watch_interval)) {
      const bool is_stale = runtime::is_stale(groups);
      if (std::exchange(was_stale, is_stale) != is_stale) {
        reader.repeat();
        reader.on_change();
      }
      reader.deliver();
    }
  };
}

/// `may_wait` is that of the calling thread.
lease::Stand stand_at(Agent& agent, bool may_wait) {
  return [&agent, may_wait](const CandidateOptions& options) {
    return may_wait ? agent.lead(options) : std::unexpected(must_not_wait());
  };
}

}  // namespace

std::expected<void, Error> Agent::bootstrap(std::chrono::nanoseconds timeout) {
  if (groups() == nullptr) return std::unexpected(without_agreement());
  return impl_->groups()->bootstrap(timeout);
}

std::expected<void, Error> Agent::wait_until_ready(std::chrono::nanoseconds timeout) {
  std::string why;
  io::poll_until(impl_->closing(), timeout, [&] {
    if (impl_->is_closed()) return true;
    why = why_agent_is_not_ready(*this);
    return why.empty() || !impl_->may_wait();
  });
  if (impl_->is_closed()) return std::unexpected(closed_error());
  if (!why.empty()) return std::unexpected(Error{ErrorCode::not_ready, why});
  return {};
}

std::expected<ServiceInstances, Error> Agent::lookup(const std::string& service) const {
  constexpr std::chrono::seconds patience{3};
  if (auto error = service_name_error(service)) return std::unexpected(*std::move(error));
  std::expected<ServiceInstances, Error> found;
  io::poll_until(impl_->closing(), patience, [&] {
    if (impl_->is_closed()) return true;
    found = known_instances(*impl_->board(), groups(), service);
    return found || found.error().code != ErrorCode::not_ready || !impl_->may_wait();
  });
  if (impl_->is_closed()) return std::unexpected(closed_error());
  return found;
}

std::expected<Subscription, Error> Agent::watch(const std::string& service, OnInstances callback) {
  if (impl_->is_closed()) return std::unexpected(closed_error());
  if (auto error = service_name_error(service)) return std::unexpected(*std::move(error));
  return io::in_background(
      impl_->closing(), [board = impl_->board(), loop = impl_->agreement(), service,
                         callback = std::move(callback)](const auto& stop) {
        const runtime::GroupsImpl groups(loop, [] { return true; });
        report_instances(*board, loop ? &groups : nullptr, service, callback, stop);
      });
}

std::expected<Subscription, Error> Agent::watch_events(std::optional<std::uint64_t> since,
                                                       std::function<void(const Event&)> callback) {
  if (impl_->is_closed()) return std::unexpected(closed_error());
  const auto log = impl_->board()->shared_events();
  std::uint64_t from = since == 0U ? log->start() : since.value_or(log->newest());
  return io::in_background(impl_->closing(),
                           [log, from, callback = std::move(callback)](const auto& stop) mutable {
                             report_events(*log, from, callback, stop);
                           });
}

std::expected<Subscription, Error> Agent::watch_group(const std::string& name, OnGroup callback) {
  if (impl_->is_closed()) return std::unexpected(closed_error());
  if (groups() == nullptr) return std::unexpected(without_agreement());
  if (auto error = group_name_error(name)) return std::unexpected(*std::move(error));
  return io::in_background(
      impl_->closing(), group_watch(impl_->agreement(), name, watched_group, std::move(callback)));
}

std::expected<Group, Error> Agent::group(const std::string& name, Consistency consistency) const {
  if (groups() == nullptr) return std::unexpected(without_agreement());
  if (auto error = group_name_error(name)) return std::unexpected(*std::move(error));
  return groups()->get(name, consistency);
}

std::expected<GroupOutcome, Error> Agent::join_group(const std::string& name,
                                                     const GroupMemberSpec& member) {
  if (groups() == nullptr) return std::unexpected(without_agreement());
  return impl_->groups()->join(name, member);
}

std::expected<GroupOutcome, Error> Agent::leave_group(const std::string& name,
                                                      const std::string& id) {
  if (groups() == nullptr) return std::unexpected(without_agreement());
  return impl_->groups()->leave(name, id);
}

std::expected<Candidate, Error> Agent::lead(const CandidateOptions& options,
                                            Candidate::OnChange on_change) {
  if (impl_->is_closed()) return std::unexpected(closed_error());
  if (groups() == nullptr) return std::unexpected(without_agreement());
  impl_->memory_voter_warning().watch(*impl_->groups(), options.group);
  return Candidate::create(*groups(), options, std::move(on_change));
}

std::expected<Lock, Error> Agent::lock(const std::string& name, const LockOptions& options) {
  return lease::take_lock(stand_at(*this, impl_->may_wait()), name, options);
}

std::expected<GroupMembership, Error> Agent::member_of(const std::string& group,
                                                       const MembershipOptions& options) {
  return lease::join_as_member(stand_at(*this, impl_->may_wait()), group, options);
}

std::expected<ShardWorker, Error> Agent::shards(const std::string& group,
                                                const ShardOptions& options) {
  return lease::join_as_worker(stand_at(*this, impl_->may_wait()), group, options);
}

std::expected<void, Error> Agent::run_shards(const std::string& group, const ShardWork& work,
                                             const ShardOptions& options,
                                             const std::stop_token& stop) {
  return lease::run_shards(stand_at(*this, impl_->may_wait()), group, work, options, stop);
}

std::expected<ShardMap, Error> Agent::shard_map(const std::string& group,
                                                Consistency consistency) const {
  if (groups() == nullptr) return std::unexpected(without_agreement());
  if (auto error = group_name_error(group)) return std::unexpected(*std::move(error));
  if (!impl_->may_wait()) return std::unexpected(must_not_wait());
  return await_shard_map(*runtime::groups_of(*this), group, consistency,
                         runtime::ShardService::IfNone::refuse);
}

std::expected<Subscription, Error> Agent::watch_shards(const std::string& group,
                                                       OnShardMap callback) {
  if (impl_->is_closed()) return std::unexpected(closed_error());
  if (groups() == nullptr) return std::unexpected(without_agreement());
  if (auto error = group_name_error(group)) return std::unexpected(*std::move(error));
  return io::in_background(impl_->closing(), group_watch(impl_->agreement(), group,
                                                         watched_shard_map, std::move(callback)));
}

}  // namespace rollcall

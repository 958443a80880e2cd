// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/group_lease.hpp"

#include <algorithm>
#include <iostream>
#include <system_error>
#include <utility>

#include "base/thread_limit.hpp"
#include "cli/client/view_follower.hpp"
#include "client/lease_requests.hpp"

namespace rollcall::cli {
namespace {

/// Views are followed for as long as the lease lasts, and the heartbeats decide about that.
constexpr auto watch_retry = std::chrono::hours(24 * 365);

/// The event is a change, or after a reset the whole group: only that has members with an id.
GroupStanding::News view_for(const std::string& id, const std::string& data) {
  const auto group = api::answer_or_default<api::Group>(data);
  const auto left = api::answer_or_default<api::ViewChange>(data).left;
  return {.view = group.view,
          .leads = group.leader == id,
          .has_left = std::ranges::count(left, id, &ViewChange::Departure::id) > 0,
          .joined = joined_with(group, id),
          .is_renumbered = group.cause == "renumbered"};
}

}  // namespace

ChangeAnswer take_place(const AgentOptions& agent, const GroupPlace& place) {
  return ask(agent, place.what, api::join_group,
             {.path = {place.group, place.id}, .body = place.spec});
}

ChangeAnswer give_up_place(const AgentOptions& agent, const GroupPlace& place,
                           std::uint64_t incarnation, ReleaseCause cause) {
  return ask(agent, place.what, api::leave_group,
             client::release_request({place.group, place.id, incarnation}, cause,
                                     Groups::default_timeout));
}

Outcome<api::Group> agreed_group(const AgentOptions& agent, const std::string& what,
                                 const std::string& group) {
  auto answer = ask(agent, what, api::get_group,
                    {.path = {group}, .query = {{"consistency", "linearizable"}}});
  if (!answer && answer.error().agent_code == "unknown-group") return api::Group();
  return answer;
}

std::optional<std::uint64_t> joined_with(const api::Group& group, const std::string& id) {
  const auto member = std::ranges::find(group.members, id, &api::GroupMember::id);
  return member == group.members.end() ? std::nullopt : std::optional(member->since);
}

GroupLease::GroupLease(AgentOptions agent, GroupPlace place, std::function<void()> on_change)
    : agent_(std::move(agent)),
      place_(std::move(place)),
      on_change_(std::move(on_change)),
      session_(std::make_unique<Session>(place_.spec.ttl)) {}

GroupLease::~GroupLease() {
  stop();
}

ChangeAnswer GroupLease::join() {
  stop();
  views_ = {};
  const LeaseClock::time_point sent = LeaseClock::now();
  auto answer = take_place(agent_, place_);
  if (!answer) return answer;
  if (!answer->group.empty()) place_.group = answer->group;
  session_ = std::make_unique<Session>(place_.spec.ttl);
  session_->keeper.on_granted(sent, LeaseClock::now());
  try {
    heartbeats_ = std::thread([this] { send_heartbeats(); });
  } catch (const std::system_error&) {
    if (answer->incarnation != 0) {
      static_cast<void>(give_up_place(agent_, place_, answer->incarnation, ReleaseCause::left));
    }
    return refused(place_.what, thread_limit_text);
  }
  return answer;
}

bool GroupLease::claim(const api::GroupChange& joined, std::optional<std::uint64_t> member_since) {
  const JoinResult result{.view = joined.view,
                          .changed = joined.changed,
                          .leads = joined.leads.value_or(false),
                          .incarnation = joined.incarnation};
  {
    const std::lock_guard lock(session_->mutex);
    if (!session_->keeper.claim(result, member_since)) return false;
  }
  try {
    views_ = std::jthread(
        [this, since = result.view](const std::stop_token& stop) { follow_views(since, stop); });
  } catch (const std::system_error&) {
    std::cerr << "rollcall: " << place_.what
              << ": only heartbeats tell who leads: " << thread_limit_text << '\n';
  }
  return true;
}

void GroupLease::stop() {
  {
    const std::lock_guard lock(session_->mutex);
    session_->is_stopping = true;
  }
  session_->stopping.notify_all();
  if (heartbeats_.joinable()) heartbeats_.join();
}

ChangeAnswer GroupLease::leave() {
  stop();
  return give_up_place(agent_, place_, keeper().incarnation(), ReleaseCause::left);
}

GroupLease::Keeper GroupLease::keeper() const {
  const std::lock_guard lock(session_->mutex);
  return session_->keeper;
}

void GroupLease::follow_views(std::uint64_t since, const std::stop_token& stop) const {
  const auto on_view = [this](const std::string& view) {
    const std::lock_guard lock(session_->mutex);
    session_->keeper.on_view(view_for(place_.id, view));
    on_change_();
    return http::Flow::go_on;
  };
  const ViewPlan plan{.what = place_.what,
                      .target = client::target_of(api::watch_group.pattern, {&place_.group, 1}),
                      .since = since,
                      .retry = watch_retry,
                      .is_quiet = true,
                      .stop = stop};
  static_cast<void>(read_views(agent_, plan, on_view));
}

void GroupLease::send_heartbeats() {
  while (await_next_heartbeat()) {
    const LeaseClock::time_point sent = LeaseClock::now();
    const std::uint64_t incarnation = keeper().incarnation();
    const HeartbeatResult result = send_heartbeat(incarnation);
    std::optional<GroupStanding::News> after_refusal;
    if (result == HeartbeatResult::unknown_member && incarnation != 0) {
      const auto group = agreed_group(agent_, place_.what, place_.group);
      if (group) after_refusal = view_for(place_.id, api::to_json(*group));
    }
    const std::lock_guard lock(session_->mutex);
    if (after_refusal) {
      session_->keeper.on_refused(incarnation, *after_refusal, LeaseClock::now());
    } else {
      session_->keeper.on_heartbeat(result, sent, LeaseClock::now());
    }
    if (result != HeartbeatResult::failed) on_change_();
  }
}

/// False if no more are to be sent.
bool GroupLease::await_next_heartbeat() const {
  std::unique_lock lock(session_->mutex);
  if (session_->keeper.state() == LeaseState::removed) return false;
  const Duration wait = session_->keeper.next_heartbeat() - LeaseClock::now();
  return !session_->stopping.wait_for(lock, wait, [this] { return session_->is_stopping; });
}

HeartbeatResult GroupLease::send_heartbeat(std::uint64_t incarnation) const {
  const auto answer =
      ask(agent_, place_.what, api::renew_lease,
          client::renewal_request({place_.group, place_.id, incarnation},
                                  LeaseTerms{.ttl = place_.spec.ttl}.request_timeout()));
  if (answer && answer->standing && answer->standing->leads) {
    const std::lock_guard lock(session_->mutex);
    session_->keeper.on_leads(incarnation, answer->standing->view);
  }
  if (answer) return HeartbeatResult::renewed;
  return answer.error().agent_code == "unknown-member" ? HeartbeatResult::unknown_member
                                                       : HeartbeatResult::failed;
}

}  // namespace rollcall::cli

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/group_lease.hpp"

#include <algorithm>
#include <utility>

#include <nlohmann/json.hpp>

#include "cli/client/view_follower.hpp"
#include "http/client.hpp"

namespace rollcall::cli {
namespace {

using namespace std::chrono_literals;

/// The agent gives up first, and says why.
constexpr std::chrono::milliseconds answer_margin = 500ms;
/// Views are followed for as long as the lease lasts, and the heartbeats decide about that.
constexpr auto watch_retry = std::chrono::hours(24 * 365);

GroupStanding::News view_for(const std::string& id, const Json& view) {
  const auto is_own = [&id](const Json& one) {
    return one.is_object() && field_text(one, "id") == id;
  };
  return {.view = view.value("view", std::uint64_t{0}),
          .leads = field_text(view, "leader") == id,
          .has_left = std::ranges::any_of(view.value("left", Json::array()), is_own),
          .joined = joined_with(view, id),
          .is_renumbered = field_text(view, "cause") == "renumbered"};
}

}  // namespace

std::string member_target(const std::string& group, const std::string& id) {
  return "/v1/groups/" + http::percent_encoded(group) + "/members/" + http::percent_encoded(id);
}

std::optional<std::uint64_t> joined_with(const Json& group, const std::string& id) {
  for (const Json& member : group.value("members", Json::array())) {
    if (member.is_object() && field_text(member, "id") == id) {
      return member.value("since", std::uint64_t{0});
    }
  }
  return std::nullopt;
}

GroupLease::GroupLease(AgentOptions agent, GroupPlace place, std::function<void()> on_change)
    : agent_(std::move(agent)),
      place_(std::move(place)),
      on_change_(std::move(on_change)),
      session_(std::make_shared<Session>(place_.ttl)) {}

GroupLease::~GroupLease() {
  stop();
}

Outcome<Json> GroupLease::join() {
  stop();
  const LeaseClock::time_point sent = LeaseClock::now();
  auto answer = ask(agent_, {.what = place_.what,
                             .method = "PUT",
                             .target = member_target(place_.group, place_.id),
                             .body = place_.body});
  if (!answer) return answer;
  if (const std::string group = field_text(*answer, "group"); !group.empty()) place_.group = group;
  session_ = std::make_shared<Session>(place_.ttl);
  session_->keeper.on_granted(sent, LeaseClock::now());
  heartbeats_ = std::thread([this] { send_heartbeats(); });
  return answer;
}

bool GroupLease::claim(const Json& joined, std::optional<std::uint64_t> member_since) {
  const JoinResult result{.view = joined.value("view", std::uint64_t{0}),
                          .changed = joined.value("changed", false),
                          .leads = joined.value("leads", false)};
  const std::lock_guard lock(session_->mutex);
  if (!session_->keeper.claim(result, member_since)) return false;
  follow_views(result.view);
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

Outcome<Json> GroupLease::leave() {
  stop();
  return ask(
      agent_,
      {.what = place_.what, .method = "DELETE", .target = member_target(place_.group, place_.id)});
}

GroupLease::Keeper GroupLease::keeper() const {
  const std::lock_guard lock(session_->mutex);
  return session_->keeper;
}

void GroupLease::follow_views(std::uint64_t since) const {
  const auto on_view = [weak = std::weak_ptr(session_), id = place_.id, on_change = on_change_](
                           const std::string&, const Json& view) {
    const std::shared_ptr<Session> session = weak.lock();
    if (!session) return http::Flow::stop;
    const std::lock_guard lock(session->mutex);
    session->keeper.on_view(view_for(id, view));
    on_change();
    return http::Flow::go_on;
  };
  const std::string target = "/v1/groups/" + http::percent_encoded(place_.group) + "/watch";
  std::thread([agent = agent_, what = place_.what, target, since, on_view] {
    static_cast<void>(
        ViewFollower(agent, {.what = what, .target = target, .since = since, .retry = watch_retry},
                     {.view = on_view})
            .run());
  }).detach();
}

void GroupLease::send_heartbeats() {
  while (await_next_heartbeat()) {
    const LeaseClock::time_point sent = LeaseClock::now();
    const HeartbeatResult result = send_heartbeat();
    const std::lock_guard lock(session_->mutex);
    session_->keeper.on_heartbeat(result, sent, LeaseClock::now());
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

HeartbeatResult GroupLease::send_heartbeat() const {
  const auto timeout = std::chrono::duration_cast<std::chrono::milliseconds>(
      LeaseTerms{.ttl = place_.ttl}.request_timeout());
  const auto answer =
      ask(agent_, {.what = place_.what,
                   .method = "POST",
                   .target = member_target(place_.group, place_.id) +
                             "/heartbeat?timeout=" + std::to_string(timeout.count()) + "ms",
                   .timeout = timeout + answer_margin});
  if (answer) return HeartbeatResult::renewed;
  return answer.error().agent_code == "unknown-member" ? HeartbeatResult::unknown_member
                                                       : HeartbeatResult::failed;
}

}  // namespace rollcall::cli

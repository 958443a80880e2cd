// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/monitor/agent_watch.hpp"

#include <algorithm>
#include <utility>

#include <sys/eventfd.h>
#include <unistd.h>

namespace rollcall::cli::monitor {
namespace {

using namespace std::chrono_literals;

constexpr auto status_interval = 2s;
constexpr auto retry_interval = 1s;
/// However much happens.
constexpr auto look_interval_min = 200ms;
constexpr auto patience = 5s;
/// The list of members is taken anew after this, and the more seldom the longer it is.
constexpr auto members_interval = 5s;
constexpr auto members_interval_each = 25ms;
/// How many past events are shown at the beginning.
constexpr std::uint64_t past_events_max = 200;
/// Of more services than that, the others are not asked for.
constexpr std::size_t services_max = 100;

bool is_refusal(const terminal::Failure& failure) {
  return failure.code == terminal::ExitCode::usage || failure.agent_code.starts_with("token-") ||
         failure.agent_code == "role-too-low";
}

}  // namespace

AgentWatch::AgentWatch(AgentOptions agent)
    : agent_(std::move(agent)),
      bell_(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)),
      asker_([this](const std::stop_token& stop) { run(stop); }) {}

AgentWatch::~AgentWatch() {
  asker_.request_stop();
  asker_.join();  // it may begin to listen until then
}

std::vector<News> AgentWatch::take() {
  const std::scoped_lock lock(mutex_);
  std::uint64_t rung = 0;
  while (read(bell_.get(), &rung, sizeof rung) > 0) {
  }
  return std::exchange(news_, {});
}

void AgentWatch::want(Services services) {
  const std::scoped_lock lock(mutex_);
  if (std::exchange(wishes_.services, services) == services) return;
  wishes_.look = true;
  wished_.notify_one();
}

void AgentWatch::tell(News news) {
  const std::scoped_lock lock(mutex_);
  news_.push_back(std::move(news));
  const std::uint64_t ring = 1;
  [[maybe_unused]] const ssize_t rung = write(bell_.get(), &ring, sizeof ring);
}

void AgentWatch::wish(bool Wishes::* what) {
  const std::scoped_lock lock(mutex_);
  wishes_.*what = true;
  wishes_.look = true;
  wished_.notify_one();
}

// --- The thread that asks ---------------------------------------------------------------------

void AgentWatch::run(const std::stop_token& stop) {
  stop_ = stop;
  while (!stop.stop_requested()) {
    terminal::Outcome<void> looked = look();
    if (!looked && !stop.stop_requested()) tell(Lost{looked.error(), is_refusal(looked.error())});
    std::unique_lock lock(mutex_);
    wished_.wait_for(lock, stop, look_interval_min, [] { return false; });
    // Where nobody answers, wishes must not make it ask in a tight circle.
    const auto is_due = [&] { return looked.has_value() && wishes_.look; };
    wished_.wait_for(lock, stop, looked ? status_interval : retry_interval, is_due);
  }
  listener_ = {};
}

/// One look at everything that may have changed.
terminal::Outcome<void> AgentWatch::look() {
  Wishes wishes;
  std::uint64_t known = 0;
  {
    const std::scoped_lock lock(mutex_);
    wishes = std::exchange(wishes_, {.services = wishes_.services});
    known = index_;
  }
  const auto asked_at = LeaseClock::now();
  const auto status = get(api::get_status);
  if (!status) return std::unexpected(status.error());
  const bool is_new = !origin_ || status->event_index < known || origin_->is_new_process(*status);
  auto learned = is_new ? begin(*status) : ask_for_more(*status, wishes);
  if (!learned) return learned;
  origin_.emplace(*status, asked_at);
  tell(*status);

  const std::scoped_lock lock(mutex_);
  if (!is_following_) {
    is_following_ = true;
    listener_ = std::jthread([this](const std::stop_token& stop) { follow(stop); });
  }
  return {};
}

/// Of an agent that was not known, or was restarted.
terminal::Outcome<void> AgentWatch::begin(const api::Status& status) {
  listener_ = {};  // it may still hear the life before
  const std::uint64_t newest = status.event_index;
  const std::uint64_t since = newest - std::min(newest, past_events_max);
  auto past =
      get(api::follow_events, {.query = {{"follow", "false"}, {"since", std::to_string(since)}}});
  if (!past) return std::unexpected(past.error());
  if (std::exchange(origin_, std::nullopt)) {
    tell(Restarted{std::chrono::duration<double>(status.uptime_s)});
  }
  {
    const std::scoped_lock lock(mutex_);
    is_following_ = false;
    index_ = newest;
  }
  if (auto passed = pass_on(api::get_protocol); !passed) return passed;
  if (auto passed = pass_on(api::list_suspects); !passed) return passed;
  if (auto asked = ask_leader(); !asked) return asked;
  if (auto asked = ask_members(); !asked) return asked;
  std::erase_if(past->events, [newest](const api::Event& event) { return event.index > newest; });
  tell(*std::move(past));
  return {};
}

terminal::Outcome<void> AgentWatch::ask_for_more(const api::Status& status, const Wishes& wishes) {
  const Clock::duration interval = members_interval + size_ * members_interval_each;
  const bool is_due = wishes.members || Clock::now() - members_at_ > interval;
  const bool had_suspects = has_suspects_;
  has_suspects_ = status.members.suspect > 0;
  if (is_due) {
    if (auto asked = ask_members(); !asked) return asked;
  }
  if (is_due || !has_leader_) {
    if (auto asked = ask_leader(); !asked) return asked;
  }
  if (has_suspects_ || had_suspects) {
    if (auto passed = pass_on(api::list_suspects); !passed) return passed;
  }
  if (wishes.protocol) {
    if (auto passed = pass_on(api::get_protocol); !passed) return passed;
  }
  return wishes.services == Services::wanted ? ask_services() : terminal::Outcome<void>();
}

terminal::Outcome<void> AgentWatch::ask_members() {
  std::uint64_t index = 0;
  {
    const std::scoped_lock lock(mutex_);
    index = index_;
  }
  auto list = get(api::list_members);
  if (!list) return std::unexpected(list.error());
  members_at_ = Clock::now();
  size_ = list->members.size();
  tell(Members{*std::move(list), index});
  return {};
}

terminal::Outcome<void> AgentWatch::ask_leader() {
  const auto leader = get(api::get_leader);
  // Refused: nobody leads, or the agent takes no part in agreeing.
  if (!leader && leader.error().code != terminal::ExitCode::refused) {
    return std::unexpected(leader.error());
  }
  has_leader_ = leader.has_value();
  tell(leader.value_or(ClusterLeader()));
  return {};
}

terminal::Outcome<void> AgentWatch::ask_services() {
  const auto names = get(api::list_services);
  // An agent that is cut off and knows no service still has members to show.
  if (!names && names.error().agent_code == "no-quorum") return {};
  if (!names) return std::unexpected(names.error());
  std::vector<api::Instances> answers;
  for (const api::ServiceSummary& one : names->services) {
    if (answers.size() == services_max) break;
    auto answer =
        get(api::look_up_service, {.path = {one.service}, .query = {{"critical", "true"}}});
    if (answer) answers.push_back(*std::move(answer));  // else it has just gone
  }
  tell(std::move(answers));
  return {};
}

template <class T>
terminal::Outcome<void> AgentWatch::pass_on(const api::Operation<T>& operation) {
  auto answer = get(operation);
  if (!answer) return std::unexpected(answer.error());
  tell(*std::move(answer));
  return {};
}

template <class T>
terminal::Outcome<typename client::WholeOf<T>::type> AgentWatch::get(
    const api::Operation<T>& operation, client::Request<> request) {
  request.timeout = patience;
  request.stop = stop_;
  return ask(agent_, "monitor", operation, request);
}

// --- The thread that listens ------------------------------------------------------------------

/// Reads the stream of events to its end, and has the agent looked at then.
void AgentWatch::follow(const std::stop_token& stop) {
  std::uint64_t since = 0;
  {
    const std::scoped_lock lock(mutex_);
    since = index_;
  }
  // The address was read before, or nobody would listen.
  const client::ApiClient agent = client_of(agent_, "monitor").value();
  const auto end =
      agent.follow(api::follow_events, {.query = {{"since", std::to_string(since)}}, .stop = stop},
                   {}, [this](const http::StreamEvent& event) {
                     on_event(event.data);
                     return http::Flow::go_on;
                   });
  const std::scoped_lock lock(mutex_);
  is_following_ = false;
  // One that refuses to be listened to is asked again at the usual pace.
  wishes_.look = end.has_value() || end.error().code != http::ClientErrorCode::bad_status;
  wished_.notify_one();
}

void AgentWatch::on_event(const std::string& data) {
  auto event = api::answer_or_default<api::Event>(data);
  const std::uint64_t index = event.index;
  // No event of the cluster: some were missed, and the list of members has what came of them.
  if (index == 0) {
    wish(&Wishes::members);
    return wish(&Wishes::protocol);
  }
  const std::string type = event.type;
  {
    const std::scoped_lock lock(mutex_);
    if (index <= index_) return;
    index_ = index;
  }
  tell(std::move(event));
  if (type == "protocol-changed") wish(&Wishes::protocol);
  if (type == "member-suspect") wish(&Wishes::look);
}

}  // namespace rollcall::cli::monitor

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/group_lease.hpp"

#include <algorithm>
#include <csignal>
#include <utility>

#include <nlohmann/json.hpp>

#include "http/client.hpp"

namespace rollcall::cli {
namespace {

using namespace std::chrono_literals;

/// The agent gives up first, and says why.
constexpr std::chrono::milliseconds answer_margin = 500ms;

}  // namespace

std::string member_target(const std::string& group, const std::string& id) {
  return "/v1/groups/" + http::percent_encoded(group) + "/members/" + http::percent_encoded(id);
}

GroupLease::GroupLease(AgentOptions agent, GroupPlace place, std::function<void()> news)
    : agent_(std::move(agent)),
      place_(std::move(place)),
      news_(std::move(news)),
      terms_{.ttl = place_.ttl} {}

GroupLease::~GroupLease() {
  end();
}

Outcome<Json> GroupLease::join() {
  end();
  const Clock::time_point asked = Clock::now();
  auto answer = ask(agent_, {.what = place_.what,
                             .method = "PUT",
                             .target = member_target(place_.group, place_.id),
                             .body = place_.body});
  if (!answer) return answer;
  if (const std::string group = field_text(*answer, "group"); !group.empty()) place_.group = group;
  {
    const std::lock_guard lock(mutex_);
    held_until_ = asked + place_.ttl;
    is_lost_ = has_lapsed_ = false;
  }
  begin();
  return answer;
}

Outcome<Json> GroupLease::leave() {
  end();
  return ask(
      agent_,
      {.what = place_.what, .method = "DELETE", .target = member_target(place_.group, place_.id)});
}

bool GroupLease::is_lost() const {
  const std::lock_guard lock(mutex_);
  return is_lost_;
}

bool GroupLease::has_lapsed() const {
  const std::lock_guard lock(mutex_);
  return has_lapsed_;
}

GroupLease::Clock::time_point GroupLease::held_until() const {
  const std::lock_guard lock(mutex_);
  return held_until_;
}

void GroupLease::begin() {
  is_ending_ = false;
  thread_ = std::thread([this] { beat(); });
}

void GroupLease::end() {
  {
    const std::lock_guard lock(mutex_);
    is_ending_ = true;
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

void GroupLease::beat() {
  bool is_renewed = true;
  for (;;) {
    {
      std::unique_lock lock(mutex_);
      const auto pause = is_renewed ? terms_.beat() : terms_.retry();
      if (changed_.wait_for(lock, pause, [this] { return is_ending_; })) return;
    }
    is_renewed = renew();
    if (news_ && (is_renewed || is_lost())) news_();
    if (is_lost()) return;
  }
}

bool GroupLease::renew() {
  const auto patience = std::chrono::duration_cast<std::chrono::milliseconds>(terms_.patience());
  const Clock::time_point asked = Clock::now();
  const auto answer =
      ask(agent_, {.what = place_.what,
                   .method = "POST",
                   .target = member_target(place_.group, place_.id) +
                             "/heartbeat?timeout=" + std::to_string(patience.count()) + "ms",
                   .timeout = patience + answer_margin});
  const std::lock_guard lock(mutex_);
  if (answer && Clock::now() >= held_until_) has_lapsed_ = true;
  if (answer) held_until_ = std::max(held_until_, asked + place_.ttl);
  if (!answer && answer.error().agent_code == "unknown-member") is_lost_ = true;
  return answer.has_value();
}

}  // namespace rollcall::cli

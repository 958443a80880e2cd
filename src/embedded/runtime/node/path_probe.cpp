// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/path_probe.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

namespace rollcall::runtime {
namespace {

/// No member has a handler for this one: to say so it must have been reached.
constexpr std::string_view reach_query = "rollcall-reach";
/// Up to one more member than this, every pair is looked at.
constexpr std::size_t paths_max = 32;
constexpr Duration streams_time = std::chrono::seconds(3);
/// Pings are repeated, for one may be lost on a sound path. All members are asked at nearly the
/// same time, and so ping one another: what one hears shows the way from the other.
constexpr int pings = 4;
constexpr Duration ping_spacing = std::chrono::milliseconds(250);

/// One look, while it lasts.
struct Look {
  AnswerQuery answer;
  Instant begun{};
  std::vector<std::string> names;
  std::set<std::string, std::less<>> reached;  // over a stream
};

/// The members after this one by name, and after the last of them the first.
std::vector<std::string> names_after(const MemberList& members) {
  std::vector<std::string> before;
  std::vector<std::string> after;
  for (const Member& member : members) {
    if (member.state == MemberState::left || member.name == members.self().name) continue;
    (member.name < members.self().name ? before : after).push_back(member.name);
  }
  after.insert(after.end(), before.begin(), before.end());
  if (after.size() > paths_max) after.resize(paths_max);
  return after;
}

std::string_view word(bool value) {
  return value ? "true" : "false";
}

/// {"time_ms":1766512345678,"paths":[{"member","state","stream","heard","small_only"}]}; names need
/// no escaping.
std::string paths_json(const Look& look, const MemberList& members,
                       const std::map<Address, std::size_t>& heard) {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  std::string json = "{\"time_ms\":";
  json += std::to_string(std::chrono::duration_cast<std::chrono::milliseconds>(now).count());
  json += ",\"paths\":[";
  bool is_first = true;
  for (const std::string& name : look.names) {
    const Member* const member = members.find(name);
    if (member == nullptr) continue;
    const auto address = parse_address(member->address);
    if (!std::exchange(is_first, false)) json += ',';
    json.append("{\"member\":\"").append(name);
    json.append("\",\"state\":\"").append(to_text(member->state));
    json.append("\",\"stream\":").append(word(look.reached.contains(name)));
    const auto largest = address ? heard.find(*address) : heard.end();
    const bool is_heard = largest != heard.end();
    const bool is_small_only = is_heard && member->state == MemberState::alive &&
                               largest->second < wire::datagram_bytes_max;
    json.append(",\"heard\":").append(word(is_heard));
    json.append(",\"small_only\":").append(word(is_small_only)).append("}");
  }
  return json + "]}";
}

}  // namespace

void PathProbe::after(Duration delay, std::function<void()> call) {
  const auto timer = std::make_shared<boost::asio::steady_timer>(io_, delay);
  timer->async_wait([timer, weak = weak_from_this(), call = std::move(call)](const auto&) {
    if (const auto self = weak.lock()) call();
  });
}

void PathProbe::run(const AnswerQuery& answer) {
  const auto look = std::make_shared<Look>(Look{.answer = answer,
                                                .begun = io::current_instant(),
                                                .names = names_after(board_->members()),
                                                .reached = {}});
  if (look->names.empty()) return answer(paths_json(*look, {}, {}));
  if (runs_++ == 0) heard_.clear();
  for (int i = 0; i < pings; ++i) {
    after(i * ping_spacing, [this, look, i] { member_.ping({look->names, i > 0}); });
  }
  const auto on_answer = [look](const QueryAnswer& reply) {
    const bool is_reached = reply.state != AnswerState::silent && reply.state != AnswerState::heard;
    if (is_reached) look->reached.insert(reply.member);
  };
  const auto finish = [self = shared_from_this(), look](const auto&) {
    self->after(look->begun + pings * ping_spacing - io::current_instant(),
                [probe = self.get(), look] {
                  --probe->runs_;
                  look->answer(paths_json(*look, probe->board_->members(), probe->heard_));
                });
  };
  member_.query({.name = std::string(reach_query), .members = look->names, .timeout = streams_time},
                {.on_answer = on_answer, .done = finish});
}

}  // namespace rollcall::runtime

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/group_lead_standing.hpp"

#include <chrono>
#include <thread>

#include <nlohmann/json.hpp>

#include "cli/client/view_follower.hpp"
#include "http/client.hpp"

namespace rollcall::cli {
namespace {

/// The watcher goes on for as long as the lease does, and that is decided elsewhere.
constexpr auto watch_retry = std::chrono::hours(24 * 365);

}  // namespace

void Standing::join(std::uint64_t view, bool leads) {
  const std::lock_guard lock(mutex_);
  standing_.join(view, leads);
}
void Standing::see(const GroupStanding::News& news) {
  const std::lock_guard lock(mutex_);
  standing_.see(news);
}
bool Standing::is_out() const {
  const std::lock_guard lock(mutex_);
  return standing_.is_out();
}
std::uint64_t Standing::leads_since() const {
  const std::lock_guard lock(mutex_);
  return standing_.leads_since();
}
void Standing::forget() {
  const std::lock_guard lock(mutex_);
  standing_.forget();
}

std::optional<std::uint64_t> joined_with(const Json& group, const std::string& id) {
  for (const Json& member : group.value("members", Json::array())) {
    if (member.is_object() && field_text(member, "id") == id) {
      return member.value("since", std::uint64_t{0});
    }
  }
  return std::nullopt;
}

void follow_standing(const AgentOptions& agent, const GroupPlace& place, std::uint64_t since,
                     const std::shared_ptr<Standing>& standing, const std::function<void()>& news) {
  const std::string target = "/v1/groups/" + http::percent_encoded(place.group) + "/watch";
  std::thread([agent, what = place.what, id = place.id, target, since, standing, news] {
    const auto see = [id, standing, news](const std::string&, const Json& view) {
      if (standing->has_ended()) return http::Flow::stop;
      const Json left = view.value("left", Json::array());
      standing->see({.view = view.value("view", std::uint64_t{0}),
                     .leads = field_text(view, "leader") == id,
                     .has_left = std::ranges::any_of(left,
                                                     [&](const Json& one) {
                                                       return one.is_object() &&
                                                              field_text(one, "id") == id;
                                                     }),
                     .joined = joined_with(view, id),
                     .is_renumbered = field_text(view, "cause") == "renumbered"});
      news();
      return http::Flow::go_on;
    };
    static_cast<void>(
        ViewFollower(agent, {.what = what, .target = target, .since = since, .retry = watch_retry},
                     {.view = see})
            .run());
  }).detach();
}

}  // namespace rollcall::cli

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <ranges>
#include <utility>

#include "client/api/types/keys.hpp"
#include "daemon/agent/api/routing/routes.hpp"

namespace rollcall::agent {
namespace {

constexpr std::string_view change_rule =
    R"({"step":"add","key":"..."} or {"step":"use","key":"ID"}, with "cut_off":["NAME"] or "expel":["NAME"] if need be)";

http::Response keys_answer(const KeyReport& report) {
  const bool is_agreed = std::ranges::all_of(report.members, [&report](const MemberKeys& one) {
    return !one.running || one.expelled || one.keys == report.keys;
  });
  return json_answer(api::Keys{.keys = report.keys,
                               .change = report.change,
                               .agreed = is_agreed,
                               .members = report.members});
}

/// Errors show nothing of what was sent: wherever a value stands, it may be a key.
void post_keys(Call& call) {
  const auto body = call.json("expected " + std::string(change_rule));
  if (!body.is_object()) call.refuse(invalid_value("allowed: " + std::string(change_rule)));
  const auto change = call.read<KeyChange>(body, {}, api::Source::secret);
  if (!call.is_refused) call.context.agent.change_keys(change, call.then(keys_answer));
}

std::vector<std::string> names_in(std::string_view text) {
  std::vector<std::string> names;
  for (const auto name : std::views::split(text, ',')) {
    if (!name.empty()) names.emplace_back(name.begin(), name.end());
  }
  return names;
}

void delete_key(Call& call) {
  call.expect_no_body();
  const KeyChange change{.step = KeyStep::remove,
                         .key = std::string(call.request.parameter("id").value_or("")),
                         .cut_off = names_in(call.request.parameter("cut-off").value_or(""))};
  if (!call.is_refused) call.context.agent.change_keys(change, call.then(keys_answer));
}

}  // namespace

void add_key_routes(Routes& routes) {
  routes.add(api::list_keys, {Right::read, About::whole_agent, Work::other, Audited::no},
             [](Call& call) { call.context.agent.keys(call.then(keys_answer)); });
  routes.add(api::change_keys,
             {Right::operate, About::whole_agent, Work::other, Audited::path_only}, post_keys);
  routes.add(api::remove_key, {Right::operate, About::whole_agent, Work::other, Audited::path_only},
             delete_key, {.parameters = {"id", "cut-off"}});
}

}  // namespace rollcall::agent

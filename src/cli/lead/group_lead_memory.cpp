// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/group_lead_memory.hpp"

#include <charconv>
#include <utility>

#include <nlohmann/json.hpp>

#include "agent/api/api_json.hpp"
#include "base/leading.hpp"
#include "base/text.hpp"
#include "cli/lead/group_lease.hpp"
#include "http/client.hpp"

namespace rollcall::cli {
namespace {

constexpr const char* memory_id = "last";
/// The longest that a member may have. What counts for longer has none, and stays until the next
/// run.
constexpr auto memory_ttl = std::chrono::hours(24);

/// Nothing where somebody else has made a member of that name.
std::optional<GoodRun> good_run(const Json& member) {
  const Json meta = member.value("meta", Json::object());
  const auto began = parse_time(field_text(meta, "began"));
  const std::string view = field_text(meta, "view");
  GoodRun run{.by = field_text(meta, "by")};
  const auto read = std::from_chars(view.data(), view.data() + view.size(), run.view);
  if (!began || read.ec != std::errc()) return std::nullopt;
  run.began = *began;
  return run;
}

}  // namespace

RunMemory::RunMemory(AgentOptions agent, std::string what, const std::string& group)
    : agent_(std::move(agent)),
      what_(std::move(what)),
      group_(group_of(group)) {}

Outcome<std::optional<GoodRun>> RunMemory::last() const {
  const auto group = ask(agent_, {.what = what_,
                                  .target = "/v1/groups/" + http::percent_encoded(group_) +
                                            "?consistency=linearizable"});
  if (!group && group.error().agent_code == "unknown-group") return std::nullopt;
  if (!group) return std::unexpected(group.error());
  for (const Json& member : group->value("members", Json::array())) {
    if (field_text(member, "id") == memory_id) return good_run(member);
  }
  return std::nullopt;
}

Outcome<Json> RunMemory::keep(const GoodRun& run, std::chrono::nanoseconds time) const {
  Json body = {{"meta",
                {{auto_meta_key, auto_meta_off},
                 {"by", run.by},
                 {"began", agent::time_text(run.began)},
                 {"view", std::to_string(run.view)}}}};
  if (time <= memory_ttl) body["ttl"] = duration_text(memory_ttl);
  return ask(agent_, {.what = what_,
                      .method = "PUT",
                      .target = member_target(group_, memory_id),
                      .body = body.dump()});
}

}  // namespace rollcall::cli

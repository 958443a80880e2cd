// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/group_lead_memory.hpp"

#include <utility>

#include "base/leading.hpp"
#include "base/numbers.hpp"
#include "base/text.hpp"

namespace rollcall::cli {
namespace {

/// The longest that a member may have. What counts for longer has none, and stays until the next
/// run.
constexpr auto memory_ttl = std::chrono::hours(24);

/// Nothing where somebody else has made a member of that name.
std::optional<GoodRun> good_run(Tags meta) {
  const auto began = parse_time(meta["began"]);
  const auto view = leading_number<std::uint64_t>(meta["view"]);
  if (!began || !view) return std::nullopt;
  GoodRun run{.by = meta["by"]};
  run.view = *view;
  run.began = *began;
  return run;
}

}  // namespace

RunMemory::RunMemory(AgentOptions agent, std::string what, const std::string& group)
    : agent_(std::move(agent)),
      what_(std::move(what)),
      group_(group_of(group)) {}

terminal::Outcome<std::optional<GoodRun>> RunMemory::last() const {
  const auto group = agreed_group(agent_, what_, group_);
  if (!group) return std::unexpected(group.error());
  for (const api::GroupMember& member : group->members) {
    if (member.id == last_run_id) return good_run(*member.meta);
  }
  return std::nullopt;
}

ChangeAnswer RunMemory::keep(const GoodRun& run, std::chrono::nanoseconds time) const {
  GroupMemberSpec spec{.meta = {{std::string(auto_meta_key), std::string(auto_meta_off)},
                                {"by", run.by},
                                {"began", time_text(run.began)},
                                {"view", std::to_string(run.view)}}};
  if (time <= memory_ttl) spec.ttl = memory_ttl;
  return take_place(
      agent_,
      {.what = what_, .group = group_, .id = std::string(last_run_id), .spec = std::move(spec)});
}

}  // namespace rollcall::cli

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/membership/outdated_members.hpp"

#include <algorithm>
#include <optional>
#include <string_view>

#include "base/releases.hpp"
#include "protocol/wire/tags.hpp"
#include "protocol/wire/versions.hpp"

namespace rollcall::gossip {

namespace {

/// Nothing if the release is recent enough. Empty if it is too old to name itself.
std::optional<std::string_view> outdated_release(Bytes tags) {
  const auto versions = wire::parse_versions(wire::find_tag(tags, wire::version_tag).value_or(""));
  return wire::is_outdated(versions) ? std::optional(versions.software) : std::nullopt;
}

}  // namespace

std::string OutdatedMembers::refusal_of(const wire::Update& record) {
  // A simulated node may have an old release itself, or none.
  if (!record.has_tags || outdated_release(context_.self_record().tags)) return {};
  const auto release = is_live(record.state) ? outdated_release(record.tags) : std::nullopt;
  const auto known = names_.find(record.name);
  if (!release) {
    const bool is_upgraded = known != names_.end() && is_live(record.state);
    if (is_upgraded) names_.erase(known);
    return {};
  }
  const std::string name(record.name);
  std::string why = outdated_text(name + " at " + to_text(record.address), *release);
  if (known == names_.end()) {
    if (names_.size() >= context_.config.members_max) return why;
    if (names_.size() < warnings_max) context_.warn("refused a member: " + why);
  }
  names_[name] = context_.now;
  next_expiry_ = std::min(next_expiry_, context_.now + memory);
  return why;
}

void OutdatedMembers::on_deadline() {
  if (context_.now < next_expiry_) return;
  std::erase_if(names_, [this](const auto& one) { return one.second + memory <= context_.now; });
  next_expiry_ = never;
  for (const auto& [name, heard] : names_) next_expiry_ = std::min(next_expiry_, heard + memory);
}

}  // namespace rollcall::gossip

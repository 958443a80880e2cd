// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/membership/outdated_members.hpp"

#include <algorithm>
#include <unordered_map>

#include "base/releases.hpp"
#include "base/version.hpp"
#include "protocol/wire/tags.hpp"
#include "protocol/wire/versions.hpp"

namespace rollcall::gossip {
namespace {

wire::SpokenVersions versions_in(Bytes tags) {
  return wire::parse_versions(wire::find_tag(tags, wire::version_tag).value_or(""));
}

std::uint64_t hash_of(const wire::Update& record) {
  return record_hash({.name = std::string(record.name),
                      .life = record.life,
                      .incarnation = record.incarnation,
                      .address = record.address,
                      .tags = ByteVector(record.tags.begin(), record.tags.end())});
}

}  // namespace

std::string OutdatedMembers::refusal_of(const wire::Update& record) {
  if (!is_live(record.state)) return {};
  const auto known = refused_.find(record.name);
  if (!record.has_tags) {
    const bool is_refused = known != refused_.end() && known->second.life == record.life.id;
    return is_refused ? outdated_text(record.name, {}) : std::string();
  }
  const wire::SpokenVersions versions = versions_in(record.tags);
  if (!wire::is_outdated(versions)) {
    if (known != refused_.end()) refused_.erase(known);
    return {};
  }
  // A simulated node may play an earlier release, which refuses nobody.
  if (versions_in(context_.self_record().tags).software != version()) return {};
  const std::string name(record.name);
  std::string why = outdated_text(name + " at " + to_text(record.address), versions.software);
  if (known == refused_.end()) {
    if (refused_.size() >= context_.config.members_max) return why;
    if (refused_.size() < warnings_max) {
      context_.warn("refused a member: " + why + "; 'rollcall doctor' has the step to take");
    }
  }
  refused_[name] = {.life = record.life.id, .record_hash = hash_of(record), .heard = context_.now};
  next_expiry_ = std::min(next_expiry_, context_.now + memory);
  return why;
}

wire::SyncEntries OutdatedMembers::without_refused(wire::SyncEntries answer) {
  std::unordered_map<std::uint64_t, Refused*> by_hash;
  for (Refused& one : refused_ | std::views::values) by_hash.emplace(one.record_hash, &one);
  std::erase_if(answer.entries, [&](const wire::SyncEntry& entry) {
    const auto found = by_hash.find(entry.record_hash);
    if (found == by_hash.end()) return false;
    found->second->heard = context_.now;
    return true;
  });
  return answer;
}

void OutdatedMembers::on_deadline() {
  if (context_.now < next_expiry_) return;
  std::erase_if(refused_,
                [this](const auto& one) { return one.second.heard + memory <= context_.now; });
  next_expiry_ = never;
  for (const Refused& one : refused_ | std::views::values) {
    next_expiry_ = std::min(next_expiry_, one.heard + memory);
  }
}

}  // namespace rollcall::gossip

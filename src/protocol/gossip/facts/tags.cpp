// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/facts/tags.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "base/check.hpp"
#include "protocol/gossip/facts/topics.hpp"
#include "protocol/wire/facts.hpp"
#include "protocol/wire/versions.hpp"

namespace rollcall::gossip {
namespace {

constexpr auto tags_topic = static_cast<std::uint8_t>(Topic::tags);

std::size_t bytes_in_record(const wire::Tags::value_type& tag) {
  return 1 + tag.first.size() + 2 + tag.second.size();
}

/// During a planned restart, those of the life before.
const FactList* more_tags_of(const MemberTable& table, Slot slot) {
  const MemberTable::Legacy* const legacy = table.legacy(slot);
  if (legacy != nullptr && legacy->tags && table.awaits_tags(slot)) return &*legacy->tags;
  return table.facts().find(slot, tags_topic);
}

}  // namespace

std::optional<std::string> problem_with_tags(const wire::Tags& tags) {
  std::size_t bytes = 0;
  for (const auto& [key, value] : tags) {
    if (key.empty() || key.size() > wire::fact_key_bytes_max) {
      return "the key '" + key.substr(0, 40) + "' has " + std::to_string(key.size()) +
             " bytes; allowed: 1 to " + std::to_string(wire::fact_key_bytes_max);
    }
    bytes += wire::encoded_bytes({0, key, value});
    if (value.size() > wire::fact_value_bytes_max) bytes += tags_bytes_all_max;
  }
  if (bytes <= tags_bytes_all_max) return std::nullopt;
  return "the tags are too long; allowed: " + std::to_string(tags_bytes_all_max) +
         " bytes in all, 12 more for each tag included";
}

PartedTags part_tags(const wire::Tags& tags, std::size_t room_kept) {
  auto all = wire::encode_tags(tags);
  if (all && all->size() + room_kept <= wire::tags_bytes_max) {
    return {.in_record = std::move(*all), .more = {}};
  }
  std::vector<const wire::Tags::value_type*> by_length;
  PartedTags parted;
  const wire::Tags::value_type mark(more_tags_tag, "");
  wire::Tags kept;
  std::size_t system_bytes = bytes_in_record(mark);
  for (const auto& tag : tags) {
    if (tag.first.starts_with(wire::system_tag_prefix)) {
      kept.insert(tag);
      system_bytes += bytes_in_record(tag);
    } else {
      by_length.push_back(&tag);
    }
  }
  std::size_t room = wire::tags_bytes_max - room_kept;
  room -= std::min(room, std::max(system_bytes, system_tags_bytes_max));
  std::ranges::stable_sort(by_length, {}, [](const auto* tag) { return bytes_in_record(*tag); });
  for (const auto* const tag : by_length) {
    if (bytes_in_record(*tag) > room) {
      parted.more.insert(*tag);
      continue;
    }
    room -= bytes_in_record(*tag);
    kept.insert(*tag);
  }
  if (!parted.more.empty()) kept.insert(mark);
  auto encoded = wire::encode_tags(kept);
  ROLLCALL_CHECK(encoded.has_value());
  parted.in_record = std::move(*encoded);
  return parted;
}

wire::Tags user_tags_of(const MemberTable& table, Slot slot) {
  wire::Tags tags = wire::decode_user_tags(table.at(slot).tags);
  if (const FactList* const more = more_tags_of(table, slot)) tags.merge(more->map());
  std::erase_if(tags,
                [](const auto& tag) { return tag.first.starts_with(wire::system_tag_prefix); });
  return tags;
}

wire::Tags tags_of(const MemberTable& table, Slot slot) {
  auto tags = wire::decode_tags(table.at(slot).tags);
  if (!tags) return {};
  tags->erase(std::string(more_tags_tag));
  if (const FactList* const more = more_tags_of(table, slot)) tags->merge(more->map());
  return std::move(*tags);
}

std::optional<std::string_view> tag_of(const MemberTable& table, Slot slot, std::string_view key) {
  if (const auto value = wire::find_tag(table.at(slot).tags, key)) return value;
  const FactList* const more = more_tags_of(table, slot);
  return more != nullptr ? more->find(key) : std::nullopt;
}

}  // namespace rollcall::gossip

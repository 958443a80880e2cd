// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/origin.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "protocol/registry/rules.hpp"

namespace rollcall::registry {
namespace {

/// "MILLISECONDS AGENT TOKEN". The first two are empty if they are not known.
std::string origin_text(const Origin& origin) {
  std::string text = origin.joined_at ? milliseconds_text(*origin.joined_at) : "";
  return text.append(" ").append(origin.agent).append(" ").append(origin.token_name);
}

void erase_origin(Meta& meta) {
  std::erase_if(meta, [](const MetaEntry& entry) { return entry.key == origin_meta_key; });
}

bool changes_nothing(const MemberSpec& spec, const Record& present) {
  MemberSpec stored = present.decode();
  erase_origin(stored.meta);
  stored.life = spec.life;
  return stored == spec;
}

/// Only the registry knows which entry a join of `auto` means.
bool has_timed_origin(const Join& join) {
  return join.member.ttl > Duration::zero() && join.group != auto_group;
}

}  // namespace

std::optional<Origin> origin_of(const Record& record) {
  const std::string_view text = record.meta(origin_meta_key).value_or("");
  const std::size_t first = text.find(' ');
  const std::size_t second = first == std::string_view::npos ? first : text.find(' ', first + 1);
  if (second == std::string_view::npos) return std::nullopt;
  return Origin{.joined_at = parse_milliseconds(text.substr(0, first)),
                .agent = text.substr(first + 1, second - first - 1),
                .token_name = text.substr(second + 1)};
}

void set_origin(Join& join, std::optional<Origin> origin, const Member* present) {
  Meta& meta = join.member.meta;
  erase_origin(meta);
  if (origin && !has_timed_origin(join)) origin = Origin{.token_name = origin->token_name};
  if (present != nullptr) {
    const auto stored = origin_of(present->spec);
    if (!origin || changes_nothing(join.member, present->spec)) {
      origin = stored;
    } else if (origin->joined_at && present->spec.ttl() > Duration::zero()) {
      origin->joined_at = stored.value_or(Origin()).joined_at;
    }
  }
  if (!origin || origin == Origin()) return;
  meta.insert(std::ranges::lower_bound(meta, origin_meta_key, {}, &MetaEntry::key),
              {std::string(origin_meta_key), origin_text(*origin)});
  if (problem_with(join.member)) erase_origin(meta);
}

}  // namespace rollcall::registry

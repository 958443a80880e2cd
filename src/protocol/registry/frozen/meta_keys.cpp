// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/frozen/meta_keys.hpp"

#include <cstddef>
#include <vector>

namespace rollcall::registry::frozen {

Origin parse_origin(std::string_view text) {
  const std::size_t first = text.find(' ');
  const std::size_t second = first == std::string_view::npos ? first : text.find(' ', first + 1);
  if (second == std::string_view::npos) return {};
  return {.joined_at = parse_milliseconds(text.substr(0, first)),
          .agent = text.substr(first + 1, second - first - 1),
          .token_name = text.substr(second + 1)};
}

void move_keys_to_fields(MemberSpec& spec) {
  for (const auto& [key, value] : spec.meta) {
    if (key == claim_key) spec.claim = value;
    if (key == ends_with_key) spec.ends_with = value;
    if (key != origin_key) continue;
    const Origin origin = parse_origin(value);
    spec.joined_at = origin.joined_at;
    spec.agent = origin.agent;
    spec.token_name = origin.token_name;
  }
  std::erase_if(spec.meta, [](const MetaEntry& entry) { return is_key_of_field(entry.key); });
}

}  // namespace rollcall::registry::frozen

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/frozen/marks.hpp"

#include <charconv>
#include <cstdint>
#include <string>

namespace rollcall::registry::frozen {

MemberName target_of_mark(const Record& mark) {
  const std::string_view text = mark.meta(mark_incarnation_key).value_or("");
  std::uint64_t incarnation = UINT64_MAX;  // 0 would mean any
  std::from_chars(text.data(), text.data() + text.size(), incarnation);
  return {.group = std::string(mark.address()),
          .id = std::string(mark.meta(mark_id_key).value_or("")),
          .incarnation = incarnation};
}

}  // namespace rollcall::registry::frozen

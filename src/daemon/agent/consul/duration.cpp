// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/consul/duration.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace rollcall::agent::consul {

std::optional<Duration> parse_go_duration(std::string_view text) {
  constexpr std::string_view number = "0123456789.";
  Duration sum{0};
  if (text.empty()) return std::nullopt;
  while (!text.empty()) {
    const std::size_t unit = std::min(text.find_first_not_of(number), text.size());
    const std::size_t end = std::min(text.find_first_of(number, unit), text.size());
    const auto part = parse_duration(text.substr(0, end));
    if (!part || *part > Duration::max() - sum) return std::nullopt;
    sum += *part;
    text.remove_prefix(end);
  }
  return sum;
}

}  // namespace rollcall::agent::consul

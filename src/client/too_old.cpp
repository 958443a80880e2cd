// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/too_old.hpp"

#include <charconv>
#include <format>
#include <optional>
#include <utility>

#include "base/text.hpp"

namespace rollcall::client {
namespace {

std::optional<std::pair<unsigned, unsigned>> major_and_minor(std::string_view version) {
  std::pair<unsigned, unsigned> numbers;
  const char* const end = version.data() + version.size();
  const auto first = std::from_chars(version.data(), end, numbers.first);
  if (first.ec != std::errc() || first.ptr == end || *first.ptr != '.') return std::nullopt;
  if (std::from_chars(first.ptr + 1, end, numbers.second).ec != std::errc()) return std::nullopt;
  return numbers;
}

}  // namespace

bool is_too_old(std::string_view version) {
  const auto numbers = major_and_minor(version);
  return numbers && numbers < major_and_minor(agent_version_min);
}

bool may_be_due_to_version(unsigned status) {
  return status == 400 || status == 404 || status == 409;
}

std::string too_old_text(const http::ServerAddress& agent, std::string_view version) {
  return std::format(
      "the agent at {} is too old{}; upgrade it to {} first", http::server_text(agent),
      is_too_old(version) ? " (version " + printable(version) + ")" : "", agent_version_min);
}

}  // namespace rollcall::client

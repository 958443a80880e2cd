// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/auth/redaction.hpp"

namespace rollcall::agent {
namespace {

constexpr std::string_view scheme_end = "://";
constexpr std::string_view omitted = "...";

/// The text up to and including the first of the separators, and a mark for the rest.
std::string cut_after(std::string_view text, std::string_view separators, std::size_t from) {
  const std::size_t at = text.find_first_of(separators, from);
  if (at == std::string_view::npos || at + 1 == text.size()) return std::string(text);
  return std::string(text.substr(0, at + 1)).append(omitted);
}

void redact(GroupCheck& check) {
  const bool is_command = check.type == CheckType::command;
  check.target = is_command ? redacted_action(check.target) : redacted_target(check.target);
  for (auto& [name, value] : check.headers) value = omitted;
  if (!check.body.empty()) check.body = omitted;
}

}  // namespace

std::string redacted_target(std::string_view target) {
  std::string text = cut_after(target, "?#", 0);
  const std::size_t scheme = text.find(scheme_end);
  if (scheme == std::string::npos) return text;
  const std::size_t host = scheme + scheme_end.size();
  const std::size_t user_end = text.rfind('@', text.find('/', host));
  if (user_end != std::string::npos && user_end >= host) text.erase(host, user_end + 1 - host);
  return text;
}

std::string redacted_action(std::string_view action) {
  // A command line may begin with NAME=VALUE.
  const std::size_t word_end = action.find_first_of(" \t\n=");
  const std::size_t scheme = action.find(scheme_end);
  if (scheme >= word_end) return cut_after(action, " \t\n=", 0);
  return cut_after(redacted_target(action), "/ \t\n", scheme + scheme_end.size());
}

void redact(schema::Settings& settings) {
  for (auto& [trigger, action] : settings.handlers) action = redacted_action(action);
  for (std::string& script : settings.serf_handlers) {
    const std::size_t command = script.find('=') + 1;  // 0 without a filter
    script = script.substr(0, command) + redacted_action(script.substr(command));
  }
  for (Service& service : settings.services) {
    redact(service.check);
    for (NamedCheck& one : service.checks) redact(one.check);
  }
}

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/config/keyless.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "base/loopback_rule.hpp"
#include "base/phrases.hpp"
#include "base/text.hpp"
#include "daemon/agent/config/foreign_names.hpp"
#include "embedded/runtime/embedding/loopback_check.hpp"
#include "embedded/runtime/storage/store.hpp"

namespace rollcall::agent {

std::string loopback_notice(const Config& config) {
  if (!runtime::defaults_to_loopback(config.settings)) return {};
  return "this member has no key, so it listens only on loopback; for a cluster of several "
         "hosts, " +
         std::string(loopback_advice);
}

std::string with_insecure_line(std::string message, const Config& config,
                               const std::vector<std::string>& arguments) {
  const auto is_flag = [&](std::string_view key) {
    return config.origin_of(key).source == Origin::Source::flag;
  };
  if (!message.ends_with(loopback_advice) || is_flag("handler") || is_flag("event-handler")) {
    return message;
  }
  std::vector<std::string> line = arguments;
  line.append_range(missing_dgm_flags(arguments));
  line.emplace_back("--insecure");
  return message + ": rollcall agent " + joined(line, " ", shell_word);
}

RawConfig loopback_variables(const Environment& environment) {
  constexpr auto keys = std::to_array<std::string_view>(
      {"key-file", "insecure", "bind", "advertise", "join", "hosts", "broadcast", "data-dir"});
  RawConfig raw;
  for (const Assignment& one : read_environment(environment).assignments) {
    if (std::ranges::contains(keys, one.key)) raw.assignments.push_back(one);
  }
  return raw;
}

ConfigProblems problems_of_saved_peers(const Config& config) {
  if (!runtime::defaults_to_loopback(config.settings)) return {};
  const auto error = runtime::check_saved_peers(runtime::Store::peers_in(config.settings.data_dir));
  if (!error) return {};
  return {config.placed({error->field, error->message})};
}

}  // namespace rollcall::agent

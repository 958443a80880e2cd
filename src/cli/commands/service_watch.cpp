// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/service_watch.hpp"

#include <chrono>
#include <iostream>
#include <map>
#include <utility>

#include "base/unicode_controls.hpp"
#include "cli/client/view_follower.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {
namespace {

/// Instances by where they are: "10.0.0.1:80  db1", and how they are.
using Instances = std::map<std::string, std::string>;

Instances instances_in(const api::Instances& answer) {
  Instances found;
  for (const api::Instance& one : answer.instances) {
    std::string state(to_text(one.health));
    if (one.state == MemberState::suspect) state += ", its member is suspected";
    if (!one.note.empty()) state.append(": ").append(one.note);
    found[printable(endpoint_text(one) + "  " + one.member)] = printable(state);
  }
  return found;
}

void print_differences(const Instances& before, const Instances& now) {
  const std::string time = terminal::clock_text(std::chrono::system_clock::now());
  const auto print = [&time](char sign, const std::string& where, const std::string& how) {
    std::cout << time << "  " << sign << " " << where << (how.empty() ? "" : "  ") << how << '\n';
  };
  for (const auto& [where, how] : before) {
    if (!now.contains(where)) print('-', where, "");
  }
  for (const auto& [where, how] : now) {
    const auto known = before.find(where);
    if (known == before.end()) {
      print('+', where, how);
    } else if (known->second != how) {
      print('~', where, how);
    }
  }
}

}  // namespace

std::string endpoint_text(const api::Instance& instance) {
  std::string host = printable(instance.address);
  if (instance.port == 0) return host;
  return (host.contains(':') ? "[" + host + "]" : host) + ":" + std::to_string(instance.port);
}

terminal::Outcome<terminal::ExitCode> watch_service(const AgentOptions& agent,
                                                    const std::string& target) {
  Instances before;
  bool is_first = true;
  const auto show = [&before, &is_first, as_json = agent.json](const std::string& data) {
    if (as_json) {
      std::cout << escape_unicode_controls(data) << '\n';
    } else {
      Instances now = instances_in(api::answer_or_default<api::Instances>(data));
      if (std::exchange(is_first, false) && now.empty()) {
        std::cout << terminal::clock_text(std::chrono::system_clock::now())
                  << "  no usable instance yet\n";
      }
      print_differences(before, now);
      before = std::move(now);
    }
    return flushed();
  };
  return read_views(
      agent,
      {.what = "service watch", .target = target, .event = "service", .number = &StreamMark::index},
      show);
}

}  // namespace rollcall::cli

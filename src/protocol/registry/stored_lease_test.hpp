// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include <gtest/gtest.h>

#include "protocol/registry/test_commands.hpp"
#include "protocol/registry/upgrade/previous_request.hpp"

namespace rollcall::registry {

inline constexpr std::string_view first_agent = "ip-10-20-0-7.eu-central-1.compute.internal";

/// One group of a registry, and requests as an agent makes them.
class StoredLeaseTest : public testing::Test {
 protected:
  Applied apply(const Command& command) {
    const ByteVector bytes = encode_as_read(command);
    Applied applied = registry_.apply({1, registry_.index() + 1, bytes, now_}).value();
    registry_.check_invariants();
    return applied;
  }
  /// As the leader's own decision.
  Applied apply(const Action& action) {
    return apply(Command{.action = action, .time = now_, .is_old = is_before_switch_});
  }
  Applied ask(const Action& action) {
    Command command{{{1, 1}, ++sequence_, 1}, action, now_, is_before_switch_};
    if (!is_before_switch_) return apply(command);
    const auto request = upgrade::PreviousRequest::translate(command, registry_);
    if (!request) return {.result = request.error()};
    Applied applied = apply(command);
    applied.result = request->result(applied.result, registry_);
    return applied;
  }
  Applied join(MemberSpec spec, std::string_view agent = first_agent,
               std::string_view token_name = "billing team", const Terms& terms = {}) {
    spec.agent = agent;
    spec.token_name = token_name;
    return ask(Join{group_, std::move(spec), terms});
  }
  Applied join(const std::string& id, const Terms& terms = {}) {
    return join(candidate(id, ""), first_agent, "billing team", terms);
  }
  void restore() { registry_ = Registry::restore(registry_.snapshot(), {7, 7}).value(); }

  [[nodiscard]] const Group& group() const { return *registry_.find(group_); }
  [[nodiscard]] const Member& member(const std::string& id) const { return *group().find(id); }
  [[nodiscard]] MemberName name(const std::string& id) const {
    return {group_, id, member(id).since};
  }
  [[nodiscard]] LeaseName lease(const std::string& id) const {
    return {group_, id, member(id).granted};
  }
  static std::string losses(const Applied& applied) {
    std::string text;
    for (const Loss& loss : applied.losses) {
      text.append(loss.member.id()).append(" ").append(to_text(loss.reason)).append(";");
    }
    return text;
  }

  std::string group_ = "nightly-billing-export";
  Registry registry_{{7, 7}};
  WallTime now_{1'799'020'800'123ms};
  bool is_before_switch_ = false;
  std::uint64_t sequence_ = 0;
};

}  // namespace rollcall::registry

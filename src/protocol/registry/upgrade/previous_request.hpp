// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <utility>

#include "protocol/registry/registry.hpp"

namespace rollcall::registry::upgrade {

/// Whether the copy must have every acknowledged write before this action is translated.
bool must_read_before(const Action& action, const Registry& registry);

/// A client's request in a form that release 0.4 applies. The conditions are decided here, by the
/// proposer's copy, because that release has none in its commands.
class PreviousRequest {
 public:
  /// Replaces the command's action, and for a claim its request id too. An error is the answer,
  /// and nothing is to be proposed then.
  static std::expected<PreviousRequest, Result> translate(Command& command,
                                                          const Registry& registry);

  /// The action to submit anew, if this answer says that the command has missed its target.
  [[nodiscard]] std::optional<Action> to_repeat(const Result& answer) const;
  /// What the original action would have been answered.
  [[nodiscard]] Result result(Result answer, const Registry& registry) const;

 private:
  explicit PreviousRequest(Action original) : original_(std::move(original)) {}

  std::expected<Action, Result> translate(Join join, Command& command, const Registry& registry);
  std::expected<Action, Result> translate(Dismiss& dismiss, WallTime now, const Registry& registry);
  std::expected<Action, Result> translate(Drain& drain, WallTime now, const Registry& registry);
  std::expected<Action, Result> mark_drain(const Group& group, const Member& member, WallTime now);

  Action original_;
  bool is_claim_ = false;
  /// Of a member that is only told to stop.
  std::optional<MemberName> stays_;
};

}  // namespace rollcall::registry::upgrade

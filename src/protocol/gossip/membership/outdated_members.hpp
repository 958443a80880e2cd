// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>

#include "protocol/gossip/context.hpp"

namespace rollcall::gossip {

/// The running members that this node refuses, because their release is older than the previous
/// one. They are not listed, so they get no gossip, no seat and no frame of the log.
///
/// Limits: Config::members_max names. The first warnings_max are logged.
/// Source: PROTOCOL.md, "Versions".
class OutdatedMembers {
 public:
  /// By name: when each was last heard of.
  using Names = std::map<std::string, Instant, std::less<>>;

  static constexpr std::size_t warnings_max = 8;
  /// A member is forgotten when it has not been heard of for this long.
  static constexpr Duration memory = std::chrono::minutes(1);

  explicit OutdatedMembers(Context& context) : context_(context) {}

  /// Takes a record that is proven, and newer than the listed one. Returns why it is refused, in
  /// words for an operator; empty if it is not.
  std::string refusal_of(const wire::Update& record);

  void on_deadline();
  [[nodiscard]] Instant next_deadline() const { return next_expiry_; }
  [[nodiscard]] const Names& names() const { return names_; }

 private:
  Context& context_;
  Names names_;
  Instant next_expiry_ = never;
};

}  // namespace rollcall::gossip

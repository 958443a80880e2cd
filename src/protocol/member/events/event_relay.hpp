// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "protocol/member/events/user_events.hpp"
#include "protocol/member/extension.hpp"

namespace rollcall::member {

/// Sends this member's user events, and delivers those of all members to its readers.
///
/// Order: a LeaveCommand waits until the others have had time to fetch the last event.
class EventRelay final : public Extension {
 public:
  EventRelay(Context& context, std::uint64_t boot, WallTime started)
      : Extension(context),
        events_(boot, started) {}

  bool on_command(CommandId id, const Command& command) override;
  void on_facts(gossip::Topic topic, const std::string& member) override;
  void on_deadline() override;
  void after_input(std::span<const gossip::Slot> changed) override;
  [[nodiscard]] Instant next_deadline() const override { return leave_at_; }

 private:
  void send(CommandId id, UserEvent event);
  void deliver(gossip::Slot sender, UserEvent event) const;

  UserEvents events_;
  Instant joined_at_ = never;  // never while it is not in the cluster
  std::vector<CommandId> leaves_;
  Instant leave_at_ = never;
};

}  // namespace rollcall::member

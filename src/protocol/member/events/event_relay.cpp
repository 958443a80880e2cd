// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/events/event_relay.hpp"

#include <algorithm>
#include <utility>

namespace rollcall::member {
namespace {

/// For so long after it has joined, a member catches up on earlier events.
constexpr Duration newcomer_time = std::chrono::seconds(10);

}  // namespace

bool EventRelay::on_command(CommandId id, const Command& command) {
  if (const auto* const event = std::get_if<UserEvent>(&command)) {
    send(id, *event);
    return true;
  }
  const bool is_leave =
      std::get_if<gossip::LeaveCommand>(std::get_if<gossip::Command>(&command)) != nullptr;
  if (!is_leave || events_.rest(context_.now) == Duration::zero()) return false;
  leaves_.push_back(id);
  leave_at_ = std::min(leave_at_, context_.now + events_.rest(context_.now));
  return true;
}

void EventRelay::on_deadline() {
  if (context_.now < leave_at_) return;
  leave_at_ = never;
  for (const CommandId id : std::exchange(leaves_, {})) {
    context_.give_node(gossip::LeaveCommand{}, id);
  }
}

void EventRelay::send(CommandId id, UserEvent event) {
  event.time = context_.wall_time();
  if (const auto sent = events_.send(event, context_.now); !sent) {
    return context_.refuse(id, sent.error());
  }
  context_.set_facts(gossip::Topic::events, events_.facts());
  if (const auto self = context_.members().find(context_.node().life().id)) {
    deliver(*self, std::move(event));
  }
  context_.answer(id);
}

void EventRelay::on_facts(gossip::Topic topic, const std::string& member) {
  const gossip::MemberTable& members = context_.members();
  const auto slot = topic == gossip::Topic::events ? members.find(member) : std::nullopt;
  if (!slot) return;
  const auto* const facts = members.facts().find(*slot, static_cast<std::uint8_t>(topic));
  if (facts == nullptr) return;
  // The first facts can come before the node says that it has joined.
  const bool is_new = joined_at_ == never || context_.now - joined_at_ < newcomer_time;
  for (UserEvent& event : events_.hear(member, facts->map(), context_.wall_time(), is_new)) {
    deliver(*slot, std::move(event));
  }
  if (events_.senders() > 2 * members.size()) {
    events_.forget_unless([&](const std::string& name) { return members.find(name); });
  }
}

void EventRelay::after_input(std::span<const gossip::Slot>) {
  joined_at_ =
      context_.node().phase() == Phase::joined ? std::min(joined_at_, context_.now) : never;
}

void EventRelay::deliver(gossip::Slot sender, UserEvent event) const {
  const gossip::Record& record = context_.members().at(sender);
  context_.add(DeliverEvent{.sender = {.kind = gossip::EventKind::user_event,
                                       .name = record.name,
                                       .life = record.life,
                                       .incarnation = record.incarnation,
                                       .address = record.address,
                                       .by = {},
                                       .message = {}},
                            .event = std::move(event)});
}

}  // namespace rollcall::member

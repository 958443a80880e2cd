// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/extension.hpp"

#include <algorithm>

#include "base/numbers.hpp"
#include "protocol/wire/datagram.hpp"
#include "protocol/wire/stream.hpp"

namespace rollcall::member {

wire::Envelope envelope_of(const gossip::Node& node) {
  return {.cluster = wire::cluster_hash(node.config().cluster),
          .sender = node.life().id,
          .health = static_cast<std::uint8_t>(node.health())};
}

gossip::Publish warning_of(const gossip::Node& node, std::string message) {
  const auto slot = node.members().find(node.life().id);
  return {.kind = gossip::EventKind::protocol_warning,
          .name = node.config().name,
          .life = node.life(),
          .incarnation = slot ? node.members().at(*slot).incarnation : 0,
          .address = node.config().advertise,
          .by = {},
          .message = std::move(message)};
}

std::string Context::deadline_text(Instant deadline) const {
  return std::to_string((deadline.time_since_epoch() + epoch) / std::chrono::milliseconds(1));
}

Instant Context::deadline_in(std::string_view text, Duration longest) const {
  constexpr std::chrono::milliseconds unit(1);
  const std::int64_t deadline = leading_number<std::int64_t>(text).value_or(0);
  const std::int64_t present = (now.time_since_epoch() + epoch) / unit;
  return now + (std::clamp(deadline, present, present + longest / unit) - present) * unit;
}

void Context::set_system_tag(std::string_view key, std::string value) {
  Tags tags = node_.config().tags;
  tags.insert_or_assign(std::string(key), std::move(value));
  give_node(gossip::SetTagsCommand{std::move(tags)});
}

void Context::announce_update(gossip::Slot slot) const {
  const gossip::Record& record = members().at(slot);
  gossip::Publish event;
  event.kind = EventType::member_update;
  event.name = record.name;
  event.life = record.life;
  event.incarnation = record.incarnation;
  event.address = record.address;
  effects->add(std::move(event));
}

void Context::warn(std::string message) const {
  effects->add(warning_of(node_, std::move(message)));
}

void Context::answer(CommandId id, Outcome outcome) const {
  if (id != unanswered) add(Done{id, std::move(outcome)});
}

gossip::Slice Context::frame(const wire::StreamMessage& message) const {
  ByteVector bytes;
  wire::encode_frame(envelope_of(node_), message, bytes);
  return effects->keep(bytes);
}

}  // namespace rollcall::member

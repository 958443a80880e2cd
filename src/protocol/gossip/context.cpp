// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/context.hpp"

#include "protocol/wire/stream.hpp"

namespace rollcall::gossip {

std::vector<Slot> Context::ring_judges_of(Slot slot, std::size_t count) const {
  const Ring& ring = table.ring();
  const std::size_t place = table.ring_index(slot);
  std::vector<Slot> judges;
  for (std::size_t step = 1; step < ring.size() && judges.size() < count; ++step) {
    const Slot before = ring[(place + ring.size() - step) % ring.size()];
    if (table.at(before).state == State::alive) judges.push_back(before);
  }
  return judges;
}

std::vector<Slot> Context::around(Slot slot, std::size_t places) const {
  const Ring& ring = table.ring();
  const std::size_t place = table.ring_index(slot);
  std::vector<Slot> near;
  for (std::size_t step = 1; step <= places && 2 * step <= ring.size(); ++step) {
    near.push_back(ring[(place + step) % ring.size()]);
    if (2 * step < ring.size()) near.push_back(ring[(place + ring.size() - step) % ring.size()]);
  }
  return near;
}

void Context::reply(StreamId id, const wire::StreamMessage& message, AfterReply then) const {
  ByteVector& buffer = effects->buffer();
  const std::size_t offset = buffer.size();
  wire::encode_frame(envelope(), message, buffer);
  effects->add(Reply{.id = id, .frame = {offset, buffer.size() - offset}, .then = then});
}

}  // namespace rollcall::gossip

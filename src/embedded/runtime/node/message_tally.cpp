// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/message_tally.hpp"

#include <string_view>

#include "protocol/wire/datagram.hpp"

namespace rollcall::runtime {
namespace {

/// In the order of wire::Message.
constexpr std::array<std::string_view, MessageTally::kinds> kind_names = {
    "ping",     "ack",  "ping-request", "report", "update", "heartbeats",
    "settings", "seek", "here",         "facts",  "unknown"};

}  // namespace

MessageTally::MessageTally(std::uint32_t cluster) : cluster_(cluster) {
  for (std::size_t i = 0; i < kinds; ++i) traffic_.at(i).kind = kind_names.at(i);
}

void MessageTally::add(Way way, Bytes datagram) {
  auto reader = wire::DatagramReader::create(datagram, cluster_);
  if (!reader) return;
  while (!reader->at_end()) {
    const std::size_t before = reader->left();
    const auto message = reader->next();
    if (!message) return;
    MessageTraffic& traffic = traffic_.at(message->index());
    ++(way == Way::in ? traffic.received : traffic.sent);
    (way == Way::in ? traffic.bytes_received : traffic.bytes_sent) += before - reader->left();
  }
}

}  // namespace rollcall::runtime

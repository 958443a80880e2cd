// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/lease_server/ticket.hpp"

#include <gtest/gtest.h>

#include "base/samples.hpp"

namespace rollcall::lease_server {
namespace {

using namespace std::chrono_literals;

/// Agents of different releases read each other's tickets.
TEST(Ticket, HasTheTextThatTheProtocolGives) {
  const Ticket ticket{.incarnation = 1, .view = 1, .token = 1, .ttl = 60s};

  EXPECT_EQ(ticket_text(ticket, "scheduler", "a7f3"), "t1-1-1-1-rkag8ao-13mpeya");
  EXPECT_EQ(parse_ticket("t1-1-1-1-rkag8ao-13mpeya", "scheduler", "a7f3"), ticket);
}

TEST(Ticket, IsReadOnlyUnchangedAndForItsOwnHold) {
  const std::string id = sample::client_id(1);
  const Ticket ticket{UINT64_MAX - 1, UINT64_MAX, 1'886'000'000'000'007, 24h};
  const std::string text = ticket_text(ticket, "orders/42", id);

  EXPECT_EQ(parse_ticket(text, "orders/42", id), ticket);
  EXPECT_FALSE(parse_ticket(text, "orders/43", id));
  EXPECT_FALSE(parse_ticket(text, "orders/42", sample::client_id(2)));
  EXPECT_FALSE(parse_ticket(text + "0", "orders/42", id));
  for (std::size_t at = 0; at < text.size(); ++at) {
    std::string changed = text;
    changed[at] = text[at] == '2' ? '3' : '2';
    EXPECT_FALSE(parse_ticket(changed, "orders/42", id)) << changed;
    EXPECT_FALSE(parse_ticket(text.substr(0, at), "orders/42", id)) << at;
  }
}

TEST(Ticket, NeedsAnIncarnationAndAPossibleTtl) {
  for (const Ticket& ticket :
       {Ticket{0, 1, 1, 10s}, {1, 1, 1, 0s}, {1, 1, 1, 25h}, {1, 1, 1, -1s}}) {
    EXPECT_FALSE(parse_ticket(ticket_text(ticket, "scheduler", "a7f3"), "scheduler", "a7f3"));
  }
}

}  // namespace
}  // namespace rollcall::lease_server

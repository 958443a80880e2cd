// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/lease_server/ticket.hpp"

#include <array>
#include <charconv>

#include "base/ids.hpp"
#include "base/numbers.hpp"
#include "protocol/registry/limits.hpp"

namespace rollcall::lease_server {
namespace {

constexpr std::string_view ticket_format = "t1";
constexpr int ticket_radix = 36;

void append_ticket_field(std::string& text, std::uint64_t number) {
  std::array<char, 16> digits{};
  text += '-';
  text.append(
      digits.data(),
      std::to_chars(digits.data(), digits.data() + digits.size(), number, ticket_radix).ptr);
}

}  // namespace

std::string ticket_text(const Ticket& ticket, std::string_view group, std::string_view id) {
  std::string text(ticket_format);
  for (const std::uint64_t field : {ticket.incarnation, ticket.view, ticket.token,
                                    static_cast<std::uint64_t>(ticket.ttl.count())}) {
    append_ticket_field(text, field);
  }
  const std::uint64_t checksum = hash_bytes(text, hash_bytes(id, hash_bytes(group)));
  append_ticket_field(text, static_cast<std::uint32_t>(checksum));
  return text;
}

std::optional<Ticket> parse_ticket(std::string_view text, std::string_view group,
                                   std::string_view id) {
  std::array<std::uint64_t, 4> fields{};
  std::string_view rest = text;
  for (std::uint64_t& field : fields) {
    const std::size_t dash = rest.find('-');
    if (dash == std::string_view::npos) return std::nullopt;
    rest.remove_prefix(dash + 1);
    field = take_number<std::uint64_t>(rest, ticket_radix).value_or(0);
  }
  const Ticket ticket{fields[0], fields[1], fields[2],
                      Duration(static_cast<Duration::rep>(fields[3]))};
  const bool is_possible =
      ticket.incarnation != 0 && ticket.ttl >= registry::ttl_min && ticket.ttl <= registry::ttl_max;
  if (!is_possible || ticket_text(ticket, group, id) != text) return std::nullopt;
  return ticket;
}

}  // namespace rollcall::lease_server

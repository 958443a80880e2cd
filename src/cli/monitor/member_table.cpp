// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/monitor/member_table.hpp"

#include <algorithm>
#include <string>
#include <string_view>

#include "cli/monitor/details.hpp"
#include "cli/monitor/short_names.hpp"

namespace rollcall::cli::monitor {
namespace {

/// A sign beside the word, for a quick look without colours.
std::string_view sign_of(std::string_view state) {
  if (state == "failed") return "x ";
  if (state == "suspect") return "? ";
  return state == "left" || state == "gone" ? "- " : "  ";
}

/// As wide as the widest name and address, within reason.
struct Columns {
  std::size_t screen = 80;
  std::size_t name = 4;
  std::size_t address = 7;
};
constexpr std::size_t state_columns = 7;
constexpr std::size_t age_columns = 6;
constexpr std::size_t rtt_columns = 8;
constexpr std::string_view gap = "  ";

Columns columns_for(const Picture& picture, std::size_t screen) {
  Columns columns{.screen = screen};
  for (const auto& [name, member] : picture.members) {
    columns.name = std::max(columns.name, terminal::width(name));
    columns.address = std::max(columns.address, terminal::width(member.address));
  }
  // The name tells members apart, so it takes room before the address and the tags do.
  constexpr std::size_t fixed = state_columns + age_columns + rtt_columns + 4 * gap.size();
  const std::size_t room = screen - std::min(screen, fixed);
  columns.name = std::min(columns.name, std::max({room, screen / 3, std::size_t{4}}));
  columns.address = std::min(columns.address, std::max<std::size_t>(screen / 3, 7));
  return columns;
}

std::string_view order_text(Order order) {
  switch (order) {
    case Order::name:
      return "by name ";
    case Order::newest:
      return "latest change first ";
    case Order::round_trip:
      break;
  }
  return "slowest first ";
}

terminal::ScreenLine row_of(const SeenMember& member, const Picture& picture,
                            const Columns& columns, WallTime now) {
  // What is no longer so is not shown in the colours of what is.
  const terminal::Paint paint =
      picture.why_lost ? terminal::Paint::dim : terminal::paint_of_state(member.state);
  const bool is_plain = member.state == "alive" && !picture.why_lost;
  const terminal::Paint name_paint =
      member.name == picture.self ? terminal::Paint::bold : terminal::Paint::none;
  const std::string age = member.since ? terminal::age_text(now - *member.since) : "-";
  terminal::ScreenLine line(columns.screen);
  line.add(sign_of(member.state), paint)
      .add_field(short_name(picture, member.name, columns.name), columns.name,
                 terminal::Align::left, is_plain ? name_paint : paint)
      .add(gap)
      .add_field(member.state, state_columns, terminal::Align::left, paint)
      .add(gap)
      .add_field(age, age_columns, terminal::Align::right)
      .add(gap)
      .add_field(rtt_text(member), rtt_columns, terminal::Align::right)
      .add(gap)
      .add_field(member.address, columns.address)
      .add(gap);
  for (const std::string& tag : member.tags) line.add(tag + " ");
  return line;
}

terminal::ScreenLine titles(const Columns& columns, Order order) {
  terminal::ScreenLine line(columns.screen);
  line.add("  ")
      .add_field("NAME", columns.name)
      .add(gap)
      .add_field("STATE", state_columns)
      .add(gap)
      .add_field("FOR", age_columns, terminal::Align::right)
      .add(gap)
      .add_field("RTT", rtt_columns, terminal::Align::right)
      .add(gap)
      .add_field("ADDRESS", columns.address)
      .add("  TAGS")
      .add_at_end(order_text(order))
      .reverse();
  return line;
}

}  // namespace

std::vector<terminal::ScreenLine> member_table(const Picture& picture, const Choices& choices,
                                               terminal::ScreenSize size, WallTime now) {
  const auto rows = rows_of(picture, choices);
  const Columns columns = columns_for(picture, size.columns);
  std::vector<terminal::ScreenLine> lines{titles(columns, choices.order)};
  if (rows.empty() && picture.has_begun) {
    lines.emplace_back(size.columns).add("  No member matches.");
  }
  const std::size_t selected = selected_row(rows, choices);
  for (std::size_t i = choices.top; i < std::min(rows.size(), choices.top + size.lines); ++i) {
    lines.push_back(row_of(*rows[i], picture, columns, now));
    if (i == selected) lines.back().reverse();
  }
  return lines;
}

}  // namespace rollcall::cli::monitor

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/monitor/drawing.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>

#include "cli/monitor/details.hpp"
#include "cli/monitor/member_table.hpp"
#include "cli/monitor/short_names.hpp"
#include "cli/monitor/summary.hpp"

namespace rollcall::cli::monitor {
namespace {

/// Below this height the events are left out.
constexpr std::size_t lines_with_log_min = 14;
/// Title, counts, facts, the title of the body, and the keys at the bottom.
constexpr std::size_t fixed_lines = 5;
/// What the members keep when they are few, so that a filter moves nothing.
constexpr std::size_t body_lines_min = 7;

/// How the lines that are free are shared out.
struct Layout {
  /// Without its title.
  std::size_t body = 1;
  /// The events with their title; 0: they are left out.
  std::size_t log = 0;
};

/// The events have a third, and what the body does not need of the rest.
Layout layout_of(const Picture& picture, terminal::ScreenSize size, std::size_t body_lines) {
  const std::size_t taken = fixed_lines + alerts_of(picture).size();
  const std::size_t free = size.lines - std::min(size.lines, taken);
  const std::size_t wanted = std::max(body_lines + 1, body_lines_min + 1);
  const std::size_t log = std::max(free / 3, free - std::min(free, wanted));
  const bool has_log = size.lines >= lines_with_log_min;
  return {.body = std::max<std::size_t>(free - (has_log ? log : 0), 1), .log = has_log ? log : 0};
}

using Lines = std::vector<terminal::ScreenLine>;

/// The text for a line of which some columns are taken.
std::string fitted_text(const Picture& picture, std::string text, std::size_t screen,
                        std::size_t taken) {
  return fitted(picture, {{std::move(text)}}, screen - std::min(screen, taken)).front().text;
}

void add_head(Lines& lines, const Picture& picture, const Choices& choices, std::size_t screen) {
  lines.emplace_back(screen)
      .add(" rollcall  cluster " + picture.cluster, terminal::Paint::bold)
      .add_at_end("agent " + picture.self + " at " + picture.agent + " ")
      .reverse();
  const auto add_row = [&](const std::vector<Sentence>& parts) {
    terminal::ScreenLine& line = lines.emplace_back(screen);
    std::string_view gap = " ";
    const std::size_t spaces = (3 * parts.size()) - 2;
    for (const Sentence& part : fitted(picture, parts, screen - std::min(screen, spaces))) {
      line.add(std::exchange(gap, "   ")).add(part.text, part.paint);
    }
  };
  add_row(counts_of(picture));
  if (!choices.filter.empty()) {
    lines.back().add_at_end(std::to_string(rows_of(picture, choices).size()) + " match \"" +
                            terminal::cut_to(choices.filter, 24) + "\" ");
  }
  add_row(facts_of(picture));
  for (const Sentence& alert : alerts_of(picture)) {
    lines.emplace_back(screen)
        .add(" ! ", alert.paint)
        .add(fitted_text(picture, alert.text, screen, 3), alert.paint);
  }
}

/// All about the selected member.
Lines details_page(const Picture& picture, const Choices& choices, std::size_t screen,
                   WallTime now) {
  const SeenMember* const member = picture.find(choices.selected);
  if (member != nullptr) return details_of(*member, picture, screen, now);
  return {terminal::ScreenLine(screen).add("  The agent no longer lists this member.")};
}

void add_details(Lines& lines, Lines details, const std::string& name, std::size_t height,
                 std::size_t screen) {
  lines.emplace_back(screen).add("  " + name, terminal::Paint::bold).reverse();
  const std::size_t more = details.size() - std::min(details.size(), height);
  if (more > 0) {
    details.erase(details.end() - static_cast<std::ptrdiff_t>(more) - 1, details.end());
    details.emplace_back(screen).add("  " + std::to_string(more + 1) +
                                     " more lines; make the window taller");
  }
  std::ranges::move(details, std::back_inserter(lines));
}

void append(Lines& lines, Lines more) {
  std::ranges::move(more, std::back_inserter(lines));
}

void add_help(Lines& lines, std::size_t screen) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 9> keys{
      {{"Up, Down, j, k", "select a member; Page Up, Page Down, Home and End too"},
       {"Enter", "show everything about the selected member, or go back"},
       {"/", "filter as you type, by name, address, state and tags:"},
       {"", "\"zone=eu failed\" are the failed members in that zone"},
       {"Esc", "back to all members"},
       {"s", "sort by name, latest change or round trip"},
       {"Ctrl-L", "redraw the screen"},
       {"?", "this help"},
       {"q, Ctrl-C", "quit"}}};
  lines.emplace_back(screen).add("  Keys", terminal::Paint::bold).reverse();
  for (const auto& [key, text] : keys) {
    lines.emplace_back(screen).add("  ").add_field(key, 16).add(text);
  }
  lines.emplace_back(screen);
  lines.emplace_back(screen).add(
      "  x failed   ? suspected   - left.  Failed and suspected members come first.");
}

/// The newest events, the latest first, as far as there is room.
void add_log(Lines& lines, const Picture& picture, const Choices& choices, std::size_t height,
             std::size_t screen) {
  if (height == 0) return;
  const bool is_of_one = choices.page == Page::details;
  lines.emplace_back(screen)
      .add(is_of_one ? fitted_text(picture, "  Events of " + choices.selected, screen, 0)
                     : "  Events")
      .reverse();
  std::vector<const SeenEvent*> shown;
  for (const SeenEvent& event : std::views::reverse(picture.events)) {
    if (shown.size() + 1 == height) break;
    if (!is_of_one || event.member == choices.selected) shown.push_back(&event);
  }
  for (const SeenEvent* event : shown) {
    const std::string time = event->time ? terminal::clock_text(*event->time).substr(0, 8) : "";
    lines.emplace_back(screen)
        .add("  ")
        .add_field(time, 8, terminal::Align::left, terminal::Paint::dim)
        .add("  ")
        .add(fitted_text(picture, event->sentence.text, screen, 12), event->sentence.paint);
  }
}

terminal::ScreenLine foot(const Choices& choices, std::size_t screen) {
  terminal::ScreenLine line(screen);
  if (choices.is_typing) {
    line.add(" Filter: ", terminal::Paint::bold).add(choices.filter).add("_");
    line.add_at_end("Enter keeps it, Esc ends it ", terminal::Paint::dim);
    return line;
  }
  const auto key = [&line](std::string_view name, std::string_view does) {
    line.add(" ").add(name, terminal::Paint::bold).add(" ").add(does).add("  ");
  };
  key("q", "quit");
  if (choices.page != Page::help) key("?", "help");
  if (choices.page != Page::members) {
    key("Esc", "back");
    if (choices.page == Page::details) key("Up, Down", "other members");
    return line;
  }
  key("/", "filter");
  if (!choices.filter.empty()) key("Esc", "all members");
  key("Enter", "details");
  key("s", "sort");
  return line;
}

void fill(Lines& lines, std::size_t count, std::size_t screen) {
  lines.resize(count, terminal::ScreenLine(screen));
}

}  // namespace

std::vector<terminal::ScreenLine> draw(const Picture& picture, const Choices& choices,
                                       terminal::ScreenSize size, WallTime now) {
  const std::size_t screen = size.columns;
  Lines lines;
  add_head(lines, picture, choices, screen);
  Layout layout = layout_of(picture, size, picture.members.size());
  switch (choices.page) {
    case Page::members:
      append(lines, member_table(picture, choices, {.columns = screen, .lines = layout.body}, now));
      break;
    case Page::details: {
      Lines details = details_page(picture, choices, screen, now);
      layout = layout_of(picture, size, details.size());
      add_details(lines, std::move(details), fitted_text(picture, choices.selected, screen, 2),
                  layout.body, screen);
      break;
    }
    case Page::help:
      layout.log = 0;
      add_help(lines, screen);
      break;
  }
  const std::size_t last = size.lines - std::min<std::size_t>(size.lines, 1);
  fill(lines, last - std::min(last, layout.log), screen);
  add_log(lines, picture, choices, layout.log, screen);
  fill(lines, last, screen);
  lines.push_back(foot(choices, screen));
  return lines;
}

std::size_t rows_in_sight(const Picture& picture, terminal::ScreenSize size) {
  return layout_of(picture, size, picture.members.size()).body;
}

}  // namespace rollcall::cli::monitor

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/monitor/choices.hpp"

#include <algorithm>
#include <iterator>
#include <sstream>
#include <tuple>

#include "base/letters.hpp"

namespace rollcall::cli::monitor {
namespace {

constexpr std::size_t filter_bytes_max = 200;

std::vector<std::string> words_of(const std::string& filter) {
  std::istringstream text(lower_case(filter));
  return {std::istream_iterator<std::string>(text), {}};
}

bool passes(const SeenMember& member, const std::vector<std::string>& words) {
  return std::ranges::all_of(words, [&member](const std::string& word) {
    const auto has = [&word](const std::string& text) { return lower_case(text).contains(word); };
    return has(member.name) || has(member.address) || member.state.starts_with(word) ||
           std::ranges::any_of(member.tags, has);
  });
}

int rank_of(const SeenMember& member) {
  if (member.state == "failed") return 0;
  if (member.state == "suspect") return 1;
  if (member.state == "gone") return 4;
  return member.state == "left" ? 3 : 2;
}

void select(Choices& choices, const std::vector<const SeenMember*>& rows, std::ptrdiff_t steps) {
  if (rows.empty()) return;
  const auto now = static_cast<std::ptrdiff_t>(selected_row(rows, choices));
  const auto last = static_cast<std::ptrdiff_t>(rows.size()) - 1;
  const auto next = std::clamp<std::ptrdiff_t>(now + steps, 0, last);
  // On top the selection stays there, so that the next failure is in sight.
  const bool is_top = next == 0 && choices.page == Page::members;
  choices.selected = is_top ? "" : rows[static_cast<std::size_t>(next)]->name;
}

Order next_order(Order order) {
  switch (order) {
    case Order::name:
      return Order::newest;
    case Order::newest:
      return Order::round_trip;
    case Order::round_trip:
      break;
  }
  return Order::name;
}

void erase_letter(std::string& text) {
  while (!text.empty()) {
    const auto last = static_cast<unsigned char>(text.back());
    text.pop_back();
    if ((last & 0xC0U) != 0x80U) return;
  }
}

void open_details(Choices& choices, const Picture& picture) {
  const auto rows = rows_of(picture, choices);
  if (rows.empty()) return;
  choices.selected = rows[selected_row(rows, choices)]->name;
  choices.page = Page::details;
}

/// Of a letter outside the filter.
void press_letter(Choices& choices, const std::string& letter, const Picture& picture) {
  if (letter == "?") {
    choices.page = choices.page == Page::help ? Page::members : Page::help;
  } else if (letter == "q") {
    choices.wants_end = true;
  } else if (letter == "/") {
    choices.page = Page::members;
    choices.is_typing = true;
  } else if (letter == "s" && choices.page == Page::members) {
    choices.order = next_order(choices.order);
  } else if (letter == "j" || letter == "k") {
    select(choices, rows_of(picture, choices), letter == "j" ? 1 : -1);
  }
}

void press_escape(Choices& choices) {
  if (choices.page != Page::members) {
    choices.page = Page::members;
  } else {
    choices.filter.clear();
  }
  choices.is_typing = false;
}

void press_enter(Choices& choices, const Picture& picture) {
  if (choices.is_typing) {
    choices.is_typing = false;
  } else if (choices.page == Page::members) {
    open_details(choices, picture);
  } else {
    choices.page = Page::members;
  }
}

}  // namespace

std::vector<const SeenMember*> rows_of(const Picture& picture, const Choices& choices) {
  const std::vector<std::string> words = words_of(choices.filter);
  std::vector<const SeenMember*> rows;
  for (const auto& [name, member] : picture.members) {
    if (passes(member, words)) rows.push_back(&member);
  }
  // They are in the order of their names already.
  std::ranges::stable_sort(rows, [&choices](const SeenMember* left, const SeenMember* right) {
    const auto key = [&choices](const SeenMember* member) {
      const bool by_age = choices.order == Order::newest;
      const bool by_rtt = choices.order == Order::round_trip;
      return std::tuple(
          rank_of(*member), by_rtt ? -member->rtt_ms.value_or(-1) : 0.0,
          by_age ? -member->since.value_or(WallTime()).time_since_epoch() : WallTime::duration());
    };
    return key(left) < key(right);
  });
  return rows;
}

std::size_t selected_row(const std::vector<const SeenMember*>& rows, const Choices& choices) {
  if (choices.selected.empty()) return 0;
  const auto found = std::ranges::find(rows, choices.selected, &SeenMember::name);
  return found == rows.end() ? 0 : static_cast<std::size_t>(found - rows.begin());
}

void scroll(Choices& choices, const std::vector<const SeenMember*>& rows, std::size_t height) {
  const std::size_t selected = selected_row(rows, choices);
  const std::size_t last_top = rows.size() - std::min(rows.size(), height);
  const std::size_t lowest = selected + 1 - std::min(selected + 1, height);
  choices.top = std::min(std::clamp(choices.top, lowest, std::max(lowest, selected)), last_top);
}

void press(Choices& choices, const terminal::Key& key, const Picture& picture, std::size_t height) {
  const auto page = static_cast<std::ptrdiff_t>(std::max<std::size_t>(height, 2) - 1);
  const auto all = static_cast<std::ptrdiff_t>(picture.members.size());
  const auto move = [&](std::ptrdiff_t steps) {
    select(choices, rows_of(picture, choices), steps);
  };
  switch (key.kind) {
    case terminal::KeyKind::letter:
      if (!choices.is_typing) return press_letter(choices, key.letter, picture);
      if (choices.filter.size() < filter_bytes_max) choices.filter += key.letter;
      return;
    case terminal::KeyKind::enter:
      return press_enter(choices, picture);
    case terminal::KeyKind::escape:
      return press_escape(choices);
    case terminal::KeyKind::backspace:
      if (choices.is_typing) erase_letter(choices.filter);
      return;
    case terminal::KeyKind::clear:
      if (choices.is_typing) choices.filter.clear();
      return;
    case terminal::KeyKind::redraw:
      return;
    case terminal::KeyKind::up:
      return move(-1);
    case terminal::KeyKind::down:
      return move(1);
    case terminal::KeyKind::page_up:
      return move(-page);
    case terminal::KeyKind::page_down:
      return move(page);
    case terminal::KeyKind::home:
      return move(-all);
    case terminal::KeyKind::end:
      return move(all);
  }
}

}  // namespace rollcall::cli::monitor

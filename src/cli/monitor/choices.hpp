// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "cli/monitor/picture.hpp"
#include "system/terminal/keys.hpp"

namespace rollcall::cli::monitor {

/// How members of one state are sorted. Those in trouble always come first.
enum class Order : std::uint8_t { name, newest, round_trip };

enum class Page : std::uint8_t { members, details, help };

/// What the user has chosen to see.
struct Choices {
  Page page = Page::members;
  Order order = Order::name;
  /// Members that have each word of it in their name, address, state or a tag.
  std::string filter = {};
  bool is_typing = false;
  /// The name of the selected member. Empty: whichever is on top.
  std::string selected = {};
  /// The first row in sight.
  std::size_t top = 0;
  bool wants_end = false;

  bool operator==(const Choices&) const = default;
};

/// The members that pass the filter, failed and suspected ones first, those that left last.
std::vector<const SeenMember*> rows_of(const Picture& picture, const Choices& choices);

/// Where the selected member is among the rows; 0 if it is not there.
std::size_t selected_row(const std::vector<const SeenMember*>& rows, const Choices& choices);

/// Moves the first row in sight as little as it takes to see the selected one.
void scroll(Choices& choices, const std::vector<const SeenMember*>& rows, std::size_t height);

/// What a key does. `height` is how many members are in sight.
void press(Choices& choices, const terminal::Key& key, const Picture& picture, std::size_t height);

}  // namespace rollcall::cli::monitor

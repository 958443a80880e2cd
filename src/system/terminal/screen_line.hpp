// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "system/terminal/table.hpp"

namespace rollcall::terminal {

/// One line of a full screen: texts with their paint, cut where the screen ends.
class ScreenLine {
 public:
  explicit ScreenLine(std::size_t columns) : columns_(columns) {}

  /// Adds a text, made printable.
  ScreenLine& add(std::string_view text, Paint paint = Paint::none);
  /// The same in a field of this width: cut with "…", or filled with spaces.
  ScreenLine& add_field(std::string_view text, std::size_t columns, Align align = Align::left,
                        Paint paint = Paint::none);
  /// Puts a text at the right end, if there is room.
  ScreenLine& add_at_end(std::string_view text, Paint paint = Paint::none);
  /// Shows the whole line with the colours of text and ground exchanged. Terminals without colours
  /// can do that too.
  ScreenLine& reverse();

  /// Without paint, and without spaces at the end.
  [[nodiscard]] std::string text() const;
  /// With the codes of the terminal.
  [[nodiscard]] std::string codes(Colours colours) const;

 private:
  struct Piece {
    std::string text;
    Paint paint = Paint::none;
  };

  std::size_t columns_;
  std::size_t used_ = 0;
  bool is_reverse_ = false;
  std::vector<Piece> pieces_;
};

/// The text, cut with "…" where it has more columns.
std::string cut_to(std::string_view text, std::size_t columns);
/// The same, cut wherever it is far from both ends and from the letters at these places.
std::string cut_around(std::string_view text, std::size_t columns,
                       const std::vector<std::size_t>& places);

}  // namespace rollcall::terminal

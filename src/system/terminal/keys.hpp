// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace rollcall::terminal {

enum class KeyKind : std::uint8_t {
  letter,
  enter,
  escape,
  backspace,
  clear,   // Ctrl-U
  redraw,  // Ctrl-L
  up,
  down,
  page_up,
  page_down,
  home,
  end
};

/// One key that was pressed.
struct Key {
  KeyKind kind = KeyKind::letter;
  /// Of a letter, itself in UTF-8.
  std::string letter = {};

  bool operator==(const Key&) const = default;
};

/// Makes keys of what a terminal sends. Keys that nothing here needs are passed over.
class KeyReader {
 public:
  /// The keys that are whole now.
  std::vector<Key> read(std::string_view bytes);
  /// Whether what came last may be the beginning of a key: Escape alone looks so.
  [[nodiscard]] bool is_within_key() const { return !rest_.empty(); }
  /// Nothing more has come for a moment: what was begun is all there is.
  std::vector<Key> finish();

 private:
  std::string rest_;
};

}  // namespace rollcall::terminal

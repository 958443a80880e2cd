// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/monitor/short_names.hpp"

#include <algorithm>
#include <set>

#include "system/terminal/screen_line.hpp"

namespace rollcall::cli::monitor {
namespace {

/// Less than this tells too little of a name.
constexpr std::size_t name_columns_min = 13;
/// For names in a sentence that is cut anyway.
constexpr std::size_t name_columns_usual = 24;

/// Events also name members that are no longer listed.
bool is_long_name(const Picture& picture, std::string_view word) {
  if (word.size() <= name_columns_min) return false;
  return picture.find(word) != nullptr ||
         std::ranges::find(picture.events, word, &SeenEvent::member) != picture.events.end();
}

/// The text, with `change` applied to each long name of a member.
template <class Change>
std::string with_names(const Picture& picture, std::string_view text, const Change& change) {
  std::string result;
  while (!text.empty()) {
    const std::string_view word = text.substr(0, text.find_first_of(" ,:;()'"));
    result += is_long_name(picture, word) ? change(word) : std::string(word);
    const std::string_view separator = text.substr(word.size(), 1);
    result += separator;
    text.remove_prefix(word.size() + separator.size());
  }
  return result;
}

/// The most columns that each name can have.
std::size_t columns_of_names(const Picture& picture, const std::vector<Sentence>& sentences,
                             std::size_t columns) {
  std::vector<std::size_t> names;
  std::size_t rest = 0;
  for (const Sentence& sentence : sentences) {
    rest += terminal::width(with_names(picture, sentence.text, [&](std::string_view name) {
      names.push_back(terminal::width(name));
      return std::string();
    }));
  }
  for (std::size_t each = columns; each >= name_columns_min; --each) {
    std::size_t all = rest;
    for (const std::size_t name : names) all += std::min(name, each);
    if (all <= columns) return each;
  }
  return name_columns_usual;
}

}  // namespace

std::string short_name(const Picture& picture, std::string_view name, std::size_t columns) {
  if (terminal::width(name) <= columns) return std::string(name);
  std::set<std::size_t> shared_bytes;
  for (const auto& [other, member] : picture.members) {
    if (other == name) continue;
    const auto shared = std::ranges::mismatch(name, other).in1 - name.begin();
    if (shared > 0) shared_bytes.insert(static_cast<std::size_t>(shared));
  }
  std::vector<std::size_t> places;
  places.reserve(shared_bytes.size());
  for (const std::size_t bytes : shared_bytes) {
    places.push_back(terminal::width(name.substr(0, bytes)));
  }
  return terminal::cut_around(name, columns, places);
}

std::vector<Sentence> fitted(const Picture& picture, std::vector<Sentence> sentences,
                             std::size_t columns) {
  const std::size_t each = columns_of_names(picture, sentences, columns);
  for (Sentence& sentence : sentences) {
    sentence.text = with_names(picture, sentence.text, [&](std::string_view name) {
      return short_name(picture, name, each);
    });
  }
  return sentences;
}

}  // namespace rollcall::cli::monitor

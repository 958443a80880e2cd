// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/documents/yaml_quotes.hpp"

#include <algorithm>

namespace rollcall::documents {
namespace {

constexpr std::size_t nowhere = std::string_view::npos;
constexpr std::string_view white_space = " \t\r\n";

bool is_at(std::string_view text, std::size_t at, std::string_view characters) {
  return at < text.size() && characters.contains(text[at]);
}

/// Where the line that holds `at` begins.
std::size_t line_begin(std::string_view text, std::size_t at) {
  return text.substr(0, at).rfind('\n') + 1;
}

std::size_t closing_quote(std::string_view text, std::size_t open) {
  const std::string_view escape = text[open] == '"' ? "\\" : "''";
  for (std::size_t at = open + 1; at < text.size(); ++at) {
    if (text.substr(at).starts_with(escape)) {
      ++at;
    } else if (text[at] == text[open]) {
      return at;
    }
  }
  return nowhere;
}

/// The least indentation of a line that continues the value at `value`: more than its key or dash.
std::size_t continuation_indent(std::string_view text, std::size_t value) {
  const std::size_t begin = line_begin(text, value);
  const std::string_view before = text.substr(begin, value - begin);
  const std::size_t owner = before.find_first_not_of(" \t-");
  if (owner != nowhere) return owner + 1;
  return before.contains('-') ? before.rfind('-') + 1 : before.size();
}

/// Whether a line, without its indentation, begins as "key: value" and "- item" do.
bool looks_like_entry(std::string_view line) {
  const std::string_view word = line.substr(0, line.find_first_of(white_space));
  return word == "-" || word.ends_with(':') || line.substr(word.size()).starts_with(" : ");
}

/// YAML forbids every continuation line that is indented too little. Common parsers accept them, so
/// only those that look like entries count.
bool swallows_entry(std::string_view quoted, std::size_t indent_min) {
  for (std::size_t end = quoted.find('\n'); end != nowhere; end = quoted.find('\n')) {
    quoted.remove_prefix(end + 1);
    const std::size_t indent = quoted.find_first_not_of(" \t");
    if (indent < indent_min && looks_like_entry(quoted.substr(indent))) return true;
  }
  return false;
}

bool is_unclosed(std::string_view text, std::size_t open) {
  const std::size_t close = closing_quote(text, open);
  if (close == nowhere) return true;
  const std::string_view quoted = text.substr(open, close - open);
  if (!quoted.contains('\n')) return false;
  const std::size_t next = text.find_first_not_of(" \t", close + 1);
  const bool ends_value = next == nowhere || is_at(text, next, "\r\n#,]}");
  return !ends_value || swallows_entry(quoted, continuation_indent(text, open));
}

/// Whether a key or value can begin here, unlike at the apostrophe of "it's".
bool may_begin_scalar(std::string_view text, std::size_t at) {
  const std::size_t previous = text.substr(0, at).find_last_not_of(" \t");
  return previous == nowhere || is_at(text, previous, "\n:-,[{");
}

/// Whether a block of text begins here: "|" or ">", with at most modifiers and a comment behind it.
bool begins_block(std::string_view text, std::size_t at) {
  if (!is_at(text, at, "|>") || !may_begin_scalar(text, at)) return false;
  return is_at(text, text.find_first_not_of("+-123456789 \t", at + 1), "\r\n#");
}

/// The end of the last line of the block that begins at `header`.
std::size_t block_end(std::string_view text, std::size_t header) {
  const std::size_t indent_min = continuation_indent(text, header);
  std::size_t end = text.find('\n', header);
  while (end != nowhere) {
    const std::size_t next = text.find_first_not_of(white_space, end);
    if (next == nowhere || next - line_begin(text, next) < indent_min) return end;
    end = text.find('\n', next);
  }
  return text.size();
}

/// An anchor, a tag and comments may stand before the quote.
std::size_t skip_properties(std::string_view text, std::size_t scalar) {
  while (is_at(text, scalar, "&!#")) {
    const std::size_t end = text.find_first_of(text[scalar] == '#' ? "\n" : " \t\r\n,\"", scalar);
    scalar = text.find_first_not_of(white_space, end);
  }
  return scalar;
}

}  // namespace

std::size_t double_quoted_end(std::string_view text, std::size_t scalar) {
  const std::size_t open = skip_properties(text, scalar);
  return is_at(text, open, "\"") ? closing_quote(text, open) : scalar;
}

std::optional<std::size_t> unclosed_quote_of(std::string_view text, std::size_t scalar) {
  scalar = skip_properties(text, scalar);
  if (is_at(text, scalar, "\"'") && is_unclosed(text, scalar)) return scalar;
  return std::nullopt;
}

std::optional<std::size_t> unclosed_quote_before(std::string_view text, std::size_t error) {
  for (std::size_t at = 0; at < text.size() && at <= error; ++at) {
    if (text[at] == '#' && (at == 0 || is_at(text, at - 1, white_space))) {
      at = std::min(text.find('\n', at), text.size());
    } else if (begins_block(text, at)) {
      at = block_end(text, at);
    } else if (is_at(text, at, "\"'") && may_begin_scalar(text, at)) {
      if (is_unclosed(text, at)) return at;
      at = closing_quote(text, at);
    }
  }
  return std::nullopt;
}

}  // namespace rollcall::documents

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/line_matcher.hpp"

#include <algorithm>

#include <re2/re2.h>

#include "daemon/agent/logs/required_texts.hpp"

namespace rollcall::agent {
namespace {

constexpr std::size_t npos = std::string_view::npos;
/// Has ^ and $ match at the ends of lines.
constexpr std::string_view by_lines = "(?m)";
constexpr std::size_t piece_bytes_min = 512;
constexpr std::int64_t expression_memory_max = std::int64_t{16} << 20U;

/// Whether the expression means just itself.
bool is_plain_text(std::string_view text) {
  return text.find_first_of("\\.+*?()|[]{}^$") == std::string_view::npos;
}

bool has_letters(std::string_view text) {
  return std::ranges::any_of(text, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || static_cast<unsigned char>(c) > 127;
  });
}

/// \A and \z mean the ends of a text. That would be those of a buffer, not of a file or line.
bool asks_for_ends_of_text(std::string_view text) {
  for (std::size_t at = text.find('\\'); at != npos; at = text.find('\\', at + 2)) {
    if (at + 1 < text.size() && (text[at + 1] == 'A' || text[at + 1] == 'z')) return true;
  }
  return false;
}

}  // namespace

LineMatcher::LineMatcher() = default;
LineMatcher::LineMatcher(LineMatcher&&) noexcept = default;
LineMatcher::~LineMatcher() = default;

std::expected<LineMatcher, std::string> LineMatcher::create(const LinePattern& pattern) {
  LineMatcher matcher;
  const bool is_literal = pattern.kind == LinePattern::Kind::literal || is_plain_text(pattern.text);
  if (pattern.text.contains('\n')) return std::unexpected("a line has no line break in it");
  if (is_literal && !pattern.text.empty() &&
      (!pattern.ignores_case || !has_letters(pattern.text))) {
    matcher.required_.emplace_back(pattern.text);
    return matcher;
  }
  re2::RE2::Options options;
  options.set_log_errors(false);
  options.set_never_nl(true);
  options.set_max_mem(expression_memory_max);
  options.set_case_sensitive(!pattern.ignores_case);
  if (!is_literal && asks_for_ends_of_text(pattern.text)) {
    return std::unexpected("a line begins at ^ and ends at $, not at \\A and \\z");
  }
  const std::string text = is_literal ? re2::RE2::QuoteMeta(pattern.text) : pattern.text;
  auto expression = std::make_unique<re2::RE2>(std::string(by_lines) + text, options);
  if (!expression->ok()) {
    std::string error = expression->error();
    if (const auto at = error.find(by_lines); at != npos) error.erase(at, by_lines.size());
    return std::unexpected(std::move(error));
  }
  matcher.expression_ = std::move(expression);
  if (pattern.ignores_case) return matcher;
  for (std::string& one : required_texts(pattern.text)) {
    matcher.required_.emplace_back(std::move(one));
  }
  return matcher;
}

std::size_t LineMatcher::find(std::string_view text, std::size_t from) const {
  if (from >= text.size()) return npos;
  if (required_.empty()) {
    // An empty match may be behind the last line.
    const std::size_t at = find_expression(text, from);
    return at < text.size() ? at : npos;
  }
  while (true) {
    const std::size_t at = find_required(text, from);
    if (at == npos || !expression_) return at;
    const std::size_t begin = text.rfind('\n', at) + 1;  // 0 without one
    const std::size_t end = std::min(text.find('\n', at), text.size());
    if (find_expression(text.substr(begin, end - begin), 0) != npos) return at;
    if (end == text.size()) return npos;
    from = end + 1;
  }
}

/// In growing pieces, so that one text that is rare is not looked for far behind another.
std::size_t LineMatcher::find_required(std::string_view text, std::size_t from) const {
  if (required_.size() == 1) return required_.front().find(text, from);
  for (std::size_t piece = piece_bytes_min; from < text.size(); piece *= 2) {
    std::size_t first = npos;
    for (const Literal& literal : required_) {
      const std::size_t end = std::min(first, from + piece) + literal.size() - 1;
      first = std::min(first, literal.find(text.substr(0, end), from));
    }
    if (first != npos) return first;
    from += piece;
  }
  return npos;
}

std::size_t LineMatcher::find_expression(std::string_view text, std::size_t from) const {
  re2::StringPiece match;
  const bool is_found = expression_->Match(re2::StringPiece(text.data(), text.size()), from,
                                           text.size(), re2::RE2::UNANCHORED, &match, 1);
  return is_found ? static_cast<std::size_t>(match.data() - text.data()) : npos;
}

}  // namespace rollcall::agent

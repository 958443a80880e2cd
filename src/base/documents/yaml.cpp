// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/documents/yaml.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <ranges>
#include <sstream>
#include <string>
#include <utility>

#include <yaml-cpp/eventhandler.h>

#include "base/documents/map_reader.hpp"
#include "base/documents/yaml_aliases.hpp"
#include "base/documents/yaml_quotes.hpp"
#include "base/documents/yaml_surrogates.hpp"
#include "base/trim.hpp"

namespace rollcall::documents {
namespace {

Problem problem_at_byte(std::string_view text, std::size_t at, std::string message) {
  const std::string_view before = text.substr(0, at);
  return {.place = {.line = static_cast<int>(std::ranges::count(before, '\n')) + 1,
                    .column = static_cast<int>(at - (before.rfind('\n') + 1)) + 1},
          .message = std::move(message)};
}

Problem quote_problem(std::string_view text, std::size_t quote) {
  return problem_at_byte(text, quote,
                         std::string("the quote that opens here is not closed; add the missing ") +
                             text[quote] +
                             " (a value of several lines must be indented more than its key)");
}

/// Whether there are only document markers and comments from here on.
bool is_empty_from(std::string_view text, const YAML::Mark& mark) {
  text.remove_prefix(std::min(static_cast<std::size_t>(mark.pos), text.size()));
  return std::ranges::all_of(std::views::split(text, '\n'), [](const auto& part) {
    const std::string_view line(part.begin(), part.end());
    const std::string_view content = trim(line.substr(0, line.find('#')));
    return content.empty() || content == "---" || content == "...";
  });
}

/// Whether a value loses its first word, as in "!env HOST" or the shell's "! test -e FILE". Some
/// YAML writers put a harmless "!" before quotes and blocks.
bool drops_tag(std::string_view value, const std::string& tag) {
  if (tag != "!") return tag.starts_with('!');
  const auto skip_word = [&value] {
    constexpr std::string_view blanks = " \t\r\n";
    value.remove_prefix(
        std::min(value.find_first_not_of(blanks, value.find_first_of(blanks)), value.size()));
  };
  if (value.starts_with('&')) skip_word();
  if (!value.starts_with('!') || value.starts_with("!<")) return false;
  skip_word();
  return value.find_first_of("\"'|>") != 0;
}

/// Follows the parser, and records the first place at which YAML::Load() would drop text.
class LossFinder final : public YAML::EventHandler {
 public:
  /// The arguments must outlive this object.
  LossFinder(std::string_view text, TreeLimits& limits, SurrogatePairs& pairs)
      : text_(text),
        limits_(limits),
        pairs_(pairs) {}

  void OnDocumentStart(const YAML::Mark& mark) override {
    if (std::exchange(has_document_, true) && !problem_ && !is_empty_from(text_, mark)) {
      problem_ = {.place = place_of(mark), .message = "found a second document; allowed: one"};
    }
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    limits_.add_scalar(place_of(mark), anchor, value.size());
    if (problem_) return;
    pairs_.note_scalar(static_cast<std::size_t>(mark.pos));
    if (const auto quote = unclosed_quote_of(text_, static_cast<std::size_t>(mark.pos))) {
      problem_ = quote_problem(text_, *quote);
    }
    check_tag(mark, tag);
  }
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    limits_.add_scalar(place_of(mark), anchor, 0);
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    limits_.add_alias(place_of(mark), anchor);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    check_tag(mark, tag);
    limits_.open_list(place_of(mark), anchor);
  }
  void OnSequenceEnd() override { limits_.close(); }
  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value) override {
    check_tag(mark, tag);
    limits_.open_map(place_of(mark), anchor);
  }
  void OnMapEnd() override { limits_.close(); }

  [[nodiscard]] const std::optional<Problem>& problem() const { return problem_; }

 private:
  void check_tag(const YAML::Mark& mark, const std::string& tag) {
    const std::size_t at = std::min(static_cast<std::size_t>(mark.pos), text_.size());
    if (problem_ || !drops_tag(text_.substr(at), tag)) return;
    problem_ = {.place = place_of(mark),
                .message =
                    "YAML reads a word that begins with '!' as a type, and drops it; remove it, or "
                    "put the whole value in quotes"};
  }

  std::string_view text_;
  TreeLimits& limits_;
  SurrogatePairs& pairs_;
  bool has_document_ = false;
  std::optional<Problem> problem_;
};

/// Throws YAML::Exception at a syntax error.
std::optional<Problem> find_loss(std::string_view text, TreeLimits& limits, SurrogatePairs& pairs) {
  std::istringstream stream(pairs.masked());
  YAML::Parser parser(stream);
  LossFinder finder(text, limits, pairs);
  // Not to the end: a stray comma, as in "{},", makes an endless series of documents.
  if (parser.HandleNextDocument(finder) && !finder.problem()) parser.HandleNextDocument(finder);
  return finder.problem();
}

/// A slip that people do not see, and that YAML's reader takes for something else; empty: none.
std::string_view slip_in(std::string_view line, bool is_json) {
  constexpr std::string_view no_break_space = "\u00A0";
  const std::string_view indent = line.substr(0, line.find_first_not_of(" \t"));
  const std::string_view content = trim(line);
  if (content.starts_with("//") || content.starts_with("/*") ||
      (is_json && line.contains(" // "))) {
    return "has a comment with slashes; allowed: comments that begin with #";
  }
  if (!is_json && indent.size() < line.size() && indent.contains('\t')) {
    return "begins with a tab; allowed: spaces";
  }
  if (line.contains(no_break_space)) {
    return "has a no-break space, as text copied from web pages does; allowed: spaces";
  }
  if (line.starts_with("```")) return "is the fence of a Markdown code block; leave it out";
  return {};
}

std::string cause_of(std::string_view text, const YAML::Exception& error) {
  const auto at = static_cast<std::size_t>(error.mark.pos);
  if (at > 0 && at < text.size() && text.substr(at - 1).starts_with("]:")) {
    return "brackets make a list; put an IPv6 address in quotes, as in \"[::1]:7420\"";
  }
  const bool is_json = trim(text).starts_with('{');
  int number = 0;
  for (std::size_t begin = 0; begin < text.size() && number <= error.mark.line; ++number) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    const std::string_view slip = slip_in(text.substr(begin, end - begin), is_json);
    if (!slip.empty()) return "line " + std::to_string(number + 1) + " " + std::string(slip);
    begin = end + 1;
  }
  if (error.msg == YAML::ErrorMsg::END_OF_MAP_FLOW) return "a ',' or '}' is missing before this";
  if (error.msg == YAML::ErrorMsg::END_OF_SEQ_FLOW) return "a ',' or ']' is missing before this";
  return error.msg;
}

Problem syntax_problem(std::string_view text, const YAML::Exception& error) {
  if (const auto quote = unclosed_quote_before(text, static_cast<std::size_t>(error.mark.pos))) {
    return quote_problem(text, *quote);
  }
  return {.place = place_of(error.mark), .message = "this is not YAML: " + cause_of(text, error)};
}

}  // namespace

std::expected<YAML::Node, Problem> parse_yaml(std::string_view text) {
  // The parser's positions do not count a byte-order mark.
  constexpr std::string_view byte_order_mark = "\uFEFF";
  while (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
  // yaml-cpp takes NUL for an escape or for another encoding, and Ctrl-D for the end of the text.
  const std::size_t control = std::min(text.find('\0'), text.find('\4'));
  if (control != std::string_view::npos) {
    return std::unexpected(problem_at_byte(
        text, control,
        "this is not YAML: found a control character; allowed: text in UTF-8 or UTF-16"));
  }
  TreeLimits limits;
  SurrogatePairs pairs(text);
  try {
    if (auto problem = find_loss(text, limits, pairs)) return std::unexpected(*std::move(problem));
    if (const auto& problem = limits.problem()) return std::unexpected(*problem);
    const YAML::Node root = YAML::Load(pairs.converted());
    if (auto merged = resolve_merge_keys(root); !merged) return std::unexpected(merged.error());
    return YAML::Node(root);
  } catch (const YAML::Exception& error) {
    return std::unexpected(limits.problem().value_or(syntax_problem(text, error)));
  }
}

}  // namespace rollcall::documents

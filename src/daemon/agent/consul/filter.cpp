// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/consul/filter.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "daemon/agent/consul/filter_comparison.hpp"

namespace rollcall::agent::consul {
namespace {

using Json = nlohmann::ordered_json;
using Parsed = std::expected<Filter, std::string>;

constexpr int depth_max = 32;

/// A word, a sign, or a text in quotes.
struct Token {
  std::string text;
  bool is_quoted = false;
};

constexpr std::string_view blanks = " \t\r\n";
constexpr std::string_view signs = "()=!\"`";

/// What stands in brackets belongs to the word: Meta["my key"].
std::size_t end_of_word(std::string_view text, std::size_t at) {
  while (at < text.size() && !blanks.contains(text[at]) && !signs.contains(text[at])) {
    if (text[at] == '[') at = std::min(text.find(']', at), text.size() - 1);
    ++at;
  }
  return at;
}

/// Double quotes know escapes, as "\\d" for \d; others do not.
std::expected<std::string, std::string> unquoted(std::string_view text, char quote) {
  if (quote != '"' || !text.contains('\\')) return std::string(text);
  const Json json = Json::parse('"' + std::string(text) + '"', nullptr, false);
  if (json.is_string()) return json.get<std::string>();
  return std::unexpected("found \"" + shown(text) +
                         "\"; allowed after a backslash: \\, n, t and the like; between ` ` it is "
                         "one as any other");
}

std::expected<std::vector<Token>, std::string> tokens_of(std::string_view text) {
  std::vector<Token> tokens;
  for (std::size_t at = 0; (at = text.find_first_not_of(blanks, at)) != std::string_view::npos;) {
    const char first = text[at];
    std::size_t end = at + 1;
    if (first == '"' || first == '`') {
      end = text.find(first, at + 1);
      if (end == std::string_view::npos) return std::unexpected("a quotation mark is not closed");
      auto quoted = unquoted(text.substr(at + 1, end - at - 1), first);
      if (!quoted) return std::unexpected(std::move(quoted).error());
      tokens.push_back({*std::move(quoted), true});
      at = end + 1;
      continue;
    }
    if (first == '=' || first == '!') {
      end = at + 2;
    } else if (first != '(' && first != ')') {
      end = end_of_word(text, at);
    }
    tokens.push_back({std::string(text.substr(at, end - at)), false});
    at = end;
  }
  return tokens;
}

/// expression = term { "or" term };  term = factor { "and" factor };
/// factor = "not" factor | "(" expression ")" | comparison
class FilterParser {
 public:
  FilterParser(std::vector<Token> tokens, const Json& fields)
      : tokens_(std::move(tokens)),
        fields_(fields) {}

  Parsed parse() {
    Parsed filter = any(0);
    if (filter && at_ < tokens_.size()) return trouble("the end, and, or or");
    return filter;
  }

 private:
  [[nodiscard]] bool is_next(std::string_view word) const {
    return at_ < tokens_.size() && !tokens_[at_].is_quoted && tokens_[at_].text == word;
  }
  bool take(std::string_view word) {
    const bool is_there = is_next(word);
    if (is_there) ++at_;
    return is_there;
  }
  [[nodiscard]] std::unexpected<std::string> trouble(const std::string& allowed) const {
    const std::string found =
        at_ < tokens_.size() ? "'" + shown(tokens_[at_].text) + "'" : "the end";
    return std::unexpected("found " + found + "; allowed here: " + allowed);
  }

  Parsed any(int depth) {
    Parsed left = all(depth);
    while (left && take("or")) {
      Parsed right = all(depth);
      if (!right) return right;
      left = [a = std::move(*left), b = std::move(*right)](const Json& object) {
        return a(object) || b(object);
      };
    }
    return left;
  }

  Parsed all(int depth) {
    Parsed left = one(depth);
    while (left && take("and")) {
      Parsed right = one(depth);
      if (!right) return right;
      left = [a = std::move(*left), b = std::move(*right)](const Json& object) {
        return a(object) && b(object);
      };
    }
    return left;
  }

  Parsed one(int depth) {
    if (depth > depth_max) return std::unexpected("it is nested too deeply");
    if (take("not")) {
      Parsed inner = one(depth + 1);
      if (!inner) return inner;
      return [inner = std::move(*inner)](const Json& object) { return !inner(object); };
    }
    if (take("(")) {
      Parsed inner = any(depth + 1);
      if (inner && !take(")")) return trouble(")");
      return inner;
    }
    return comparison();
  }

  Parsed comparison() {
    if (at_ == tokens_.size() || is_next(")")) return trouble("a field, or a text in quotes");
    const Token first = tokens_[at_++];
    if (take("==")) return compare_with_next(first, Operation::equals, false);
    if (take("!=")) return compare_with_next(first, Operation::equals, true);
    if (take("is")) {
      const bool is_negated = take("not");
      if (!take("empty")) return trouble("empty");
      return compare(first.text, Operation::is_empty, "", is_negated);
    }
    const bool is_negated = take("not");
    if (take("in")) {  // "eu" in Service.Tags
      if (at_ == tokens_.size()) return trouble("a field");
      return compare(tokens_[at_++].text, Operation::contains, first.text, is_negated);
    }
    if (take("contains")) return compare_with_next(first, Operation::contains, is_negated);
    if (take("matches")) return compare_with_next(first, Operation::matches, is_negated);
    return trouble(
        "==, !=, in, contains, matches, each of these three also after not, is empty or is not "
        "empty");
  }

  Parsed compare_with_next(const Token& field, Operation operation, bool is_negated) {
    if (at_ == tokens_.size()) return trouble("a text");
    return compare(field.text, operation, tokens_[at_++].text, is_negated);
  }

  [[nodiscard]] Parsed compare(const std::string& field, Operation operation,
                               const std::string& text, bool is_negated) const {
    return make_comparison(fields_, {.field = field, .operation = operation, .text = text},
                           is_negated);
  }

  std::vector<Token> tokens_;
  const Json& fields_;
  std::size_t at_ = 0;
};

}  // namespace

std::expected<Filter, std::string> parse_filter(std::string_view text, const Json& fields) {
  auto tokens = tokens_of(text);
  if (!tokens) return std::unexpected(tokens.error());
  return FilterParser(std::move(*tokens), fields).parse();
}

}  // namespace rollcall::agent::consul

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/config/hcl.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/letters.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"

namespace rollcall::agent {
namespace {

/// Whether repeated blocks of this name are parts of one map, and not a list as `check` blocks are.
bool is_hcl_map(const std::string& name) {
  constexpr auto maps = std::to_array<std::string_view>(
      {"meta", "nodemeta", "header", "headers", "taggedaddresses", "weights"});
  std::string folded = lower_case(name);
  std::erase(folded, '_');
  return std::ranges::count(maps, folded) > 0;
}

/// After the first error, the rest of the text counts as read.
class HclParser {
 public:
  using Value = nlohmann::ordered_json;

  explicit HclParser(std::string_view text) : text_(text), rest_(text) {}

  std::expected<Value, std::string> document() {
    Value root = entries(0);
    if (!at_end()) fail("a name");
    if (!error_.empty()) return std::unexpected(error_);
    return root;
  }

 private:
  static constexpr int nesting_max = 32;
  static constexpr std::size_t names_max = 4096;

  Value fail(const std::string& expected) {
    const auto line = 1 + std::ranges::count(text_.substr(0, text_.size() - rest_.size()), '\n');
    if (error_.empty()) error_ = "line " + std::to_string(line) + ": expected " + expected;
    rest_ = {};
    return {};
  }

  std::string_view take(std::size_t bytes) {
    const std::string_view taken = rest_.substr(0, bytes);
    rest_.remove_prefix(taken.size());
    return taken;
  }

  std::string_view take_line() {
    const std::string_view line = take(rest_.find('\n'));
    take(1);
    return line.substr(0, line.find_last_not_of('\r') + 1);
  }

  /// Skips blanks and comments.
  bool at_end() {
    for (;;) {
      take(rest_.find_first_not_of(" \t\r\n"));
      if (rest_.starts_with('#') || rest_.starts_with("//")) {
        take_line();
      } else if (!rest_.starts_with("/*")) {
        return rest_.empty();
      } else if (const std::size_t end = rest_.find("*/", 2); end != std::string_view::npos) {
        take(end + 2);
      } else {
        fail("the end of this comment");
      }
    }
  }

  bool sees(std::string_view sign) { return !at_end() && rest_.starts_with(sign); }
  bool accept(std::string_view sign) { return sees(sign) && !take(sign.size()).empty(); }

  std::string_view word() {
    const auto* const end = std::ranges::find_if_not(rest_, [](char c) {
      return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
             std::string_view("_-+.").contains(c);
    });
    return take(static_cast<std::size_t>(end - rest_.begin()));
  }

  /// Appends "${…}" to a JSON string. HCL keeps it as written, with its quotes and backslashes.
  void copy_interpolation(std::string& literal) {
    std::size_t end = 2;
    int braces = 1;
    for (; end < rest_.size() && braces > 0; ++end) {
      if (rest_[end] == '{') ++braces;
      if (rest_[end] == '}') --braces;
    }
    if (braces > 0) fail("the '}' that closes '${'");
    if (!is_utf8(rest_.substr(0, end))) fail("text in UTF-8");
    const std::string escaped = Value(take(end)).dump();
    literal.append(escaped, 1, escaped.size() - 2);
  }

  std::string quoted_text() {
    std::string literal(take(1));
    while (!rest_.empty() && !rest_.starts_with('"') && !rest_.starts_with('\n')) {
      if (rest_.starts_with("${")) {
        copy_interpolation(literal);
      } else {
        const std::string_view next = take(rest_.starts_with('\\') ? 2 : 1);
        literal += next == "\t" ? "\\t" : next;
      }
    }
    literal += rest_.substr(0, 1);
    if (!is_utf8(literal)) fail("text in UTF-8");
    const Value text = Value::parse(literal, nullptr, /*allow_exceptions=*/false);
    if (!text.is_string()) fail("a closing quote, and only escapes that JSON has");
    take(1);
    return text.is_string() ? text.get<std::string>() : "";
  }

  /// A number that JSON would print differently, such as 1.10, becomes text. HCL reads 010 as 8 and
  /// 0x10 as 16, which may not be what was meant, so those are refused.
  Value bare_value() {
    const std::string_view written = word();
    Value plain = Value::parse(written, nullptr, /*allow_exceptions=*/false);
    if (!plain.is_discarded()) return plain.dump() == written ? std::move(plain) : Value(written);
    if (written.empty()) return fail("text in quotes, a number, true, false, '[' or '{'");
    return fail("quotes around " + shown(written) + ", or a decimal number, true or false");
  }

  /// With "<<-", the lines lose the indentation of the closing word.
  Value heredoc() {
    const bool is_indented = accept("-");
    const std::string_view marker = trim(take_line());
    if (marker.empty()) return fail("a word after '<<'");
    std::vector<std::string_view> lines;
    while (!rest_.empty()) {
      const std::string_view last = take_line();
      if (trim(last) != marker) {
        lines.push_back(last);
        continue;
      }
      std::string_view indent = last.substr(0, is_indented ? last.find(marker) : 0);
      if (!std::ranges::all_of(lines, [&](auto line) { return line.starts_with(indent); })) {
        indent = {};
      }
      std::string text;
      for (const std::string_view line : lines) {
        text.append(line.substr(indent.size())).append("\n");
      }
      return is_utf8(text) ? Value(text) : fail("text in UTF-8");
    }
    return fail("the word that ends the heredoc");
  }

  Value list(int depth) {
    Value items = Value::array();
    while (!at_end() && !sees("]")) {
      const bool needs_comma = !sees("<<");
      items.push_back(value(depth));
      if (!accept(",") && needs_comma) break;
    }
    return accept("]") ? items : fail("',' or ']'");
  }

  Value value(int depth) {
    if (depth > nesting_max) return fail("fewer levels");
    if (sees("\"")) return quoted_text();
    if (accept("<<")) return heredoc();
    if (accept("[")) return list(depth + 1);
    if (accept("{")) {
      const Value block = entries(depth + 1);
      return accept("}") ? block : fail("'}'");
    }
    return bare_value();
  }

  /// `a "b" { … }` is `a { b { … } }`.
  void add_entry(Value& block, int depth) {
    const std::string name(sees("\"") ? quoted_text() : word());
    if (name.empty() || depth > nesting_max) fail("a name, followed by '=' or '{'");
    if (block.size() == names_max) fail("fewer names in one block");
    if (!error_.empty()) return;
    Value& known = block[name];
    if (accept("=") || sees("{")) return add_value(known, value(depth), name);
    if (!known.is_null() && !known.is_object()) fail("'=' or '{'");
    add_entry(known, depth + 1);
  }

  void merge(Value& known, const Value& given, const std::string& name) {
    for (const auto& entry : given.items()) {
      if (known.size() == names_max) fail("fewer names in one block");
      if (known.contains(entry.key())) {
        fail("'" + shown(entry.key()) + "' only once in " + shown(name));
      }
      if (!error_.empty()) return;
      known[entry.key()] = entry.value();
    }
  }

  void add_value(Value& known, Value given, const std::string& name) {
    if (known.is_null()) {
      known = std::move(given);
    } else if (known.is_object() && given.is_object() && is_hcl_map(name)) {
      merge(known, given, name);
    } else if (known.is_structured() && given.is_structured()) {
      if (known.is_object()) known = Value::array({known});
      if (given.is_object()) given = Value::array({given});
      for (Value& item : given) known.push_back(std::move(item));
    } else {
      fail("'" + shown(name) + "' only once");
    }
  }

  Value entries(int depth) {
    Value block = Value::object();
    while (!at_end() && !sees("}")) {
      add_entry(block, depth);
      accept(",");
    }
    return block;
  }

  std::string_view text_;
  std::string_view rest_;
  std::string error_;
};

}  // namespace

std::expected<nlohmann::ordered_json, std::string> parse_hcl(std::string_view text) {
  return HclParser(text).document();
}

bool is_hcl(std::string_view text) {
  const auto document = parse_hcl(text);
  return document && !document->empty();
}

}  // namespace rollcall::agent

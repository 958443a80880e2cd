// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/routing/json_body.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <format>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include <boost/json/basic_parser_impl.hpp>
#include <boost/json/src.hpp>  // in place of a library to link

#include "base/numbers.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "daemon/agent/api/routing/api_json.hpp"

namespace rollcall::agent {
namespace {

constexpr std::size_t json_depth_max = 16;

/// Why a text is not JSON from this byte on. It quotes nothing, because the body may hold a key.
std::string json_syntax_cause(std::string_view body, std::size_t at) {
  if (trim(body).empty()) return "it is empty";
  if (body.substr(0, 4).contains('\0') || !is_utf8(body)) return "it is not in UTF-8";
  if (at >= body.size()) return "it ends too early";
  const std::string_view before = body.substr(0, at);
  const char found = body[at];
  std::string_view cause = "a syntax error";
  if (found == '\'') cause = "a single quote";
  if ((found == '}' || found == ']') && trim(before).ends_with(',')) cause = "a trailing comma";
  return std::format("{} at line {}, column {}", cause, std::ranges::count(before, '\n') + 1,
                     at - before.rfind('\n'));
}

std::optional<std::string_view> name_given_twice(api::JsonView object) {
  boost::container::small_vector<std::string_view, 16> names;
  for (const api::JsonView one : object) names.push_back(one.name());
  std::ranges::sort(names);
  const auto twice = std::ranges::adjacent_find(names);
  return twice == names.end() ? std::nullopt : std::optional(*twice);
}

}  // namespace

/// The handler of Boost.JSON's parser.
class JsonBody::Collector {
 public:
  using Text = boost::json::string_view;
  using Code = boost::system::error_code;

  static constexpr std::size_t max_object_size = SIZE_MAX;
  static constexpr std::size_t max_array_size = SIZE_MAX;
  static constexpr std::size_t max_key_size = SIZE_MAX;
  static constexpr std::size_t max_string_size = SIZE_MAX;

  Collector(JsonBody& body, std::string_view text) : body_(body), text_(text) {}

  static bool on_document_begin(Code&) { return true; }
  static bool on_document_end(Code&) { return true; }
  bool on_array_begin(Code&) { return open(api::JsonNode::List()); }
  bool on_array_end(std::size_t, Code&) {
    close();
    return true;
  }
  bool on_object_begin(Code&) { return open(api::JsonNode::Object()); }
  bool on_object_end(std::size_t, Code& code) {
    const auto twice = name_given_twice(close());
    return !twice || stop(code, Flaw::name_twice, *twice);
  }
  bool on_key_part(Text part, std::size_t, Code&) { return gather(part); }
  bool on_key(Text last, std::size_t, Code&) {
    name_ = whole(last);
    return true;
  }
  bool on_string_part(Text part, std::size_t, Code&) { return gather(part); }
  bool on_string(Text last, std::size_t, Code&) { return add(whole(last)); }
  bool on_int64(std::int64_t number, Text, Code&) {
    return number < 0 ? add(number) : add(static_cast<std::uint64_t>(number));
  }
  bool on_uint64(std::uint64_t number, Text, Code&) { return add(number); }
  /// The parser's own value can be off by the last bit.
  bool on_double(double number, Text text, Code& code) {
    if (!std::isfinite(number)) return stop(code, Flaw::syntax, "a number is too large");
    return add(parse_number<double>(text).value_or(number));
  }
  bool on_bool(bool value, Code&) { return add(value); }
  bool on_null(Code&) { return add(nullptr); }

  // The parser gets the whole text at once, and refuses comments.
  static bool on_number_part(Text, Code&) { return true; }
  static bool on_comment_part(Text, Code&) { return true; }
  static bool on_comment(Text, Code&) { return true; }

 private:
  bool stop(Code& code, Flaw flaw, std::string_view detail) {
    body_.flaw_ = flaw;
    body_.detail_ = detail;
    code = boost::json::error::syntax;
    return false;
  }
  bool gather(std::string_view part) {
    parts_ += part;
    return true;
  }
  /// A string with escapes comes in parts, some of them from a buffer of the parser.
  std::string_view whole(std::string_view last) {
    const std::less<> is_before;
    const bool is_in_text = !is_before(last.data(), text_.data()) &&
                            is_before(last.data(), std::to_address(text_.end()));
    if (is_in_text && parts_.empty()) return last;
    return body_.unescaped_.emplace_front(std::exchange(parts_, {}).append(last));
  }
  bool add(api::JsonNode::Content content) {
    body_.nodes_.push_back({content, std::exchange(name_, {})});
    return true;
  }
  bool open(api::JsonNode::Content content) {
    open_.at(depth_++) = body_.nodes_.size();
    return add(content);
  }
  api::JsonView close() {
    const std::size_t first = open_.at(--depth_);
    body_.nodes_[first].node_count = body_.nodes_.size() - first;
    return api::JsonView(&body_.nodes_[first]);
  }

  JsonBody& body_;
  std::string_view text_;
  std::string_view name_;
  std::string parts_;
  std::array<std::size_t, json_depth_max> open_{};
  std::size_t depth_ = 0;
};

JsonBody::JsonBody(std::string_view text) {
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
  if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
  boost::json::parse_options options;
  options.max_depth = json_depth_max;
  boost::json::basic_parser<Collector> parser(options, *this, text);
  Collector::Code error;
  const std::size_t used = parser.write_some(/*more=*/false, text.data(), text.size(), error);
  if (flaw_ != Flaw::none || (!error && used == text.size())) return;
  flaw_ = error == boost::json::error::too_deep ? Flaw::too_deep : Flaw::syntax;
  detail_ = json_syntax_cause(text, used);
}

const JsonBody& JsonBody::keep_in(http::Request& request) {
  request.parsed_body = std::make_shared<const JsonBody>(request.body);
  return *of(request);
}

const JsonBody* JsonBody::of(const http::Request& request) {
  return static_cast<const JsonBody*>(request.parsed_body.get());
}

std::expected<api::JsonView, http::Problem> JsonBody::view(std::string_view wanted) const {
  if (flaw_ == Flaw::none) return api::JsonView(nodes_.data());
  if (flaw_ == Flaw::name_twice) {
    return std::unexpected(invalid_value("given twice; allowed: once", shown(detail_)));
  }
  return std::unexpected(http::Problem{
      .code = "malformed-json",
      .message =
          flaw_ == Flaw::too_deep
              ? std::format("the body nests deeper than {} levels; {}", json_depth_max, wanted)
              : std::format("the body is not JSON; {} ({})", wanted, detail_)});
}

}  // namespace rollcall::agent

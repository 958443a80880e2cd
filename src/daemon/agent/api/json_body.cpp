// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/json_body.hpp"

#include <array>
#include <utility>

#include <boost/json/basic_parser_impl.hpp>
#include <boost/json/src.hpp>  // in place of a library to link
#include <nlohmann/json.hpp>

namespace rollcall::agent {
namespace {

bool has_a_name_twice(api::JsonView object) {
  for (const api::JsonView one : object) {
    for (auto earlier = object.begin(); earlier != one; ++earlier) {
      if (earlier.name() == one.name()) return true;
    }
  }
  return false;
}

/// The handler of Boost.JSON's parser, for a whole text without escapes. The parser then passes
/// each string as one view of that text.
class NodeCollector {
 public:
  using Text = boost::json::string_view;
  using Code = boost::system::error_code;

  /// Less than json_in() allows.
  static constexpr std::size_t depth_max = 8;
  /// Bounds the work of has_a_name_twice().
  static constexpr std::size_t max_object_size = 64;
  static constexpr std::size_t max_array_size = SIZE_MAX;
  static constexpr std::size_t max_key_size = SIZE_MAX;
  static constexpr std::size_t max_string_size = SIZE_MAX;

  explicit NodeCollector(JsonBody::Nodes& nodes) : nodes_(nodes) {}

  static bool on_document_begin(Code&) { return true; }
  static bool on_document_end(Code&) { return true; }
  bool on_array_begin(Code&) { return open(api::JsonNode::List()); }
  bool on_array_end(std::size_t, Code&) {
    close();
    return true;
  }
  bool on_object_begin(Code&) { return open(api::JsonNode::Object()); }
  bool on_object_end(std::size_t, Code& code) { return !has_a_name_twice(close()) || stop(code); }
#pragma GCC diagnostic push
#ifndef __clang__
// g++ warns of a name in the parser's buffer for escapes, but the text has none.
#pragma GCC diagnostic ignored "-Wdangling-pointer"
#endif
  bool on_key(Text name, std::size_t, Code&) {
    name_ = name;
    return true;
  }
#pragma GCC diagnostic pop
  bool on_string(Text text, std::size_t, Code&) { return add(std::string_view(text)); }
  bool on_int64(std::int64_t number, Text text, Code& code) {
    return text.starts_with('-') ? stop(code) : add(static_cast<std::uint64_t>(number));
  }
  bool on_uint64(std::uint64_t number, Text, Code&) { return add(number); }
  bool on_bool(bool value, Code&) { return add(value); }
  bool on_null(Code&) { return add(nullptr); }

  static bool on_double(double, Text, Code& code) { return stop(code); }
  static bool on_key_part(Text, std::size_t, Code& code) { return stop(code); }
  static bool on_string_part(Text, std::size_t, Code& code) { return stop(code); }
  static bool on_number_part(Text, Code& code) { return stop(code); }
  static bool on_comment_part(Text, Code& code) { return stop(code); }
  static bool on_comment(Text, Code& code) { return stop(code); }

 private:
  static bool stop(Code& code) {
    code = boost::json::error::syntax;
    return false;
  }
  bool add(api::JsonNode::Content content) {
    nodes_.push_back({content, std::exchange(name_, {})});
    return true;
  }
  bool open(api::JsonNode::Content content) {
    open_.at(depth_++) = nodes_.size();
    return add(content);
  }
  api::JsonView close() {
    const std::size_t first = open_.at(--depth_);
    nodes_[first].node_count = nodes_.size() - first;
    return api::JsonView(&nodes_[first]);
  }

  JsonBody::Nodes& nodes_;
  std::string_view name_;
  std::array<std::size_t, depth_max> open_{};
  std::size_t depth_ = 0;
};

}  // namespace

std::optional<api::JsonView> JsonBody::parse_in_place(std::string_view text) {
  if (text.contains('\\')) return std::nullopt;
  nodes_.clear();
  boost::json::parse_options options;
  options.max_depth = NodeCollector::depth_max;
  boost::json::basic_parser<NodeCollector> parser(options, nodes_);
  NodeCollector::Code error;
  const std::size_t used = parser.write_some(/*more=*/false, text.data(), text.size(), error);
  if (error || used != text.size()) return std::nullopt;
  return api::JsonView(nodes_.data());
}

api::JsonView JsonBody::adopt(nlohmann::ordered_json tree) {
  tree_ = std::make_shared<const nlohmann::ordered_json>(std::move(tree));
  const auto nodes = api::flatten(*tree_);
  nodes_.assign(nodes.begin(), nodes.end());
  return api::JsonView(nodes_.data());
}

}  // namespace rollcall::agent

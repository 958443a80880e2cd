// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/log_order.hpp"

#include <algorithm>
#include <format>

#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "daemon/agent/api/routing/api_json.hpp"

namespace rollcall::agent {
namespace {

/// Empty: there is none.
std::string problem_of(const LogOrder& order) {
  const auto& [bytes, texts, seed, begin, member] = order.recipe;
  if (bytes < LogOrder::bytes_min || bytes > LogOrder::bytes_max) {
    return "size: found " + std::to_string(bytes) + " bytes; allowed: 1 kB to 10 GB";
  }
  if (texts.size() > LogOrder::texts_max) {
    return "text: found " + std::to_string(texts.size()) + " texts; allowed: at most " +
           std::to_string(LogOrder::texts_max);
  }
  for (const auto& [text, count] : texts) {
    const bool is_line = !text.empty() && text.size() <= LogOrder::text_bytes_max &&
                         is_utf8(text) && text.find_first_of("\r\n") == std::string::npos;
    if (!is_line) {
      return "text: found '" + shown(text) + "'; allowed: 1 to " +
             std::to_string(LogOrder::text_bytes_max) + " bytes of UTF-8 in one line";
    }
    const std::uint64_t count_max = bytes / LogOrder::bytes_per_text;
    if (count > count_max) {
      return "text: found '" + shown(text) + "' " + std::to_string(count) +
             " times; allowed in a log of this size: at most " + std::to_string(count_max);
    }
  }
  return {};
}

}  // namespace

api::LogOrder to_api(const LogOrder& order) {
  return {.bytes = order.recipe.bytes,
          .bytes_per_second = order.bytes_per_second,
          .texts = order.recipe.texts,
          .seed = order.recipe.seed,
          .begin_ms = order.recipe.begin.time_since_epoch().count()};
}

std::string to_payload(const LogOrder& order) {
  return api::to_json(to_api(order));
}

std::expected<LogOrder, std::string> parse_log_order(std::string_view payload) {
  const auto json = json_in(payload, "send a JSON object with bytes");
  if (!json) return std::unexpected("the order is not understood: " + json.error().message);
  const auto read =
      api::from_json(*json, api::Source::peer, api::LogOrder{.begin_ms = default_begin.count()});
  if (!read) {
    const auto& [field, message] = read.error();
    return std::unexpected(std::format("the order is not understood: {}{}{}", field,
                                       field.empty() ? "" : ": ", message));
  }
  LogOrder order;
  order.recipe.bytes = read->bytes;
  order.recipe.texts = read->texts;
  order.recipe.seed = read->seed;
  order.recipe.begin = LogTime(std::chrono::milliseconds(read->begin_ms));
  order.bytes_per_second = read->bytes_per_second;
  if (std::string problem = problem_of(order); !problem.empty()) {
    return std::unexpected(std::move(problem));
  }
  return order;
}

std::string to_account(const std::string& path, const GeneratedLines& lines) {
  return api::to_json(api::GeneratedLog{
      .file = path, .bytes = lines.bytes(), .lines = lines.lines(), .texts = lines.counts()});
}

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/log_question.hpp"

#include <nlohmann/json.hpp>

#include "daemon/agent/api/routing/api_json.hpp"

namespace rollcall::agent {
namespace {

using Json = nlohmann::ordered_json;

void put_time(Json& json, const char* name, const std::optional<LogTime>& time) {
  if (time) json[name] = time->time_since_epoch().count();
}

std::optional<LogTime> time_in(const Json& json, const char* name) {
  const auto at = json.find(name);
  if (at == json.end()) return std::nullopt;
  return LogTime(std::chrono::milliseconds(at->get<std::int64_t>()));
}

}  // namespace

std::string to_payload(const LogQuestion& question) {
  Json json = {{"pattern", question.pattern.text}};
  if (question.pattern.kind == LinePattern::Kind::literal) json["literal"] = true;
  if (question.pattern.ignores_case) json["ignore_case"] = true;
  if (!question.files.empty()) json["files"] = question.files;
  if (question.gives == LogQuestion::Gives::counts) json["count"] = true;
  if (question.counts_lines) json["numbers"] = true;
  if (question.lines_max > 0) json["max"] = question.lines_max;
  put_time(json, "since_ms", question.since);
  put_time(json, "until_ms", question.until);
  return whole_json(json);
}

std::expected<LogQuestion, std::string> parse_log_question(std::string_view payload) try {
  const Json json = Json::parse(payload);
  LogQuestion question;
  question.pattern = {.text = json.at("pattern").get<std::string>(),
                      .kind = json.value("literal", false) ? LinePattern::Kind::literal
                                                           : LinePattern::Kind::expression,
                      .ignores_case = json.value("ignore_case", false)};
  question.files = json.value("files", std::vector<std::string>());
  if (json.value("count", false)) question.gives = LogQuestion::Gives::counts;
  question.counts_lines = json.value("numbers", false);
  question.lines_max = json.value("max", std::uint64_t{0});
  question.since = time_in(json, "since_ms");
  question.until = time_in(json, "until_ms");
  return question;
} catch (const Json::exception& error) {
  return std::unexpected("the search is not understood: " + std::string(error.what()));
}

}  // namespace rollcall::agent

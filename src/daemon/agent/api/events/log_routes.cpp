// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "daemon/agent/api/events/query_news.hpp"
#include "daemon/agent/api/routing/routes.hpp"
#include "daemon/agent/logs/line_matcher.hpp"
#include "daemon/agent/logs/log_order.hpp"
#include "daemon/agent/logs/log_question.hpp"
#include "system/http/event_stream.hpp"

/// Searches in the logs of several members.
namespace rollcall::agent {
namespace {

/// Large logs take long. A member that fails ends its part of the search by itself.
constexpr std::chrono::minutes search_time_default{10};

/// "10m" ago, or a time as in a log; a date alone is its beginning.
std::optional<LogTime> time_parameter(Call& call, std::string_view name) {
  const auto text = call.request.parameter(name);
  if (!text) return std::nullopt;
  const auto now = std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now());
  if (const auto ago = parse_duration(*text)) {
    return now - std::chrono::floor<std::chrono::milliseconds>(*ago);
  }
  if (const auto time = line_time(*text, now)) return time;
  if (const auto time = line_time(std::string(*text) + " 00:00:00", now)) return time;
  call.refuse_value(name, *text,
                    "how long ago, such as 10m, or a time, such as 2026-01-31T12:00:00Z or "
                    "'2026-01-31 12:00:00'");
  return std::nullopt;
}

LogQuestion question_in(Call& call) {
  const auto pattern = call.request.parameter("pattern");
  if (!pattern) call.refuse(invalid_value("missing: what to search for", "pattern"));
  LogQuestion question{
      .pattern = {.text = std::string(pattern.value_or("")),
                  .kind = call.flag("literal") ? LinePattern::Kind::literal
                                               : LinePattern::Kind::expression,
                  .ignores_case = call.flag("ignore_case")},
      .files = call.all("file"),
      .gives = call.flag("count") ? LogQuestion::Gives::counts : LogQuestion::Gives::lines,
      .counts_lines = call.flag("numbers"),
      .since = time_parameter(call, "since"),
      .until = time_parameter(call, "until"),
      .lines_max =
          call.number("max", call.request.parameter("max").value_or("0"), "a whole number")};
  if (call.is_refused) return question;
  if (const auto matcher = LineMatcher::create(question.pattern); !matcher) {
    call.refuse(invalid_value("found '" + shown(*pattern) +
                                  "', which is not a regular expression: " + matcher.error() +
                                  "; search for the text itself with literal",
                              "pattern"));
  }
  return question;
}

/// What a member sent, if it is an object: it becomes a part of the answer as it is.
bool is_object(const std::string& text) {
  return text.size() > 2 && text.starts_with('{') && nlohmann::ordered_json::accept(text);
}

/// {"member":"db1","lines":[…]}
std::string with_member(const std::string& member, const std::string& part) {
  return "{\"member\":" + api::to_json(member) + "," + part.substr(1);
}

std::string answer_text(const QueryAnswer& answer) {
  api::LogAnswer shown{.member = answer.member, .state = answer.state};
  if (answer.state == AnswerState::answered) {
    shown.result = api::RawJson{is_object(answer.text) ? answer.text : "{}"};
  } else {
    shown.reason = answer.text;
  }
  return api::to_json(shown);
}

/// The events of a search:
///   found   {"member", and a part as the member sent it}
///   answer  {"member","state","result"}, or with "reason" in place of the result; the last of a
///           member
void write_log_item(std::string& out, const QueryNews::Item& item) {
  const QueryAnswer& answer = item.answer;
  if (!item.is_part) {
    return http::append_frame(out,
                              {.event = api::log_answer_event.name, .data = answer_text(answer)});
  }
  if (!is_object(answer.text)) return;
  http::append_frame(
      out, {.event = api::found_event.name, .data = with_member(answer.member, answer.text)});
}

/// The members will take at least `time_needed`.
void ask_about_logs(Call& call, std::string_view name, std::string payload, Duration time_needed) {
  Query query = query_for(call, name, std::move(payload));
  if (!call.request.parameter("timeout")) query.timeout = search_time_default;
  if (query.timeout < time_needed) {
    call.refuse(
        invalid_value("found " + duration_text(query.timeout) +
                          "; allowed: more than the time that the size takes at this rate, " +
                          duration_text(time_needed) + ", and at most 1h",
                      "timeout"));
  }
  if (!call.is_refused) stream_answers(call, query, write_log_item, AnswerParts::streamed);
}

void get_log_search(Call& call) {
  ask_about_logs(call, log_search_query, to_payload(question_in(call)), {});
}

void post_log_order(Call& call) {
  const auto order = parse_log_order(call.request.body);
  if (!order) return call.refuse(invalid_value(order.error()));
  const std::uint64_t rate = order->bytes_per_second;
  const std::chrono::seconds time(rate == 0 ? 0 : order->recipe.bytes / rate);
  ask_about_logs(call, log_generate_query, to_payload(*order), time);
}

}  // namespace

void add_log_routes(Routes& routes) {
  // Logs hold secrets, so only an operator may search them.
  routes.add(api::search_logs,
             {Right::operate, About::whole_agent, Work::other, Audited::path_only}, get_log_search,
             {.parameters = {"pattern", "literal", "ignore_case", "count", "numbers", "max",
                             "since", "until", "file", "member", "tag", "service", "timeout"},
              .repeatable = {"file", "member", "tag"}});
  routes.add(api::generate_logs,
             {Right::operate, About::whole_agent, Work::other, Audited::path_only}, post_log_order,
             {.parameters = {"member", "tag", "service", "timeout"},
              .repeatable = {"member", "tag"},
              .streams = true});
}

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <charconv>
#include <chrono>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "agent/api/api.hpp"
#include "agent/api/api_json.hpp"
#include "agent/logs/line_matcher.hpp"
#include "agent/logs/log_news.hpp"
#include "agent/logs/log_order.hpp"
#include "agent/logs/log_question.hpp"
#include "base/text.hpp"

/// Searches in the logs of several members.
namespace rollcall::agent {
namespace {

using http::PathValues;
using http::Problem;
using http::Request;
using http::Responder;

/// Large logs take long. A member that fails ends its part of the search by itself.
constexpr std::chrono::minutes search_time_default{10};

LogTime time_now() {
  return std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now());
}

/// "10m" ago, or a time as in a log; a date alone is its beginning.
std::expected<std::optional<LogTime>, Problem> time_parameter(const Request& request,
                                                              std::string_view name) {
  const auto text = request.parameter(name);
  if (!text) return std::nullopt;
  const LogTime now = time_now();
  if (const auto ago = parse_duration(*text)) {
    return now - std::chrono::floor<std::chrono::milliseconds>(*ago);
  }
  if (const auto time = line_time(*text, now)) return time;
  if (const auto time = line_time(std::string(*text) + " 00:00:00", now)) return time;
  return std::unexpected(invalid_value("found '" + shown(*text) +
                                           "'; allowed: how long ago, such as 10m, or a time, such "
                                           "as 2026-01-31T12:00:00Z or '2026-01-31 12:00:00'",
                                       std::string(name)));
}

std::expected<std::uint64_t, Problem> number_parameter(const Request& request,
                                                       std::string_view name) {
  const std::string_view text = request.parameter(name).value_or("0");
  std::uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error == std::errc() && end == text.data() + text.size()) return value;
  return std::unexpected(
      invalid_value("found '" + shown(text) + "'; allowed: a whole number", std::string(name)));
}

std::expected<LogQuestion, Problem> question_in(const Request& request) {
  LogQuestion question;
  const auto pattern = request.parameter("pattern");
  if (!pattern) return std::unexpected(invalid_value("missing: what to search for", "pattern"));
  const auto literal = switch_parameter(request, "literal", false);
  const auto ignore_case = switch_parameter(request, "ignore_case", false);
  const auto count = switch_parameter(request, "count", false);
  const auto numbers = switch_parameter(request, "numbers", false);
  for (const auto* const one : {&literal, &ignore_case, &count, &numbers}) {
    if (!*one) return std::unexpected(one->error());
  }
  const auto since = time_parameter(request, "since");
  const auto until = time_parameter(request, "until");
  const auto max = number_parameter(request, "max");
  if (!since) return std::unexpected(since.error());
  if (!until) return std::unexpected(until.error());
  if (!max) return std::unexpected(max.error());
  question.pattern = {.text = std::string(*pattern),
                      .kind = *literal ? LinePattern::Kind::literal : LinePattern::Kind::expression,
                      .ignores_case = *ignore_case};
  if (const auto matcher = LineMatcher::create(question.pattern); !matcher) {
    return std::unexpected(invalid_value(
        "found '" + shown(*pattern) + "', which is not a regular expression: " + matcher.error() +
            "; search for the text itself with literal",
        "pattern"));
  }
  if (*count) question.gives = LogQuestion::Gives::counts;
  question.counts_lines = *numbers;
  question.since = *since;
  question.until = *until;
  question.lines_max = *max;
  for (const auto& [name, value] : request.query) {
    if (name == "file") question.files.push_back(value);
  }
  return question;
}

/// Asks the members, and passes on what they send as a stream of events.
void ask_members(const ApiContext& context, const Query& query, const Responder& responder) {
  const auto news = std::make_shared<LogNews>();
  // What cannot be asked is refused as ever; the stream begins with the first word.
  const auto is_begun = std::make_shared<bool>(false);
  const auto begin = [news, is_begun, responder] {
    if (!std::exchange(*is_begun, true)) responder.stream(std::make_unique<LogSource>(news));
  };
  QueryHooks hooks;
  hooks.on_answer = [news, begin, wake = context.wake_streams](const QueryAnswer& answer) {
    begin();
    if (answer.state == AnswerState::heard) return;
    news->add({.answer = answer});
    wake();
  };
  hooks.on_part = [news, wake = context.wake_streams](const std::string& member,
                                                      const std::string& text, const auto& next) {
    news->add({.answer = {.member = member, .state = AnswerState::heard, .text = text},
               .is_part = true,
               .next = next});
    wake();
  };
  hooks.done = [=, wake = context.wake_streams](const std::expected<std::size_t, Error>& asked) {
    if (!asked && !*is_begun) return responder.respond(failure_response(asked.error()));
    news->end(asked);
    begin();
    wake();
  };
  hooks.is_wanted = [news] { return news->has_reader(); };
  context.agent.query(query, std::move(hooks));
}

struct LogTask {
  std::string_view query;
  std::string payload;
  /// How long the members will take at least.
  Duration time_needed{};
};

void answer(const ApiContext& context, const Request& request, LogTask task,
            const Responder& responder) {
  auto query = query_for(request, std::string(task.query), std::move(task.payload));
  if (!query) return responder.respond(http::error_response(query.error()));
  if (!request.parameter("timeout")) query->timeout = search_time_default;
  if (query->timeout < task.time_needed) {
    return responder.respond(http::error_response(
        invalid_value("found " + duration_text(query->timeout) +
                          "; allowed: more than the time that the size takes at this rate, " +
                          duration_text(task.time_needed) + ", and at most 1h",
                      "timeout")));
  }
  ask_members(context, *query, responder);
}

void search_logs_of_members(const ApiContext& context, const Request& request,
                            const Responder& responder) {
  const auto question = question_in(request);
  if (!question) return responder.respond(http::error_response(question.error()));
  answer(context, request, {.query = log_search_query, .payload = to_payload(*question)},
         responder);
}

void generate_logs_of_members(const ApiContext& context, const Request& request,
                              const Responder& responder) {
  const auto order = parse_log_order(request.body);
  if (!order) {
    return responder.respond(http::error_response(invalid_value(order.error())));
  }
  const std::uint64_t rate = order->bytes_per_second;
  const std::chrono::seconds time(rate == 0 ? 0 : order->recipe.bytes / rate);
  answer(context, request,
         {.query = log_generate_query, .payload = to_payload(*order), .time_needed = time},
         responder);
}

}  // namespace

void add_log_routes(http::Router& router, const ApiContext& context) {
  router.add({.method = "GET",
              .pattern = "/v1/logs/search",
              .handler =
                  [context](const Request& request, const PathValues&, const Responder& responder) {
                    search_logs_of_members(context, request, responder);
                  },
              .right = http::Right::operate,  // logs hold secrets
              .parameters = {"pattern", "literal", "ignore_case", "count", "numbers", "max",
                             "since", "until", "file", "member", "tag", "service", "timeout"},
              .repeatable = {"file", "member", "tag"}});
  router.add({.method = "POST",
              .pattern = "/v1/logs/generate",
              .handler =
                  [context](const Request& request, const PathValues&, const Responder& responder) {
                    generate_logs_of_members(context, request, responder);
                  },
              .right = http::Right::operate,
              .parameters = {"member", "tag", "service", "timeout"},
              .repeatable = {"member", "tag"}});
}

}  // namespace rollcall::agent

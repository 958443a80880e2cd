// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>
#include <atomic>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "client/api/types/queries.hpp"
#include "daemon/agent/api/events/query_news.hpp"
#include "daemon/agent/api/routing/routes.hpp"
#include "system/http/event_stream.hpp"

/// Questions to the programs on several members.
namespace rollcall::agent {
namespace {

using AskedCount = std::expected<std::size_t, Error>;

/// All answers as one: made on another thread, and taken by the server's.
struct WholeAnswer {
  std::vector<QueryAnswer> answers;  // the agent's, until the query has ended
  http::Response response;           // the server's, once it is ready
  std::atomic<bool> is_ready = false;
};

http::Response query_result(const std::string& name, const AskedCount& asked,
                            std::vector<QueryAnswer> answers) {
  if (!asked) return failure_response(asked.error());
  std::ranges::sort(answers, {}, &QueryAnswer::member);
  const auto answered = std::ranges::count(answers, AnswerState::answered, &QueryAnswer::state);
  return json_answer(api::QueryResult{.query = name,
                                      .asked = *asked,
                                      .answered = static_cast<std::uint64_t>(answered),
                                      .answers = std::move(answers)});
}

void answer_whole(const Call& call, const Query& query) {
  const auto whole = std::make_shared<WholeAnswer>();
  // Gone with the client: then the query ends.
  const auto reader = std::make_shared<bool>();
  QueryHooks hooks;
  hooks.is_wanted = [wanted = std::weak_ptr(reader)] { return !wanted.expired(); };
  hooks.on_answer = [whole](const QueryAnswer& answer) {
    if (answer.state != AnswerState::heard) whole->answers.push_back(answer);
  };
  hooks.done = [whole, name = query.name, later = call.context.run_later,
                wake = call.context.wake_streams](const AskedCount& asked) {
    // All answers together may take long to write.
    later([=] {
      whole->response = query_result(name, asked, std::move(whole->answers));
      whole->is_ready = true;
      wake();
    });
  };
  call.context.agent.query(query, std::move(hooks));
  const auto look = [whole, reader](http::LateAnswer::Time time) -> std::optional<http::Response> {
    if (whole->is_ready) return whole->response;
    if (time == http::LateAnswer::Time::left) return std::nullopt;
    return http::error_response(
        {.status = 504, .code = "timeout", .message = "the query did not end in time"});
  };
  constexpr std::chrono::seconds writing_time_max{30};
  call.responder.wait(
      {.answer = http::late_answer(look),
       .until = std::chrono::steady_clock::now() + query.timeout + writing_time_max});
}

/// An event for each word of each member.
void write_answer(std::string& out, const QueryNews::Item& item) {
  http::append_frame(out,
                     {.event = api::query_answer_event.name, .data = api::to_json(item.answer)});
}

void post_query(Call& call) {
  const Query query = query_for(call, call.path.front(), call.request.body);
  if (!query.service.empty()) {
    call.deny_if(
        call.token->scope.objection(http::Access::reads, NameKind::service, query.service));
  }
  const bool follows = call.flag("follow");
  if (call.is_refused) return;
  if (follows) return stream_answers(call, query, write_answer, AnswerParts::joined);
  answer_whole(call, query);
}

}  // namespace

Query query_for(Call& call, std::string_view name, std::string payload) {
  Query query{.name = std::string(name), .payload = std::move(payload)};
  query.members = call.all("member");
  query.service = call.request.parameter("service").value_or("");
  for (const auto& [key, value] : call.tags()) query.tags[key] = value;
  if (const auto text = call.request.parameter("timeout")) {
    const auto timeout = parse_duration(*text);
    if (!timeout) call.refuse_value("timeout", *text, "100ms to 1h, written as 500ms, 30s or 10m");
    query.timeout = timeout.value_or(Duration::zero());
  }
  return query;
}

void add_query_routes(Routes& routes) {
  routes.add(api::send_query, {Right::write, About::query, Work::other, Audited::routine},
             post_query,
             {.parameters = {"member", "tag", "service", "timeout", "follow"},
              .repeatable = {"member", "tag"},
              .streams = true});
}

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>
#include <expected>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "agent/api/call.hpp"
#include "api/types/queries.hpp"
#include "base/text.hpp"
#include "http/event_stream.hpp"

/// Questions to the programs on several members.
namespace rollcall::agent {
namespace {

using http::StreamState;

using AskedCount = std::expected<std::size_t, Error>;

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

namespace {

/// What has been told of one query: written by the agent, read by the server.
class News {
 public:
  void add(const QueryAnswer& answer) {
    const std::lock_guard lock(mutex_);
    answers_.push_back(answer);
  }
  void end(const AskedCount& asked) {
    const std::lock_guard lock(mutex_);
    asked_ = asked;
  }
  /// The reader has gone.
  void leave() {
    const std::lock_guard lock(mutex_);
    has_reader_ = false;
  }
  [[nodiscard]] bool has_reader() const {
    const std::lock_guard lock(mutex_);
    return has_reader_;
  }
  /// All answers as one; read by the server once that is there.
  void set_whole(http::Response response) {
    const std::lock_guard lock(mutex_);
    whole_ = std::move(response);
  }
  std::optional<http::Response> take_whole() {
    const std::lock_guard lock(mutex_);
    return std::exchange(whole_, std::nullopt);
  }
  /// What has come since, and the end if there is nothing more to come.
  std::pair<std::vector<QueryAnswer>, std::optional<AskedCount>> take() {
    const std::lock_guard lock(mutex_);
    return {std::exchange(answers_, {}), asked_};
  }

 private:
  mutable std::mutex mutex_;
  bool has_reader_ = true;
  std::vector<QueryAnswer> answers_;
  std::optional<AskedCount> asked_;
  std::optional<http::Response> whole_;
};

/// Gone with its client: then the query ends.
class WholeAnswer final : public http::LateAnswer {
 public:
  explicit WholeAnswer(std::shared_ptr<News> news) : news_(std::move(news)) {}
  ~WholeAnswer() override { news_->leave(); }

  std::optional<http::Response> look(Time time) override {
    auto whole = news_->take_whole();
    if (whole || time == Time::left) return whole;
    return http::error_response(
        {.status = 504, .code = "timeout", .message = "the query did not end in time"});
  }

 private:
  std::shared_ptr<News> news_;
};

http::Response whole_answer(const std::string& name, News& news) {
  auto [answers, asked] = news.take();
  if (!*asked) return failure_response(asked->error());
  std::erase_if(answers, [](const auto& one) { return one.state == AnswerState::heard; });
  std::ranges::sort(answers, {}, &QueryAnswer::member);
  const auto answered = std::ranges::count(answers, AnswerState::answered, &QueryAnswer::state);
  return json_answer(api::QueryResult{.query = name,
                                      .asked = **asked,
                                      .answered = static_cast<std::uint64_t>(answered),
                                      .answers = std::move(answers)});
}

/// An event for each word of each member, and one at the end.
class AnswerEvents final : public http::StreamSource {
 public:
  explicit AnswerEvents(std::shared_ptr<News> news) : news_(std::move(news)) {}
  ~AnswerEvents() override { news_->leave(); }

  StreamState fill(std::string& out, std::size_t /*bytes*/) override {
    const auto [answers, asked] = news_->take();
    for (const QueryAnswer& one : answers) {
      http::append_frame(out, {.event = "answer", .id = {}, .data = api::to_json(one)});
      if (one.state == AnswerState::answered) ++answered_;
    }
    if (!asked) return StreamState::waiting;
    const api::QueryEnd end{asked->value_or(0), answered_, *asked ? "" : asked->error().message};
    http::append_frame(out, {.event = "end", .id = {}, .data = api::to_json(end)});
    return StreamState::ended;
  }

 private:
  std::shared_ptr<News> news_;
  std::size_t answered_ = 0;
};

void post_query(Call& call) {
  const ApiContext& context = call.context;
  const http::Responder& responder = call.responder;
  const std::string& name = call.path.front();
  const Query query = query_for(call, name, call.request.body);
  const bool follows = call.flag("follow");
  if (call.is_refused) return;
  const auto news = std::make_shared<News>();
  const auto is_wanted = [news] { return news->has_reader(); };
  if (!follows) {
    const auto done = [=, later = context.run_later,
                       wake = context.wake_streams](const AskedCount& asked) {
      news->end(asked);
      // All answers together may take long to write.
      later([=] {
        news->set_whole(whole_answer(name, *news));
        wake();
      });
    };
    context.agent.query(query, {.on_answer = [news](const auto& answer) { news->add(answer); },
                                .done = done,
                                .is_wanted = is_wanted});
    constexpr std::chrono::seconds writing_time_max{30};
    return responder.wait(
        {.answer = std::make_unique<WholeAnswer>(news),
         .until = std::chrono::steady_clock::now() + query.timeout + writing_time_max});
  }
  const auto add = [news, wake = context.wake_streams](const auto& answer) {
    news->add(answer);
    wake();
  };
  // What cannot be asked is refused as ever; the stream begins with the first word.
  const auto is_begun = std::make_shared<bool>(false);
  const auto begin = [news, is_begun, responder] {
    if (!std::exchange(*is_begun, true)) responder.stream(std::make_unique<AnswerEvents>(news));
  };
  context.agent.query(query, {.on_answer =
                                  [add, begin](const QueryAnswer& answer) {
                                    begin();
                                    add(answer);
                                  },
                              .done =
                                  [=, wake = context.wake_streams](const AskedCount& asked) {
                                    if (!asked && !*is_begun) {
                                      return responder.respond(failure_response(asked.error()));
                                    }
                                    news->end(asked);
                                    begin();
                                    wake();
                                  },
                              .is_wanted = is_wanted});
}

}  // namespace

void add_query_routes(Routes& routes) {
  routes.add(api::send_query, post_query,
             {.right = http::Right::write,
              .parameters = {"member", "tag", "service", "timeout", "follow"},
              .repeatable = {"member", "tag"}});
}

}  // namespace rollcall::agent

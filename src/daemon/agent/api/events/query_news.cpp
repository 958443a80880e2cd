// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/events/query_news.hpp"

#include <memory>
#include <utility>

#include "client/api/stream_events.hpp"
#include "client/api/types/queries.hpp"
#include "system/http/event_stream.hpp"

namespace rollcall::agent {
namespace {

class NewsSource final : public http::StreamSource {
 public:
  NewsSource(std::shared_ptr<QueryNews> news, WriteItem write)
      : news_(std::move(news)),
        write_(write) {}
  ~NewsSource() override { news_->leave(); }

  http::StreamState fill(std::string& out, std::size_t bytes) override {
    while (out.size() < bytes) {
      const auto item = news_->take();
      if (!item) break;
      if (item->answer.state == AnswerState::answered) ++answered_;
      write_(out, *item);
      if (item->next) item->next();
    }
    const auto asked = news_->final_word();
    if (!asked) return out.size() < bytes ? http::StreamState::waiting : http::StreamState::more;
    const api::QueryEnd end{asked->value_or(0), answered_, *asked ? "" : asked->error().message};
    http::append_frame(out, {.event = api::end_event.name, .data = api::to_json(end)});
    return http::StreamState::ended;
  }

 private:
  std::shared_ptr<QueryNews> news_;
  WriteItem write_;
  std::size_t answered_ = 0;
};

}  // namespace

void QueryNews::add(Item item) {
  std::function<void()> next;
  {
    const std::lock_guard lock(mutex_);
    if (items_.size() < ahead_max || !has_reader_) next = std::exchange(item.next, {});
    if (has_reader_) items_.push_back(std::move(item));
  }
  if (next) next();
}

void QueryNews::end(std::expected<std::size_t, Error> asked) {
  const std::lock_guard lock(mutex_);
  asked_ = std::move(asked);
}

std::optional<QueryNews::Item> QueryNews::take() {
  const std::lock_guard lock(mutex_);
  if (items_.empty()) return std::nullopt;
  Item item = std::move(items_.front());
  items_.pop_front();
  return item;
}

std::optional<std::expected<std::size_t, Error>> QueryNews::final_word() const {
  const std::lock_guard lock(mutex_);
  return items_.empty() ? asked_ : std::nullopt;
}

bool QueryNews::has_reader() const {
  const std::lock_guard lock(mutex_);
  return has_reader_;
}

void QueryNews::leave() {
  std::deque<Item> left;
  {
    const std::lock_guard lock(mutex_);
    has_reader_ = false;
    left = std::exchange(items_, {});
  }
  for (const Item& item : left) {
    if (item.next) item.next();
  }
}

void stream_answers(const Call& call, const Query& query, WriteItem write, AnswerParts parts) {
  const auto news = std::make_shared<QueryNews>();
  const auto& wake = call.context.wake_streams;
  // What cannot be asked is refused as ever; the stream begins with the first word.
  const auto is_begun = std::make_shared<bool>(false);
  const auto begin = [news, is_begun, write, responder = call.responder] {
    if (!std::exchange(*is_begun, true)) {
      responder.stream(std::make_unique<NewsSource>(news, write));
    }
  };
  QueryHooks hooks;
  hooks.on_answer = [news, begin, wake, parts](const QueryAnswer& answer) {
    begin();
    // Where parts are streamed, that a member has heard makes no event.
    if (parts == AnswerParts::streamed && answer.state == AnswerState::heard) return;
    news->add({.answer = answer});
    wake();
  };
  if (parts == AnswerParts::streamed) {
    hooks.on_part = [news, wake](const std::string& member, const std::string& text,
                                 const auto& next) {
      news->add({.answer = {.member = member, .state = AnswerState::heard, .text = text},
                 .is_part = true,
                 .next = next});
      wake();
    };
  }
  hooks.done = [=, responder = call.responder](const std::expected<std::size_t, Error>& asked) {
    if (!asked && !*is_begun) return responder.respond(failure_response(asked.error()));
    news->end(asked);
    begin();
    wake();
  };
  hooks.is_wanted = [news] { return news->has_reader(); };
  call.context.agent.query(query, std::move(hooks));
}

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/logs/log_news.hpp"

#include <utility>

#include <nlohmann/json.hpp>

#include "agent/logs/whole_json.hpp"
#include "api/types/queries.hpp"

namespace rollcall::agent {
namespace {

using Json = nlohmann::ordered_json;

/// What a member sent, if it is an object: it becomes a part of the answer as it is.
bool is_object(const std::string& text) {
  return text.size() > 2 && text.starts_with('{') && Json::accept(text);
}

/// {"member":"db1","lines":[…]}
std::string with_member(const std::string& member, const std::string& part) {
  return "{\"member\":" + whole_json(member) + "," + part.substr(1);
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

}  // namespace

void LogNews::add(Item item) {
  std::function<void()> next;
  {
    const std::lock_guard lock(mutex_);
    if (items_.size() < ahead_max || !has_reader_) next = std::exchange(item.next, {});
    if (has_reader_) items_.push_back(std::move(item));
  }
  if (next) next();
}

void LogNews::end(std::expected<std::size_t, Error> asked) {
  const std::lock_guard lock(mutex_);
  asked_ = std::move(asked);
}

std::optional<LogNews::Item> LogNews::take() {
  const std::lock_guard lock(mutex_);
  if (items_.empty()) return std::nullopt;
  Item item = std::move(items_.front());
  items_.pop_front();
  return item;
}

std::optional<std::expected<std::size_t, Error>> LogNews::final_word() const {
  const std::lock_guard lock(mutex_);
  return items_.empty() ? asked_ : std::nullopt;
}

bool LogNews::has_reader() const {
  const std::lock_guard lock(mutex_);
  return has_reader_;
}

void LogNews::leave() {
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

http::StreamState LogSource::fill(std::string& out, std::size_t bytes) {
  while (out.size() < bytes) {
    const auto item = news_->take();
    if (!item) break;
    const QueryAnswer& answer = item->answer;
    if (!item->is_part) {
      if (answer.state == AnswerState::answered) ++answered_;
      http::append_frame(out, {.event = "answer", .id = {}, .data = answer_text(answer)});
      continue;
    }
    if (is_object(answer.text)) {
      http::append_frame(
          out, {.event = "found", .id = {}, .data = with_member(answer.member, answer.text)});
    }
    if (item->next) item->next();
  }
  const auto asked = news_->final_word();
  if (!asked) return out.size() < bytes ? http::StreamState::waiting : http::StreamState::more;
  const api::QueryEnd end{asked->value_or(0), answered_, *asked ? "" : asked->error().message};
  http::append_frame(out, {.event = "end", .id = {}, .data = api::to_json(end)});
  return http::StreamState::ended;
}

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/services/service_watch.hpp"

#include <utility>

#include "client/api/stream_events.hpp"
#include "daemon/agent/api/api.hpp"
#include "embedded/runtime/embedding/cut_off.hpp"

namespace rollcall::agent {
namespace {

std::string key_of(const std::string& name, const ServiceFilter& filter) {
  std::string key = name + (filter.wants_passing ? "\n1" : "\n0") +
                    (filter.wants_critical ? "1" : "0") + "\n" + filter.near;
  for (const std::string& tag : filter.tags) key += "\n" + tag;
  return key;
}

}  // namespace

/// One look-up, done again when the service has changed.
class ServiceDirectory::Answer {
 public:
  Answer(ServiceDirectory& directory, std::string name, ServiceFilter filter)
      : directory_(directory),
        name_(std::move(name)),
        filter_(std::move(filter)) {}

  /// False: nothing can be said yet.
  bool update() {
    if (!directory_.is_complete()) return false;
    const discovery::Catalog& catalog = directory_.now();
    const std::uint64_t index = catalog.index_of(name_);
    if (seen_ == index && !is_empty_) return true;
    if (seen_ == index) return !directory_.doubt_about_none();
    const api::Instances found = look_up(catalog, name_, filter_);
    if (found.instances.empty() && directory_.doubt_about_none()) return false;
    seen_ = index;
    is_empty_ = found.instances.empty();
    // What the filter keeps out is no change, nor is a round trip that took longer.
    std::vector<api::Instance> shown = found.instances;
    for (api::Instance& instance : shown) instance.rtt_ms.reset();
    std::string instances = api::to_json(shown);
    if (index_ != 0 && instances == instances_) return true;
    instances_ = std::move(instances);
    index_ = index;
    text_ = api::to_json(found);
    return true;
  }

  [[nodiscard]] std::uint64_t index() const { return index_; }
  [[nodiscard]] std::uint64_t seen() const { return seen_; }
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  ServiceDirectory& directory_;
  std::string name_;
  ServiceFilter filter_;
  std::uint64_t seen_ = 0;   // the service's last change
  std::uint64_t index_ = 0;  // the last one that changed the answer
  bool is_empty_ = false;
  std::string instances_;
  std::string text_;
};

class ServiceDirectory::Source final : public http::StreamSource {
 public:
  Source(std::shared_ptr<Answer> answer, std::optional<std::uint64_t> since)
      : answer_(std::move(answer)),
        told_(since.value_or(0)) {}

  http::StreamState fill(std::string& out, std::size_t) override {
    if (!answer_->update()) return http::StreamState::waiting;
    // At first, nothing is new where the service itself has not changed since.
    const bool is_known = answer_->index() == told_ || (is_first_ && answer_->seen() == told_);
    if (std::exchange(is_first_, false) && is_known) {
      http::append_comment(out, "nothing has changed since " + std::to_string(told_));
    }
    if (!is_known) {
      const std::string id = std::to_string(answer_->index());
      http::append_frame(out,
                         {.event = api::service_event.name, .id = id, .data = answer_->text()});
    }
    told_ = answer_->index();
    return http::StreamState::waiting;
  }

 private:
  std::shared_ptr<Answer> answer_;
  std::uint64_t told_;
  bool is_first_ = true;
};

std::optional<Error> ServiceDirectory::doubt_about_none() const {
  return runtime::cut_off_error(catalog_.members(), agent_.groups());
}

void ServiceDirectory::answer(const http::Responder& responder, MakeResponse make) {
  auto look =
      [this, make = std::move(make)](http::LateAnswer::Time time) -> std::optional<http::Response> {
    if (is_complete()) {
      Answered made = make(now());
      if (made) return *std::move(made);
      const bool may_wait =
          time == http::LateAnswer::Time::left && made.error().code == ErrorCode::not_ready;
      return may_wait ? std::nullopt : std::optional(failure_response(made.error()));
    }
    if (time == http::LateAnswer::Time::left) return std::nullopt;
    return http::error_response(
        {.status = 503,
         .code = "not-ready",
         .message = "this agent does not know the services of others, "
                    "because it is not in its cluster, or has just joined and waits for "
                    "a member's services (its log says whose); if it is meant to be alone, run "
                    "'rollcall join --cancel'"});
  };
  if (auto at_once = look(http::LateAnswer::Time::left)) {
    return responder.respond(*std::move(at_once));
  }
  responder.wait({.answer = http::late_answer(std::move(look)),
                  .until = std::chrono::steady_clock::now() + patience});
}

std::unique_ptr<http::StreamSource> ServiceDirectory::watch(const std::string& name,
                                                            ServiceFilter filter,
                                                            std::optional<std::uint64_t> since) {
  const std::string key = key_of(name, filter);
  auto answer = answers_.find(key);
  if (!answer) {
    answer = std::make_shared<Answer>(*this, name, std::move(filter));
    answers_.set(key, answer);
  }
  return std::make_unique<Source>(std::move(answer), since);
}

}  // namespace rollcall::agent

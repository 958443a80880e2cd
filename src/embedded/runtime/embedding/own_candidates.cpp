// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include "base/schema/errors.hpp"
#include "client/lease/scheduler.hpp"
#include "embedded/runtime/embedding/groups_impl.hpp"
#include "embedded/runtime/embedding/lease_service.hpp"
#include "system/io/process/exceptions.hpp"
#include "system/io/process/forks.hpp"

namespace rollcall {
namespace {

/// Runs the candidates of a member in this process.
class OwnCandidates final : public lease::Backend {
 public:
  explicit OwnCandidates(std::shared_ptr<runtime::AgreementLoop> agreement)
      : groups_(std::move(agreement), [] { return false; }) {}
  ~OwnCandidates() override { loop_->stop(); }

  static std::shared_ptr<lease::Scheduler> start(
      std::shared_ptr<runtime::AgreementLoop> agreement) {
    const auto self = io::owned_by_this_process(new OwnCandidates(std::move(agreement)));
    return {self, &self->scheduler_};
  }

  void send(lease::Lane, lease::Batch batch, lease::OnAnswers done) override {
    // A restart of this process says nothing about its children.
    if (lease::Tether::of_this_process().may_be_outlived()) {
      for (lease::Call& call : batch.calls) call.wants_witness = false;
    }
    runtime::serve_leases(groups_, batch, {.is_self = true},
                          [weak = std::weak_ptr(loop_), done](lease::Answers answers) {
                            const auto loop = weak.lock();
                            if (loop) loop->post(std::bind_front(done, std::move(answers)));
                          });
  }

  Subscription follow(const std::string& group, const std::string& id, OnNews on_news) override {
    return groups_.on_position(group, id, [this, on_news](const election::Position& news) {
      loop_->post([on_news, news] { on_news(news); });
    });
  }

  [[nodiscard]] std::size_t calls_max() const override { return 256; }

 private:
  runtime::GroupsImpl groups_;
  std::shared_ptr<io::EventLoop> loop_ = std::make_shared<io::EventLoop>("rollcall-lead");
  io::CallbackPool pool_{*loop_};
  lease::Scheduler scheduler_{*loop_, pool_, *this};
};

}  // namespace

std::expected<std::shared_ptr<lease::Scheduler>, Error> runtime::GroupsImpl::scheduler() {
  if (fork_.is_inherited()) return std::unexpected(forked_error());
  const std::scoped_lock lock(scheduler_mutex_);
  if (!scheduler_) scheduler_ = OwnCandidates::start(loop_);
  return scheduler_;
}

std::expected<Candidate, Error> Candidate::create(Groups& groups, const CandidateOptions& options,
                                                  OnChange on_change) {
  return io::or_error([&]() -> std::expected<Candidate, Error> {
    auto* const member = dynamic_cast<runtime::GroupsImpl*>(&groups);
    if (member == nullptr) {
      return std::unexpected(invalid_option("groups", "allowed: the result of Agent::groups()"));
    }
    const auto scheduler = member->scheduler();
    if (!scheduler) return std::unexpected(scheduler.error());
    return lease::Scheduler::stand(*scheduler, options, std::move(on_change));
  });
}

}  // namespace rollcall

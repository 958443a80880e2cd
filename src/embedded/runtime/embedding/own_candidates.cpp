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
  /// `owner` keeps `groups` alive, or is null if the program does that.
  OwnCandidates(Groups& groups, std::unique_ptr<Groups> owner)
      : owner_(std::move(owner)),
        groups_(groups) {}
  ~OwnCandidates() override { loop_->stop(); }

  static std::shared_ptr<lease::Scheduler> start(Groups& groups, std::unique_ptr<Groups> owner) {
    const auto self = io::owned_by_this_process(new OwnCandidates(groups, std::move(owner)));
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
    return runtime::follow_position(groups_, group, id,
                                    [this, on_news](const election::Position& news) {
                                      loop_->post([on_news, news] { on_news(news); });
                                    });
  }

  [[nodiscard]] std::size_t calls_max() const override { return 256; }

 private:
  std::unique_ptr<Groups> owner_;
  Groups& groups_;
  std::shared_ptr<io::EventLoop> loop_ = std::make_shared<io::EventLoop>("rollcall-lead");
  io::CallbackPool pool_{*loop_};
  lease::Scheduler scheduler_{*loop_, pool_, *this};
};

}  // namespace

std::expected<std::shared_ptr<lease::Scheduler>, Error> runtime::GroupsImpl::scheduler() {
  if (fork_.is_inherited()) return std::unexpected(forked_error());
  const std::scoped_lock lock(scheduler_mutex_);
  if (scheduler_) return scheduler_;
  auto owner = std::make_unique<GroupsImpl>(loop_, [] { return false; });
  Groups& groups = *owner;
  return scheduler_ = OwnCandidates::start(groups, std::move(owner));
}

std::expected<Candidate, Error> Candidate::create(Groups& groups, const CandidateOptions& options,
                                                  OnChange on_change) {
  return io::or_error([&]() -> std::expected<Candidate, Error> {
    auto* const member = dynamic_cast<runtime::GroupsImpl*>(&groups);
    const auto scheduler = member ? member->scheduler() : OwnCandidates::start(groups, nullptr);
    if (!scheduler) return std::unexpected(scheduler.error());
    return lease::Scheduler::stand(*scheduler, options, std::move(on_change));
  });
}

}  // namespace rollcall

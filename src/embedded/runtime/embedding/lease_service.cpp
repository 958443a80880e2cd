// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/lease_service.hpp"

#include <algorithm>
#include <atomic>
#include <utility>

#include "embedded/runtime/embedding/groups_requests.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::runtime {
namespace {

void serve_lease(const MemberGroups& groups, const lease::Call& call,
                 const lease_server::Caller& caller, Duration timeout,
                 Groups::Callback<election::Position> done) {
  auto served = lease_server::ServedCall::of(call, caller, groups.shared_loop()->self());
  if (!served) return done(std::unexpected(std::move(served).error()));
  const Priority rank = served->is_urgent() ? Priority::urgent : Priority::ordinary;
  auto work = [served = *std::move(served), timeout](AgreementLoop& loop, auto answer) mutable {
    std::move(served).serve(loop, timeout, std::move(answer));
  };
  run(groups.shared_loop(), std::move(done), std::move(work), rank);
}

using OnHoldAnswer = std::function<void(election::HoldAnswer)>;

/// Threads: one step at a time. Only a step that the loop has refused ends on another thread.
struct ServedHold : std::enable_shared_from_this<ServedHold> {
  ServedHold(const MemberGroups& its_groups, lease_server::HoldCall its_call)
      : groups(its_groups),
        loop(*its_groups.shared_loop()),
        call(std::move(its_call)) {}

  void start() {
    const bool must_disarm = call.gives_up_something() && !caller->bell.expired();
    if (!call.may_join() && !must_disarm) return take(call.start(nullptr));
    const auto begin = [self = shared_from_this()](const std::expected<void, Error>& begun) {
      if (!begun) return self->done(std::unexpected(begun.error()));
      // Its own release is no news to the client.
      if (const auto bell = self->caller->bell.lock()) bell->disarm(self->call.name());
      self->take(self->call.start(self->copy()));
    };
    const auto confirm = [](AgreementLoop&, const auto& answer) {
      answer(std::expected<void, Error>());
    };
    run(groups.shared_loop(), Groups::Callback<void>(begin), confirm,
        call.may_join() ? Priority::ordinary : Priority::urgent);
  }

  void take(lease_server::HoldCall::Step step) {
    const auto* const next = std::get_if<election::Call>(&step);
    if (next == nullptr) return finish(std::get<election::HoldAnswer>(std::move(step)));
    const Duration left = std::max(until - io::current_instant(), Duration::zero());
    serve_lease(groups, *next, caller->caller, left,
                [self = shared_from_this()](const election::Answer& answer) {
                  if (!answer && answer.error().code == ErrorCode::closed) {
                    return self->done(std::unexpected(answer.error()));
                  }
                  self->take(self->call.on_answer(answer, self->copy()));
                });
  }

  void finish(election::HoldAnswer answer) {
    auto* const holding = answer ? std::get_if<election::Holding>(&*answer) : nullptr;
    if (holding != nullptr && is_in_loop()) {
      if (process && loop.watch_process(call.name(), *process)) holding->is_watched = true;
      if (const auto bell = caller->bell.lock()) bell->arm(loop, call.name());
    }
    done(std::move(answer));
  }

  [[nodiscard]] bool is_in_loop() const { return loop.is_current() && !loop.is_stopped(); }
  [[nodiscard]] const registry::Registry* copy() const {
    return is_in_loop() ? loop.readable_registry() : nullptr;
  }

  const MemberGroups& groups;
  AgreementLoop& loop;
  lease_server::HoldCall call;
  std::optional<member::ProcessName> process;
  std::shared_ptr<const HoldCaller> caller;
  Instant until{};
  OnHoldAnswer done;
};

}  // namespace

void serve_leases(const MemberGroups& groups, const lease::Batch& batch,
                  const lease_server::Caller& caller, lease::OnAnswers done) {
  struct Gathering {
    lease::Answers answers;
    std::atomic<std::size_t> missing;
    lease::OnAnswers done;
    lease_server::ListedShards shards = {};
  };
  const std::size_t count = batch.calls.size();
  if (count == 0) return done({});
  const auto all = std::make_shared<Gathering>(lease::Answers(count), count, std::move(done));
  for (std::size_t i = 0; i < count; ++i) {
    const std::uint64_t worker =
        hash_bytes(batch.calls[i].member.id, hash_bytes(batch.calls[i].group));
    serve_lease(groups, batch.calls[i], caller, batch.timeout,
                [all, i, worker](election::Answer answer) {
                  all->answers[i] = all->shards.pass(worker, std::move(answer));
                  if (--all->missing == 0) all->done(std::move(all->answers));
                });
  }
}

void serve_hold(const MemberGroups& groups, lease_server::HoldCall call,
                std::optional<member::ProcessName> process,
                std::shared_ptr<const HoldCaller> caller, OnHoldAnswer done) {
  const auto served = std::make_shared<ServedHold>(groups, std::move(call));
  served->process = std::move(process);
  served->until = io::current_instant() + caller->timeout;
  served->caller = std::move(caller);
  served->done = std::move(done);
  served->start();
}

void add_witness(const MemberGroups& groups, const lease_server::WitnessedRequest& request,
                 std::shared_ptr<std::vector<io::UniqueFd>> descriptors,
                 Groups::Callback<void> done) {
  const auto add = [request, sent = std::move(descriptors)](AgreementLoop& loop,
                                                            const auto& answer) {
    answer(loop.witness().tethers().add(request, std::move(*sent)));
  };
  run(groups.shared_loop(), std::move(done), add, Priority::urgent);
}

}  // namespace rollcall::runtime

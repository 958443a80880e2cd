// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/hold_service.hpp"

#include <algorithm>
#include <utility>

#include "embedded/runtime/embedding/groups_impl.hpp"
#include "embedded/runtime/embedding/groups_requests.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::runtime {
namespace {

using OnHoldAnswer = std::function<void(election::HoldAnswer)>;

/// Threads: one step at a time. Only a step that the loop has refused ends on another thread.
struct ServedHold : std::enable_shared_from_this<ServedHold> {
  ServedHold(GroupsImpl& its_groups, election::HoldCall its_call)
      : groups(its_groups),
        loop(its_groups.loop()),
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
    if (call.may_join()) return run(groups.shared_loop(), Groups::Callback<void>(begin), confirm);
    run<Priority::urgent>(groups.shared_loop(), Groups::Callback<void>(begin), confirm);
  }

  void take(election::HoldCall::Step step) {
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
      if (process && loop.witness().watch(call.name(), *process)) holding->is_watched = true;
      if (const auto bell = caller->bell.lock()) bell->arm(loop, call.name());
    }
    done(std::move(answer));
  }

  [[nodiscard]] bool is_in_loop() const { return loop.is_current() && !loop.is_stopped(); }
  [[nodiscard]] const registry::Registry* copy() const {
    return is_in_loop() ? loop.readable_registry() : nullptr;
  }

  GroupsImpl& groups;
  AgreementLoop& loop;
  election::HoldCall call;
  std::optional<member::ProcessName> process;
  std::shared_ptr<const HoldCaller> caller;
  Instant until{};
  OnHoldAnswer done;
};

}  // namespace

void serve_hold(Groups& groups, election::HoldCall call, std::optional<member::ProcessName> process,
                std::shared_ptr<const HoldCaller> caller, OnHoldAnswer done) {
  auto* const member = dynamic_cast<GroupsImpl*>(&groups);
  if (member == nullptr) {
    return done(std::unexpected(Error{ErrorCode::not_allowed, "this member serves no holds"}));
  }
  const auto served = std::make_shared<ServedHold>(*member, std::move(call));
  served->process = std::move(process);
  served->until = io::current_instant() + caller->timeout;
  served->caller = std::move(caller);
  served->done = std::move(done);
  served->start();
}

}  // namespace rollcall::runtime

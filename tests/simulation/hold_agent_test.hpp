// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "embedded/lease_server/hold_call.hpp"
#include "lease_agent_test.hpp"
#include "log_script_test.hpp"

namespace rollcall::sim::agreement {

/// A simulated member serves one call of a hold, as runtime::serve_hold() does.
class SimulatedHold : public std::enable_shared_from_this<SimulatedHold> {
 public:
  /// Runs inside an input of the member, and not at all if its process ends first.
  using Done = std::function<void(election::HoldAnswer, lease_server::ToldPosition)>;

  SimulatedHold(LogScript& script, std::size_t agent, election::HoldRequest request, Done done)
      : script_(script),
        run_(script.world.run(agent)),
        call_(lease_server::HoldCall::of(std::move(request)).value()),
        done_(std::move(done)) {}

  void serve(Duration timeout) {
    if (!is_connected()) return;
    until_ = script_.world.now() + std::min(timeout, call_.timeout_max());
    take(call_.start(copy()));
  }

 private:
  [[nodiscard]] bool is_connected() const {
    return script_.world.log(run_.member) != nullptr && script_.world.run(run_.member) == run_;
  }
  [[nodiscard]] const registry::Registry* copy() const {
    return readable_copy(*script_.world.log(run_.member));
  }

  void take(lease_server::HoldCall::Step step) {
    auto* const next = std::get_if<election::Call>(&step);
    if (next == nullptr) {
      return done_(std::get<election::HoldAnswer>(std::move(step)), {call_.name(), copy()});
    }
    if (next->request.action == election::Action::release) {
      script_.checkers.on_hold_end(next->group, next->member.id);
    }
    const auto served =
        std::make_shared<LeaseCall>(script_.world, run_.member, std::move(*next),
                                    std::max(until_ - script_.world.now(), Duration::zero()),
                                    [self = shared_from_this()](const election::Answer& answer) {
                                      if (self->is_connected())
                                        self->take(self->call_.on_answer(answer, self->copy()));
                                    });
    script_.world.after({}, [served] { served->serve(); });
  }

  LogScript& script_;
  Run run_;
  lease_server::HoldCall call_;
  Done done_;
  Instant until_{};
};

}  // namespace rollcall::sim::agreement

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>

#include "base/samples.hpp"
#include "lease_agent_test.hpp"
#include "system/http/admission.hpp"

namespace rollcall::sim::agreement {

/// An agent at which a greedy client keeps all connections busy with full batches of one kind. The
/// shipped Admission decides what runs. The server's thread is a model that needs 0.1 µs for a
/// byte, and one call of every eighth greedy batch really goes to the member.
class FloodedAgent {
 public:
  /// A request runs until its last copy is gone. Null if it is refused.
  using Slot = std::shared_ptr<void>;
  using Start = std::function<void(const Slot&)>;
  enum class Order : std::uint8_t { shipped, of_arrival };

  FloodedAgent(WholeCluster& world, std::size_t member, election::Action greed, Order order)
      : world_(world),
        member_(member),
        greed_(greed),
        order_(order) {}

  void offer(election::Action action, std::size_t calls, const Start& start) {
    const std::size_t bytes = calls * call_bytes;
    const http::Demand demand =
        order_ == Order::shipped ? http::Demand{work_of(action), bytes} : http::Demand();
    if (!admission_->enqueue({start, bytes}, demand, world_.now())) start(nullptr);
  }

  void run_for(Duration time) {
    for (std::size_t idle = std::exchange(idle_connections_, 0); idle > 0; --idle) {
      offer(greed_, 256, [this](const Slot& slot) { serve_greedy(slot); });
    }
    while (const auto late = admission_->take_expired(world_.now())) late->id.start(nullptr);
    for (const auto next : {&Queues::next_urgent, &Queues::next_ordinary}) {
      for (Duration used{}; used < time / 2;) {
        const auto one = std::invoke(next, *admission_);
        if (!one) break;
        used += std::chrono::microseconds(20 + (one->id.bytes / 10));
        one->id.start(Slot(
            this, [queues = admission_, demand = one->demand](void*) { queues->finish(demand); }));
      }
    }
  }

 private:
  static constexpr std::size_t call_bytes = 120;

  struct Request {
    Start start;
    std::size_t bytes = 0;
  };
  using Queues = http::Admission<Request>;

  static http::Work work_of(election::Action action) {
    using enum election::Action;
    if (action == join) return http::Work::write;
    return action == renew || action == read ? http::Work::renewal : http::Work::release;
  }

  void serve_greedy(const Slot& slot) {
    ++idle_connections_;
    if (!slot || ++served_ % 8 != 0) return;
    const election::Call call{
        .request = {.action = greed_},
        .group = "greedy",
        .member = {.id = sample::client_id(member_), .ttl = std::chrono::hours(1)}};
    std::make_shared<LeaseCall>(world_, member_, call, std::chrono::seconds(5),
                                [slot](const auto&) {})
        ->serve();
  }

  WholeCluster& world_;
  std::size_t member_;
  election::Action greed_;
  Order order_;
  std::shared_ptr<Queues> admission_ = std::make_shared<Queues>();
  std::size_t idle_connections_ = 2048;
  std::size_t served_ = 0;
};

}  // namespace rollcall::sim::agreement

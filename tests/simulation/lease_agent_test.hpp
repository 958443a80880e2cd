// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "embedded/lease_server/position_news.hpp"
#include "embedded/lease_server/served_call.hpp"
#include "lab/sim/agreement/whole_cluster.hpp"

namespace rollcall::sim::agreement {

inline constexpr std::string_view leased_group = "nightly-backup";

inline const registry::Registry* readable_copy(const LogProcess& log) {
  return log.front().is_open() ? &log.registry() : nullptr;
}

/// One call at a simulated member. The lease server that ships decides, and this is its host.
class LeaseCall final : public std::enable_shared_from_this<LeaseCall>, private lease_server::Host {
 public:
  /// Runs inside an input of the member, and not at all if its process ends first.
  using Done = std::function<void(election::Answer)>;

  LeaseCall(WholeCluster& world, std::size_t agent, election::Call call, Duration timeout,
            Done done)
      : world_(world),
        run_(world.run(agent)),
        call_(std::move(call)),
        timeout_(timeout),
        done_(std::move(done)) {}

  [[nodiscard]] bool is_connected() const {
    return world_.log(run_.member) != nullptr && world_.run(run_.member) == run_;
  }

  void serve() {
    if (!is_connected()) return;
    auto served =
        lease_server::ServedCall::of(call_, {.token_name = "billing"}, world_.name(run_.member));
    if (!served) return done_(std::unexpected(served.error()));
    std::move(*served).serve(*this, timeout_, [self = shared_from_this()](election::Answer answer) {
      self->done_(std::move(answer));
    });
  }

 private:
  void submit(registry::Action action, Duration timeout, Reply<registry::Result> done) override {
    log().submit(std::move(action), timeout, std::move(done));
  }
  void read(Duration timeout, Reply<void> done) override {
    log().read(timeout, [done](const auto& copy) { done(copy.transform([](auto) {})); });
  }
  void heartbeat(registry::MemberName holder, Duration timeout,
                 Reply<registry::Heartbeat> done) override {
    const auto send = [=](LogProcess& here) { here.heartbeat(holder, timeout, done); };
    std::exchange(has_renewed_, true) ? after_this_input(send) : send(log());
  }
  /// LogProcess::heartbeat() attends to the topic itself.
  void catch_up(consensus::Topic, std::function<void()> done) override { done(); }
  void end_lease(const registry::Dismiss& dismiss) override {
    after_this_input([dismiss](LogProcess& here) { here.end_lease(dismiss); });
  }
  void report_lapse(const registry::MemberName& holder) override {
    after_this_input([holder](LogProcess& here) { here.report_lapse(holder); });
  }

  // Simulated clients have no processes.
  bool watch_process(const registry::MemberName&, const member::ProcessName&) override {
    return false;
  }
  bool watch_sender(const registry::MemberName&, const lease_server::WitnessedRequest&) override {
    return false;
  }
  void watch_restart(const registry::MemberName&, bool) override {}

  [[nodiscard]] Instant now() const override { return world_.now(); }
  [[nodiscard]] const registry::Registry& registry() const override { return log().registry(); }
  [[nodiscard]] const registry::Registry* readable_registry() const override {
    return readable_copy(log());
  }
  [[nodiscard]] std::string own_address() const override { return {}; }
  [[nodiscard]] consensus::Reason trouble() const override { return log().published().trouble; }
  [[nodiscard]] std::optional<Error> stale_error() const override { return std::nullopt; }
  [[nodiscard]] bool is_stopped() const override { return false; }

  /// A process takes no input while it answers one.
  void after_this_input(std::function<void(LogProcess&)> input) {
    world_.after({}, [self = shared_from_this(), input = std::move(input)] {
      if (self->is_connected()) input(self->log());
    });
  }
  [[nodiscard]] LogProcess& log() const { return *world_.log(run_.member); }

  WholeCluster& world_;
  Run run_;
  election::Call call_;
  Duration timeout_;
  Done done_;
  bool has_renewed_ = false;
};

}  // namespace rollcall::sim::agreement

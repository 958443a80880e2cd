// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "client_link_test.hpp"
#include "hold_agent_test.hpp"
#include "thin_hold_test.hpp"

namespace rollcall::sim::agreement {

/// Carries the calls of thin holds to their agents as docs/http.md advises: in three kinds of
/// batches, to the next agent after each failure, and with a bell at the present one.
class ThinClient {
 public:
  using Hold = std::shared_ptr<ThinHold>;

  /// The link gives the agents and their faults. Its own choice among them is not used.
  ThinClient(LogScript& script, const ClientLink& link, Duration ttl, std::uint64_t seed)
      : script_(script),
        link_(link),
        timeout_(timeout_for(ttl, static_cast<int>(link.agents.size()))),
        prng_(seed) {}

  void add(Hold hold) { holds_.push_back(std::move(hold)); }
  [[nodiscard]] const std::list<Hold>& holds() const { return holds_; }

  /// Between two calls, it hears and sends nothing.
  void step() {
    holds_.remove_if([](const Hold& hold) { return hold->is_confirmed_ended(); });
    for (const Hold& hold : holds_) hold->on_time(now());
    for (auto& exchange : open_) {
      if (exchange && conclude(*exchange)) exchange.reset();
    }
    ring();
    for (const Lane lane : {Lane::renewals, Lane::releases, Lane::joins}) {
      if (!open_[std::to_underlying(lane)]) send(lane);
    }
  }

 private:
  using Lane = ThinHold::Lane;
  enum class Mishap : std::uint8_t { request_lost, request_late, answer_lost, answer_late, none };

  struct Exchange {
    std::size_t place = 0;
    Run run;
    Instant deadline;
    std::vector<Hold> holds;
    std::vector<election::HoldAnswer> answers = {};
    std::size_t missing = 0;
    Instant answered_at = never;
    FloodedAgent::Slot slot = {};

    void refuse(ErrorCode code, Instant now) {
      answers.assign(holds.size(), std::unexpected(Error{code}));
      answered_at = now;
    }
  };
  struct Armed {
    Run run;
    lease_server::ToldPosition told;
  };

  static Duration timeout_for(Duration ttl, int agents) {
    return std::max<Duration>(std::min<Duration>(ttl, 10s) / std::max(4, 2 * agents), 100ms);
  }
  [[nodiscard]] WholeCluster& world() const { return script_.world; }
  [[nodiscard]] Instant now() const { return world().now(); }
  [[nodiscard]] std::size_t agent_count() const { return link_.agents.size(); }
  [[nodiscard]] std::size_t agent() const { return link_.agents[place_]; }

  void send(Lane lane) {
    std::vector<Hold> due;
    std::ranges::copy_if(holds_, std::back_inserter(due), [&](const Hold& hold) {
      return hold->lane() == lane && hold->due_at() <= now();
    });
    if (due.empty()) return;
    const std::size_t count = due.size();
    const auto exchange = open_[std::to_underlying(lane)] = std::make_shared<Exchange>(
        Exchange{place_, world().run(agent()), now() + timeout_ + timeout_ / 8, std::move(due),
                 std::vector<election::HoldAnswer>(count), count});
    const Mishap mishap = prng_.chance(link_.faults.mishap_chance)
                              ? static_cast<Mishap>(prng_.below(4))
                              : Mishap::none;
    const Duration delay = prng_.between({}, 3 * timeout_);
    const Duration answer_delay = mishap == Mishap::answer_late ? delay / 2 : Duration();
    std::vector<std::shared_ptr<SimulatedHold>> calls;
    for (std::size_t i = 0; i < count; ++i) {
      calls.push_back(call_of(exchange, i, mishap == Mishap::answer_lost ? 1h : answer_delay));
    }
    if (const auto refusal = link_.refusal_by(agent())) return exchange->refuse(*refusal, now());
    if (mishap == Mishap::request_lost) return;
    const auto serve = [calls, timeout = timeout_] {
      for (const auto& call : calls) call->serve(timeout);
    };
    if (!link_.faults.flooded.contains(agent())) {
      return world().after(mishap == Mishap::request_late ? delay : Duration(), serve);
    }
    using enum election::Action;
    link_.faults.flooded.at(agent())->offer(
        std::array{renew, release, join}[std::to_underlying(lane)], count,
        [&cluster = world(), exchange, serve](const FloodedAgent::Slot& slot) {
          exchange->slot = slot;
          slot ? serve() : exchange->refuse(ErrorCode::overloaded, cluster.now());
        });
  }

  std::shared_ptr<SimulatedHold> call_of(const std::shared_ptr<Exchange>& exchange, std::size_t i,
                                         Duration answer_delay) {
    const auto gather = [&cluster = world(), armed = armed_, exchange, i, answer_delay](
                            election::HoldAnswer answer, lease_server::ToldPosition told) {
      if (answer && std::holds_alternative<election::Holding>(*answer)) {
        armed->insert_or_assign(exchange->holds[i]->request().member.id,
                                Armed{exchange->run, std::move(told)});
      }
      exchange->answers[i] = std::move(answer);
      if (--exchange->missing > 0) return;
      exchange->answered_at = cluster.now() + answer_delay;
      exchange->slot.reset();
    };
    return std::make_shared<SimulatedHold>(script_, agent(), exchange->holds[i]->send(now()),
                                           gather);
  }

  /// Returns false while the exchange goes on.
  bool conclude(const Exchange& exchange) {
    const std::size_t member = exchange.run.member;
    const bool is_answered = exchange.answered_at <= std::min(now(), exchange.deadline);
    const bool is_connected = world().log(member) != nullptr && world().run(member) == exchange.run;
    if (!is_answered && now() < exchange.deadline && (is_connected || link_.is_dark(member))) {
      return false;
    }
    for (std::size_t i = 0; i < exchange.holds.size(); ++i) {
      const election::HoldAnswer answer =
          is_answered ? exchange.answers[i] : std::unexpected(Error{ErrorCode::timeout});
      if (!answer && exchange.place == place_) place_ = (place_ + 1) % agent_count();
      exchange.holds[i]->on_answer(answer, now());
    }
    return true;
  }

  void ring() {
    LogProcess* const log = world().log(agent());
    const bool is_heard = log != nullptr && !world().is_paused(agent()) &&
                          link_.faults.stream == ClientFaults::Stream::sound;
    if (!is_heard) return;
    for (const Hold& hold : holds_) {
      const auto found = armed_->find(hold->request().member.id);
      if (found == armed_->end() || found->second.run != world().run(agent())) continue;
      if (!found->second.told.is_outdated(readable_copy(*log))) continue;
      armed_->erase(found);
      hold->ring();
    }
  }

  LogScript& script_;
  const ClientLink& link_;
  Duration timeout_;
  Prng prng_;
  std::size_t place_ = 0;
  std::list<Hold> holds_;
  std::array<std::shared_ptr<Exchange>, 3> open_;
  std::shared_ptr<std::map<std::string, Armed>> armed_ =
      std::make_shared<std::map<std::string, Armed>>();
};

}  // namespace rollcall::sim::agreement

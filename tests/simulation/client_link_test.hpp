// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <list>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "client/election/agent_choice.hpp"
#include "flooded_agent_test.hpp"
#include "lease_agent_test.hpp"
#include "log_script_test.hpp"

namespace rollcall::sim::agreement {

/// What goes wrong between one client and its agents.
struct ClientFaults {
  enum class Stream : std::uint8_t {
    sound,
    refused,  // the client knows that it has missed views
    silent,   // the views come when this ends
    lossy     // every other view is missing, without notice
  };
  Stream stream = Stream::sound;
  /// The chance that a request or its answer is lost or late.
  double mishap_chance = 0;
  /// These agents refuse every request, as with 401 or 503.
  std::map<std::size_t, ErrorCode> refusals;
  /// At these agents, requests queue with those of a greedy client.
  std::map<std::size_t, FloodedAgent*> flooded;
};

/// The network between one client and its agents. It carries batches and probes to the agent that
/// the shipped AgentChoice names. A place is an index into the client's list of agents.
class ClientLink {
 public:
  using OnAnswers = std::function<void(const election::Answers&)>;

  ClientLink(LogScript& script, std::vector<std::size_t> its_agents, std::uint64_t seed)
      : world(script.world),
        agents(std::move(its_agents)),
        checkers_(script.checkers),
        prng_(seed) {}

  /// Delivers the answers that have arrived, and sends the probes that are due.
  void step() {
    for (auto one = open_.begin(); one != open_.end();) {
      one = conclude(*one) ? open_.erase(one) : std::next(one);
    }
    if (std::exchange(moves_batches_, false)) move_batches();
    if (choice.next_probe_at() > world.now()) return;
    for (const auto probe : choice.take_probes(agents.size(), world.now())) {
      const election::Batch read{{{.group = "rollcall.probe"}},
                                 election::AgentChoice::probe_timeout};
      send_to(probe.agent, read, [this, probe](const election::Answers& answers) {
        if (!answers[0]) return;
        choice.on_probe_passed(probe, world.now());
        has_worked = moves_batches_ = true;
      }).has_mishap = false;
    }
  }

  /// A batch that cannot be sent goes to the next agent at once.
  void send(election::Lane lane, const election::Batch& batch, OnAnswers done) {
    for (std::size_t tried = 1; tried < agents.size() && is_closed(agent()); ++tried) {
      fail(choice.current(), ErrorCode::unreachable);
    }
    Exchange& exchange = send_to(choice.current(), batch, std::move(done));
    if (lane != election::Lane::claims) exchange.movable = batch;
  }
  void fail(std::size_t place, ErrorCode code) {
    choice.on_failure(place, code, (place + 1) % agents.size(), world.now());
  }

  [[nodiscard]] std::size_t agent() const { return agents[choice.current()]; }
  /// Its host answers nothing.
  [[nodiscard]] bool is_dark(std::size_t member) const {
    return !world.world().is_powered(WholeCluster::host(member));
  }
  [[nodiscard]] std::optional<ErrorCode> refusal_by(std::size_t member) const {
    if (is_closed(member)) return ErrorCode::unreachable;
    if (faults.refusals.contains(member)) return faults.refusals.at(member);
    return std::nullopt;
  }
  /// An open batch has met one of the mishaps that ClientFaults asks for.
  [[nodiscard]] bool has_mishap() const {
    return std::ranges::any_of(open_, &Exchange::has_mishap);
  }

  WholeCluster& world;
  const std::vector<std::size_t> agents;
  ClientFaults faults;
  election::AgentChoice choice;
  /// The current agent has served a request, so streams move to it. They reset this.
  bool has_worked = false;

 private:
  enum class Mishap : std::uint8_t { request_lost, request_late, answer_lost, answer_late, none };
  struct Reply {
    election::Answers answers;
    std::size_t missing = 0;
    Instant at = never;
    FloodedAgent::Slot slot = {};
  };
  struct Exchange {
    std::size_t place = 0;
    Instant deadline;
    OnAnswers done;
    std::shared_ptr<Reply> reply;
    std::shared_ptr<LeaseCall> call = {};
    bool has_mishap = false;
    std::optional<election::Batch> movable = {};
  };

  void move_batches() {
    const auto waiting = std::ranges::find_if(open_, [this](const Exchange& one) {
      return one.movable && one.place != choice.current();
    });
    if (waiting == open_.end()) return;
    send(election::Lane::renewals, *waiting->movable, std::move(waiting->done));
    open_.erase(waiting);
    moves_batches_ = true;
  }

  [[nodiscard]] bool is_closed(std::size_t member) const {
    return world.log(member) == nullptr && !is_dark(member);
  }
  static election::Answers failures(std::size_t count, ErrorCode code) {
    return election::Answers(count, std::unexpected(Error{code}));
  }

  Exchange& send_to(std::size_t place, const election::Batch& batch, OnAnswers done) {
    const std::size_t count = batch.calls.size();
    const Duration wait = election::answer_timeout(batch.timeout, agents.size());
    const auto reply = std::make_shared<Reply>(Reply{election::Answers(count), count});
    Exchange& exchange =
        open_.emplace_back(Exchange{place, world.now() + wait, std::move(done), reply});
    if (const auto refusal = refusal_by(agents[place])) {
      *reply = {failures(count, *refusal), 0, world.now()};
      return exchange;
    }
    const Mishap mishap =
        prng_.chance(faults.mishap_chance) ? static_cast<Mishap>(prng_.below(4)) : Mishap::none;
    const Duration delay = prng_.between({}, 3 * batch.timeout);
    exchange.has_mishap = mishap != Mishap::none;
    std::vector<std::shared_ptr<LeaseCall>> queued;
    for (std::size_t i = 0; i < count; ++i) {
      const election::Call& call = batch.calls[i];
      if (call.request.action == election::Action::release) {
        checkers_.on_release({call.group, call.member.id, call.request.incarnation});
      }
      const auto gather = [&cluster = world, reply, i, mishap, delay](election::Answer answer) {
        reply->answers[i] = std::move(answer);
        if (--reply->missing > 0 || mishap == Mishap::answer_lost) return;
        reply->at = cluster.now() + (mishap == Mishap::answer_late ? delay / 2 : Duration());
      };
      exchange.call =
          std::make_shared<LeaseCall>(world, agents[place], call, batch.timeout, gather);
      if (mishap == Mishap::request_lost) continue;
      if (faults.flooded.contains(agents[place])) {
        queued.push_back(exchange.call);
        continue;
      }
      world.after(mishap == Mishap::request_late ? delay : Duration(),
                  [served = exchange.call] { served->serve(); });
    }
    if (queued.empty()) return exchange;
    const auto start = [&cluster = world, reply, queued](const FloodedAgent::Slot& slot) {
      reply->slot = slot;
      if (!slot) *reply = {failures(queued.size(), ErrorCode::overloaded), 0, cluster.now()};
      for (const auto& call : queued) {
        if (slot) call->serve();
      }
    };
    faults.flooded.at(agents[place])->offer(batch.calls[0].request.action, count, start);
    return exchange;
  }

  /// Returns false while the exchange goes on.
  bool conclude(const Exchange& exchange) {
    const Reply& reply = *exchange.reply;
    const bool is_answered = reply.at <= std::min(world.now(), exchange.deadline);
    if (!is_answered && world.now() < exchange.deadline &&
        (exchange.call->is_connected() || is_dark(agents[exchange.place]))) {
      return false;
    }
    if (is_answered && exchange.call) choice.on_answer(exchange.place);
    const election::Answers answers =
        is_answered ? reply.answers : failures(reply.answers.size(), ErrorCode::timeout);
    for (const election::Answer& answer : answers) {
      if (!answer) fail(exchange.place, answer.error().code);
    }
    if (is_answered && exchange.place == choice.current()) has_worked = moves_batches_ = true;
    exchange.done(answers);
    return true;
  }

  Checkers& checkers_;
  Prng prng_;
  std::list<Exchange> open_;
  bool moves_batches_ = false;
};

}  // namespace rollcall::sim::agreement

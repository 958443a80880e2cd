// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "election/agent_choice.hpp"
#include "election/election.hpp"
#include "election/shard_ledger.hpp"
#include "lease_agent_test.hpp"
#include "log_script_test.hpp"

namespace rollcall::sim::agreement {

inline constexpr Duration lease_time = 10s;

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
};

/// Drives the Election, the ShardLedger and the AgentChoice that ship, against simulated members.
/// It only carries requests, answers and views. Between two calls of step() it hears and sends
/// nothing.
class LeaseClient {
 public:
  struct Options {
    std::vector<std::size_t> agents;
    std::string id;
    /// Differs from client to client. It gives the address and the claim.
    std::size_t number = 0;
    registry::Meta meta = {};
    Duration ttl = lease_time;
    bool is_id_unique = false;
    std::uint64_t seed = 0;
    /// Otherwise it gets every view, as from an older agent.
    bool follows_position = false;
    std::string group = std::string(leased_group);
    registry::Terms terms = {};
  };

  LeaseClient(WholeCluster& world, Options options)
      : world_(world),
        options_(std::move(options)),
        prng_(options_.seed),
        election_({.group = options_.group,
                   .id = id(),
                   .ttl = options_.ttl,
                   .is_id_unique = options_.is_id_unique,
                   .needs_turn = options_.terms.shards == 0,
                   .is_semaphore = options_.terms.limit > 1},
                  world.now()) {}

  void step() {
    take_answer();
    probe_first_agent();
    follow_views();
    hand_over();
    if (world_.now() < election_.next_request_at()) return;
    // A request that cannot be sent goes to the next agent at once.
    for (std::size_t tried = 1; tried < agents().size() && !world_.is_running(agent()); ++tried) {
      fail(choice_.current(), ErrorCode::unreachable);
    }
    open_ = send(election_.send(world_.now()), choice_.current());
  }

  [[nodiscard]] ClientFaults& faults() { return faults_; }
  [[nodiscard]] const ClientFaults& faults() const { return faults_; }
  [[nodiscard]] election::Election& election() { return election_; }
  [[nodiscard]] const election::Election& election() const { return election_; }
  [[nodiscard]] election::ShardLedger& ledger() {
    // Not before its first use, because the client may be moved until then.
    if (!ledger_) ledger_ = std::make_unique<election::ShardLedger>(election_, options_.ttl);
    return *ledger_;
  }
  [[nodiscard]] std::uint64_t token() const { return election_.token(world_.now()); }
  [[nodiscard]] bool is_held() const { return election_.incarnation() != 0; }
  [[nodiscard]] registry::MemberName name() const {
    return {options_.group, id(), election_.incarnation()};
  }
  [[nodiscard]] const std::string& id() const { return options_.id; }
  [[nodiscard]] std::string address() const {
    return "10.20.0.7:" + std::to_string(8000 + options_.number);
  }
  [[nodiscard]] const std::vector<std::size_t>& agents() const { return options_.agents; }
  [[nodiscard]] std::size_t agent() const { return agents()[choice_.current()]; }

  /// Reads and joins that failed before the client had an entry.
  [[nodiscard]] int failed_claims() const { return failed_claims_; }
  /// The open request has met one of the mishaps that ClientFaults asks for.
  [[nodiscard]] bool has_mishap() const { return open_ && open_->has_mishap; }
  /// When the client last gave up waiting for the answer to a join.
  [[nodiscard]] Instant join_timed_out_at() const { return join_timed_out_at_; }

 private:
  enum class Mishap : std::uint8_t { request_lost, request_late, answer_lost, answer_late, none };
  struct Reply {
    Instant at;
    election::Answer answer = std::unexpected(Error{ErrorCode::timeout});
  };
  struct Exchange {
    election::Action action{};
    std::size_t place = 0;  // among the client's agents
    std::shared_ptr<Reply> reply;
    std::shared_ptr<LeaseCall> call = {};
    bool has_mishap = false;
  };

  [[nodiscard]] std::optional<ErrorCode> refusal_by(std::size_t member) const {
    if (world_.log(member) == nullptr) return ErrorCode::unreachable;
    if (faults_.refusals.contains(member)) return faults_.refusals.at(member);
    return std::nullopt;
  }

  Exchange send(const election::Request& request, std::size_t place) {
    const Duration timeout = LeaseTerms{options_.ttl}.request_timeout() + 20ms;
    const auto reply = std::make_shared<Reply>(Reply{world_.now() + timeout});
    if (const auto refusal = refusal_by(agents()[place])) {
      *reply = {world_.now(), std::unexpected(Error{*refusal})};
      return {request.action, place, reply};
    }
    const Mishap mishap =
        prng_.chance(faults_.mishap_chance) ? static_cast<Mishap>(prng_.below(4)) : Mishap::none;
    const Duration delay = prng_.between({}, 3 * timeout);
    const auto done = [&world = world_, reply, mishap, delay](election::Answer answer) {
      const Instant at = world.now() + (mishap == Mishap::answer_late ? delay / 2 : Duration());
      if (mishap != Mishap::answer_lost && at < reply->at) *reply = {at, std::move(answer)};
    };
    const auto call = std::make_shared<LeaseCall>(world_, agents()[place], content(request), done);
    if (mishap != Mishap::request_lost) {
      world_.after(mishap == Mishap::request_late ? delay : Duration(), [call] { call->serve(); });
    }
    return {request.action, place, reply, call, mishap != Mishap::none};
  }

  [[nodiscard]] LeaseCall::Content content(const election::Request& request) const {
    return {
        .request = request,
        .member = {.id = id(), .address = address(), .ttl = options_.ttl, .meta = options_.meta},
        .claim = options_.is_id_unique ? "" : "claim-" + std::to_string(options_.number),
        .group = options_.group,
        .terms = options_.terms};
  }

  std::optional<Exchange> take_if_over(std::optional<Exchange>& exchange) const {
    const bool is_over =
        exchange && (exchange->reply->at <= world_.now() || !exchange->call->is_connected());
    return is_over ? std::exchange(exchange, std::nullopt) : std::nullopt;
  }

  void fail(std::size_t place, ErrorCode code) {
    choice_.on_failure(place, code, (place + 1) % agents().size(), world_.now());
  }

  void take_answer() {
    const auto over = take_if_over(open_);
    if (!over) return;
    const election::Answer& answer = over->reply->answer;
    if (!answer) {
      const ErrorCode code = answer.error().code;
      fail(over->place, code);
      if (!is_held() && over->action != election::Action::renew) ++failed_claims_;
      if (over->action == election::Action::join && code == ErrorCode::timeout) {
        join_timed_out_at_ = world_.now();
      }
    }
    election_.on_answer(over->action, answer, world_.now());
  }

  void hand_over() {
    if (options_.terms.shards == 0) return;
    if (const auto over = take_if_over(handing_over_)) {
      if (!over->reply->answer) fail(over->place, over->reply->answer.error().code);
      ledger().on_answer(over->reply->answer, world_.now());
    }
    if (ledger().next_request_at() <= world_.now())
      handing_over_ = send(ledger().send(), choice_.current());
  }

  void follow_position(const registry::Registry& copy, bool is_new_stream) {
    const election::Position position = election::position_in(copy, {options_.group, id()});
    if (!is_new_stream && !election::is_news(reported_, position)) return;
    reported_ = position;
    if (faults_.stream == ClientFaults::Stream::lossy && prng_.chance(0.5)) return;
    election_.on_position(position, world_.now());
  }

  void probe_first_agent() {
    const auto over = take_if_over(probe_);
    if (over && over->reply->answer) choice_.on_probe_passed({}, world_.now());
    if (probe_ || choice_.current() == 0) {
      probe_at_ = world_.now() + election::AgentChoice::probe_interval;
    } else if (probe_at_ <= world_.now()) {
      probe_ = send({election::Action::read}, 0);
    }
  }

  /// A stream starts with the first entry, at the view that the agent has then.
  void follow_views() {
    using enum ClientFaults::Stream;
    wants_stream_ = wants_stream_ || is_held();
    if (!wants_stream_ || faults_.stream == refused || refusal_by(agent())) return stream_.reset();
    if (faults_.stream == silent || world_.is_paused(agent())) return;
    const registry::Registry& copy = world_.log(agent())->registry();
    const registry::Group* const group = copy.find(options_.group);
    const std::uint64_t seen = std::exchange(view_, group == nullptr ? 0 : group->number());
    const bool is_new_stream = std::exchange(stream_, world_.run(agent())) != world_.run(agent());
    if (seen == view_ && !is_new_stream) return;
    if (options_.follows_position) return follow_position(copy, is_new_stream);
    if (is_new_stream) return election_.renew_soon(world_.now());
    const auto deltas = copy.deltas_since(options_.group, seen);
    if (!deltas) return stream_.reset();
    for (const registry::ViewDelta& delta : *deltas) {
      if (faults_.stream == lossy && prng_.chance(0.5)) continue;
      const bool has_left = std::ranges::count(delta.left, id(), &registry::Departure::id) > 0;
      election_.on_change({delta.number, delta.leader == id(), has_left}, world_.now());
    }
  }

  WholeCluster& world_;
  Options options_;
  Prng prng_;
  ClientFaults faults_;
  election::AgentChoice choice_;
  election::Election election_;
  std::unique_ptr<election::ShardLedger> ledger_;

  std::optional<Exchange> open_;
  std::optional<Exchange> handing_over_;
  std::optional<Exchange> probe_;
  Instant probe_at_{};
  bool wants_stream_ = false;
  std::optional<Run> stream_;  // the process that serves it
  std::uint64_t view_ = 0;
  election::Position reported_;

  int failed_claims_ = 0;
  Instant join_timed_out_at_{};
};

}  // namespace rollcall::sim::agreement

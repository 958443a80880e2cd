// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <memory>

#include "base/leading.hpp"
#include "client/election/participant_test.hpp"
#include "client_stream_test.hpp"

namespace rollcall::sim::agreement {

/// A client with any number of leases. It drives the Dispatcher that ships, as lease::Scheduler
/// does. Between two calls of step() it hears and sends nothing.
class ClientProcess {
 public:
  ClientProcess(LogScript& script, std::vector<std::size_t> agents, std::uint64_t seed)
      : link(script, std::move(agents), seed),
        stream(link, ~seed) {}
  ClientProcess(const ClientProcess&) = delete;
  ClientProcess& operator=(const ClientProcess&) = delete;

  /// The program may change the candidacy between two steps.
  std::shared_ptr<election::Candidacy> stand(CandidateOptions options, std::string claim = {}) {
    now_ = link.world.now();
    if (options.needs_turn) options.meta.try_emplace(std::string(auto_meta_key), auto_meta_off);
    const Key key{++last_key_};
    const auto added = participants_[key] = std::make_shared<election::PlainParticipant>(
        std::move(options), std::move(claim), link.agents.size(), now_);
    dispatcher_.add(key, *added, now_);
    return {added, &added->candidacy};
  }

  void step() {
    now_ = link.world.now();
    for (auto next = participants_.begin(); next != participants_.end();) {
      const auto& [key, one] = *next++;
      if (one->has_changed()) dispatcher_.update(key, now_);
    }
    link.step();
    stream.step();
    if (now_ < dispatcher_.next_deadline()) return;
    dispatcher_.on_deadline(now_);
    for (const election::Lane lane : election::all_lanes) send_batch(lane);
    dispatcher_.review_streams(now_);
  }

  ClientLink link;
  ClientStream stream;
  /// Reads and joins that failed before their candidate had an entry.
  int failed_claims = 0;
  /// When the client last gave up waiting for the answer to a join.
  Instant join_timed_out_at{};

 private:
  using Key = election::Dispatcher::Key;

  void send_batch(election::Lane lane) {
    const auto batch = dispatcher_.take_batch(lane, {256, link.agents.size()}, now_);
    if (!batch) return;
    const bool is_join = batch->calls[0].request.action == election::Action::join;
    link.send(lane, *batch, [this, lane, is_join, number = batch->number](const auto& answers) {
      if (lane == election::Lane::claims && !answers[0]) {
        ++failed_claims;
        if (is_join && answers[0].error().code == ErrorCode::timeout) join_timed_out_at = now_;
      }
      dispatcher_.on_answers(lane, number, answers, now_);
    });
  }
  Subscription follow(Key key, const CandidateOptions& options) {
    return stream.follow({options.group, options.id},
                         [this, key](const auto& news) { dispatcher_.on_news(key, news, now_); });
  }

  Instant now_{};
  std::uint64_t last_key_ = 0;
  std::map<Key, std::shared_ptr<election::PlainParticipant>> participants_;
  election::Dispatcher dispatcher_{{.follow = std::bind_front(&ClientProcess::follow, this),
                                    .on_ended = [this](Key key) { participants_.erase(key); }}};
};

}  // namespace rollcall::sim::agreement

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <vector>

#include "client/lane_channels.hpp"
#include "client/lease/backend.hpp"
#include "client/watches.hpp"
#include "client/witness_link.hpp"

namespace rollcall::client {

/// Carries the batches of a lease::Scheduler to an agent, with kept connections for each lane.
class RemoteLeases final : public lease::Backend {
 public:
  /// `on_witness`: an agent has begun to watch this process, and learns its leases as they renew.
  RemoteLeases(Agents& agents, Watches& watches, std::function<void()> on_witness);

  void send(lease::Lane lane, lease::Batch batch, lease::OnAnswers done) override;
  Subscription follow(const std::string& group, const std::string& id, OnNews on_news) override;
  [[nodiscard]] std::size_t calls_max() const override { return api::LeaseCalls::calls_max; }
  [[nodiscard]] std::size_t attempts_max() const override { return agents_.count(); }
  [[nodiscard]] std::string why_unwatched() const override { return why_unwatched_; }
  /// The current agent works, so renewals and releases do not wait for one that was given up.
  void move_to_current_agent();

 private:
  struct Exchange {
    lease::Lane lane;
    lease::Batch batch;
    lease::OnAnswers done;
    LaneChannels::Use channel;
    Instant begun_at{};
    std::size_t agent = 0;
    std::size_t attempts = 0;
    std::string witness = {};
    bool has_seen_offer = false;
    bool awaits_reply = false;
    lease::Answers answers = {};
  };
  using ExchangePtr = std::shared_ptr<Exchange>;

  void attempt(const ExchangePtr& exchange);
  void finish(const ExchangePtr& exchange);
  void retry_on_first_channel(const ExchangePtr& exchange, const Refusal& refusal);
  void on_answers(const ExchangePtr& exchange, const api::LeaseAnswers& told);
  void on_offer_taken(const ExchangePtr& exchange);
  void on_refusal(const ExchangePtr& exchange, const Refusal& refusal);
  [[nodiscard]] Duration wait_for(const Exchange& exchange) const;
  WitnessLink& witness_at(std::size_t agent);
  LaneChannels& channels_of(lease::Lane lane) {
    return channels_.at(static_cast<std::size_t>(lane));
  }

  Agents& agents_;
  Watches& watches_;
  std::function<void()> on_witness_;
  std::deque<LaneChannels> channels_;
  std::vector<ExchangePtr::weak_type> movable_;   // renewals and releases, which may be repeated
  std::map<std::size_t, WitnessLink> witnesses_;  // by agent
  std::string why_unwatched_;
};

}  // namespace rollcall::client

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "client_process_test.hpp"

namespace rollcall::sim::agreement {

inline constexpr Duration lease_time = 10s;

/// A ClientProcess with one lease.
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
    std::string group = std::string(leased_group);
    registry::Terms terms = {};
    bool ends_with_member = false;
  };

  LeaseClient(LogScript& script, const Options& options)
      : process_(std::make_unique<ClientProcess>(script, options.agents, options.seed)),
        candidacy_(process_->stand(
            candidate_of(options),
            options.is_id_unique ? "" : "claim-" + std::to_string(options.number))) {}

  void step() { process_->step(); }

  [[nodiscard]] ClientFaults& faults() const { return process_->link.faults; }
  [[nodiscard]] election::Election& election() const { return candidacy_->election(); }
  [[nodiscard]] election::ShardLedger& ledger() const { return candidacy_->ledger(); }
  [[nodiscard]] std::uint64_t token() const { return election().token(process_->link.world.now()); }
  [[nodiscard]] bool is_held() const { return election().incarnation() != 0; }
  [[nodiscard]] registry::MemberName name() const {
    return {candidacy_->options().group, id(), election().incarnation()};
  }
  [[nodiscard]] const std::string& id() const { return candidacy_->options().id; }
  [[nodiscard]] Duration ttl() const { return candidacy_->options().ttl; }
  [[nodiscard]] const std::string& address() const { return candidacy_->options().address; }
  [[nodiscard]] const std::vector<std::size_t>& agents() const { return process_->link.agents; }
  [[nodiscard]] std::size_t agent() const { return process_->link.agent(); }
  [[nodiscard]] bool has_mishap() const { return process_->link.has_mishap(); }
  [[nodiscard]] int failed_claims() const { return process_->failed_claims; }
  [[nodiscard]] Instant join_timed_out_at() const { return process_->join_timed_out_at; }

 private:
  static CandidateOptions candidate_of(const Options& options) {
    CandidateOptions candidate{.group = options.group,
                               .id = options.id,
                               .address = "10.20.0.7:" + std::to_string(8000 + options.number),
                               .ttl = options.ttl,
                               .ends_with_member = options.ends_with_member,
                               .limit = options.terms.limit,
                               .needs_turn = options.terms.shards == 0,
                               .shards = options.terms.shards,
                               .hand_over_time = options.terms.hand_over_time,
                               .balance_after = options.terms.balance_after};
    for (const auto& [key, value] : options.meta) candidate.meta[key] = value;
    return candidate;
  }

  std::unique_ptr<ClientProcess> process_;
  std::shared_ptr<election::Candidacy> candidacy_;
};

}  // namespace rollcall::sim::agreement

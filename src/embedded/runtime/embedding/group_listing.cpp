// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/group_listing.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <memory>
#include <utility>

#include "embedded/runtime/embedding/groups_copies.hpp"
#include "embedded/runtime/embedding/groups_impl.hpp"
#include "embedded/runtime/embedding/groups_requests.hpp"

namespace rollcall::runtime {
namespace {

/// A worker that has released no shard for this long after an ask is listed as stuck.
constexpr Duration listed_as_stuck_after = std::chrono::seconds(10);

bool is_asked_for(const GroupQuery& query, std::string_view name, std::string_view leader) {
  return name.starts_with(query.prefix) &&
         (name.contains(query.search) || leader.contains(query.search)) &&
         (!query.may_read || query.may_read(name));
}

/// Plain members take no turns, so those behind the first do not wait.
std::size_t waiters_in(const registry::Group& group) {
  const registry::Terms terms = group.terms();
  if (terms.shards > 0 || group.size() <= terms.limit) return 0;
  if (!group.takes_turns()) return 0;
  return group.size() - terms.limit;
}

std::string_view problem_of_shards(const registry::Group& group,
                                   const consensus::Agreement& agreement) {
  if (group.shards() == nullptr) return "unowned";
  const Instant stuck_before = io::current_instant() - listed_as_stuck_after;
  std::string_view problem;
  for (const auto& [standing, worker] : group.shards()->workers()) {
    if (worker.state == registry::WorkerState::condemned) return "condemned";
    if (worker.asked > 0 && agreement.stuck_since(group.name(), standing) <= stuck_before) {
      problem = "stuck";
    } else if (worker.state == registry::WorkerState::draining && problem.empty()) {
      problem = "draining";
    }
  }
  return problem;
}

/// Goes through the groups in slices, and makes rows only of those that may be in the answer.
class ListingCopy {
 public:
  ListingCopy(GroupQuery query, Groups::Callback<GroupListing> answer)
      : done(std::move(answer)),
        query_(std::move(query)),
        next_(query_.prefix) {}

  /// True: it has answered.
  bool step(AgreementLoop& loop) {
    const auto& groups = loop.registry().groups();
    std::size_t work = 0;
    for (auto at = groups.lower_bound(next_);
         at != groups.end() && at->first.starts_with(query_.prefix); ++at) {
      if (work >= copy_slice_max) {
        next_ = at->first;
        return false;
      }
      work += 1 + (query_.agent.empty() && at->second.shards() == nullptr ? 0 : at->second.size());
      visit(at->second, loop.agreement());
    }
    finish();
    return true;
  }

  Groups::Callback<GroupListing> done;

 private:
  enum class Rank : std::uint8_t { fault, drain, waiters, in_use, empty };

  void visit(const registry::Group& group, const consensus::Agreement& agreement) {
    const std::string& name = group.name();
    const bool needs_leader = !query_.search.empty() && !group.is_empty();
    if (!is_asked_for(query_, name, needs_leader ? group.leader()->spec.id() : "") ||
        is_hidden_group(agreement.registry(), name) ||
        (!query_.agent.empty() && !has_agent(group))) {
      return;
    }
    ++listing_.total;
    const std::string_view problem = problem_of(group, agreement);
    std::vector<GroupRow>& rows = ranks_.at(std::to_underlying(rank_of(group, problem)));
    if (rows.size() < query_.limit) rows.push_back(row_of(group, problem));
  }

  bool has_agent(const registry::Group& group) {
    if (!group.may_have_lease_of(query_.agent) && !group.may_have_lease_of("")) return false;
    bool is_found = false;
    for (const auto& [standing, member] : group.members()) {
      const std::string_view agent = member.spec.origin().agent;
      is_found = is_found || agent == query_.agent;
      if (agent.empty() && member.spec.ttl() > Duration::zero()) ++listing_.unknown_leases;
    }
    return is_found;
  }

  static std::string_view problem_of(const registry::Group& group,
                                     const consensus::Agreement& agreement) {
    if (group.terms().shards > 0) return problem_of_shards(group, agreement);
    return group.drained_count() > 0 ? "draining" : "";
  }

  [[nodiscard]] Rank rank_of(const registry::Group& group, std::string_view problem) const {
    if (query_.order == GroupQuery::Order::name) return Rank::fault;
    if (!problem.empty()) return problem == "draining" ? Rank::drain : Rank::fault;
    if (group.is_empty()) return Rank::empty;
    return waiters_in(group) > 0 ? Rank::waiters : Rank::in_use;
  }

  [[nodiscard]] GroupRow row_of(const registry::Group& group, std::string_view problem) const {
    GroupRow row{.name = group.name(),
                 .view = group.number(),
                 .size = static_cast<std::uint32_t>(group.size()),
                 .limit = group.terms().limit,
                 .shards = group.terms().shards,
                 .waiters = static_cast<std::uint32_t>(waiters_in(group)),
                 .problem = problem};
    if (group.is_empty()) return row;
    const registry::Origin origin = group.leader()->spec.origin();
    row.leader = group.leader()->spec.id();
    row.agent = origin.agent;
    row.token_name = origin.token_name;
    row.held_since = group.held_since(*group.leader());
    if (row.waiters > 0) {
      const auto first = std::next(group.members().begin(), row.limit);
      row.waiting_since = first->second.spec.origin().joined_at;
    }
    if (query_.agent.empty()) return row;
    for (const auto& [standing, member] : group.members()) {
      if (member.spec.origin().agent != query_.agent) continue;
      if (row.ids.size() < GroupRow::ids_max) row.ids.emplace_back(member.spec.id());
      const bool holds = group.shards() == nullptr
                             ? row.waiters == 0 || group.is_holder(member)
                             : !group.shards()->workers().at(standing).shards.empty();
      if (holds) ++row.holds;
    }
    return row;
  }

  void finish() {
    listing_.rows = std::move(ranks_.front());
    for (std::size_t rank = 1; rank < ranks_.size(); ++rank) {
      std::ranges::move(ranks_.at(rank), std::back_inserter(listing_.rows));
    }
    if (listing_.rows.size() > query_.limit) listing_.rows.resize(query_.limit);
    done(std::move(listing_));
  }

  GroupQuery query_;
  std::string next_;  // the name at which the next slice begins
  std::array<std::vector<GroupRow>, std::to_underlying(Rank::empty) + 1> ranks_;
  GroupListing listing_;
};

}  // namespace

void GroupsImpl::listing(GroupQuery query, Reading reading, Callback<GroupListing> done) {
  run_read(loop_, {reading.consistency, reading.timeout}, std::move(done),
           [query = std::move(query)](AgreementLoop& loop, auto answer) {
             run_slices(loop, std::make_shared<ListingCopy>(query, std::move(answer)));
           });
}

}  // namespace rollcall::runtime

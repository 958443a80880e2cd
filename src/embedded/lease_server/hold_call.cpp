// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/lease_server/hold_call.hpp"

#include <algorithm>
#include <utility>

#include "base/leading.hpp"
#include "base/text.hpp"
#include "embedded/lease_server/mutants.hpp"
#include "embedded/lease_server/position.hpp"
#include "protocol/registry/limits.hpp"

namespace rollcall::lease_server {
namespace {

std::unexpected<Error> invalid_hold(std::string field, std::string message) {
  return std::unexpected(Error{ErrorCode::invalid_option, std::move(message), std::move(field)});
}

/// Nothing but its ttl and its client may end a hold's lease, or the grants would outlast it.
std::expected<void, Error> check_terms_of_hold(const GroupMemberSpec& member) {
  if (member.ttl < LeaseTerms::ttl_min || member.ttl > registry::ttl_max) {
    return invalid_hold("member.ttl",
                        "found " + duration_text(member.ttl) + "; allowed: 1s to 24h");
  }
  if (member.check.type != CheckType::none) {
    return invalid_hold("member.check", "not for a hold, which may work on after its check fails");
  }
  if (member.ends_with_member) {
    return invalid_hold("member.ends_with_member",
                        "not for a hold, which may work on after its agent fails");
  }
  return {};
}

std::unexpected<Error> copy_not_shown() {
  return std::unexpected(
      Error{ErrorCode::no_quorum, "this agent cannot show its copy of the groups; try another"});
}

}  // namespace

std::expected<HoldCall, Error> HoldCall::of(HoldRequest request) {
  if (request.group == registry::auto_group) {
    return invalid_hold("group", "found 'auto'; allowed: the name of a group");
  }
  if (request.has_lapsed && !request.is_end) {
    return invalid_hold("lapsed", "a hold that has expired is over; allowed only beside 'end'");
  }
  if (request.ticket.empty()) {
    if ((request.wants_drain || !request.released.empty()) && !request.is_end) {
      return invalid_hold("ticket", "'released' and 'drain' need the ticket of the latest answer");
    }
    GroupMemberSpec& member = request.member;
    if (member.ttl == Duration::zero()) member.ttl = default_ttl;
    // A client that was refused for its terms must still be able to end its hold.
    if (auto checked = check_terms_of_hold(member); !checked && !request.is_end) {
      return std::unexpected(std::move(checked).error());
    }
    member.meta.insert_or_assign(std::string(auto_meta_key), auto_meta_off);
    const Ticket blank{.ttl = member.ttl};
    return HoldCall(std::move(request), blank);
  }
  const auto ticket = parse_ticket(request.ticket, request.group, request.member.id);
  if (!ticket) {
    return invalid_hold("ticket", "found '" + shown(request.ticket) +
                                      "'; allowed: the ticket of the latest answer for this "
                                      "group and id, or none in the first call");
  }
  // Without shards, to release the one grant is to leave.
  const auto is_its_grant = [&ticket](const HeldShard& one) {
    return one.shard == 0 && one.token == ticket->token;
  };
  if (ticket->token != 0 && std::ranges::any_of(request.released, is_its_grant)) {
    request.is_end = true;
  }
  return HoldCall(std::move(request), *ticket);
}

Duration HoldCall::timeout_max() const {
  return LeaseTerms{ticket_.ttl}.request_timeout();
}

HoldCall::Step HoldCall::start(const registry::Registry* copy) {
  if (request_.is_end) return call(Action::release);
  return may_join() ? find_entry(copy) : call(Action::renew);
}

HoldCall::Step HoldCall::on_answer(const Answer& answer, const registry::Registry* copy) {
  const bool is_gone = !answer && answer.error().code == ErrorCode::unknown_member;
  switch (action_) {
    case Action::release:
      if (!answer && !is_gone && !is_mutant(HoldMutant::confirms_failed_end)) break;
      if (is_gone && ticket_.incarnation != 0) return ending_without_lease();
      return ending(HoldEnd::Reason::left, " has left " + request_.group);
    case Action::join:
      return after_join(answer, copy);
    case Action::renew:
      if (!answer && !is_gone) break;
      is_refused_ = is_gone && !is_mutant(HoldMutant::ignores_refusal);
      is_watched_ = answer && answer->is_watched;
      return is_refused_ ? after_refusal(copy) : after_renewal(copy);
    case Action::read:
      if (is_refused_) return after_refusal(copy);
      if (!answer) break;
      return ticket_.incarnation == 0 ? find_entry(copy) : after_renewal(copy);
    case Action::hand_over:
    case Action::drain:
      // A write that fails must not cost the lease. The answer then still lists those grants.
      return after_renewal(copy);
    case Action::set_meta:
      break;
  }
  return std::unexpected(answer.error());
}

/// An entry with this id comes from an earlier call whose answer was lost. It is renewed without a
/// write, or a client whose joins are always too slow would block the group and never hear of it.
HoldCall::Step HoldCall::find_entry(const registry::Registry* copy) {
  const bool looks = copy != nullptr && (has_joined_ || !is_mutant(HoldMutant::always_joins));
  if (const registry::Member* const entry = looks ? copy->find_member(name()) : nullptr) {
    ticket_.incarnation = ticket_.view = entry->since;
    return call(Action::renew);
  }
  if (!has_joined_) return call(Action::join);
  if (!has_read_) return call(Action::read);
  if (copy == nullptr) return copy_not_shown();
  return after_refusal(copy);
}

/// The join of a worker or of a drained entry is refused if it is a repeat.
HoldCall::Step HoldCall::after_join(const Answer& answer, const registry::Registry* copy) {
  if (!answer && answer.error().code != ErrorCode::name_in_use) {
    Error error = answer.error();
    const bool is_in_member = !error.field.empty() && error.field != "group" && error.field != "id";
    if (is_in_member) error.field.insert(0, "member.");
    return std::unexpected(std::move(error));
  }
  if (!answer || answer->incarnation == 0) return find_entry(copy);
  ticket_.incarnation = ticket_.view = answer->incarnation;
  is_watched_ = answer->is_watched;
  return after_renewal(copy);
}

HoldCall::Step HoldCall::after_renewal(const registry::Registry* copy) {
  const registry::Group* const group = copy == nullptr ? nullptr : copy->find(request_.group);
  const std::uint64_t needed =
      is_mutant(HoldMutant::shows_old_view) ? ticket_.incarnation : ticket_.view;
  if (group == nullptr || group->number() < needed) {
    // A holder keeps its place until it leaves, so its renewal is all that it needs.
    if (ticket_.token != 0) return holding({{.token = ticket_.token}});
    if (!has_read_) return call(Action::read);
    if (copy == nullptr) return copy_not_shown();
  }
  const registry::Member* const entry = copy->find_member(name());
  if (entry == nullptr || entry->state.is_drained) {
    return after_refusal(copy);
  }
  ticket_.view = group->number();
  // Another join with this id may have shortened the lease.
  ticket_.ttl = std::clamp(entry->spec.ttl(), registry::ttl_min, ticket_.ttl);
  return group->shards() == nullptr ? tell_place(*copy, *entry) : tell_shards(*copy);
}

/// The tokens are those of Election, so that both kinds of client can share a group.
HoldCall::Step HoldCall::tell_place(const registry::Registry& copy, const registry::Member& entry) {
  const registry::Group& group = *copy.find(request_.group);
  if (!group.is_holder(entry)) {
    ticket_.token = 0;
    Holding waiting = holding({});
    waiting.leader = group.leader()->spec.id();
    return waiting;
  }
  if (ticket_.token == 0 || is_mutant(HoldMutant::picks_token_again)) {
    ticket_.token = group.terms().limit > 1 ? ticket_.incarnation : ticket_.view;
  }
  return holding({{.token = ticket_.token}});
}

HoldCall::Step HoldCall::tell_shards(const registry::Registry& copy) {
  Position position = position_in(copy, name());
  // The drain comes first, or a released shard might come back.
  const bool must_drain = request_.wants_drain && !position.is_draining;
  if (must_drain && !has_drained_) return call(Action::drain);
  std::vector<HeldShard> grants = std::move(position.shards);
  std::erase_if(request_.released, [&grants](const HeldShard& released) {
    const auto grant = std::ranges::lower_bound(grants, released.shard, {}, &HeldShard::shard);
    return grant == grants.end() || grant->shard != released.shard ||
           grant->token != released.token;
  });
  if (!request_.released.empty() && !has_handed_over_) return call(Action::hand_over);
  Holding answer = holding(std::move(grants));
  const bool has_failed = must_drain || !request_.released.empty();
  if (has_failed) answer.again_after = LeaseTerms{ticket_.ttl}.retry_interval();
  return answer;
}

/// The hold has ended. If the copy does not show why, it may only be behind.
HoldCall::Step HoldCall::after_refusal(const registry::Registry* copy) {
  const std::string& group = request_.group;
  const registry::Member* const entry =
      copy == nullptr ? nullptr : copy->find_member({group, request_.member.id});
  const bool is_own = entry != nullptr && entry->since == ticket_.incarnation;
  if (is_own && copy->find(group)->is_condemned(*entry)) {
    return ending(HoldEnd::Reason::lost,
                  " did not release its shards in time, or was removed from " + group);
  }
  if (is_own && entry->state.is_drained) {
    return ending(HoldEnd::Reason::drained, " was drained from " + group);
  }
  if (is_refused_ && !has_read_ && (copy == nullptr || is_own)) return call(Action::read);
  const bool is_renumbered =
      entry != nullptr && entry->since >= ticket_.incarnation + registry::renumber_step;
  if (is_renumbered) {
    return ending(HoldEnd::Reason::lost,
                  " must join " + group + " again, because the cluster was recovered or restored");
  }
  return ending_without_lease();
}

HoldEnd HoldCall::ending_without_lease() const {
  return ending(HoldEnd::Reason::lost, " has no lease in " + request_.group +
                                           " any more; if it was lost, the agents' logs say why");
}

Call HoldCall::call(Action action) {
  action_ = action;
  has_joined_ = has_joined_ || action == Action::join;
  has_read_ = has_read_ || action == Action::read;
  has_drained_ = has_drained_ || action == Action::drain;
  has_handed_over_ = has_handed_over_ || action == Action::hand_over;
  Call next{.request = {.action = action, .incarnation = ticket_.incarnation},
            .group = request_.group,
            .member = {.id = request_.member.id},
            .wants_witness = request_.wants_witness};
  if (action == Action::join) next.member = request_.member;
  if (action == Action::hand_over) next.request.shards = request_.released;
  if (action == Action::release) {
    // Any entry with this id is the client's own, also one from a late join or from a recovery.
    next.request.incarnation = 0;
    next.request.has_lapsed = request_.has_lapsed;
  }
  return next;
}

Holding HoldCall::holding(std::vector<HeldShard> grants) const {
  const LeaseTerms terms{ticket_.ttl};
  // A waiter or a worker may get a grant at any time, and its bell may be missing or dead.
  const Duration paced_ttl = ticket_.token == 0 ? std::min(terms.ttl, default_ttl) : terms.ttl;
  return {.ticket = ticket_text(ticket_, request_.group, request_.member.id),
          .valid_for = terms.ttl - terms.margin(),
          .again_after = LeaseTerms{paced_ttl}.heartbeat_interval(),
          .is_watched = is_watched_,
          .grants = std::move(grants)};
}

HoldEnd HoldCall::ending(HoldEnd::Reason reason, const std::string& what) const {
  return {reason, request_.member.id + what};
}

}  // namespace rollcall::lease_server

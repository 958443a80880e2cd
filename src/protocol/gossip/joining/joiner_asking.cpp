// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
// Asking one address to let this node in, and what it answers.
#include <algorithm>
#include <utility>

#include "base/loopback_rule.hpp"
#include "base/peer_address.hpp"
#include "base/releases.hpp"
#include "protocol/gossip/joining/joiner.hpp"
#include "protocol/gossip/membership/lineage.hpp"

namespace rollcall::gossip {
namespace {

/// Whether sockets bound there can send datagrams to the address: only a socket bound to all
/// addresses of both kinds reaches both kinds.
bool can_send(const Address& bound, const Address& to) {
  const bool is_dual = bound.is_unspecified() && !bound.is_v4();
  return is_dual || bound.is_v4() == to.is_v4();
}

std::string cannot_send_text(const Address& bound, const Address& to) {
  return "this member is bound to " + to_text(bound) + " and cannot send to " + to_text(to) +
         "; bind it to [::]:" + std::to_string(bound.port) + ", or name an " +
         (bound.is_v4() ? "IPv4" : "IPv6") + " address of that member";
}

}  // namespace

// --- Asking ----------------------------------------------------------------------------------

/// Why there is no use in asking there; empty when there is.
std::string Joiner::why_not(const Address& address) const {
  if (address == context_.config.advertise) return "is this member itself";
  if (context_.config.stays_on_loopback && !address.is_loopback()) {
    return "is beyond loopback, and this member has no key; " + std::string(loopback_advice);
  }
  const auto& bound = context_.config.bound;
  if (bound && !can_send(*bound, address)) return cannot_send_text(*bound, address);
  return {};
}

/// Asks the seed's next address, and plans the one after it; with none left and none under way,
/// the seed is settled, with the last reason.
void Joiner::ask_next(JoinSeed& seed) {
  seed.next_at = never;
  if (seed.settled) return;
  const bool is_survey = needs_survey(seed);
  for (bool is_asked = false; seed.has_more() && !is_asked;) {
    AskedAddress one{.address = seed.addresses[seed.next_address], .is_survey = is_survey};
    if (std::string reason = why_not(one.address); !reason.empty()) {
      seed.outcome = std::move(reason);
      if (one.address == context_.config.advertise) seed.is_self = true;
      ++seed.next_address;
      continue;
    }
    if (!ask(one)) break;  // others are being asked; it has its turn later
    is_asked = !is_survey;
    ++seed.next_address;
    seed.asked.push_back(one);
  }
  if (seed.has_more()) seed.next_at = context_.now + address_gap;
  if (!seed.is_under_way()) seed.settled = true;
}

/// False when too many are being asked.
bool Joiner::ask(AskedAddress& asked) {
  asked.exchange = exchanges_.start(
      {.purpose = ExchangePurpose::join, .to = asked.address, .slot = std::nullopt, .life = {}},
      wire::JoinRequest{
          .cluster_name = context_.config.cluster,
          .self = to_update(context_.self_record()),
          .looked_for = asked.is_survey ? context_.self_record().life.id : asked.looked_for},
      context_.config.exchange_timeout);
  return asked.exchange.has_value();
}

void Joiner::ask_again(const Place& place) {
  AskedAddress& asked = place.its_address();
  asked.is_survey = false;
  asked.retry_at = never;
  if (!ask(asked)) give_up(place, "too many exchanges at once");
}

void Joiner::give_up(const Place& place, std::string outcome) {
  AskedAddress& asked = place.its_address();
  asked.exchange.reset();
  asked.waits_for_claim = false;
  place.its_seed().outcome = std::move(outcome);
  ask_next(place.its_seed());
}

/// An address that was only saved, or met on the LAN, may be another cluster's by now.
void Joiner::note_shut_out(const Place& place) {
  const JoinSeed& seed = place.its_seed();
  const bool is_home = std::ranges::find(homes_, seed.text, peer_text) != homes_.end();
  if (is_home || seed.stage == JoinStage::seeds || seed.stage == JoinStage::hosts_file) {
    is_shut_out_ = true;
  }
}

void Joiner::settle(JoinSeed& seed, bool joined, std::string outcome) {
  seed.settled = true;
  seed.joined = joined;
  seed.outcome = std::move(outcome);
  seed.next_at = never;
}

std::optional<Joiner::Place> Joiner::find(ExchangeId id) {
  for (JoinTry& attempt : tries_) {
    for (std::size_t i = 0; i < attempt.seeds.size(); ++i) {
      const std::vector<AskedAddress>& asked = attempt.seeds[i].asked;
      const auto found = std::ranges::find(asked, std::optional(id), &AskedAddress::exchange);
      if (found == asked.end()) continue;
      return Place{&attempt, i, static_cast<std::size_t>(found - asked.begin())};
    }
  }
  return std::nullopt;
}

void Joiner::on_failed(ExchangeId id, ExchangeError error) {
  if (const auto place = find(id)) {
    const bool is_silence = error == ExchangeError::timeout || error == ExchangeError::unreachable;
    if (!is_silence) place->its_seed().has_answered = true;
    if (error == ExchangeError::foreign_key) note_shut_out(*place);
    give_up(*place, std::string(to_text(error)));
  }
  finish_settled();
}

// --- Answers ---------------------------------------------------------------------------------

void Joiner::on_reply(ExchangeId id, const wire::Envelope& envelope,
                      const wire::StreamMessage& reply) {
  if (const auto place = find(id)) {
    place->its_address().exchange.reset();
    place->its_seed().has_answered = true;
    handle_reply(*place, envelope, reply);
  }
  finish_settled();
}

void Joiner::handle_reply(const Place& place, const wire::Envelope& envelope,
                          const wire::StreamMessage& reply) {
  if (envelope.sender == context_.self_record().life.id) {
    place.its_seed().is_self = true;
    return give_up(place, "is this member itself");
  }
  if (const auto* answer = std::get_if<wire::JoinReply>(&reply)) {
    return handle_join_reply(place, *answer);
  }
  if (const auto* refused = std::get_if<wire::Refused>(&reply)) {
    const bool is_foreign =
        refused->code == wire::RefusalCode::sealed || refused->code == wire::RefusalCode::unproven;
    if (is_foreign) note_shut_out(place);
    return give_up(place, "refused: " + std::string(refused->detail.empty() ? to_text(refused->code)
                                                                            : refused->detail));
  }
  give_up(place, std::string(to_text(ExchangeError::malformed)));
}

void Joiner::handle_join_reply(const Place& place, const wire::JoinReply& reply) {
  const bool has_this_name = reply.cluster_name == context_.config.cluster;
  if (has_this_name && place.its_address().is_survey) return on_surveyed(place, reply);
  // Release 0.4 welcomes a member of another cluster, but does not list it.
  const bool names_itself =
      reply.status == wire::JoinStatus::welcome || reply.status == wire::JoinStatus::wrong_cluster;
  if (has_this_name && names_itself && !reply.records.empty()) {
    const wire::Update& answerer = reply.records.front();
    if (membership_.is_foreign(answerer)) return on_foreign(place, answerer);
    if (membership_.must_not_choose(answerer)) {
      return give_up(place, std::string(seeds_disagree_text));
    }
    if (reply.status == wire::JoinStatus::wrong_cluster) {
      // One of the two has gone over to the other's cluster since the request.
      if (++place.its_address().retries <= retries_max) return ask_again(place);
      return give_up(place, "changes its cluster");
    }
  }
  switch (reply.status) {
    case wire::JoinStatus::welcome:
      return welcome(place, reply);
    case wire::JoinStatus::wrong_cluster:
      return give_up(place, "belongs to cluster '" + std::string(reply.cluster_name) +
                                "', not to '" + context_.config.cluster + "'");
    case wire::JoinStatus::raise_boot:
    case wire::JoinStatus::name_in_use:
      break;
  }
  if (reply.records.empty()) return give_up(place, std::string(to_text(ExchangeError::malformed)));
  if (reply.status == wire::JoinStatus::raise_boot) {
    raise_boot(place, reply.records.front());
  } else {
    look_for_rival(place, reply.records.front());
  }
}

void Joiner::on_foreign(const Place& place, const wire::Update& answerer) {
  membership_.keep_out(answerer, Contact::answers);
  const ClusterClaim& own = context_.config.lineage->own();
  const ClusterClaim other = context_.config.lineage->claim_of(answerer);
  AskedAddress& asked = place.its_address();
  if ((own.is_tentative || other.is_tentative) && ++asked.retries <= retries_max) {
    asked.retry_at = context_.now + retry_gap;
    return;
  }
  give_up(place, foreign_cluster_text(own, other, context_.config.cluster));
}

/// Empty unless the member that answers is too old. Then its fellows are noted too.
std::string Joiner::refusal_of_outdated(const wire::JoinReply& reply) {
  if (reply.records.empty()) return {};
  const std::string refusal = membership_.refuse_if_outdated(reply.records.front());
  if (refusal.empty()) return {};
  has_asked_outdated_ = true;
  for (const wire::Update& record : reply.records) membership_.refuse_if_outdated(record);
  return refusal + ". A running cluster cannot skip a release, so install " +
         std::string(previous_release) + " here, and on all other machines first";
}

void Joiner::welcome(const Place& place, const wire::JoinReply& reply) {
  // The first record is that of the member that answers.
  const std::string why =
      reply.records.empty() ? std::string() : membership_.objection_to(reply.records.front());
  if (!why.empty()) {
    note_shut_out(place);
    return give_up(place, "its claim to be '" + std::string(reply.records.front().name) +
                              "' was rejected: " + why);
  }
  if (std::string refusal = refusal_of_outdated(reply); !refusal.empty()) {
    return give_up(place, std::move(refusal));
  }
  is_shut_out_ = false;
  listener_.on_welcomed(reply);
  for (const wire::Update& record : reply.records) {
    membership_.learn(record, Provenance::join);
  }
  settle(place.its_seed(), true, "joined");
  back_off_ = {};
  listener_.on_joined();
}

void Joiner::raise_boot(const Place& place, const wire::Update& known) {
  AskedAddress& asked = place.its_address();
  const bool plausible =
      known.life.boot - context_.self_record().life.boot <= Membership::boot_jump_max ||
      known.life.boot <= context_.self_record().life.boot;
  if (++asked.boot_raises > boot_raises_max || !plausible) {
    return give_up(place, "the boot counter of this name cannot be raised far enough");
  }
  membership_.renew_life(known.life.boot);
  if (!ask(asked)) give_up(place, "too many exchanges at once");
}

void Joiner::look_for_rival(const Place& place, const wire::Update& rival) {
  const NameClaim::Rival claim{rival.life, rival.address, {rival.tags.begin(), rival.tags.end()}};
  const bool begun = claim_.look_at(claim);
  if (!begun && claim_.rival()->life != rival.life) {
    return give_up(place, "the name is being claimed");
  }
  place.its_address().waits_for_claim = true;
  place.its_address().looked_for = rival.life.id;
}

void Joiner::on_claim_settled(const NameClaim::Rival& rival, NameClaim::Outcome outcome) {
  for (JoinTry& attempt : tries_) {
    for (std::size_t i = 0; i < attempt.seeds.size(); ++i) {
      for (std::size_t j = 0; j < attempt.seeds[i].asked.size(); ++j) {
        const AskedAddress& asked = attempt.seeds[i].asked[j];
        if (!asked.waits_for_claim || asked.looked_for != rival.life.id) continue;
        settle_claim({&attempt, i, j}, rival, outcome);
      }
    }
  }
  if (outcome == NameClaim::Outcome::rival_lives) listener_.on_name_in_use(rival);
  finish_settled();
}

void Joiner::settle_claim(const Place& place, const NameClaim::Rival& rival,
                          NameClaim::Outcome outcome) {
  JoinSeed& seed = place.its_seed();
  AskedAddress& asked = place.its_address();
  asked.waits_for_claim = false;
  if (outcome == NameClaim::Outcome::rival_lives) {
    place.attempt->name_in_use = true;
    seed.next_address = seed.addresses.size();
    return give_up(place, "the name '" + context_.config.name + "' is in use by the member at " +
                              to_text(rival.address));
  }
  if (context_.self_record().life.boot <= rival.life.boot) {
    membership_.renew_life(rival.life.boot);
  }
  if (!ask(asked)) give_up(place, "too many exchanges at once");
}

}  // namespace rollcall::gossip

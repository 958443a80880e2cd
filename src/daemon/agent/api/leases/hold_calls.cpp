// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/leases/hold_calls.hpp"

#include <utility>

#include "base/schema/errors.hpp"
#include "base/text.hpp"

namespace rollcall::agent {
namespace {

std::optional<Error> objection_to_hold(const api::LeaseCall& given) {
  const auto found = [](const char* field, std::string_view text, std::string_view allowed) {
    return invalid_option(field, "found '" + shown(text) + "'; allowed: " + std::string(allowed));
  };
  if (!is_valid_group_name(given.group)) return found("group", given.group, group_name_rule);
  if (!is_valid_name(given.id)) return found("id", given.id, name_rule);
  if (!given.process.empty() && !member::parse_process(given.process)) {
    return found("process", given.process, member::process_name_rule);
  }
  if (!given.shards.empty()) return invalid_option("shards", "a hold lists these in 'released'");
  if (given.meta) return invalid_option("meta", "a hold gives this in 'member', or with set_meta");
  if (given.incarnation == 0 && given.claim.empty()) return std::nullopt;
  return invalid_option(given.claim.empty() ? "incarnation" : "claim",
                        "not for a hold, which has a random id and a ticket");
}

std::uint32_t whole_milliseconds(Duration time) {
  return static_cast<std::uint32_t>(std::chrono::floor<std::chrono::milliseconds>(time).count());
}

}  // namespace

std::expected<AcceptedHold, Error> accept_hold(api::LeaseCall given) {
  if (auto objection = objection_to_hold(given)) return std::unexpected(*std::move(objection));
  election::HoldRequest request{.group = std::move(given.group),
                                .member = std::move(given.member).value_or(GroupMemberSpec()),
                                .ticket = std::move(given.ticket),
                                .released = std::move(given.released),
                                .wants_drain = given.drain,
                                .is_end = given.end,
                                .has_lapsed = given.lapsed.value_or(false),
                                .wants_witness = given.watch};
  request.member.id = std::move(given.id);
  auto call = lease_server::HoldCall::of(std::move(request));
  if (!call) return std::unexpected(std::move(call).error());
  return AcceptedHold{*std::move(call), member::parse_process(given.process)};
}

api::LeaseAnswer shown_hold(std::variant<election::Holding, election::HoldEnd> outcome) {
  auto* const holding = std::get_if<election::Holding>(&outcome);
  if (holding == nullptr) return {.ended = std::get<election::HoldEnd>(std::move(outcome))};
  return {.holding = api::Holding{.ticket = std::move(holding->ticket),
                                  .valid_ms = whole_milliseconds(holding->valid_for),
                                  .again_ms = whole_milliseconds(holding->again_after),
                                  .watched = holding->is_watched,
                                  .grants = std::move(holding->grants),
                                  .leader = std::move(holding->leader)}};
}

}  // namespace rollcall::agent

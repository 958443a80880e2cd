// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <expected>
#include <utility>

#include <nlohmann/json.hpp>

#include "agent/api/agreement_json.hpp"
#include "agent/api/api.hpp"
#include "agent/api/api_json.hpp"
#include "agent/api/group_request.hpp"
#include "api/types/members.hpp"
#include "base/peer_address.hpp"
#include "base/text.hpp"

namespace rollcall::agent {
namespace {

using http::PathValues;
using http::Problem;
using http::Request;
using http::Responder;

constexpr std::size_t seeds_max = 64;

/// A body that is an object with one field, which is blamed if the body is missing.
template <class T>
std::expected<T, Problem> parse_body(const Request& request) {
  const std::string field(api::Codec<T>::fields().front().name);
  auto json = parse_object(request, field);
  if (json) return read_body<T>(*json);
  if (request.body.empty()) json.error().field = field;
  return std::unexpected(json.error());
}

/// The seeds of {"addresses":["HOST:PORT",…]} or of ?address=HOST:PORT.
std::expected<api::JoinRequest, Problem> parse_addresses(const Request& request) {
  if (const auto address = request.parameter("address")) {
    return api::JoinRequest{.addresses = {std::string(*address)}};
  }
  return parse_body<api::JoinRequest>(request);
}

/// The body calls "tags" what a file and a flag call "tag".
Error as_in_body(Error error) {
  if (error.field == "tag") error.field = "tags";
  return error;
}

std::optional<Problem> check_seeds(const std::vector<std::string>& seeds,
                                   const std::string& field) {
  if (seeds.empty()) return invalid_value("give the HOST:PORT of at least one member", field);
  if (seeds.size() > seeds_max) {
    return invalid_value("more than " + std::to_string(seeds_max) + " addresses; allowed: fewer",
                         field);
  }
  for (const std::string& seed : seeds) {
    if (parse_peer_address(seed, default_member_port)) continue;
    return invalid_value("'" + shown(seed) + "' is not the HOST:PORT of a member; allowed: " +
                             std::string(peer_address_rule),
                         field);
  }
  return std::nullopt;
}

api::Joined shown_report(const JoinReport& report) {
  const auto joined = std::ranges::count(report.attempts, true, &JoinAttempt::joined);
  return {.joined = static_cast<std::uint64_t>(joined), .attempts = report.attempts};
}

/// Whether nobody could vote in this member's place.
bool keeps_vote(AgentPort& agent) {
  const Groups* const groups = agent.groups();
  if (groups == nullptr) return false;
  const std::vector<std::string> voters = groups->status().voters;
  return std::ranges::find(voters, agent.members().self().name) != voters.end();
}

/// {"voters":3}: how many members shall vote.
void set_voters(const ApiContext& context, const Request& request, const Responder& responder) {
  Groups* const groups = context.agent.groups();
  if (groups == nullptr) return responder.respond(agreement_is_off());
  const auto timeout = timeout_of(request);
  if (!timeout) return responder.respond(http::error_response(timeout.error()));
  const auto wanted = parse_body<api::Voters>(request);
  if (!wanted) return responder.respond(http::error_response(wanted.error()));
  groups->set_voters(wanted->voters, *timeout, answer_with(responder, *wanted));
}

/// The bytes of a file for 'rollcall restore'.
void answer_backup(const ApiContext& context, const Request& request, const Responder& responder) {
  Groups* const groups = context.agent.groups();
  if (groups == nullptr) return responder.respond(agreement_is_off());
  const auto timeout = timeout_of(request);
  if (!timeout) return responder.respond(http::error_response(timeout.error()));
  groups->backup(*timeout, [responder](std::expected<std::string, Error> backup) {
    if (!backup) return responder.respond(failure_response(backup.error()));
    responder.respond({.status = 200,
                       .content_type = "application/octet-stream",
                       .body = std::make_shared<const std::string>(std::move(*backup)),
                       .headers = {}});
  });
}

}  // namespace

void join_and_answer(const ApiContext& context, const std::vector<std::string>& seeds,
                     const std::string& field, const Responder& responder) {
  if (const auto problem = check_seeds(seeds, field)) {
    return responder.respond(http::error_response(*problem));
  }
  context.agent.join(seeds, [responder](const std::expected<JoinReport, Error>& report) {
    responder.respond(report ? json_answer(shown_report(*report))
                             : failure_response(report.error()));
  });
}

void leave_and_answer(const ApiContext& context, const Responder& responder) {
  context.agent.leave([responder, &agent = context.agent](const std::expected<void, Error>& done) {
    if (!done) return responder.respond(failure_response(done.error()));
    responder.respond(json_answer(api::Left{.keeps_vote = keeps_vote(agent)}));
  });
}

void add_action_routes(http::Router& router, const ApiContext& context) {
  router.add({.method = "POST",
              .pattern = "/v1/join",
              .handler =
                  [context](const Request& request, const PathValues&, const Responder& responder) {
                    const auto seeds = parse_addresses(request);
                    if (!seeds) return responder.respond(http::error_response(seeds.error()));
                    join_and_answer(context, seeds->addresses,
                                    request.parameter("address") ? "address" : "addresses",
                                    responder);
                  },
              .parameters = {"address"}});

  router.add({.method = "DELETE",
              .pattern = "/v1/join",
              .handler = [context](const Request&, const PathValues&, const Responder& responder) {
                context.agent.cancel_join();
                responder.respond(json_answer(api::Cancelled()));
              }});

  router.add({.method = "PUT",
              .pattern = "/v1/voters",
              .handler =
                  [context](const Request& request, const PathValues&, const Responder& responder) {
                    set_voters(context, request, responder);
                  },
              .parameters = {"timeout"}});

  router.add({.method = "GET",
              .pattern = "/v1/backup",
              .handler =
                  [context](const Request& request, const PathValues&, const Responder& responder) {
                    answer_backup(context, request, responder);
                  },
              .right = http::Right::operate,
              .parameters = {"timeout"}});

  router.add({.method = "POST",
              .pattern = "/v1/leave",
              .handler = without_body(
                  [context](const Request&, const PathValues&, const Responder& responder) {
                    leave_and_answer(context, responder);
                  })});

  router.add({.method = "POST",
              .pattern = "/v1/members/{name}/force-leave",
              .handler = without_body(
                  [context](const Request&, const PathValues& values, const Responder& responder) {
                    context.agent.force_leave(values.front(), answer_with(responder, api::Left()));
                  })});

  router.add({.method = "PATCH",
              .pattern = "/v1/self",
              .handler =
                  [context](const Request& request, const PathValues&, const Responder& responder) {
                    const auto changes = parse_body<api::TagPatch>(request);
                    if (!changes) return responder.respond(http::error_response(changes.error()));
                    context.agent.change_tags(
                        changes->tags, [responder](const std::expected<Tags, Error>& tags) {
                          if (!tags) {
                            return responder.respond(failure_response(as_in_body(tags.error())));
                          }
                          responder.respond(json_answer(api::MemberTags{*tags}));
                        });
                  },
              .right = http::Right::write});
}

}  // namespace rollcall::agent

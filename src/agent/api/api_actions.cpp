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
#include "base/peer_address.hpp"
#include "base/text.hpp"

namespace rollcall::agent {
namespace {

using http::PathValues;
using http::Problem;
using http::Request;
using http::Responder;
using Json = nlohmann::ordered_json;

constexpr std::size_t seeds_max = 64;

/// The body as a JSON object with no other fields than the one allowed.
std::expected<Json, Problem> parse_body(const Request& request, std::string_view only_field) {
  const std::string field(only_field);
  if (request.body.empty()) {
    return std::unexpected(
        invalid_value("the body is missing; send a JSON object with " + field, field));
  }
  auto body = json_in(request.body, "send a JSON object with " + field);
  if (!body) return body;
  if (!body->is_object()) {
    return std::unexpected(invalid_value("the body must be a JSON object with " + field));
  }
  for (const auto& [name, value] : body->items()) {
    if (name == only_field) continue;
    std::string message = "unknown field '";
    message.append(shown(name)).append("'; allowed: ").append(field);
    return std::unexpected(invalid_value(std::move(message), shown(name)));
  }
  if (!body->contains(only_field)) {
    return std::unexpected(invalid_value("the field " + field + " is missing", field));
  }
  return body;
}

/// The seeds of {"addresses":["HOST:PORT",…]} or of ?address=HOST:PORT.
std::expected<std::vector<std::string>, Problem> parse_addresses(const Request& request) {
  if (const auto address = request.parameter("address")) {
    return std::vector<std::string>{std::string(*address)};
  }
  const auto body = parse_body(request, "addresses");
  if (!body) return std::unexpected(body.error());
  std::vector<std::string> seeds;
  const Json& addresses = body->at("addresses");
  if (!addresses.is_array()) {
    return std::unexpected(invalid_value("must be a list of HOST:PORT", "addresses"));
  }
  for (const Json& address : addresses) {
    if (!address.is_string()) {
      return std::unexpected(invalid_value("must be a list of HOST:PORT, as text", "addresses"));
    }
    seeds.push_back(address.get<std::string>());
  }
  return seeds;
}

std::expected<TagChanges, Problem> parse_tags(const Request& request) {
  const auto body = parse_body(request, "tags");
  if (!body) return std::unexpected(body.error());
  const Json& tags = body->at("tags");
  if (!tags.is_object()) return std::unexpected(invalid_value("must be an object", "tags"));
  TagChanges changes;
  for (const auto& [name, value] : tags.items()) {
    if (!value.is_string() && !value.is_null()) {
      return std::unexpected(
          invalid_value("a tag must be text, or null to remove it", "tags." + name));
    }
    changes[name] = value.is_null() ? std::nullopt : std::optional(value.get<std::string>());
  }
  return changes;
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

std::string report_json(const JoinReport& report) {
  Json attempts = Json::array();
  std::size_t joined = 0;
  for (const JoinAttempt& attempt : report.attempts) {
    if (attempt.joined) ++joined;
    attempts.push_back(
        {{"seed", attempt.seed}, {"joined", attempt.joined}, {"outcome", attempt.outcome}});
  }
  const Json json = {{"joined", joined}, {"attempts", std::move(attempts)}};
  return json.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
}

/// Whether nobody could vote in this member's place.
bool keeps_vote(AgentPort& agent) {
  const Groups* const groups = agent.groups();
  if (groups == nullptr) return false;
  const std::vector<std::string> voters = groups->status().voters;
  return std::ranges::find(voters, agent.members().self().name) != voters.end();
}

void force_leave(const ApiContext& context, const std::string& name, const Responder& responder) {
  context.agent.force_leave(name, [responder](const std::expected<void, Error>& done) {
    responder.respond(done ? http::json_response(200, "{\"left\":true}\n")
                           : failure_response(done.error()));
  });
}

/// {"voters":3}: how many members shall vote.
void set_voters(const ApiContext& context, const Request& request, const Responder& responder) {
  Groups* const groups = context.agent.groups();
  if (groups == nullptr) return responder.respond(agreement_is_off());
  const auto timeout = timeout_of(request);
  if (!timeout) return responder.respond(http::error_response(timeout.error()));
  const auto body = parse_body(request, "voters");
  if (!body) return responder.respond(http::error_response(body.error()));
  const Json& voters = body->at("voters");
  if (!voters.is_number_unsigned()) {
    return responder.respond(
        http::error_response(invalid_value("voters must be 1, 3 or 5", "voters")));
  }
  const auto wanted = voters.get<std::size_t>();
  groups->set_voters(wanted, *timeout, [responder, wanted](const std::expected<void, Error>& done) {
    responder.respond(done ? json_answer(200, {{"voters", wanted}})
                           : failure_response(done.error()));
  });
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
    responder.respond(report ? http::json_response(200, report_json(*report))
                             : failure_response(report.error()));
  });
}

void leave_and_answer(const ApiContext& context, const Responder& responder) {
  context.agent.leave([responder, &agent = context.agent](const std::expected<void, Error>& done) {
    if (!done) return responder.respond(failure_response(done.error()));
    responder.respond(json_answer(200, {{"left", true}, {"keeps_vote", keeps_vote(agent)}}));
  });
}

void add_action_routes(http::Router& router, const ApiContext& context) {
  router.add({.method = "POST",
              .pattern = "/v1/join",
              .handler =
                  [context](const Request& request, const PathValues&, const Responder& responder) {
                    const auto seeds = parse_addresses(request);
                    if (!seeds) return responder.respond(http::error_response(seeds.error()));
                    join_and_answer(context, *seeds,
                                    request.parameter("address") ? "address" : "addresses",
                                    responder);
                  },
              .parameters = {"address"}});

  router.add({.method = "DELETE",
              .pattern = "/v1/join",
              .handler = [context](const Request&, const PathValues&, const Responder& responder) {
                context.agent.cancel_join();
                responder.respond(http::json_response(200, "{\"cancelled\":true}\n"));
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
                    force_leave(context, values.front(), responder);
                  })});

  router.add(
      {.method = "PATCH",
       .pattern = "/v1/self",
       .handler =
           [context](const Request& request, const PathValues&, const Responder& responder) {
             const auto changes = parse_tags(request);
             if (!changes) return responder.respond(http::error_response(changes.error()));
             context.agent.change_tags(
                 *changes, [responder](const std::expected<Tags, Error>& tags) {
                   if (!tags) return responder.respond(failure_response(as_in_body(tags.error())));
                   const Json json = {{"tags", *tags}};
                   responder.respond(http::json_response(
                       200, json.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n"));
                 });
           },
       .right = http::Right::write});
}

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <string>
#include <variant>

#include "protocol/gossip/node.hpp"
#include "protocol/member/log/system_tags.hpp"
#include "rollcall/error.hpp"
#include "rollcall/keys.hpp"
#include "rollcall/query.hpp"
#include "rollcall/service_change.hpp"
#include "rollcall/user_event.hpp"

/// What users, and the rest of the process, ask of a member.
namespace rollcall::member {

using gossip::CommandId;
/// The id of a command whose answer nobody waits for.
inline constexpr CommandId unanswered{0};

// --- Services; each is answered when its change is stored ----------------------------------------

// A ServiceChange must be valid (runtime::checked_change()).
struct DeregisterService {
  std::string id;
};
/// From a service that reports its own health.
struct ReportService {
  std::string id;
  Health health{};
  std::string note;
};
/// The leave that follows is for a planned restart.
struct PlanRestart {};
struct CheckKey {
  std::string service;
  std::string check;
  auto operator<=>(const CheckKey&) const = default;
};
/// What a StartCheck found. Not answered.
struct CheckResult {
  CheckKey key;
  Health health{};
  std::string note;
};

// --- Queries -------------------------------------------------------------------------------------

/// The command's id names the query. It is answered at the end, with the number of members asked.
struct StartQuery {
  Query query;
  bool in_parts = false;
};
/// The reader of a QueryPart wants the next one. Not answered.
struct WantPart {
  gossip::ExchangeId stream{};
};
/// Not answered.
struct CancelQuery {
  CommandId query{};
};
/// The first reply to CallHandler. Not answered.
struct HandlerLookup {
  gossip::StreamId call{};
  bool is_found = false;
};
/// The reply to CallHandler or MakePart; a plain answer is one last part. Not answered.
struct HandlerResult {
  gossip::StreamId call{};
  std::expected<AnswerPart, std::string> part;
};

/// Beside these: a UserEvent is sent, a KeyChange is made, an Advertisement is published.
using Command = std::variant<gossip::Command, ServiceChange, PlanRestart, DeregisterService,
                             ReportService, CheckResult, UserEvent, KeyChange, Advertisement,
                             StartQuery, WantPart, CancelQuery, HandlerLookup, HandlerResult>;

/// gossip::CommandDone for a gossip::Command, KeyReport for a KeyChange, a number for StartQuery.
using Answer = std::variant<std::monostate, gossip::CommandDone, KeyReport, std::size_t>;
using Outcome = std::expected<Answer, Error>;

}  // namespace rollcall::member

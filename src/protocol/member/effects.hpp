// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "protocol/consensus/log.hpp"
#include "protocol/gossip/effects.hpp"
#include "protocol/member/commands.hpp"
#include "protocol/seal/key_ring.hpp"

/// What a member asks of the world, beyond what its node does (protocol/gossip/effects.hpp).
namespace rollcall::member {

/// Encoded services, by id.
using ServiceRows = std::map<std::string, std::string, std::less<>>;

/// The rows that have changed; an empty one is deleted.
struct PersistServices {
  ServiceRows rows;
};
/// Not in the data directory: the file that the keys were read from.
struct PersistKeyFile {
  seal::SharedKeys keys;
};
/// KeyKeeper::kept().
struct PersistKeyChanges {
  std::string encoded;
};
/// The log that the data directory has a part in.
struct PersistLog {
  consensus::LogId log;
};

/// gossip::Lineage::text().
struct PersistLineage {
  std::string encoded;
};
/// The data directory is a copy of a running member's; no agent may start with it again.
struct PersistClone {};
/// Replace the stored value of this kind, durably, and call LocalMember::on_stored() once.
using Persist = std::variant<gossip::PersistBoot, gossip::PersistPeers, gossip::PersistSettings,
                             PersistServices, PersistKeyFile, PersistKeyChanges, PersistLog,
                             PersistLineage, PersistClone>;
using WriteResult = std::expected<void, Error>;

struct Done {
  CommandId id{};
  Outcome outcome;
};

/// Encrypt and decrypt with these keys from now on.
struct UseKeys {
  seal::SharedKeys keys;
};

/// Give a user event to readers.
struct DeliverEvent {
  gossip::Publish sender;
  UserEvent event;
};

/// Check the service at its interval, in place of an earlier check, and report with CheckResult.
struct StartCheck {
  CheckKey key;
  GroupCheck check;
  HostPort service;
  /// It then needs GroupCheck::successes to pass, or GroupCheck::misses to fail. With neither, its
  /// first result counts.
  bool has_failed = false;
  bool has_passed = false;
  /// The check is running already, and its service has registered again: probe it soon.
  bool is_repeated = false;
};
struct StopCheck {
  CheckKey key;
};

/// Give the members to the replica and the agreement.
struct PublishPeers {
  consensus::Peers peers;
};

/// For QueryHooks::on_answer.
struct QueryAnswered {
  CommandId query{};
  QueryAnswer answer;
};
/// For QueryHooks::on_part; WantPart asks for the next.
struct QueryPart {
  CommandId query{};
  gossip::ExchangeId stream{};
  std::string member;
  std::string text;
};
/// An answer is still being made: a time to cancel the query if its reader has gone.
struct QueryWaits {
  CommandId query{};
};
/// Find the handler, reply with HandlerLookup and, unless it answers in parts, HandlerResult.
struct CallHandler {
  gossip::StreamId call{};
  ReceivedQuery query;
  bool in_parts = false;
};
/// Reply with HandlerResult.
struct MakePart {
  gossip::StreamId call{};
};
/// No more parts are wanted.
struct EndCall {
  gossip::StreamId call{};
};

using Effect =
    std::variant<Persist, Done, UseKeys, DeliverEvent, StartCheck, StopCheck, PublishPeers,
                 QueryAnswered, QueryPart, QueryWaits, CallHandler, MakePart, EndCall>;

/// The node's effects and the member's own.
///
/// Order: the member's are performed first, so that datagrams leave under the new keys; Persist and
///        PublishPeers may come last. Of the node's, the member has already handled FactsTold,
///        CommandDone and those that persist.
class MemberEffects : public gossip::Effects {
 public:
  std::vector<Effect> own;
};

}  // namespace rollcall::member

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "core/effects.hpp"
#include "core/node.hpp"

namespace rollcall {

std::string_view to_text(EventType type) {
  switch (type) {
    case EventType::member_join:
      return "member-join";
    case EventType::member_alive:
      return "member-alive";
    case EventType::member_suspect:
      return "member-suspect";
    case EventType::member_failed:
      return "member-failed";
    case EventType::member_leave:
      return "member-leave";
    case EventType::member_update:
      return "member-update";
    case EventType::member_reap:
      return "member-reap";
    case EventType::name_conflict:
      return "name-conflict";
    case EventType::protocol_warning:
      return "protocol-warning";
    case EventType::protocol_changed:
      return "protocol-changed";
    case EventType::view:
      return "view";
    case EventType::leader_changed:
      return "leader-changed";
    case EventType::user_event:
      return "user-event";
  }
  return "unknown";
}

std::string_view to_text(Phase phase) {
  switch (phase) {
    case Phase::starting:
      return "starting";
    case Phase::joining:
      return "joining";
    case Phase::alone:
      return "alone";
    case Phase::joined:
      return "joined";
    case Phase::leaving:
      return "leaving";
    case Phase::left:
      return "left";
    case Phase::conflict:
      return "conflict";
    case Phase::aside:
      return "aside";
  }
  return "unknown";
}

std::string_view to_text(JoinStage stage) {
  switch (stage) {
    case JoinStage::none:
      return "none";
    case JoinStage::saved_peers:
      return "saved-peers";
    case JoinStage::seeds:
      return "seeds";
    case JoinStage::hosts_file:
      return "hosts-file";
    case JoinStage::lan:
      return "lan";
    case JoinStage::waiting:
      return "waiting";
  }
  return "unknown";
}

}  // namespace rollcall

namespace rollcall::core {

std::string_view to_text(ExchangeError error) {
  switch (error) {
    case ExchangeError::refused:
      return "connection refused";
    case ExchangeError::reset:
      return "connection closed before an answer";
    case ExchangeError::timeout:
      return "no answer in time";
    case ExchangeError::unreachable:
      return "unreachable";
    case ExchangeError::malformed:
      return "the answer was not from rollcall, or from another version of it";
    case ExchangeError::foreign_key:
      return "it does not answer with this cluster's key: it has another key, or none, "
             "or another cluster name (--cluster)";
  }
  return "unknown";
}

}  // namespace rollcall::core

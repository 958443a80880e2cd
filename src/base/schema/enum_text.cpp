// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "rollcall/event_type.hpp"
#include "rollcall/faults.hpp"
#include "rollcall/health_check.hpp"
#include "rollcall/phase.hpp"
#include "rollcall/query.hpp"
#include "rollcall/service.hpp"

namespace rollcall {

std::string_view to_text(CheckType type) {
  switch (type) {
    case CheckType::none:
      return "none";
    case CheckType::tcp:
      return "tcp";
    case CheckType::http:
      return "http";
    case CheckType::grpc:
      return "grpc";
    case CheckType::command:
      return "command";
  }
  return "unknown";
}

std::string_view to_text(Health health) {
  switch (health) {
    case Health::passing:
      return "passing";
    case Health::warning:
      return "warning";
    case Health::critical:
      return "critical";
  }
  return "unknown";
}

std::string_view to_text(AnswerState state) {
  switch (state) {
    case AnswerState::heard:
      return "heard";
    case AnswerState::answered:
      return "answered";
    case AnswerState::failed:
      return "failed";
    case AnswerState::unknown:
      return "unknown";
    case AnswerState::silent:
      return "silent";
  }
  return "unknown";
}

std::string_view to_text(FaultDirection direction) {
  switch (direction) {
    case FaultDirection::in:
      return "in";
    case FaultDirection::out:
      return "out";
    case FaultDirection::both:
      break;
  }
  return "both";
}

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

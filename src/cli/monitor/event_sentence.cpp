// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/monitor/event_sentence.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include <nlohmann/json.hpp>

#include "cli/client/agent_client.hpp"

namespace rollcall::cli::monitor {
namespace {

struct MemberEvent {
  std::string_view type;
  std::string_view text;
  Paint paint = Paint::none;
  /// Whether `by` names who said so.
  bool is_reported = false;
};

constexpr std::array member_events{
    MemberEvent{"member-join", "joined", Paint::green},
    MemberEvent{"member-alive", "is alive again", Paint::green},
    MemberEvent{"member-suspect", "is suspected", Paint::yellow, true},
    MemberEvent{"member-failed", "failed", Paint::red, true},
    MemberEvent{"member-leave", "left", Paint::none, true},
    MemberEvent{"member-update", "changed its tags or services"},
    MemberEvent{"member-reap", "was removed from the list"}};

std::string settings_sentence(const Json& event) {
  std::string text = "settings changed";
  std::string separator = ": ";
  for (const Json& change : field_in(field_in(event, "settings"), "changes")) {
    text += std::exchange(separator, ", ") + field_text(change, "name") + " from " +
            field_text(change, "from") + " to " + field_text(change, "to");
  }
  return text;
}

std::string view_sentence(const Json& event) {
  const Json& view = field_in(event, "view");
  const std::string leader = field_text(event, "leader");
  if (!view.is_object() || leader.empty()) return "the cluster has no leader";
  return "view " + field_text(view, "view") + " (" + field_text(view, "cause") + "), led by " +
         leader;
}

}  // namespace

Sentence sentence_of(const Json& event) {
  const std::string type = field_text(event, "type");
  const std::string name = field_text(field_in(event, "member"), "name");
  const std::string by = field_text(event, "by");
  const std::string message = field_text(event, "message");

  const auto* const known = std::ranges::find(member_events, type, &MemberEvent::type);
  if (known != member_events.end()) {
    std::string text = name + " " + std::string(known->text);
    if (known->is_reported && !by.empty() && by != name) text += ", reported by " + by;
    if (!message.empty()) text += " (" + message + ")";
    return {.text = std::move(text), .paint = known->paint};
  }
  if (type == "user-event") {
    const Json& user = field_in(event, "user");
    return {.text = name + " sent the event " + field_text(user, "name") + " " +
                    field_text(user, "payload")};
  }
  if (type == "protocol-changed") return {.text = settings_sentence(event)};
  if (!message.empty()) {
    const bool is_warning = type == "protocol-warning" || type == "name-conflict";
    return {.text = message, .paint = is_warning ? Paint::yellow : Paint::none};
  }
  if (type == "view" || type == "leader-changed") return {.text = view_sentence(event)};
  return {.text = type + " " + name};
}

}  // namespace rollcall::cli::monitor

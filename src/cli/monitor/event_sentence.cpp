// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/monitor/event_sentence.hpp"

#include <algorithm>
#include <array>
#include <format>
#include <string_view>
#include <utility>

namespace rollcall::cli::monitor {
namespace {

struct MemberEvent {
  std::string_view type;
  std::string_view text;
  terminal::Paint paint = terminal::Paint::none;
  /// Whether `by` names who said so.
  bool is_reported = false;
};

constexpr std::array member_events{
    MemberEvent{"member-join", "joined", terminal::Paint::green},
    MemberEvent{"member-alive", "is alive again", terminal::Paint::green},
    MemberEvent{"member-suspect", "is suspected", terminal::Paint::yellow, true},
    MemberEvent{"member-failed", "failed", terminal::Paint::red, true},
    MemberEvent{"member-leave", "left", terminal::Paint::none, true},
    MemberEvent{"member-update", "changed its tags or services"},
    MemberEvent{"member-reap", "was removed from the list"}};

std::string settings_sentence(const api::SettingsEvent& settings) {
  std::string text = "settings changed";
  std::string separator = ": ";
  for (const auto& [name, from, to] : settings.changes) {
    text += std::format("{}{} from {} to {}", std::exchange(separator, ", "), name, from, to);
  }
  return text;
}

std::string view_sentence(const api::LeaderEvent& event) {
  if (!event.view || event.leader.empty()) return "the cluster has no leader";
  const View& view = **event.view;
  return std::format("view {} ({}), led by {}", view.number, view.cause, event.leader);
}

}  // namespace

Sentence sentence_of(const api::Event& event) {
  const std::string& type = event.type;
  const std::string& name = event.member->name;
  const std::string& by = event.by;
  const std::string& message = event.message;
  const auto* const known = std::ranges::find(member_events, type, &MemberEvent::type);
  if (known != member_events.end()) {
    std::string text = name + " " + std::string(known->text);
    if (known->is_reported && !by.empty() && by != name) text += ", reported by " + by;
    if (!message.empty()) text += " (" + message + ")";
    return {.text = std::move(text), .paint = known->paint};
  }
  if (const auto& user = event.user) {
    return {.text = std::format("{} sent the event {} {}", name, user->name, user->payload)};
  }
  if (event.settings) return {.text = settings_sentence(*event.settings)};
  if (!message.empty()) {
    const bool is_warning = type == "protocol-warning" || type == "name-conflict";
    return {.text = message, .paint = is_warning ? terminal::Paint::yellow : terminal::Paint::none};
  }
  if (event.leadership) return {.text = view_sentence(*event.leadership)};
  return {.text = type + " " + name};
}

}  // namespace rollcall::cli::monitor

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/output/event_text.hpp"

#include <algorithm>
#include <format>
#include <utility>

#include "base/phrases.hpp"
#include "client/api/types/events.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {
namespace {

terminal::Paint paint_of_event(const std::string& type) {
  if (type == "member-join" || type == "member-alive") return terminal::Paint::green;
  if (type == "member-suspect" || type == "protocol-warning") return terminal::Paint::yellow;
  if (type == "member-failed" || type == "name-conflict") return terminal::Paint::red;
  return terminal::Paint::none;
}

/// "version 3 to 4: detector pingack to gossip, suspicion-time auto to 1s"
std::string settings_text(const api::SettingsEvent& settings) {
  std::string text = std::format("version {} to {}", settings.from.number, settings.to.number);
  if (settings.scope == SettingsScope::local) text += ", here alone";
  std::string separator = ": ";
  for (const auto& [name, from, to] : settings.changes) {
    text += std::format("{}{} {} to {}", std::exchange(separator, ", "), name, from, to);
  }
  return text;
}

/// "view 7 (joined), led by n1: n1, n2"
std::string view_text(const View& view) {
  return std::format("view {} ({}), led by {}{}{}", view.number, view.cause, view.leader,
                     view.members.empty() ? "" : ": ", joined(view.members));
}

std::string padded(const std::string& text, std::size_t columns) {
  return text + std::string(columns - std::min(columns, terminal::width(text)), ' ');
}

}  // namespace

std::string event_line(const std::string& data, terminal::Colours colours) {
  constexpr std::size_t index_columns = 5;
  constexpr std::size_t type_columns = 15;
  constexpr std::size_t name_columns = 12;
  const auto event = api::answer_or_default<api::Event>(data);
  if (event.type.empty()) return printable(data);
  std::string message = event.message;
  if (event.type == "view" && event.leadership && event.leadership->view) {
    message = view_text(**event.leadership->view);
  }
  if (event.user) message = event.user->name + " " + event.user->payload;

  std::string line = terminal::clock_text(event.time) + "  ";
  line += padded(std::format("#{}", event.index), index_columns) + "  ";
  line += terminal::painted(padded(printable(event.type), type_columns), paint_of_event(event.type),
                            colours) +
          "  ";
  line +=
      padded(printable(event.member->name), name_columns) + "  " + printable(event.member->address);
  if (!event.by.empty()) line += "  by " + printable(event.by);
  if (!message.empty()) line += "  " + printable(message);
  if (event.settings) line += "  " + printable(settings_text(*event.settings));
  return line;
}

}  // namespace rollcall::cli

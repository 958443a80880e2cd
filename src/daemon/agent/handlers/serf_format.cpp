// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/handlers/serf_format.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "base/address.hpp"
#include "base/phrases.hpp"
#include "base/text.hpp"

namespace rollcall::agent {
namespace {

constexpr auto serf_events =
    std::to_array<std::string_view>({"member-join", "member-leave", "member-failed",
                                     "member-update", "member-reap", "user", "query"});

std::optional<Trigger> serf_trigger(std::string_view word) {
  if (word == "user") return Trigger{.events = {EventType::user_event}};
  if (word == "query") return Trigger{.query = std::string(any_query)};
  const bool is_known = std::ranges::count(serf_events, word.substr(0, word.find(':'))) > 0;
  return is_known ? parse_trigger(word) : std::nullopt;
}

std::vector<std::string_view> serf_filter_words(std::string_view filter) {
  if (filter.empty()) filter = "*";
  std::vector<std::string_view> words;
  for (std::size_t begin = 0; begin <= filter.size();) {
    const std::size_t end = std::min(filter.find(',', begin), filter.size());
    std::string_view word = filter.substr(begin, end - begin);
    if (word == "user:" || word == "query:") word.remove_suffix(1);
    if (word == "*") {
      words.insert(words.end(), serf_events.begin(), serf_events.end());
    } else {
      words.push_back(word);
    }
    begin = end + 1;
  }
  return words;
}

std::string serf_role(const Member& member) {
  const auto role = member.tags.find("role");
  return role == member.tags.end() ? "" : role->second;
}

std::string serf_column(std::string_view text) {
  std::string column;
  for (const char c : text) {
    if (c == '\t' || c == '\n') {
      column += c == '\t' ? "\\t" : "\\n";
    } else {
      column += c;
    }
  }
  return column;
}

std::string serf_line(const Member& member) {
  const std::array columns = {
      member.name, parse_host_port(member.address).value_or(HostPort()).host, serf_role(member),
      joined(member.tags, ",", [](const auto& tag) { return tag.first + "=" + tag.second; })};
  return joined(columns, "\t", serf_column) + '\n';
}

/// The tag "my-dc" is in SERF_TAG_MY_DC.
std::string serf_tag_variable(std::string_view key, std::string_view value) {
  std::string variable = "SERF_TAG_";
  for (const char c : key) {
    const bool continues_character = (static_cast<unsigned char>(c) & 0xC0U) == 0x80U;
    if (c >= 'a' && c <= 'z') {
      variable += static_cast<char>(c - 'a' + 'A');
    } else if ((c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9')) {
      variable += c;
    } else if (!continues_character) {
      variable += '_';
    }
  }
  return variable.append("=").append(value);
}

HandlerInput common_serf_input(std::string_view event, const Member& self, std::string payload) {
  if (!payload.empty() && !payload.ends_with('\n')) payload += '\n';
  HandlerInput input{
      .text = std::move(payload),
      .variables = {"SERF_EVENT=" + std::string(event), "SERF_SELF_NAME=" + self.name,
                    "SERF_SELF_ROLE=" + serf_role(self)}};
  for (const auto& [key, value] : self.tags) {
    input.variables.push_back(serf_tag_variable(key, value));
  }
  return input;
}

/// Stands in for Serf's Lamport time. Unlike a counter, it still grows after a restart.
std::string serf_time(std::chrono::system_clock::time_point time) {
  return std::to_string(time.time_since_epoch() / std::chrono::microseconds(1));
}

/// Long tags arrive just after the join, but a script expects them with it.
const Member& with_late_tags(const Event& event, const MemberList& members) {
  const Member* const current = members.find(event.member.name);
  const bool is_same_life = current != nullptr && current->id == event.member.id;
  return event.type == EventType::member_join && is_same_life ? *current : event.member;
}

}  // namespace

std::expected<std::vector<Handler>, std::string> parse_serf_handler(std::string_view text) {
  const std::size_t equals = text.find('=');
  const bool has_filter = equals != std::string_view::npos;
  const std::string command(has_filter ? text.substr(equals + 1) : text);
  if (command.empty()) {
    return std::unexpected("found '" + shown(text) + "'; allowed: COMMAND or FILTER=COMMAND");
  }
  std::vector<Handler> handlers;
  for (const std::string_view word : serf_filter_words(has_filter ? text.substr(0, equals) : "")) {
    const auto trigger = serf_trigger(word);
    if (!trigger) {
      return std::unexpected("found the filter '" + shown(word) + "'; allowed: one or more of *, " +
                             joined(serf_events) + ", user:NAME, query:NAME; a NAME has " +
                             std::string(label_rule) +
                             "; put '*=' before a command that contains '='");
    }
    handlers.push_back({std::string(word), *trigger, command});
  }
  return handlers;
}

std::vector<SerfCall> serf_calls(std::span<const std::shared_ptr<const Event>> events,
                                 const MemberList& members) {
  std::vector<SerfCall> calls;
  for (const auto& event : events) {
    if (event->user) {
      HandlerInput input = common_serf_input("user", members.self(), event->user->payload);
      input.variables.push_back("SERF_USER_EVENT=" + event->user->name);
      input.variables.push_back("SERF_USER_LTIME=" + serf_time(event->user->time));
      calls.push_back({event, std::move(input)});
      continue;
    }
    if (calls.empty() || calls.back().first->type != event->type) {
      calls.push_back({event, common_serf_input(to_text(event->type), members.self(), "")});
    }
    calls.back().input.text += serf_line(with_late_tags(*event, members));
  }
  return calls;
}

HandlerInput serf_input(const ReceivedQuery& query, const Member& self,
                        std::chrono::system_clock::time_point now) {
  HandlerInput input = common_serf_input("query", self, query.payload);
  input.variables.push_back("SERF_QUERY_NAME=" + query.name);
  input.variables.push_back("SERF_QUERY_LTIME=" + serf_time(now));
  return input;
}

bool SerfUpdateFilter::passes(const Event& event) {
  if (event.type == EventType::member_reap) line_hashes_.erase(event.member.name);
  if (event.type != EventType::member_join && event.type != EventType::member_update) return true;
  const std::size_t hash = std::hash<std::string>()(serf_line(event.member));
  const bool has_changed = std::exchange(line_hashes_[event.member.name], hash) != hash;
  return has_changed || event.type == EventType::member_join;
}

}  // namespace rollcall::agent

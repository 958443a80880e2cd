// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/handlers/handler_chain.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "daemon/agent/auth/redaction.hpp"
#include "daemon/agent/handlers/handler_hook.hpp"
#include "daemon/agent/handlers/serf_format.hpp"

namespace rollcall::agent {
namespace {

/// For each of the two settings. A handler may need a thread.
constexpr std::size_t handlers_max = 64;

std::vector<Handler> serf_handlers_of(const schema::Settings& settings) {
  std::vector<Handler> all;
  for (const std::string& text : settings.serf_handlers) {
    if (const auto some = parse_serf_handler(text)) {
      all.insert(all.end(), some->begin(), some->end());
    }
  }
  return all;
}

/// "member", "user", "user:deploy", "query" or "query:load".
std::string serf_chain_name(const Handler& handler) {
  return handler.on.starts_with("member-") ? "member" : handler.on;
}

HandlerChain serf_chain(const std::string& name, const std::vector<Handler>& all) {
  HandlerChain chain{.name = name, .format = HandlerFormat::serf};
  for (const Handler& handler : all) {
    const bool is_own = serf_chain_name(handler) == name;
    if (is_own) chain.trigger = handler.trigger;
    if (is_own || name.starts_with(handler.on + ":")) chain.handlers.push_back(handler);
    if (name == "user" && !handler.trigger.user.empty()) {
      chain.excluded.insert(handler.trigger.user);
    }
  }
  if (name == "member") chain.trigger = parse_trigger(name).value_or(Trigger());
  return chain;
}

void check_handler_count(const std::string& key, std::size_t count,
                         std::vector<FieldProblem>& problems) {
  if (count <= handlers_max) return;
  problems.push_back({key, "found " + std::to_string(count) + "; allowed: at most " +
                               std::to_string(handlers_max)});
}

}  // namespace

bool HandlerChain::wants(const Event& event) const {
  if (!trigger.wants(event) || (event.user && excluded.contains(event.user->name))) return false;
  return std::ranges::any_of(handlers,
                             [&](const Handler& one) { return one.trigger.wants(event); });
}

std::vector<FieldProblem> problems_of_handlers(const schema::Settings& settings) {
  std::vector<FieldProblem> problems;
  check_handler_count("handler", settings.handlers.size(), problems);
  std::set<std::string> filters;
  for (const Handler& handler : serf_handlers_of(settings)) filters.insert(handler.on);
  check_handler_count("event-handler", std::max(settings.serf_handlers.size(), filters.size()),
                      problems);
  for (const std::string& text : settings.serf_handlers) {
    if (const auto parsed = parse_serf_handler(text); !parsed) {
      problems.push_back({"event-handler", parsed.error()});
    }
  }
  for (const auto& [on, action] : settings.handlers) {
    const auto trigger = parse_trigger(on);
    if (!trigger) {
      problems.push_back({"handler", "found '" + shown(on) + "'; allowed: " + trigger_rule()});
    } else if (!trigger->query.empty() && !filters.insert(on).second) {
      problems.push_back({"handler", "found a second handler for '" + on +
                                         "'; allowed: one, because a member gives one answer"});
    }
    if (!is_action(action)) {
      problems.push_back(
          {"handler",
           "found '" + shown(redacted_action(action)) +
               "'; allowed: a command line (such as curl, for https), or http://HOST:PORT/PATH"});
    }
  }
  return problems;
}

std::vector<HandlerChain> chains_of(const schema::Settings& settings) {
  std::vector<HandlerChain> chains;
  for (const auto& [on, action] : settings.handlers) {
    const Trigger trigger = parse_trigger(on).value_or(Trigger());
    chains.push_back({.name = on, .trigger = trigger, .handlers = {{on, trigger, action}}});
  }
  const std::vector<Handler> scripts = serf_handlers_of(settings);
  std::set<std::string> names;
  for (const Handler& script : scripts) {
    const std::string name = serf_chain_name(script);
    if (names.insert(name).second) chains.push_back(serf_chain(name, scripts));
  }
  return chains;
}

}  // namespace rollcall::agent

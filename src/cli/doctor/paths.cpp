// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/doctor/paths.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/address.hpp"
#include "base/phrases.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli::doctor {
namespace {

/// One way: from, to.
using Way = std::pair<std::string, std::string>;
struct Closed {
  bool udp = false;
  bool tcp = false;
};

std::string protocols_text(const Closed& closed) {
  if (closed.udp && closed.tcp) return "UDP and TCP";
  return closed.udp ? "UDP" : "TCP";
}

struct Ways {
  std::map<Way, Closed> closed;
  std::set<Way> small_only;
  std::size_t looked_at = 0;
  /// Members that others have given up although they are alive here.
  std::set<std::string> given_up;
};

bool is_alive(const AgentFacts& agent, const std::string& name) {
  const auto found = std::ranges::find(agent.members, name, &MemberFacts::name);
  return found != agent.members.end() && found->state == "alive";
}

/// Others are missing, and none is left that would show whose network is at fault.
bool misses_all_others(const AgentFacts& agent) {
  const auto any_other = [&](std::string_view state) {
    return std::ranges::any_of(agent.members, [&](const MemberFacts& member) {
      return member.name != agent.name && member.state == state;
    });
  };
  return !any_other("alive") && (any_other("suspect") || any_other("failed"));
}

Ways look_at(const AgentFacts& agent) {
  Ways ways;
  for (const OutlookFacts& outlook : agent.outlooks) {
    for (const PathFacts& path : outlook.paths) {
      // A member that has failed for all is reported as that.
      if (!is_alive(agent, path.member)) continue;
      ++ways.looked_at;
      if (path.state == "failed") ways.given_up.insert(path.member);
      if (!path.stream) ways.closed[{outlook.member, path.member}].tcp = true;
      if (!path.heard) {
        Closed& closed = ways.closed[{path.member, outlook.member}];
        (agent.transport == "tcp" ? closed.tcp : closed.udp) = true;
      }
      if (path.small_only) ways.small_only.emplace(path.member, outlook.member);
    }
  }
  return ways;
}

std::string address_of(const AgentFacts& agent, const std::string& name) {
  const auto found = std::ranges::find(agent.members, name, &MemberFacts::name);
  return found == agent.members.end() ? "" : found->address;
}

Advice advice_for(const AgentFacts& agent, const Way& way, const Closed& closed) {
  const auto from = parse_address(address_of(agent, way.first));
  const auto to = parse_address(address_of(agent, way.second));
  if (!from || !to) return {"check the firewalls between " + way.first + " and " + way.second};
  const std::string port = std::to_string(to->port);
  return {"let " + protocols_text(closed) + " from " + way.first + " reach port " + port + " of " +
              way.second + "; with ufw, run there",
          "ufw allow from " + ip_text(*from) + " to any port " + port};
}

Finding black_hole(const AgentFacts& agent, const Ways& ways) {
  Names texts;
  for (const Way& way : ways.small_only) texts.push_back("from " + way.first + " to " + way.second);
  const auto& [from, to] = *ways.small_only.begin();
  const auto address = parse_address(address_of(agent, to));
  return {.check = "reachability",
          .verdict = Verdict::wrong,
          .text = "small packets arrive, but large ones are lost " + first_few(texts, "more"),
          .advice = {{"lower the interfaces' MTU to what the path carries, and let ICMP and "
                      "fragments pass; to measure it, run on " +
                          from,
                      "tracepath " + (address ? ip_text(*address) : to)}}};
}

}  // namespace

Finding judge_paths(const AgentFacts& agent) {
  Finding finding{.check = "reachability"};
  const Ways ways = look_at(agent);
  const auto has_answered = [](const OutlookFacts& one) { return one.trouble.empty(); };
  const auto answered = std::ranges::count_if(agent.outlooks, has_answered);
  if (!agent.outlook_trouble.empty()) {
    finding.verdict = Verdict::warning;
    finding.text = "not checked: " + agent.outlook_trouble;
    return finding;
  }
  if (!agent.address_trouble.empty()) {
    finding.verdict = Verdict::warning;
    finding.text = "not checked: this member's address does not work";
    return finding;
  }
  if (agent.phase == "aside") {
    finding.verdict = Verdict::warning;
    finding.text = "not checked: this member stands aside";
    return finding;
  }
  if (misses_all_others(agent)) {
    finding.verdict = Verdict::warning;
    finding.text = "this member hears no other member";
    finding.advice.push_back(
        {"if the others run, check this machine's network and firewall", "ip -s link"});
    finding.advice.push_back({"if their addresses have changed", "rollcall join HOST:7420"});
    return finding;
  }
  if (ways.closed.empty() && !ways.small_only.empty()) return black_hole(agent, ways);
  if (ways.closed.empty() && ways.given_up.empty()) {
    // In a large cluster, each tries some of the others.
    const auto tried = std::cmp_less(ways.looked_at, answered * (std::ssize(agent.members) - 1))
                           ? "all live members that it tested"
                           : "the others";
    finding.text = ways.looked_at == 0
                       ? "no other member to reach"
                       : counted(answered, "member") + " asked: each reaches " + tried +
                             (agent.transport == "tcp" ? " over TCP" : " over UDP and TCP");
    return finding;
  }
  finding.verdict = Verdict::wrong;
  Names texts;
  for (const auto& [way, closed] : ways.closed) {
    texts.push_back(way.first + " does not reach " + way.second + " over " +
                    protocols_text(closed));
    if (finding.advice.size() < named_max) {
      finding.advice.push_back(advice_for(agent, way, closed));
    }
  }
  const auto has_tcp = [](const auto& way) { return !way.second.tcp; };
  if ((agent.transport == "auto" || agent.transport == "quic") &&
      std::ranges::any_of(ways.closed, has_tcp)) {
    finding.advice.push_back(
        {"meanwhile TCP stands in; if UDP is blocked on purpose, start the agents with --transport "
         "tcp"});
  }
  for (const std::string& name : ways.given_up) {
    texts.push_back(name + " is alive for this agent, but failed for others");
  }
  finding.text = first_few(texts, "more");
  return finding;
}

}  // namespace rollcall::cli::doctor

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/doctor/judgement.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <span>

#include "base/address.hpp"
#include "base/peer_address.hpp"
#include "base/phrases.hpp"
#include "base/releases.hpp"
#include "base/version.hpp"
#include "cli/doctor/leases.hpp"
#include "cli/doctor/limits.hpp"
#include "cli/doctor/paths.hpp"
#include "cli/doctor/raft_log.hpp"
#include "cli/doctor/shards.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli::doctor {
namespace {

using namespace std::chrono_literals;

/// A log, its backup and a snapshot fit into that.
constexpr std::uint64_t free_bytes_least = std::uint64_t{100} << 20U;
constexpr std::uint64_t free_bytes_good = std::uint64_t{1} << 30U;
/// The largest datagram, sealed and with its headers, fits into a frame of this size.
constexpr int mtu_least = 1500;
/// Times in logs and events of several members can still be compared.
constexpr std::chrono::milliseconds clock_apart_max = 1s;
/// A member opens up to 256 connections to others at a time, and needs some files. Clients of the
/// API get the other half.
constexpr std::size_t streams_max = 256;
constexpr std::size_t own_files = 64;

constexpr const char* unit_limit = "systemctl edit rollcall    # [Service] LimitNOFILE=8192";

bool is_on_loopback(const std::string& address) {
  const auto parsed = parse_host_port(address, std::uint16_t{0});
  if (!parsed) return false;
  if (parsed->host == "localhost") return true;
  const auto numeric = parse_address(to_text(HostPort{parsed->host, 1}));
  return numeric && numeric->is_loopback();
}

// --- A running agent -----------------------------------------------------------------------------

Finding judge_agent(const DoctorFacts& facts) {
  if (facts.agent) {
    return {.check = "agent",
            .text = facts.agent->name + " answers at " + facts.http + ", rollcall " +
                    facts.agent->version};
  }
  if (facts.start) {
    return {.check = "agent",
            .text = "no agent runs at " + facts.http + "; checking whether one could start"};
  }
  Finding finding{.check = "agent",
                  .verdict = Verdict::wrong,
                  .text = facts.agent_trouble,
                  .advice = {{facts.agent_todo}}};
  if (!facts.agent_refuses) {
    finding.advice.push_back({"or check a configuration before its agent starts",
                              "rollcall doctor --config /etc/rollcall/rollcall.yaml"});
  }
  return finding;
}

/// `rollcall join` would bring a member back that stands aside because it hears too little.
Advice way_in(const AgentFacts& agent) {
  if (agent.faults > 0) {
    return {"remove the faults that were set on purpose",
            "curl -X DELETE localhost:7480/v1/faults"};
  }
  if (agent.phase == "aside") {
    return {
        "this machine has lost most packets, and comes back by itself about half a minute after "
        "that ends; check its network",
        "ip -s link"};
  }
  if (agent.phase == "conflict") {
    return {
        "another member has its name: find out which; a cloned machine needs a 'name' and an "
        "empty data directory of its own (docs/troubleshooting.md, \"A name is in use\")",
        "rollcall members"};
  }
  return {"join it through a member of the cluster", "rollcall join HOST:7420"};
}

/// Every host may have the same list, with itself in it.
Names other_seeds(const AgentFacts& agent) {
  Names others = agent.seeds;
  std::erase_if(others, [&](const std::string& seed) {
    const auto parsed = parse_host_port(seed, default_member_port);
    return parsed && (to_text(*parsed) == agent.address || parsed->host == agent.name);
  });
  return others;
}

Finding judge_cluster(const AgentFacts& agent) {
  Finding finding{.check = "cluster", .verdict = Verdict::wrong};
  if (agent.seeds_disagree) {
    finding.text = "the seeds belong to different clusters, so this member joins none of them";
    finding.advice.push_back(
        {"compare cluster_id at each seed, correct 'join', and restart the agent",
         "rollcall status"});
  } else if (agent.shut_out) {
    finding.text = agent.not_member;
    if (!agent.outdated_absent.empty()) return finding;  // judge_versions() has the step
    finding.advice.push_back(
        {"copy a member's key file to this machine, and restart the agent. To see where a member "
         "keeps it",
         "rollcall config get key-file"});
  } else if (!agent.fork.empty()) {
    finding.text = "this member refuses reads and writes of groups";
  } else if (!agent.not_member.empty()) {
    finding.text = agent.not_member;
    finding.advice.push_back(way_in(agent));
    if (agent.phase == "alone" && !agent.undecided.empty()) {
      finding.text += "; " + agent.undecided;
      finding.advice.push_back(
          {"if the other members are stopped, start them; to see which voters are missing",
           "rollcall voters"});
    }
  } else if (!agent.undecided.empty() || !agent.not_ready.empty()) {
    finding.text = agent.undecided.empty() ? agent.not_ready : agent.undecided;
    finding.advice.push_back(
        {"wait a few seconds after a start; then do what the message says, or check which voters "
         "are missing",
         "rollcall voters"});
  } else if (!agent.not_to_restart.empty()) {
    finding.text = "writes are accepted, but stop no member now: " + agent.not_to_restart;
    finding.advice.push_back(
        {"check which voter does not work; only a member with a data directory can replace it",
         "rollcall voters"});
  } else if (const Names others = other_seeds(agent); agent.phase == "alone" && !others.empty()) {
    // The first of a new cluster, or shut out by a firewall.
    finding.verdict = Verdict::warning;
    finding.text = "no other member was found at " + first_few(others, "more");
    finding.advice.push_back(
        {"start the agents there, and open UDP and TCP to their ports; then, if this one stays "
         "alone",
         "rollcall join HOST:7420"});
  } else {
    return {.check = "cluster", .text = "in cluster " + agent.cluster + ", and ready"};
  }
  return finding;
}

Finding founding_risk() {
  return {
      .check = "founding",
      .verdict = Verdict::warning,
      .text = "with an empty disk and a late network, this member could create a second Raft log",
      .advice = {{"it would stay apart once a client has used it; remove is-introducer and "
                  "bootstrap-expect once the "
                  "cluster runs"}}};
}

Finding judge_members(const AgentFacts& agent) {
  if (agent.phase == "aside") {
    return {.check = "members",
            .verdict = Verdict::warning,
            .text = "not checked: this member stands aside, so its list is out of date"};
  }
  Names failed;
  Names suspected;
  std::size_t not_missed = 0;
  for (const MemberFacts& member : agent.members) {
    if (member.is_short_lived && std::ranges::count(agent.voters, member.name) == 0) {
      if (member.state == "failed") ++not_missed;
      continue;
    }
    if (member.state == "failed") failed.push_back(member.name);
    if (member.state == "suspect") suspected.push_back(member.name);
  }
  const auto there = std::ranges::count(agent.members, "alive", &MemberFacts::state);
  if (failed.empty() && suspected.empty()) {
    const std::string rest = not_missed == 0 ? ", none missing"
                                             : "; " + counted(not_missed, "short-lived member") +
                                                   " ended without leaving";
    return {.check = "members", .text = counted(there, "member") + " alive" + rest};
  }
  Finding finding{.check = "members",
                  .verdict = failed.empty() ? Verdict::warning : Verdict::wrong};
  if (!failed.empty()) finding.text = first_few(failed, "more") + " failed";
  if (!suspected.empty()) {
    finding.text +=
        (failed.empty() ? "" : "; ") + first_few(suspected, "more") + " may have failed";
    finding.advice.push_back({"check how long each has been silent", "rollcall suspects"});
  }
  for (const std::string& name : std::span(failed).first(std::min(failed.size(), named_max))) {
    finding.advice.push_back({"start the agent of " + name +
                                  ", or check the network if it runs; if it will not come back",
                              "rollcall force-leave " + name});
  }
  if (failed.size() > named_max) {
    finding.advice.push_back(
        {"give members that come and go 'vote: never', so that they are not missed"});
  }
  return finding;
}

bool is_running(const MemberFacts& member) {
  return member.state == "alive" || member.state == "suspect";
}

/// Only an agent of an earlier release lists them.
Names listed_outdated(const AgentFacts& agent) {
  Names names;
  for (const MemberFacts& member : agent.members) {
    if (is_running(member) && is_before_previous_release(member.version)) {
      names.push_back(member.name);
    }
  }
  return names;
}

/// If the outdated members are the cluster, a release was skipped. Otherwise they were forgotten.
Finding outdated_members(const Names& names, bool are_the_cluster) {
  const std::string previous(previous_release);
  return {
      .check = "versions",
      .verdict = Verdict::wrong,
      .text = "agents of " + std::string(version()) +
              " refuse these members, because they run a release before " + previous + ": " +
              first_few(names, "more"),
      .advice = {{are_the_cluster ? "a running cluster cannot skip a release: install " + previous +
                                        " on all machines first, also on those that are ahead"
                                  : "upgrade them to the version of the others, or stop them"}}};
}

Finding unfinished_upgrade(const AgentFacts& agent) {
  Names absent;
  for (const MemberFacts& member : agent.members) {
    if (!is_running(member) && member.version != agent.version) absent.push_back(member.name);
  }
  return {.check = "versions",
          .verdict = Verdict::warning,
          .text = "all run rollcall " + agent.version + ", but its new features wait for older " +
                  "members that are down" +
                  (absent.empty() ? "" : ": " + first_few(absent, "more")),
          .advice = {{"upgrade and start them, or wait ten minutes; if one is gone for good",
                      "rollcall force-leave NAME"}}};
}

Finding judge_versions(const AgentFacts& agent) {
  if (!agent.outdated_absent.empty()) {
    return outdated_members(agent.outdated_absent, agent.shut_out);
  }
  if (const Names old = listed_outdated(agent); !old.empty()) {
    return outdated_members(old,
                            2 * std::ssize(old) > std::ranges::count_if(agent.members, is_running));
  }
  std::map<std::string, Names> members;
  for (const MemberFacts& member : agent.members) {
    if (!is_running(member)) continue;
    members[member.version.empty() ? "unknown" : member.version].push_back(member.name);
  }
  if (members.size() <= 1 && agent.awaits_switch) return unfinished_upgrade(agent);
  if (members.size() <= 1) {
    return {.check = "versions", .text = "all run rollcall " + agent.version};
  }
  Finding finding{.check = "versions", .verdict = Verdict::warning};
  for (const auto& [version, names] : members) {
    finding.text +=
        (finding.text.empty() ? "" : "; ") + version + " on " + first_few(names, "more");
  }
  if (agent.protocol_cluster < agent.protocol_speaks) {
    finding.text += "; the cluster uses protocol " + std::to_string(agent.protocol_cluster) +
                    " until all members support " + std::to_string(agent.protocol_speaks);
  }
  finding.advice.push_back(
      {"update the others one at a time; before each, wait until this returns 200",
       "curl -s --fail-with-body localhost:7480/readyz"});
  return finding;
}

Finding judge_clocks(const DoctorFacts& facts) {
  Finding finding{.check = "clock"};
  std::vector<std::chrono::milliseconds> ahead;
  Names apart;
  if (facts.agent) {
    for (const OutlookFacts& outlook : facts.agent->outlooks) {
      if (!outlook.trouble.empty() || outlook.member == facts.agent->name) continue;
      // The smallest difference that fits the answer: a slow answer is no slow clock.
      ahead.push_back(
          std::clamp(0ms, outlook.clock_ahead, outlook.clock_ahead + outlook.answer_time));
      if (std::chrono::abs(ahead.back()) > clock_apart_max) apart.push_back(outlook.member);
    }
  }
  if (!apart.empty()) {
    std::ranges::sort(ahead);
    // With this machine's own, which is ahead by nothing.
    std::vector<std::chrono::milliseconds> all = ahead;
    all.insert(std::ranges::lower_bound(all, 0ms), 0ms);
    // Of two clocks, neither is the majority.
    const bool is_this_one = ahead.size() == 1
                                 ? !facts.clock_synchronised.value_or(true)
                                 : std::chrono::abs(all[all.size() / 2]) > clock_apart_max;
    const auto most = std::max(std::chrono::abs(ahead.front()), std::chrono::abs(ahead.back()));
    finding.verdict = Verdict::warning;
    finding.text =
        (is_this_one ? "the clock of this machine" : "the clock of " + first_few(apart, "more")) +
        " differs from the others by " + terminal::age_text(most);
    finding.advice.push_back({"synchronise the clock over the network " +
                                  (is_this_one ? "here" : "on " + first_few(apart, "more")),
                              "timedatectl set-ntp true"});
  } else if (!ahead.empty()) {
    finding.text = "agrees with " + counted(std::ssize(ahead), "other member");
  } else if (facts.clock_synchronised.value_or(true)) {
    finding.text =
        facts.clock_synchronised ? "is synchronised over the network" : "could not be checked";
  } else {
    finding.verdict = Verdict::warning;
    finding.text = "is not synchronised over the network";
    finding.advice.push_back({"turn synchronisation on", "timedatectl set-ntp true"});
  }
  return finding;
}

// --- Security ------------------------------------------------------------------------------------

Finding judge_sealing(const std::string& address, bool is_sealed, bool accepts_open, bool has_key) {
  if (is_sealed && !accepts_open) {
    return {.check = "encryption", .text = "traffic between members is encrypted"};
  }
  if (is_sealed) {
    return {
        .check = "encryption",
        .verdict = Verdict::warning,
        .text = "traffic between members is encrypted, but unencrypted traffic is still accepted",
        .advice = {{"when all members have the key", "rollcall keys remove open"}}};
  }
  if (is_on_loopback(address)) {
    return {.check = "encryption",
            .text = "none, but members are reachable from this machine only"};
  }
  Finding finding{.check = "encryption",
                  .verdict = Verdict::warning,
                  .text = "none: anyone who can reach " + address +
                          " can read the traffic and become a member"};
  if (has_key) {
    finding.advice.push_back(
        {"if 'rollcall keys list' shows a key that all members have", "rollcall keys use ID"});
  } else {
    finding.advice.push_back(
        {"create a key, and give its file to all agents with --key-file (SECURITY.md, \"Turning on "
         "encryption\")",
         "rollcall keygen"});
  }
  return finding;
}

Finding key_file_risk(const AgentFacts& agent) {
  return {
      .check = "key file",
      .verdict = Verdict::warning,
      .text = first_few(agent.differing_key_files, "more"),
      .advice = {{"a restart may shut that member out; unless you are changing keys by hand, copy "
                  "another member's key file there, and update your configuration management"}}};
}

Finding judge_api(const std::string& http, bool has_tls, bool asks) {
  if (http.empty() || http == "off") return {.check = "API", .text = "off"};
  if (is_on_loopback(http)) {
    return {.check = "API", .text = "reachable from this machine only, at " + http};
  }
  if (has_tls && asks) {
    return {.check = "API", .text = "requires authentication, over TLS, at " + http};
  }
  Finding finding{.check = "API", .verdict = asks ? Verdict::warning : Verdict::wrong};
  if (!asks) {
    finding.text = "anyone who can reach " + http + " can do what an operator can";
    finding.advice.push_back(
        {"put the second line that this prints into a file, and start the agent with --token-file "
         "FILE; or start it with --http 127.0.0.1:7480",
         "rollcall token create operate"});
  }
  if (!has_tls) {
    finding.text +=
        (asks ? "" : "; ") + std::string("it does not use TLS, so tokens can be read in transit");
    finding.advice.push_back(
        {"start the agent with a certificate: --http-cert-file FILE "
         "--http-key-file FILE"});
  }
  return finding;
}

// --- This machine --------------------------------------------------------------------------------

Finding judge_descriptors(const AgentFacts& agent) {
  const auto members =
      static_cast<std::size_t>(std::ranges::count_if(agent.members, [](const MemberFacts& one) {
        return !one.is_short_lived || one.state == "alive";
      }));
  const std::size_t needed = 2 * (std::min(members, streams_max) + own_files);
  Finding finding{.check = "open files",
                  .text = "the agent may open " + std::to_string(agent.descriptors_max)};
  if (agent.descriptors_max >= needed) return finding;
  finding.verdict = Verdict::wrong;
  finding.text += ", and " + counted(members, "member") + " need up to " + std::to_string(needed);
  finding.advice.push_back({"raise the limit, then restart the agent", unit_limit});
  return finding;
}

Finding judge_directory(const DirectoryFacts& data) {
  Finding finding{.check = "data directory", .text = data.path};
  if (data.path.empty()) {
    finding.verdict = Verdict::warning;
    finding.text =
        "none: the agent loses its state when it restarts, and gets no vote in a Raft log on disks";
    finding.advice.push_back({"start the agent with --data-dir /var/lib/rollcall"});
  } else if (!data.trouble.empty()) {
    finding.verdict = Verdict::wrong;
    finding.text += ": " + data.trouble;
    finding.advice.push_back({"create it for the user that the agent runs as",
                              "install -d -m 700 -o USER " + data.path});
  } else if (!data.damaged.empty()) {
    finding.verdict = Verdict::wrong;
    finding.text = data.damaged + " is damaged";
    finding.advice.push_back(
        {"do not open it with sqlite3; see \"A file is damaged\" in docs/troubleshooting.md"});
  } else if (!data.denied.empty()) {
    finding.verdict = Verdict::wrong;
    finding.text = "the agent's user " + data.user + " may not write to " + data.denied;
    finding.advice.push_back(
        {"give all of it to that user",
         "chown -R " + data.user + " " + data.path + " && chmod -R u+rwX " + data.path});
  } else if (data.free_bytes < free_bytes_good) {
    finding.verdict = data.free_bytes < free_bytes_least ? Verdict::wrong : Verdict::warning;
    finding.text += " has only " + std::to_string(data.free_bytes >> 20U) + " MiB left";
    finding.advice.push_back(
        {"check what fills the disk", "du -xh " + data.path + "/.. | sort -h"});
  } else {
    finding.text += ", writable by the user " + data.user + ", " +
                    std::to_string(data.free_bytes >> 30U) + " GiB left";
  }
  return finding;
}

Finding judge_interface(const InterfaceFacts& interface) {
  if (!interface.is_running) {
    return {
        .check = "interface",
        .verdict = Verdict::wrong,
        .text = interface.name + " is down",
        .advice = {{"check its cable, or bring it up", "ip link set " + interface.name + " up"}}};
  }
  const std::string mtu = std::to_string(interface.mtu);
  if (interface.mtu >= mtu_least) {
    return {.check = "MTU", .text = mtu + " on " + interface.name};
  }
  return {
      .check = "MTU",
      .verdict = Verdict::warning,
      .text = mtu + " on " + interface.name +
              ": the largest datagrams are fragmented, and lost where a firewall drops fragments",
      .advice = {{"if the network allows it",
                  "ip link set " + interface.name + " mtu " + std::to_string(mtu_least)}}};
}

// --- An agent that is to be started --------------------------------------------------------------

Finding judge_configuration(const StartFacts& start) {
  Finding finding{.check = "configuration", .text = "valid"};
  if (start.problems.empty()) return finding;
  finding.verdict = Verdict::wrong;
  finding.text = start.problems.front();
  for (std::size_t i = 1; i < start.problems.size(); ++i) {
    finding.advice.push_back({"also " + start.problems[i]});
  }
  return finding;
}

Finding judge_ports(const StartFacts& start) {
  Finding finding{.check = "ports", .text = "free"};
  if (start.port_troubles.empty()) return finding;
  finding.verdict = Verdict::wrong;
  finding.text = joined(start.port_troubles, "; ");
  finding.advice.push_back({"check which program uses them", "ss -lntup"});
  return finding;
}

Finding judge_address(const StartFacts& start) {
  if (start.is_own_address) {
    return {.check = "address", .text = "others will find it at " + start.address};
  }
  return {.check = "address",
          .verdict = Verdict::warning,
          .text = start.address + " is not an address of this machine",
          .advice = {{"unless packets are forwarded from there, choose another with --advertise",
                      "ip -brief address"}}};
}

Finding judge_seeds(const StartFacts& start) {
  Finding finding{.check = "seeds"};
  Names troubles;
  Names answering;
  for (const StartFacts::Seed& seed : start.seeds) {
    if (seed.trouble.empty()) answering.push_back(seed.address);
    if (seed.trouble.empty()) continue;
    troubles.push_back(seed.address + ": " + seed.trouble);
  }
  if (start.seeds.empty()) {
    finding.text = "none to join";
  } else if (troubles.empty()) {
    finding.text = "answers came from " + first_few(answering, "more");
  } else {
    const bool is_lost = answering.empty() && !start.begins_alone;
    finding.verdict = is_lost ? Verdict::wrong : Verdict::warning;
    finding.text = joined(troubles, "; ");
    finding.advice.push_back({"start the agents there, or open UDP and TCP to their ports"});
  }
  return finding;
}

Finding judge_services(const AgentFacts& agent) {
  std::string text = std::to_string(agent.instances - agent.ailing) + " of " +
                     std::to_string(agent.instances) + " instances pass";
  if (agent.service_troubles.empty()) return {.check = "services", .text = text};
  if (agent.instances == 0) {
    return {.check = "services",
            .verdict = Verdict::warning,
            .text = agent.service_troubles.front(),
            .advice = {{"see whom it waits for", "rollcall events --no-follow"}}};
  }
  text += "; " + joined(agent.service_troubles, "; ");
  return {.check = "services",
          .verdict = Verdict::warning,
          .text = text,
          .advice = {{"see all instances of a service", "rollcall service lookup NAME --all"}}};
}

Finding judge_reload(const AgentFacts& agent) {
  return {.check = "reload",
          .verdict = Verdict::warning,
          .text = agent.reload_trouble,
          .advice = {{"the agent's log has the details; check the file before a restart",
                      "rollcall config check FILE"}}};
}

void judge_service_files(const Names& skipped, std::vector<Finding>& findings) {
  if (skipped.empty()) return;
  Finding finding{.check = "service files",
                  .verdict = Verdict::warning,
                  .text = skipped.size() == 1 ? "one is not loaded" : "some are not loaded"};
  for (const std::string& sentence : skipped) finding.advice.push_back({sentence});
  findings.push_back(std::move(finding));
}

Finding missing_pidfd() {
  return {.check = "witness",
          .verdict = Verdict::warning,
          .text =
              "pidfd_open is not available, so the successor of a killed program waits for the "
              "whole lease",
          .advice = {{"use Linux 5.3 or later, and allow pidfd_open in the seccomp profile"}}};
}

void judge_start(const StartFacts& start, std::vector<Finding>& findings) {
  findings.push_back(judge_configuration(start));
  judge_service_files(start.skipped_files, findings);
  if (start.address.empty()) return;
  findings.push_back(judge_ports(start));
  findings.push_back(judge_address(start));
  findings.push_back(judge_seeds(start));
  findings.push_back(judge_sealing(start.address, start.sealed, /*accepts_open=*/false,
                                   /*has_key=*/false));
  findings.push_back(judge_api(start.http, start.http_tls, start.http_asks));
}

}  // namespace

std::string_view to_text(Verdict verdict) {
  switch (verdict) {
    case Verdict::ok:
      return "ok";
    case Verdict::warning:
      return "warning";
    case Verdict::wrong:
      return "wrong";
  }
  return "wrong";
}

std::vector<Finding> judge(const DoctorFacts& facts) {
  std::vector<Finding> findings = {judge_agent(facts)};
  if (facts.agent) {
    const AgentFacts& agent = *facts.agent;
    if (!agent.address_trouble.empty()) {
      findings.push_back(
          {.check = "address",
           .verdict = Verdict::wrong,
           .text = agent.address_trouble,
           .advice = {{"fix this first; see what its host has", "ip -brief address"}}});
    }
    findings.push_back(judge_cluster(agent));
    if (!agent.address_trouble.empty()) findings.back().advice.clear();
    judge_raft_log(agent, findings);
    judge_limits(agent, findings);
    judge_shards(agent.shards, findings);
    judge_losses(agent.losses, findings);
    findings.push_back(judge_members(agent));
    // Members that refuse each other would look like a firewall.
    if (listed_outdated(agent).empty()) findings.push_back(judge_paths(agent));
    if (agent.instances > 0 || !agent.service_troubles.empty()) {
      findings.push_back(judge_services(agent));
    }
    if (!agent.reload_trouble.empty()) findings.push_back(judge_reload(agent));
    judge_service_files(agent.skipped_files, findings);
    findings.push_back(judge_versions(agent));
    if (agent.risks_second_log) findings.push_back(founding_risk());
    findings.push_back(
        judge_sealing(agent.address, agent.sealed, agent.accepts_open, agent.has_key_file));
    if (!agent.differing_key_files.empty()) findings.push_back(key_file_risk(agent));
    findings.push_back(judge_api(agent.http, agent.http_tls, agent.http_asks));
    if (agent.descriptors_max > 0) findings.push_back(judge_descriptors(agent));
  } else if (facts.start) {
    judge_start(*facts.start, findings);
    if (facts.start->risks_second_log) findings.push_back(founding_risk());
  }
  if (facts.data) findings.push_back(judge_directory(*facts.data));
  if (facts.interface) findings.push_back(judge_interface(*facts.interface));
  if (facts.lacks_pidfd) findings.push_back(missing_pidfd());
  findings.push_back(judge_clocks(facts));
  return findings;
}

}  // namespace rollcall::cli::doctor

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/monitor/summary.hpp"

#include <array>
#include <string_view>
#include <utility>

#include "base/phrases.hpp"

namespace rollcall::cli::monitor {
namespace {

/// Why the agent is not simply a member like others; empty if it is.
std::string phase_sentence(const Picture& picture) {
  if (picture.shut_out) {
    return "agent " + picture.self + " is not in the cluster: the others have another key, or " +
           "require another identity ('rollcall doctor')";
  }
  constexpr std::array<std::pair<std::string_view, std::string_view>, 6> sentences{
      {{"starting", " is starting"},
       {"joining", " is looking for its cluster"},
       {"leaving", " is leaving the cluster"},
       {"left", " has left the cluster"},
       {"conflict", " is not in the cluster: another live member has its name"},
       {"aside", " has stepped aside: its own network is faulty"}}};
  for (const auto& [phase, sentence] : sentences) {
    if (picture.phase == phase) return "agent " + picture.self + std::string(sentence);
  }
  return "";
}

}  // namespace

std::vector<Sentence> counts_of(const Picture& picture) {
  const std::size_t left = picture.count("left") + picture.count("gone");
  const std::size_t all = picture.members.size() - left;
  std::vector<Sentence> counts{{counted(all, "member"), terminal::Paint::bold}};
  for (const auto& [state, word] : {std::pair("failed", " failed"),
                                    {"suspect", " suspected"},
                                    {"alive", " alive"},
                                    {"left", " left"},
                                    {"gone", " gone"}}) {
    const std::size_t count = picture.count(state);
    if (count > 0) {
      counts.push_back({std::to_string(count) + word, terminal::paint_of_state(state)});
    }
  }
  return counts;
}

std::vector<Sentence> facts_of(const Picture& picture) {
  if (!picture.has_begun) return {{"asking the agent"}};
  std::vector<Sentence> facts;
  if (picture.has_agreement) {
    // Without a majority nobody knows whether it still leads.
    const bool is_led = !picture.leader.empty() && picture.trouble.empty();
    facts.push_back(is_led ? Sentence{"leader " + picture.leader + ", view " + picture.view}
                           : Sentence{"no leader", terminal::Paint::red});
  }
  facts.push_back({"detector " + picture.detector +
                   (picture.suspicion == "disabled" ? ", without suspicion" : "")});
  const bool is_healthy = picture.health == 0;
  facts.push_back(is_healthy ? Sentence{"agent " + picture.self + " healthy"}
                             : Sentence{"agent " + picture.self + " degraded (health " +
                                            std::to_string(picture.health) + ", 0 is best)",
                                        terminal::Paint::yellow});
  return facts;
}

std::vector<Sentence> alerts_of(const Picture& picture) {
  std::vector<Sentence> alerts;
  if (picture.why_lost) {
    const std::string since =
        picture.has_begun ? " at " + terminal::clock_text(picture.answered_at).substr(0, 8) : "";
    alerts.push_back(
        {"lost the agent" + since + ", trying again: " + *picture.why_lost, terminal::Paint::red});
    return alerts;
  }
  if (std::string phase = phase_sentence(picture); !phase.empty()) {
    alerts.push_back({std::move(phase), terminal::Paint::yellow});
  }
  // One that is shut out has no log because of that.
  const bool has_trouble = !picture.trouble.empty() && !picture.shut_out;
  if (has_trouble) alerts.push_back({picture.trouble, terminal::Paint::yellow});
  return alerts;
}

std::string summary_of(const Picture& picture) {
  return "cluster " + picture.cluster + ": " + joined(counts_of(picture), ", ", &Sentence::text) +
         "; " + joined(facts_of(picture), "; ", &Sentence::text);
}

}  // namespace rollcall::cli::monitor

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cmath>

#include "base/charts/plot.hpp"
#include "base/phrases.hpp"
#include "cli/report/output.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli::report {
namespace {

using charts::tick_text;

/// In a larger cluster only those that use the most are shown; --json has all.
constexpr std::size_t members_shown_max = 20;

std::string accusations_text(const std::vector<Accusation>& accusations) {
  std::vector<std::string> names;
  names.reserve(accusations.size());
  for (const Accusation& one : accusations) {
    names.push_back(one.member + " (" + terminal::clock_text(one.time) + ", seen by " +
                    std::to_string(one.seen_by) + ")");
  }
  return names.empty() ? "none" : first_few(names);
}

void add_crash(const CrashFigures& crash, terminal::Table& table) {
  const std::vector<Detection>& all = crash.detections;
  const auto add = [&table](const std::string& what, const Detection& detection) {
    table.add({what, after_text(detection.after) + " (" + detection.observer + ")"});
  };
  table.add({"crash", crash.member + " at " + terminal::clock_text(crash.time)});
  if (!all.empty()) {
    add("first to know", all.front());
    add("half knew", all[(all.size() - 1) / 2]);
    add(crash.unaware.empty() ? "all " + std::to_string(all.size()) + " knew" : "last to know",
        all.back());
  }
  if (crash.has_left) {
    table.add({"", terminal::Cell("it left the cluster instead of crashing: kill it with SIGKILL",
                                  terminal::Paint::yellow)});
  } else if (!crash.unaware.empty()) {
    table.add({"did not notice", terminal::Cell(first_few(crash.unaware), terminal::Paint::red)});
  }
}

std::string members_text(const Figures& figures, terminal::Colours colours) {
  std::vector<MemberFigures> members = figures.members;
  const bool are_all = members.size() <= members_shown_max;
  if (!are_all) {
    std::ranges::sort(members, std::greater(),
                      [](const MemberFigures& member) { return member.usage.cpu; });
    members.resize(members_shown_max);
  }
  terminal::Table table({{"MEMBER"},
                         {"SENT", terminal::Align::right},
                         {"RECEIVED", terminal::Align::right},
                         {"DATAGRAMS", terminal::Align::right},
                         {"CPU", terminal::Align::right},
                         {"PAUSES", terminal::Align::right}});
  for (const MemberFigures& member : members) {
    const Usage& usage = member.usage;
    table.add({member.name, tick_text(usage.bytes_sent) + " B/s",
               tick_text(usage.bytes_received) + " B/s",
               tick_text(usage.datagrams_sent + usage.datagrams_received) + "/s",
               tick_text(100 * usage.cpu) + " %", std::to_string(member.pauses)});
  }
  return table.text(colours) +
         (are_all ? ""
                  : "… and " + std::to_string(figures.members.size() - members_shown_max) +
                        " others that use less CPU (--json shows all)\n");
}

}  // namespace

std::string after_text(Milliseconds time) {
  const double value = time.count();
  return value < 1000 ? tick_text(value) + " ms" : tick_text(value / 1000) + " s";
}

std::string summary_text(const Figures& figures, terminal::Colours colours) {
  terminal::Table table({{""}, {""}});
  table.add({"measured", std::to_string(figures.members.size()) + " members for " +
                             tick_text(std::round(figures.duration.count())) + " s"});
  if (figures.crash) add_crash(*figures.crash, table);
  const bool is_wrong = !figures.false_failures.empty();
  table.add({"declared failed but alive",
             terminal::Cell(accusations_text(figures.false_failures),
                            is_wrong ? terminal::Paint::red : terminal::Paint::green)});
  table.add({"suspected but alive", accusations_text(figures.false_suspicions)});
  if (!figures.other_failures.empty()) {
    table.add({"also failed", accusations_text(figures.other_failures)});
  }
  if (!figures.silent.empty()) {
    table.add({"no answer", terminal::Cell(first_few(figures.silent), terminal::Paint::yellow)});
  }
  if (!figures.has_all_events) {
    table.add({"", terminal::Cell("more happened than members could tell: some events are missing",
                                  terminal::Paint::yellow)});
  }
  const std::string text = table.text(colours);
  return text.substr(text.find('\n') + 1);  // it needs no titles
}

std::string figures_text(const Figures& figures, terminal::Colours colours) {
  return summary_text(figures, colours) + "\n" + members_text(figures, colours);
}

}  // namespace rollcall::cli::report

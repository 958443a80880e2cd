// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <cmath>

#include <nlohmann/json.hpp>

#include "cli/report/output.hpp"
#include "daemon/agent/api/routing/api_json.hpp"

namespace rollcall::cli::report {
namespace {

/// Three places behind the point are enough for all of these.
double rounded(double value) {
  return std::round(value * 1000) / 1000;
}

terminal::Json members_json(const std::vector<MemberFigures>& members) {
  terminal::Json list = terminal::Json::array();
  for (const MemberFigures& member : members) {
    list.push_back({{"name", member.name},
                    {"datagrams_sent_per_s", rounded(member.usage.datagrams_sent)},
                    {"datagrams_received_per_s", rounded(member.usage.datagrams_received)},
                    {"bytes_sent_per_s", rounded(member.usage.bytes_sent)},
                    {"bytes_received_per_s", rounded(member.usage.bytes_received)},
                    {"cpu_percent", rounded(100 * member.usage.cpu)},
                    {"pauses", member.pauses}});
  }
  return list;
}

terminal::Json accusations_json(const std::vector<Accusation>& accusations) {
  terminal::Json list = terminal::Json::array();
  for (const Accusation& one : accusations) {
    list.push_back(
        {{"member", one.member}, {"time", agent::time_text(one.time)}, {"seen_by", one.seen_by}});
  }
  return list;
}

terminal::Json crash_json(const std::optional<CrashFigures>& crash) {
  if (!crash) return nullptr;
  terminal::Json detections = terminal::Json::array();
  for (const Detection& one : crash->detections) {
    detections.push_back({{"member", one.observer}, {"after_ms", rounded(one.after.count())}});
  }
  return {{"member", crash->member},
          {"time", agent::time_text(crash->time)},
          {"detected", std::move(detections)},
          {"undetected_by", crash->unaware},
          {"has_left", crash->has_left}};
}

}  // namespace

terminal::Json figures_json(const Figures& figures) {
  return {{"begun", agent::time_text(figures.begun)},
          {"duration_s", rounded(figures.duration.count())},
          {"crash", crash_json(figures.crash)},
          {"false_failures", accusations_json(figures.false_failures)},
          {"false_suspicions", accusations_json(figures.false_suspicions)},
          {"other_failures", accusations_json(figures.other_failures)},
          {"silent", figures.silent},
          {"has_all_events", figures.has_all_events},
          {"members", members_json(figures.members)}};
}

}  // namespace rollcall::cli::report

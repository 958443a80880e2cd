// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/monitor/details.hpp"

#include <format>
#include <utility>

namespace rollcall::cli::monitor {
namespace {

using namespace std::chrono_literals;

std::string state_sentence(const SeenMember& member, const Picture& picture, WallTime now) {
  std::string text = member.state;
  if (!member.since) return text;
  text += " for " + terminal::age_text(now - *member.since) + ", since " +
          terminal::clock_text(*member.since).substr(0, 8);
  const auto allowed = picture.time_allowed.find(member.name);
  if (member.state != "suspect" || allowed == picture.time_allowed.end()) return text;
  const auto left = *member.since + allowed->second - now;
  return left > 0s ? text + "; fails in " + terminal::age_text(left) + " unless it answers" : text;
}

terminal::Paint paint_of_health(const std::string& health) {
  if (health == "passing") return terminal::Paint::green;
  return health == "warning" ? terminal::Paint::yellow : terminal::Paint::red;
}

/// Lines with a name in front, which stands at the first of several alike.
class DetailLines {
 public:
  explicit DetailLines(std::size_t columns) : columns_(columns) {}

  terminal::ScreenLine& add(const std::string& name) {
    constexpr std::size_t name_columns = 12;
    const bool is_repeated = std::exchange(last_, name) == name;
    lines_.emplace_back(columns_);
    return lines_.back().add("  ").add_field(is_repeated ? "" : name, name_columns,
                                             terminal::Align::left, terminal::Paint::dim);
  }
  std::vector<terminal::ScreenLine> take() { return std::move(lines_); }

 private:
  std::size_t columns_;
  std::string last_;
  std::vector<terminal::ScreenLine> lines_;
};

}  // namespace

std::string rtt_text(const SeenMember& member) {
  if (!member.rtt_ms) return "-";
  return std::format("{:.{}f} ms", *member.rtt_ms, *member.rtt_ms < 10 ? 2 : 0);
}

std::vector<terminal::ScreenLine> details_of(const SeenMember& member, const Picture& picture,
                                             std::size_t columns, WallTime now) {
  DetailLines lines(columns);
  lines.add("State").add(state_sentence(member, picture, now),
                         terminal::paint_of_state(member.state));
  lines.add("Address").add(member.address);
  lines.add("Round trip").add(member.rtt_ms ? rtt_text(member) : "not measured by this agent");
  lines.add("Version").add(member.version.empty() ? "not told" : member.version);
  lines.add("Life").add(member.id + ", incarnation " + member.incarnation);
  for (const SeenService& service : picture.services) {
    if (service.member != member.name) continue;
    lines.add("Services")
        .add(service.name + "  ")
        .add(service.health, paint_of_health(service.health))
        .add("  " + service.address + (service.note.empty() ? "" : "  " + service.note));
  }
  for (const std::string& tag : member.tags) lines.add("Tags").add(tag);
  return lines.take();
}

}  // namespace rollcall::cli::monitor

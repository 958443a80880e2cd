// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/output/group_text.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/phrases.hpp"
#include "base/text.hpp"
#include "cli/output/group_name.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {
namespace {

/// A table whose optional columns are left out if they are empty in every row.
class SparseTable {
 public:
  enum class Shown : std::uint8_t { always, if_used };
  struct Heading {
    std::string title;
    Shown shown = Shown::if_used;
    terminal::Align align = terminal::Align::left;
  };

  explicit SparseTable(std::vector<Heading> headings) : headings_(std::move(headings)) {}

  void add(std::vector<terminal::Cell> row) {
    for (std::size_t i = 0; i < row.size(); ++i) {
      if (row[i].text.empty()) continue;
      headings_[i].shown = Shown::always;
    }
    rows_.push_back(std::move(row));
  }

  [[nodiscard]] std::string text(terminal::Colours colours) const {
    std::vector<terminal::Column> columns;
    for (const Heading& one : headings_) {
      if (one.shown == Shown::always) columns.push_back({one.title, one.align});
    }
    terminal::Table table(std::move(columns));
    for (const std::vector<terminal::Cell>& row : rows_) {
      std::vector<terminal::Cell> cells;
      for (std::size_t i = 0; i < row.size(); ++i) {
        if (headings_[i].shown == Shown::always) cells.push_back(row[i]);
      }
      table.add(std::move(cells));
    }
    return table.text(colours);
  }

 private:
  std::vector<Heading> headings_;
  std::vector<std::vector<terminal::Cell>> rows_;
};

/// Another host's clock may be ahead of this one's.
std::string time_since(const std::optional<WallTime>& then, WallTime now) {
  return then ? terminal::age_text(std::max(now - *then, WallTime::duration::zero())) : "";
}

std::string count_unless_zero(std::uint64_t count) {
  return count == 0 ? "" : std::to_string(count);
}

const char* role_in(const api::Group& group, bool leads) {
  if (group.shards > 0) return "worker";
  if (group.limit > 1) return leads ? "holder" : "waiter";
  return leads ? "leader" : "member";
}

}  // namespace

std::string groups_text(const std::vector<api::GroupSummary>& groups, WallTime now,
                        terminal::Colours colours) {
  using enum SparseTable::Shown;
  SparseTable table({{"GROUP", always},
                     {"VIEW", always, terminal::Align::right},
                     {"LEADER", always},
                     {"MEMBERS", always, terminal::Align::right},
                     {"AGENT"},
                     {"TOKEN"},
                     {"HELD", if_used, terminal::Align::right},
                     {"WAITERS", if_used, terminal::Align::right},
                     {"WAITED", if_used, terminal::Align::right},
                     {"PROBLEM"},
                     {"HOLDS", if_used, terminal::Align::right},
                     {"IDS"}});
  for (api::GroupSummary group : groups) {
    if (group.shards > 0) {  // its first worker holds no more than any other
      group.agent = group.token_name = "";
      group.held_since.reset();
    }
    table.add({shown_group(group.group), std::to_string(group.view), group.leader,
               std::to_string(group.members), group.agent, group.token_name,
               time_since(group.held_since, now), count_unless_zero(group.waiters),
               time_since(group.waiting_since, now),
               terminal::Cell(group.problem, group.problem == "draining" ? terminal::Paint::yellow
                                                                         : terminal::Paint::red),
               group.ids.empty() ? "" : std::to_string(group.holds), joined(group.ids, ",")});
  }
  return table.text(colours);
}

std::string group_members_text(const api::Group& group, const ShownPairs& meta, WallTime now,
                               terminal::Colours colours) {
  using enum SparseTable::Shown;
  SparseTable table({{"ID", always},
                     {"ROLE", always},
                     {"ADDRESS", always},
                     {"SINCE", always, terminal::Align::right},
                     {"TTL", always, terminal::Align::right},
                     {"RESPONSIBLE"},
                     {"AGENT"},
                     {"TOKEN"},
                     {"HELD", if_used, terminal::Align::right},
                     {"WAITED", if_used, terminal::Align::right},
                     {"STATE"},
                     {"META", always}});
  std::uint32_t place = 0;
  for (const api::GroupMember& member : group.members) {
    const bool leads = group.shards == 0 && ++place <= group.limit;
    const bool waits = group.shards == 0 && !leads;
    table.add({terminal::Cell(member.id, leads ? terminal::Paint::bold : terminal::Paint::none),
               role_in(group, leads), member.address, std::to_string(member.since),
               member.ttl == Duration::zero() ? "-" : duration_text(member.ttl),
               member.check ? member.responsible : "", member.agent, member.token_name,
               time_since(member.held_since, now), waits ? time_since(member.joined_at, now) : "",
               terminal::Cell(member.draining ? "draining" : "", terminal::Paint::yellow),
               meta.text(*member.meta)});
  }
  return table.text(colours);
}

}  // namespace rollcall::cli

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "embedded/runtime/node/member_services.hpp"
#include "protocol/gossip/effects.hpp"
#include "protocol/gossip/membership/member_table.hpp"
#include "protocol/gossip/node.hpp"
#include "protocol/member/services/service_facts.hpp"
#include "rollcall/event.hpp"
#include "rollcall/member.hpp"
#include "rollcall/steadiness.hpp"

namespace rollcall::runtime {

/// The two clocks, read together.
struct Clocks {
  Instant steady;
  std::chrono::system_clock::time_point wall;
};

/// Turns the core's records into the values that readers get.
///
/// Keeps one immutable Member for each record and rebuilds only those that changed; a list shares
/// all the others with the list before.
///
/// Limits:  O(changed) allocations and O(members) copied pointers for each list.
/// Threads: none; the loop's thread. The lists it gives belong to anybody.
class MemberSnapshots {
 public:
  /// `own_services` outlives this: how they are checked only this member knows. So do
  /// `long_suspects`, whose services are shown as critical, and those that are `restarting`.
  MemberSnapshots(std::string self, const member::Services& own_services,
                  const std::set<gossip::Slot>* long_suspects = nullptr,
                  const std::set<gossip::Slot>* restarting = nullptr)
      : self_(std::move(self)),
        own_services_(own_services),
        long_suspects_(long_suspects),
        restarting_(restarting) {}

  /// For events that list services: they share each member's versions, so none may be dropped.
  void keep_service_versions() { keeps_versions_ = true; }

  /// Takes over the records in the given slots.
  void update(const gossip::MemberTable& table, std::span<const gossip::Slot> changed,
              Clocks clocks);

  /// The wall clock was set by so much, and with it when every state began.
  void shift(std::chrono::system_clock::duration step);

  [[nodiscard]] MemberList list() const;
  [[nodiscard]] std::size_t size() const { return order_.size(); }

  /// The member that an event is about, as it was right after it. For one that the table no
  /// longer has, what was last known.
  [[nodiscard]] Member describe(const gossip::Publish& event, const gossip::MemberTable& table,
                                Clocks clocks);
  /// Its services, which describe() leaves out. Null if there are none to follow.
  MemberServices* services(const gossip::MemberTable& table, gossip::Slot slot);
  /// Whether readers would see a difference from what the last update() gave them.
  [[nodiscard]] bool is_news(const Member& member) const;

 private:
  struct Entry {
    std::shared_ptr<const Member> member;
    Instant since{};
    MemberServices::Position services;
  };

  [[nodiscard]] std::shared_ptr<const Member> find(std::string_view name) const;
  [[nodiscard]] const std::string& name_at(gossip::Slot slot) const;
  [[nodiscard]] Member make(const gossip::MemberTable& table, gossip::Slot slot,
                            std::chrono::system_clock::time_point since);
  [[nodiscard]] bool is_restarting(gossip::Slot slot) const {
    return restarting_ != nullptr && restarting_->contains(slot);
  }
  void remove_gone(const gossip::MemberTable& table, std::span<const gossip::Slot> changed);
  void sort_in_added(std::size_t sorted);

  std::string self_;
  const member::Services& own_services_;
  const std::set<gossip::Slot>* long_suspects_;
  const std::set<gossip::Slot>* restarting_;
  bool keeps_versions_ = false;
  std::map<std::string, MemberServices> services_;  // by member, unless its entry says all
  std::vector<Entry> entries_;                      // by slot
  std::vector<gossip::Slot> order_;                 // the slots in use, by name
};

/// Whether the difference is one that readers are told as member-update, services aside.
bool differ(const Member& one, const Member& other);

/// Who is suspected or has flapped lately, by name.
std::vector<Steadiness> steadiness_of_members(const gossip::Node& node, Clocks clocks);

/// A core record as a value of the embedding API, without its services.
Member to_member(const gossip::MemberTable& table, gossip::Slot slot,
                 std::chrono::system_clock::time_point since);

}  // namespace rollcall::runtime

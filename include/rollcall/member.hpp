// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "rollcall/coordinates.hpp"
#include "rollcall/service.hpp"

namespace rollcall {

enum class MemberState : std::uint8_t { alive, suspect, failed, left };
/// "alive", "suspect", "failed", "left".
std::string_view to_text(MemberState state);

/// What one member knows about another, or about itself.
struct Member {
  std::string name = {};
  /// 32 hexadecimal digits; a new id for each start of the process.
  std::string id = {};
  /// "host:port", with a numeric host.
  std::string address = {};
  MemberState state{};
  /// Raised by the member itself, to refute a suspicion or to change its tags.
  std::uint32_t incarnation = 0;
  /// When this observer saw the state begin, by the observer's wall clock.
  std::chrono::system_clock::time_point since = {};
  Tags tags = {};
  /// The last measured round-trip time; empty if this observer has not probed it yet.
  std::optional<std::chrono::nanoseconds> rtt = {};
  /// Its position in the network; empty until it knows this, about ten seconds after its start.
  std::optional<Coordinates> coordinates = {};
  /// Its version of rollcall, such as "0.5.0"; empty if it is not known.
  std::string version = {};
  /// The latest protocol version that it supports.
  std::uint8_t protocol = 1;
  /// Whether it signs its own updates (Options::identity_file).
  bool has_identity = false;
  /// The services that it offers, sorted by id.
  std::vector<Service> services = {};
  /// Checks and a drain that count for all of its services.
  std::vector<NamedCheck> checks = {};
  std::optional<std::string> drained = {};
  /// Its agent is restarting as planned (Agent::leave_for_restart). Its services can be used,
  /// whatever its state.
  bool is_restarting = false;
  /// It runs with VotePolicy::never, so the cluster does not expect it back once it has ended.
  bool is_short_lived = false;
};

/// All members known at one moment, sorted by name. An immutable snapshot.
///
/// Threads: safe from any thread; copies share their members, which are const.
class MemberList {
 public:
  using Storage = std::vector<std::shared_ptr<const Member>>;

  MemberList() : members_(std::make_shared<const Storage>()) {}
  /// The members must be sorted by name.
  MemberList(std::string self, std::shared_ptr<const Storage> members)
      : self_(std::move(self)),
        members_(std::move(members)) {}

  class Iterator {
   public:
    using value_type = Member;
    using difference_type = std::ptrdiff_t;
    Iterator() = default;
    explicit Iterator(Storage::const_iterator at) : at_(at) {}
    const Member& operator*() const { return **at_; }
    const Member* operator->() const { return at_->get(); }
    Iterator& operator++() {
      ++at_;
      return *this;
    }
    Iterator operator++(int) { return Iterator(at_++); }
    bool operator==(const Iterator&) const = default;

   private:
    Storage::const_iterator at_;
  };

  [[nodiscard]] Iterator begin() const { return Iterator(members_->begin()); }
  [[nodiscard]] Iterator end() const { return Iterator(members_->end()); }
  [[nodiscard]] std::size_t size() const { return members_->size(); }
  [[nodiscard]] std::size_t count(MemberState state) const;
  /// The member of that name; null if none is known. Valid as long as this list.
  [[nodiscard]] const Member* find(std::string_view name) const;
  /// The observer itself.
  [[nodiscard]] const Member& self() const;
  /// Whether both are the same snapshot, so nothing has changed in between.
  [[nodiscard]] bool is_same_as(const MemberList& other) const {
    return members_ == other.members_;
  }

 private:
  std::string self_;
  std::shared_ptr<const Storage> members_;
};

}  // namespace rollcall

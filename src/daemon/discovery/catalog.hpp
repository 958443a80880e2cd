// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "embedded/runtime/node/instances.hpp"
#include "rollcall/member.hpp"

/// What members offer, ready to be looked up.
namespace rollcall::discovery {

/// One service of a member that is there. Valid until the catalog's next update().
struct Instance {
  const Member* member = nullptr;
  const Service* service = nullptr;
};

/// Where it is: the service's own address, or its member's, without the port.
std::string host_of(const Instance& instance);
using runtime::host_of;
using runtime::is_there;
using runtime::serving_state;
using runtime::weight_of;

/// Whether its health comes from a check, or from reports that expire.
bool has_check(const Service& service);

/// All who offer a service of one name, by member and id.
struct Offer {
  std::vector<Instance> instances;
  /// The number of its last change.
  std::uint64_t index = 0;
};

/// Names of services, ASCII case aside; of those that differ in that alone, in any order that is
/// always the same.
struct NameOrder {
  using is_transparent = void;
  /// All names that are this one, ASCII case aside.
  struct Any {
    std::string_view name;
  };
  bool operator()(std::string_view a, std::string_view b) const;
  bool operator()(Any a, std::string_view b) const;
  bool operator()(std::string_view a, Any b) const;
};

/// The services of all members by name, with the number of each one's last change, so that a reader
/// can wait for the next.
///
/// Order:   numbers only grow, also when a service goes and comes back. Where `start` is the wall
///          clock in microseconds, they also do over restarts, and stay exact in a double.
/// Limits:  an update costs a look at each member's pointer, and work for those that changed.
/// Threads: none; one thread uses it.
class Catalog {
 public:
  using Offers = std::map<std::string, Offer, NameOrder>;

  explicit Catalog(std::uint64_t start)
      : start_(start),
        index_(start),
        names_index_(start),
        members_index_(start),
        gone_index_(start) {}

  /// Takes over what has changed since the last time.
  void update(const MemberList& members);

  [[nodiscard]] const Offers& offers() const { return offers_; }
  /// The instances of a service, whatever the case of its name, by member and id.
  [[nodiscard]] std::vector<Instance> instances_of(std::string_view name) const;
  /// The number of their last change; of one that nobody offers, when the last such one went.
  [[nodiscard]] std::uint64_t index_of(std::string_view name) const;
  [[nodiscard]] std::uint64_t start() const { return start_; }
  /// Of the last change of anything that a member offers.
  [[nodiscard]] std::uint64_t index() const { return index_; }
  /// Of the last change of who offers what, and by which tags.
  [[nodiscard]] std::uint64_t names_index() const { return names_index_; }
  /// Of the last change of who is there, where, and by which tags.
  [[nodiscard]] std::uint64_t members_index() const { return members_index_; }
  [[nodiscard]] const MemberList& members() const { return members_; }
  /// Whether this member is in its cluster. After leaving it knows no other members, which says
  /// nothing about them.
  [[nodiscard]] bool is_inside() const { return members_.size() > 0 && is_there(members_.self()); }

 private:
  void change(const Member* before, const Member* after);
  void change(Instance before, Instance after, bool is_member_changed);
  void add(Instance instance);
  void remove(Instance instance);

  MemberList members_;
  Offers offers_;
  std::uint64_t start_;
  std::uint64_t index_;
  std::uint64_t names_index_;
  std::uint64_t members_index_;
  std::uint64_t gone_index_;
};

/// Where a catalog of this process begins to count.
std::uint64_t start_index();

}  // namespace rollcall::discovery

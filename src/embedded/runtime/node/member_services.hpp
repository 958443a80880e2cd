// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "embedded/runtime/node/service_version.hpp"
#include "protocol/gossip/facts/fact_list.hpp"
#include "protocol/member/services/service_facts.hpp"
#include "rollcall/event.hpp"

namespace rollcall::runtime {

/// The services of one member as readers get them, kept in step with its facts.
///
/// Limits:  only the facts that have changed are decoded, and only their services are copied.
/// Threads: none; the loop's thread. The members that it gives belong to anybody.
class MemberServices {
 public:
  struct Source {
    /// Null: it has none.
    const gossip::FactList* facts = nullptr;
    LifeId life = {};
    bool is_unreachable = false;
    /// For this member itself, whose facts do not show all.
    const member::Services* own = nullptr;
  };
  /// What follow() has found since this was last taken.
  struct News {
    bool has_any = false;
    /// The memory of the services that were replaced.
    std::size_t bytes = 0;
    std::vector<ServiceEvent> events = {};
  };

  /// How far the facts have been followed.
  struct Position {
    LifeId life = {};
    std::uint64_t upto = 0;
    bool is_unreachable = false;
  };

  MemberServices() = default;
  /// Continues for one that was dropped as redundant.
  MemberServices(const Position& position, const std::vector<Service>& services);

  /// Whether position() and the latest snapshot hold all that is worth keeping.
  [[nodiscard]] bool is_redundant() const;
  [[nodiscard]] const Position& position() const { return position_; }

  void follow(const Source& source);
  [[nodiscard]] News take_news() { return std::exchange(news_, {}); }

  [[nodiscard]] const std::shared_ptr<const ServiceVersion>& version() const { return version_; }
  /// Adds the checks and the drain of the whole member.
  void describe(Member& member) const;
  /// The member with its services.
  [[nodiscard]] std::shared_ptr<const Member> snapshot(Member member);

 private:
  struct Spare;

  void change(const std::string& id, std::optional<Service> service, ServiceVersion& next);

  Position position_;
  std::map<std::string, std::shared_ptr<const Service>, std::less<>> services_;
  std::shared_ptr<const ServiceVersion> version_;
  News news_;
  std::shared_ptr<Spare> spare_;
};

/// "web is critical: status 503; db is deregistered"
std::string summary_of(const std::vector<ServiceEvent>& events);

}  // namespace rollcall::runtime

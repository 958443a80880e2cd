// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <set>
#include <string>

#include "protocol/member/extension.hpp"
#include "protocol/member/services/service_facts.hpp"

namespace rollcall::member {

/// Tells the cluster of changes in this member's services, a fact for each.
///
/// Limits: services_bytes_max; a service whose details do not fit in that is told in brief.
class ServiceAnnouncer {
 public:
  explicit ServiceAnnouncer(Context& context) : context_(context) {}

  void put(Service service);
  void erase(const std::string& id);
  /// Announces all changes at once, so that nobody sees a part of them.
  void flush();

  /// With their checks, which facts do not show.
  [[nodiscard]] const Services& all() const { return services_; }

 private:
  void encode(const Service& service, Reader reader);

  Context& context_;
  Services services_;
  gossip::FactChanges changes_;
  std::map<std::string, std::size_t> sizes_;
  std::set<std::string> detailed_;  // those that could still be told in brief
  std::size_t bytes_ = 0;
};

}  // namespace rollcall::member

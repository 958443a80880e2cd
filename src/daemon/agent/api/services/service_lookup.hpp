// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "client/api/types/services.hpp"
#include "daemon/agent/auth/name_scope.hpp"
#include "daemon/discovery/catalog.hpp"

/// What is answered to programs that look for a service.
namespace rollcall::agent {

/// Which instances of a service are wanted.
struct ServiceFilter {
  bool wants_passing = false;
  bool wants_critical = false;
  std::string near;               // those near the member of this name first; empty: in any order
  std::vector<std::string> tags;  // all of these

  [[nodiscard]] bool matches(const Service& service) const;
};
api::Instances look_up(const discovery::Catalog& catalog, const std::string& name,
                       const ServiceFilter& filter);
api::ServiceList list_services(const discovery::Catalog& catalog, const NameScope& scope);
std::vector<api::PrometheusTarget> prometheus_targets(const discovery::Catalog& catalog,
                                                      const NameScope& scope);

}  // namespace rollcall::agent

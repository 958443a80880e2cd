// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/service_version.hpp"

#include <algorithm>

namespace rollcall::runtime {

void ServiceVersion::update(std::vector<Service>& services, const ServiceVersion* from) const {
  std::vector<const ServiceVersion*> steps;
  const ServiceVersion* at = this;
  for (; at != nullptr && at != from; at = at->before.get()) steps.push_back(at);
  if (at == nullptr) {
    services.clear();
    services.reserve(steps.back()->changes.size());
  }
  for (; !steps.empty(); steps.pop_back()) {
    for (const auto& [id, service] : steps.back()->changes) {
      const auto place = std::ranges::lower_bound(services, id, {}, &Service::id);
      if (place == services.end() || place->id != id) {
        if (service) services.insert(place, *service);
      } else if (service) {
        *place = *service;
      } else {
        services.erase(place);
      }
    }
  }
}

}  // namespace rollcall::runtime

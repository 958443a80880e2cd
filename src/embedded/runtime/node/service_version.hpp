// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "rollcall/service.hpp"

namespace rollcall::runtime {

/// The services of a member at one moment, as the changes since an earlier one.
///
/// Threads: immutable, so any.
struct ServiceVersion {
  /// After so many, a version lists all services again, and the older ones can be freed.
  static constexpr std::size_t depth_max = 256;

  /// Null: the changes are all services.
  std::shared_ptr<const ServiceVersion> before;
  std::size_t depth = 0;
  /// By id; null for one that is gone.
  std::vector<std::pair<std::string, std::shared_ptr<const Service>>> changes;

  /// Turns the services of the version `from`, which may be null, into those of this one.
  void update(std::vector<Service>& services, const ServiceVersion* from = nullptr) const;
};

}  // namespace rollcall::runtime

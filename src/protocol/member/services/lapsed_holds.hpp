// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "protocol/member/services/own_service.hpp"
#include "protocol/member/services/service_holds.hpp"

namespace rollcall::member {

/// The holds that have lapsed while their holders stayed connected, and the last reports of their
/// services. A paused program gets these back, whichever process made them.
///
/// Limits: ServiceHolds::holds_max; a further hold is not remembered.
class LapsedHolds {
 public:
  using Key = ServiceHolds::Key;

  void add(const Key& key, const std::string& id);
  /// Call this when a service is removed.
  void save_reports(const OwnService& own);
  /// Forgets the hold, and returns the checks of its service that had a report.
  std::vector<OwnCheck> take(const Key& key, const std::string& id);
  /// The pattern is as for ServiceHolds::matching().
  void erase(const Key& pattern);

 private:
  struct Saved {
    std::size_t hold_count = 0;  // above zero
    std::vector<OwnCheck> reports = {};
  };

  std::map<Key, std::string> ids_;
  std::map<std::string, Saved> by_service_;
};

}  // namespace rollcall::member

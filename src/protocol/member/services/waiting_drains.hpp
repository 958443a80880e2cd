// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "protocol/consensus/coordinator/alarms.hpp"
#include "protocol/member/services/service_store.hpp"

namespace rollcall::member {

/// The drains of services that were removed, which apply again when their ids return.
///
/// Order:  changes go to the store, which the caller flushes together with those of the service.
/// Limits: WaitingDrain::lifetime and count_max. A drain that ends by a limit causes a warning.
class WaitingDrains {
 public:
  static constexpr std::size_t count_max = 1000;

  WaitingDrains(Context& context, ServiceStore& store) : context_(context), store_(store) {}

  void load();
  /// Keeps the drain of a service that is being removed, if it has one.
  void keep(const Service& service);
  /// Removes the drain of that id, and returns its reason.
  std::optional<std::string> take(const std::string& id);
  void end_expired();

  [[nodiscard]] const std::map<std::string, WaitingDrain>& all() const { return drains_; }
  [[nodiscard]] Instant next_deadline() const { return ends_.next(); }

 private:
  void put(const std::string& id, const WaitingDrain& drain);
  void evict_one();
  void end(const std::string& id, const std::string& cause);

  Context& context_;
  ServiceStore& store_;
  std::map<std::string, WaitingDrain> drains_;
  consensus::Alarms<std::string> ends_;
};

}  // namespace rollcall::member

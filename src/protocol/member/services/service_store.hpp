// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <string>

#include "protocol/member/extension.hpp"
#include "protocol/member/services/own_service.hpp"

namespace rollcall::member {

using OwnServices = std::map<std::string, OwnService, std::less<>>;

/// The drain of a service that is not registered.
struct WaitingDrain {
  static constexpr Duration lifetime = std::chrono::days(7);

  std::string name;
  std::string reason;
  /// If stored as never, its lifetime begins when it is loaded.
  Instant until = never;
};

/// The rows of this member's services in its data directory. Only rows that changed are written.
///
/// Source: ARCHITECTURE.md, on rollcall.db.
class ServiceStore {
 public:
  static constexpr std::size_t removals_max = 1000;

  ServiceStore(Context& context, ServiceRows rows) : context_(context), rows_(std::move(rows)) {}

  [[nodiscard]] OwnServices load() const;
  /// Whether that changed its row.
  bool put(const OwnService& own);
  bool erase(const std::string& id);
  /// Whether the disk may still have a service that was erased.
  [[nodiscard]] bool is_erasing(const std::string& id) const;

  /// Likewise for the drains that no service's row has.
  [[nodiscard]] std::map<std::string, WaitingDrain> load_drains() const;
  bool put_drain(const std::string& id, const WaitingDrain& drain);
  bool erase_drain(const std::string& id);
  [[nodiscard]] bool is_erasing_drain(const std::string& id) const;

  [[nodiscard]] bool is_all_stored() const { return unstored_.empty(); }
  /// Whether so many rows wait for the disk that no new id may be added: the id of a removed
  /// service stays in memory until its removal is stored.
  [[nodiscard]] bool is_overloaded() const {
    return unstored_.size() >= rows_.size() + removals_max;
  }
  void on_stored(const ServiceRows& rows);
  /// Has what changed written.
  void flush();

 private:
  bool set(const std::string& key, const std::string& encoded);

  Context& context_;
  ServiceRows rows_;
  ServiceRows unstored_;
  bool has_news_ = false;
};

}  // namespace rollcall::member

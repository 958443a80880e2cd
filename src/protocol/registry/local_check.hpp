// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "protocol/registry/types.hpp"

namespace rollcall::registry {

/// The check of a loopback address, which means the client on only one host.
///
/// It is stored as a check of the URL local://MEMBER@HOST/TARGET.
///
/// Source: PROTOCOL.md, "Checks".
struct LocalCheck {
  /// The member that took the join.
  std::string member;
  /// Its IP at that time, as in an address: "10.0.0.1", "[fd00::1]". Empty if it was not known.
  std::string host;
  /// As the client gave it.
  Check check;

  /// Whether a member with this address runs on that host.
  [[nodiscard]] bool is_at(std::string_view address) const {
    return !host.empty() && host == host_of(address);
  }
  [[nodiscard]] static std::string_view host_of(std::string_view address) {
    return address.substr(0, address.rfind(':'));
  }

  bool operator==(const LocalCheck&) const = default;
};

Check to_stored(const LocalCheck& local);
/// Nothing for any other check.
std::optional<LocalCheck> parse_local_check(const Check& stored);

}  // namespace rollcall::registry

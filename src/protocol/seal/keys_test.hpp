// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "protocol/seal/identity.hpp"
#include "protocol/seal/key_ring.hpp"

/// Keys for tests, and for nothing else.
namespace rollcall::seal {

inline constexpr const char* key_one = "AQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHyA=";
inline constexpr const char* key_two = "ICEiIyQlJicoKSorLC0uLzAxMjM0NTY3ODk6Ozw9Pj8=";

inline KeyRing ring(const std::string& keys, const char* cluster = "default") {
  return KeyRing::parse(keys, cluster).value();
}

inline SharedIdentity identity_of(const std::string& name, const std::string& authority) {
  const std::string text = new_identity(authority, "default", name).value();
  return Identity::parse(text, "default", name).value();
}

}  // namespace rollcall::seal

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "rollcall/health_check.hpp"

/// The URL schemes of health checks.
namespace rollcall::schema {

inline constexpr std::string_view scheme_end = "://";

enum class ClientTls : std::uint8_t {
  none,
  verified,   // the certificate is for its host, and of an authority that this machine trusts
  unverified  // any certificate will do
};

struct Scheme {
  std::string_view name;
  CheckType type;
  ClientTls tls;
  std::optional<std::uint16_t> port;  // where the URL has none; nothing: it must have one
};

/// Null if there is no scheme of this name.
const Scheme* find_scheme(std::string_view name);
/// The position of the host in a target, with or without a scheme.
std::size_t host_begin(std::string_view target);

/// A check in one word: "tcp://10.0.0.7:80", "https://10.0.0.7/up", or a scheme alone, "https",
/// for the member's own address. Nothing: the scheme is unknown.
std::optional<GroupCheck> parse_check_word(std::string_view word);
/// What parse_check_word() takes, for messages.
inline constexpr std::string_view check_word_rule =
    "tcp://HOST:PORT, http://HOST:PORT/PATH, https://…, grpc://HOST:PORT/SERVICE, grpcs://…, or "
    "tcp, http, https, grpc or grpcs alone, for its own address";

}  // namespace rollcall::schema

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/address.hpp"
#include "registry/types.hpp"
#include "rollcall/health_check.hpp"

namespace rollcall::runtime {

enum class ClientTls : std::uint8_t {
  none,
  verified,   // the certificate is for its host, and of an authority that this machine trusts
  unverified  // any certificate will do
};

/// Where and how a client is asked whether it is well.
struct ClientTarget {
  HostPort host_port;
  CheckType type = CheckType::tcp;  // or http, grpc
  ClientTls tls = ClientTls::none;
  /// Behind the scheme of a URL: the host as it is written there, with its port.
  std::string host = {};
  /// For http the path with its query, for grpc the name of the service, which may be empty.
  std::string path = {};
  /// For http, the status of a good answer; 0: any from 200 to 399.
  std::uint16_t status = 0;
  /// For http, as in GroupCheck.
  std::string method = {};
  decltype(GroupCheck::headers) headers = {};
  std::string body = {};

  bool operator==(const ClientTarget&) const = default;
};

/// Nothing: it is neither HOST:PORT (tcp) nor a URL that can be asked (http, which stands for all
/// URLs). Nothing is looked up.
std::optional<ClientTarget> parse_target(const registry::Check& check);

/// tcp for HOST:PORT, http or grpc for a URL; none: its scheme is unknown.
CheckType type_of_target(std::string_view target);

/// A check in one word: "tcp://10.0.0.7:80", "https://10.0.0.7/up", or a scheme alone, "https",
/// for the member's own address. Nothing: the scheme is unknown.
std::optional<GroupCheck> parse_check_word(std::string_view word);
/// What parse_check_word() takes, for messages.
inline constexpr std::string_view check_word_rule =
    "tcp://HOST:PORT, http://HOST:PORT/PATH, https://…, grpc://HOST:PORT/SERVICE, grpcs://…, or "
    "tcp, http, https, grpc or grpcs alone, for its own address";

/// False for "", "https://" and "https:///up": these stand for the address of the checked client.
bool names_host(std::string_view target);
/// With that address in the place where the host is missing.
std::string with_host(std::string target, const std::string& address);

}  // namespace rollcall::runtime

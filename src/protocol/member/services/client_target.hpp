// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/address.hpp"
#include "base/schema/check_schemes.hpp"
#include "protocol/registry/types.hpp"
#include "rollcall/health_check.hpp"

namespace rollcall::member {

/// Where and how a client is asked whether it is well.
struct ClientTarget {
  HostPort host_port;
  CheckType type = CheckType::tcp;  // or http, grpc
  schema::ClientTls tls = schema::ClientTls::none;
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
  /// Where to connect in place of host_port, which the certificate must still name.
  std::optional<HostPort> via = {};

  bool operator==(const ClientTarget&) const = default;
};

/// Nothing: it is neither HOST:PORT (tcp) nor a URL that can be asked (http, which stands for all
/// URLs). Nothing is looked up.
std::optional<ClientTarget> parse_target(const registry::Check& check);

/// tcp for HOST:PORT, http or grpc for a URL; none: its scheme is unknown.
CheckType type_of_target(std::string_view target);

/// False for "", "https://" and "https:///up": these stand for the address of the checked client.
bool names_host(std::string_view target);
/// With that address in the place where the host is missing.
std::string with_host(std::string target, const std::string& address);

}  // namespace rollcall::member

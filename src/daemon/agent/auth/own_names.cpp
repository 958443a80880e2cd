// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/auth/own_names.hpp"

#include "base/address.hpp"
#include "embedded/runtime/embedding/checked_options.hpp"

namespace rollcall::agent {

http::BrowserGuard::OwnNames own_names_of(const schema::Settings& settings) {
  if (!settings.token_file.empty() || !settings.http_client_ca_file.empty()) return std::nullopt;
  const std::string host = runtime::host_name();
  std::vector<std::string> names;
  for (const std::string& own : {host, host.substr(0, host.find('.')), settings.name, settings.bind,
                                 settings.advertise, settings.http, settings.consul_api}) {
    if (const auto parsed = parse_host_port(own, std::uint16_t{0})) names.push_back(parsed->host);
  }
  return names;
}

}  // namespace rollcall::agent

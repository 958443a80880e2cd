// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/config/start_check.hpp"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <future>
#include <system_error>
#include <utility>

#include <sys/socket.h>
#include <sys/time.h>

#include "base/peer_address.hpp"
#include "daemon/agent/config/own_address.hpp"
#include "daemon/agent/lifecycle/discovery_ports.hpp"
#include "embedded/runtime/embedding/loopback_check.hpp"
#include "embedded/runtime/network/bound_sockets.hpp"
#include "embedded/runtime/network/resolver.hpp"
#include "system/http/server.hpp"
#include "system/io/process/socket_address.hpp"
#include "system/io/process/unique_fd.hpp"

namespace rollcall::agent {
namespace {

constexpr std::chrono::seconds seed_time_max{3};

/// Empty: something answers.
std::string trouble_with(const Address& address) {
  const io::RawAddress raw = io::to_raw(address, address.is_v4() ? io::Family::v4 : io::Family::v6);
  const io::UniqueFd fd(
      ::socket(address.is_v4() ? AF_INET : AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const timeval limit{.tv_sec = seed_time_max.count(), .tv_usec = 0};
  ::setsockopt(fd.get(), SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);  // of connect(), too
  if (::connect(fd.get(), raw.data(), raw.size) == 0) return {};
  if (errno == EINPROGRESS) return "no answer";
  return std::generic_category().message(errno);
}

std::string trouble_with_seed(const std::string& seed) {
  const auto host_port = parse_host_port(seed, default_member_port);
  if (!host_port) return "is not HOST:PORT";
  const auto addresses = runtime::resolve_now(*host_port);
  if (!addresses || addresses->empty()) return "the name does not resolve to an address";
  std::string trouble;
  for (const Address& address : *addresses) {
    trouble = trouble_with(address);
    if (trouble.empty()) break;
  }
  return trouble;
}

std::vector<std::string> port_troubles(Settings settings) {
  std::vector<std::string> troubles;
  const auto wanted = parse_host_port(runtime::bind_of(settings), default_member_port);
  const auto addresses = wanted ? runtime::resolve_now(*wanted) : runtime::Resolved{};
  if (!addresses || addresses->empty()) {
    troubles.push_back("bind: '" + settings.bind + "' has no address");
  } else if (const auto bound = runtime::bind_sockets(addresses->front()); !bound) {
    troubles.push_back("bind: " + bound.error().message);
  }
  if (!settings.http.empty()) {
    const auto server = http::Server::bind(settings.http, {});
    if (!server) troubles.push_back("http: " + server.error().message);
  }
  const auto others = DiscoveryPorts::bind(settings, {});
  if (!others) troubles.push_back(others.error().key + ": " + others.error().message);
  return troubles;
}

}  // namespace

StartCheck check_start(const Config& config) {
  StartCheck check{.port_troubles = port_troubles(config.settings), .seeds = {}};
  const auto seeds = seeds_of(config);
  if (!seeds) return check;  // problems_at_start() says so
  const std::string self = own_address(config).value_or("");
  std::vector<std::pair<std::string, std::future<std::string>>> answers;
  for (const std::string& seed : *seeds) {
    if (seed == self) continue;  // every machine may have the same list
    answers.emplace_back(seed, std::async(std::launch::async, trouble_with_seed, seed));
  }
  for (auto& [seed, trouble] : answers) {
    check.seeds.push_back({.address = seed, .trouble = trouble.get()});
  }
  return check;
}

}  // namespace rollcall::agent

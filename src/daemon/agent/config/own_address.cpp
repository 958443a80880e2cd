// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/config/own_address.hpp"

#include <algorithm>

#include "base/address.hpp"
#include "base/peer_address.hpp"
#include "embedded/runtime/embedding/checked_options.hpp"
#include "embedded/runtime/embedding/loopback_check.hpp"
#include "embedded/runtime/network/resolver.hpp"

namespace rollcall::agent {
namespace {

/// Empty if the name cannot be resolved.
std::vector<Address> addresses_of_member(const std::string& member) {
  const auto host = parse_host_port(member, default_member_port);
  if (!host) return {};
  return runtime::resolve_now(*host).value_or(std::vector<Address>());
}

bool member_has_only_ipv6(const std::string& member) {
  const auto found = addresses_of_member(member);
  return !found.empty() && std::ranges::none_of(found, &Address::is_v4);
}

bool member_has_only_ipv4(const std::string& member) {
  const auto found = addresses_of_member(member);
  return !found.empty() && std::ranges::all_of(found, &Address::is_v4);
}

bool has_ipv6(const HostAddresses& host) {
  return !host.on_both.is_v4() && !host.on_both.is_loopback();
}

/// 169.254.0.0/16 (RFC 3927).
bool is_link_local_ipv4(const Address& address) {
  constexpr std::size_t first = Address::v4_prefix.size();
  return address.is_v4() && address.ip[first] == 169 && address.ip[first + 1] == 254;
}

}  // namespace

std::expected<std::string, std::string> own_address(const Config& config) {
  const auto checked = runtime::check_options(static_cast<const Options&>(config.settings));
  if (!checked) return std::unexpected(checked.error().field + ": " + checked.error().message);
  const auto address =
      runtime::choose_advertise(checked->advertise, checked->bind, checked->named());
  if (!address) return std::unexpected(address.error().field + ": " + address.error().message);
  return to_text(*address);
}

HostAddresses host_addresses() {
  const auto advertised = [](const char* any) {
    return runtime::choose_advertise({}, *parse_address(any), {})
        .value_or(Address::v4(127, 0, 0, 1, default_member_port));
  };
  return {.on_ipv4 = advertised("0.0.0.0:7420"), .on_both = advertised("[::]:7420")};
}

bool needs_ipv6(const std::vector<std::string>& seeds) {
  const HostAddresses host = host_addresses();
  return std::ranges::any_of(seeds, member_has_only_ipv6) ||
         (host.on_ipv4.is_loopback() && has_ipv6(host));
}

void choose_default_bind(Config& config, const HostAddresses& host) {
  if (config.origins.contains("bind") || !has_ipv6(host)) return;
  if (runtime::defaults_to_loopback(config.settings)) return;
  const auto seeds = seeds_of(config).value_or(std::vector<std::string>());
  // Some IPv6 networks give a pod a link-local IPv4 address for outgoing connections. Without
  // seeds, nothing shows whether the other members use such addresses.
  const bool lacks_ipv4 =
      host.on_ipv4.is_loopback() || (is_link_local_ipv4(host.on_ipv4) && !seeds.empty());
  if (!lacks_ipv4 || member_has_only_ipv4(config.settings.advertise) ||
      std::ranges::any_of(seeds, member_has_only_ipv4)) {
    return;
  }
  config.settings.bind = "[::]:" + std::to_string(default_member_port);
}

std::string lack_of_network(const Config& config, const std::vector<std::string>& seeds) {
  const schema::Settings& settings = config.settings;
  const auto bind = parse_address(runtime::bind_of(settings));
  if (!settings.advertise.empty() || !bind || !bind->is_unspecified()) return {};
  const auto checked = runtime::check_options(static_cast<const Options&>(settings));
  if (!checked) return {};  // starting says so
  const auto own = runtime::choose_advertise({}, checked->bind, checked->named());
  if (!own || !own->is_loopback()) return {};
  const auto elsewhere = std::ranges::find_if(seeds, [&](const std::string& seed) {
    const auto host = parse_host_port(seed, default_member_port);
    if (!host || host->host == checked->options.name) return false;
    const auto found = runtime::resolve_now(*host);
    return !found || !std::ranges::all_of(*found, &Address::is_loopback);
  });
  if (elsewhere == seeds.end()) return {};
  if (bind->is_v4() && needs_ipv6({})) {
    return "this machine has only IPv6, but bind is " + to_text(*bind) +
           "; start the agent when IPv4 is up, or choose --bind '[::]:" +
           std::to_string(bind->port) + "'";
  }
  return "this machine has no address that " + *elsewhere +
         " can reach; start the agent when the network is up, or give its address with --advertise";
}

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/config/own_address.hpp"

#include <algorithm>

#include "base/address.hpp"
#include "base/peer_address.hpp"
#include "runtime/embedding/checked_options.hpp"
#include "runtime/network/resolver.hpp"

namespace rollcall::agent {

std::expected<std::string, std::string> own_address(const Config& config) {
  const auto checked = runtime::check_options(static_cast<const Options&>(config.settings));
  if (!checked) return std::unexpected(checked.error().field + ": " + checked.error().message);
  const auto address =
      runtime::choose_advertise(checked->advertise, checked->bind, checked->named());
  if (!address) return std::unexpected(address.error().field + ": " + address.error().message);
  return to_text(*address);
}

bool needs_ipv6(const std::vector<std::string>& seeds) {
  const auto is_ipv6_alone = [](const std::string& seed) {
    const auto host = parse_host_port(seed, default_member_port);
    if (!host) return false;
    const auto found = runtime::resolve_now(*host);
    return found && !found->empty() && std::ranges::none_of(*found, &Address::is_v4);
  };
  const auto has_network = [](const char* any) {
    const auto own = runtime::choose_advertise({}, *parse_address(any), {});
    return own && !own->is_loopback();
  };
  return std::ranges::any_of(seeds, is_ipv6_alone) ||
         (!has_network("0.0.0.0:7420") && has_network("[::]:7420"));
}

std::string lack_of_network(const Config& config, const std::vector<std::string>& seeds) {
  const schema::Settings& settings = config.settings;
  const auto bind = parse_address(settings.bind);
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
    return "this machine has only IPv6, but bind is " + settings.bind +
           "; choose --bind '[::]:" + std::to_string(bind->port) + "'";
  }
  return "this machine has no address that " + *elsewhere +
         " can reach; start the agent when the network is up, or give its address with --advertise";
}

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/loopback_check.hpp"

#include <algorithm>
#include <utility>

#include "base/loopback_rule.hpp"
#include "base/peer_address.hpp"
#include "base/schema/errors.hpp"
#include "embedded/runtime/embedding/checked_options.hpp"
#include "embedded/runtime/network/resolver.hpp"

namespace rollcall::runtime {
namespace {

/// A name without an address counts as another host, whose name server may only be late.
bool is_on_loopback(const HostPort& member) {
  if (is_loopback(member)) return true;
  const Resolved found = resolve_now(member);
  return found && std::ranges::all_of(*found, &Address::is_loopback);
}

Error beyond_loopback(const char* field, const std::string& what, const seal::SharedKeys& keys) {
  const char* const why =
      keys ? "this member's keys include 'open', which lets in hosts without a key"
           : "this member has no key";
  return invalid_option(
      field, what + " is beyond loopback, and " + why + "; " + std::string(loopback_advice));
}

/// The first option by which other hosts find or reach the member.
std::optional<Error> exposure_of(const CheckedOptions& checked) {
  if (!checked.bind.is_loopback()) {
    return beyond_loopback("bind", to_text(checked.bind), checked.keys);
  }
  if (checked.advertise && !checked.advertise->is_loopback()) {
    return beyond_loopback("advertise", checked.options.advertise, checked.keys);
  }
  if (checked.options.broadcast) return beyond_loopback("broadcast", "the LAN", checked.keys);
  return std::nullopt;
}

}  // namespace

bool defaults_to_loopback(const Options& options) {
  return options.bind.rfind(':') == 0 && !options.insecure && options.key_file.empty() &&
         options.keys.empty();
}

std::string bind_of(const Options& options) {
  if (options.bind.rfind(':') != 0) return options.bind;
  return (defaults_to_loopback(options) ? "127.0.0.1" : "0.0.0.0") + options.bind;
}

bool is_exposed(const CheckedOptions& checked) {
  return exposure_of(checked).has_value();
}

std::optional<Error> check_loopback(const CheckedOptions& checked) {
  if (!checked.config.stays_on_loopback) return std::nullopt;
  if (auto error = exposure_of(checked)) return error;
  for (const auto& [field, members] :
       {std::pair("join", &checked.seeds), std::pair("hosts", &checked.hosts)}) {
    const auto elsewhere = std::ranges::find_if_not(*members, is_on_loopback);
    if (elsewhere != members->end()) {
      return beyond_loopback(field, peer_text(*elsewhere), checked.keys);
    }
  }
  return std::nullopt;
}

std::optional<Error> check_saved_peers(std::span<const Address> peers) {
  const auto elsewhere = std::ranges::find_if_not(peers, &Address::is_loopback);
  if (elsewhere == peers.end()) return std::nullopt;
  return beyond_loopback("data-dir", "the cluster's member at " + to_text(*elsewhere), nullptr);
}

}  // namespace rollcall::runtime

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/config/founding.hpp"

#include <algorithm>

#include "base/letters.hpp"
#include "embedded/runtime/embedding/checked_options.hpp"
#include "embedded/runtime/network/resolver.hpp"
#include "embedded/runtime/node/address_watch.hpp"
#include "embedded/runtime/storage/store.hpp"

namespace rollcall::agent {
namespace {

bool has_founding_rule(const Config& config) {
  const AgreementOptions& agreement = config.settings.agreement;
  return config.origins.contains("is-introducer") || agreement.bootstrap_expect > 0 ||
         !agreement.enabled || !agreement.registry.empty() || agreement.vote == VotePolicy::never;
}

/// A host may have several addresses, and often resolves its own name to 127.0.1.1.
bool is_this_member(const HostPort& entry, const runtime::CheckedOptions& checked) {
  const auto own = runtime::choose_advertise(checked.advertise, checked.bind, checked.named());
  if (!own || entry.port != own->port) return false;
  if (lower_case(entry.host) == lower_case(checked.options.name)) return true;
  const auto found = runtime::resolve_now(entry);
  const auto of_host = runtime::host_addresses(own->port);
  const auto is_own = [&](const Address& address) {
    if (address == *own || address == checked.bind) return true;
    return checked.bind.is_unspecified() && (address.is_loopback() || of_host.contains(address));
  };
  return found && std::ranges::any_of(*found, is_own);
}

}  // namespace

bool is_founder(const schema::Settings& settings) {
  return runtime::Store::may_found(settings.data_dir);
}

bool risks_second_log(const Config& config) {
  const schema::Settings& settings = config.settings;
  const AgreementOptions& agreement = settings.agreement;
  if (!agreement.enabled || !agreement.registry.empty()) return false;
  if (!agreement.is_introducer) return agreement.bootstrap_expect > 0;
  return config.origins.contains("begin-after") ||
         (settings.seeds.empty() && settings.hosts_file.empty());
}

void appoint_introducer(Config& config) {
  if (!config.has_ordered_hosts || has_founding_rule(config)) return;
  const auto checked = runtime::check_options(static_cast<const Options&>(config.settings));
  if (!checked || checked->hosts.empty() || !is_this_member(checked->hosts.front(), *checked)) {
    return;
  }
  config.settings.agreement.is_introducer = true;
  config.origins.insert_or_assign("is-introducer", config.origin_of("hosts"));
}

}  // namespace rollcall::agent

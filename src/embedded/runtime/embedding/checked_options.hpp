// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "base/address.hpp"
#include "base/address_range.hpp"
#include "embedded/runtime/node/service_rules.hpp"
#include "protocol/gossip/config.hpp"
#include "protocol/seal/identity.hpp"
#include "protocol/seal/key_ring.hpp"
#include "rollcall/error.hpp"
#include "rollcall/options.hpp"

namespace rollcall::runtime {

/// Options that hold together, in the form that the parts take.
struct CheckedOptions {
  /// As given, with the name and the host of `bind` filled in.
  Options options;
  /// Everything but the address that others are told, which is known once the port is bound.
  gossip::Config config;
  Address bind;
  AllowList allowed;
  /// Port 0: that of the socket.
  std::optional<Address> advertise;
  std::vector<HostPort> seeds;
  /// What the hosts file names now.
  std::vector<HostPort> hosts;
  /// What is said to other members is sealed with them; null: nothing is.
  seal::SharedKeys keys;
  /// This member's identity; if null, any member that has the keys can speak for all others.
  seal::SharedIdentity identity;

  member::Services services;

  /// Seeds and hosts.
  [[nodiscard]] std::vector<HostPort> named() const {
    std::vector<HostPort> all = seeds;
    all.insert(all.end(), hosts.begin(), hosts.end());
    return all;
  }
};

/// A member's name unless it is given one.
std::string host_name();

/// Everything that is out of its range or contradicts something else. No file is read for that, and
/// no name is looked up.
std::vector<FieldProblem> problems_of(const Options& options);

/// Errors: invalid_option, with the field. Nothing was started.
///         Names of hosts may be looked up, so this may wait.
std::expected<CheckedOptions, Error> check_options(Options options);

/// Reads seeds as written, "host:port" or a bare host.
std::expected<std::vector<HostPort>, Error> parse_seeds(const std::vector<std::string>& seeds);

/// What is wrong with the tags that a user sets, if anything.
std::optional<Error> check_tags(const Tags& tags);

/// The address to tell others, when the sockets are bound. Refused: one that the sockets cannot
/// be reached at. On a host without a default route the seeds help to choose; if none of them is
/// an address, the first few names are looked up, so this may wait.
std::expected<Address, Error> choose_advertise(const std::optional<Address>& wanted,
                                               const Address& bound,
                                               const std::vector<HostPort>& seeds);

}  // namespace rollcall::runtime

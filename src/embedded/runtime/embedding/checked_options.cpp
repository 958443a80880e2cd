// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/checked_options.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <unistd.h>

#include "base/peer_address.hpp"
#include "base/schema/cluster.hpp"
#include "base/schema/errors.hpp"
#include "base/schema/values.hpp"
#include "base/text.hpp"
#include "embedded/runtime/embedding/agent_agreement.hpp"
#include "embedded/runtime/embedding/loopback_check.hpp"
#include "embedded/runtime/network/bound_sockets.hpp"
#include "embedded/runtime/network/resolver.hpp"
#include "embedded/runtime/node/hosts_file.hpp"
#include "embedded/runtime/quic/quic.hpp"
#include "embedded/runtime/storage/key_file.hpp"
#include "protocol/gossip/facts/tags.hpp"
#include "protocol/member/log/system_tags.hpp"

namespace rollcall::runtime {
namespace {

/// A name that nobody answers for costs the start some seconds.
constexpr std::size_t names_asked_max = 4;

/// Reads "HOST:PORT" and looks the host up if it is a name.
std::expected<Address, Error> parse_endpoint(const std::string& text, const char* field) {
  const auto host_port =
      parse_host_port(text, field == std::string_view("bind") ? std::optional(default_member_port)
                                                              : std::optional<std::uint16_t>(0));
  if (!host_port) {
    return std::unexpected(
        invalid_option(field, "'" + text +
                                  "' is not HOST:PORT; allowed: a host name, an IPv4 address or "
                                  "[IPv6], and a port from 0 to 65535"));
  }
  const Resolved addresses = resolve_now(*host_port);
  if (!addresses) {
    // Perhaps it can in a moment: a machine may start before its name server.
    return std::unexpected(
        Error{ErrorCode::cannot_bind,
              "the host '" + host_port->host + "' cannot be resolved; use an IP address", field});
  }
  for (const Address& address : *addresses) {
    if (address.is_v4()) return address;  // of both kinds, the one that everybody reaches
  }
  return addresses->front();
}

gossip::Config make_config(const Options& options) {
  gossip::Config config;
  static_cast<ClusterSettings&>(config) = schema::cluster_settings(options);
  config.cluster = options.cluster;
  config.name = options.name;
  config.tags = options.tags;
  member::add_version_tag(config.tags);
  config.profile = options.profile;
  config.transport = options.transport;
  config.leave_timeout = options.leave_timeout;
  config.broadcast = options.broadcast;
  config.reads_hosts = !options.hosts_file.empty();
  // Until the port is bound, any address that can be sent to.
  config.advertise = Address::v4(127, 0, 0, 1, default_member_port);
  return config;
}

std::optional<Error> fill_in_name(Options& options) {
  if (!options.name.empty()) return std::nullopt;
  options.name = host_name();
  if (is_valid_name(options.name)) return std::nullopt;
  return invalid_option("name", "the host name '" + options.name +
                                    "' cannot be a member name; give one of " +
                                    std::string(name_rule));
}

std::optional<Error> check_transport(Transport transport, const seal::SharedKeys& keys) {
  if (transport != Transport::quic) return std::nullopt;
  if (std::string trouble = load_quic(); !trouble.empty()) {
    return invalid_option("transport", std::move(trouble));
  }
  if (!keys || std::ranges::all_of(keys->keys(), &seal::Key::is_open)) {
    return invalid_option("transport",
                          "quic needs the cluster's key; give --key-file ('rollcall keygen' prints "
                          "a new key), or choose auto, udp or tcp");
  }
  return std::nullopt;
}

/// The address at which others reach a host that listens on all of its own.
Address outward_address(io::Family family, const std::vector<HostPort>& seeds) {
  if (const auto address = default_route_address(family)) return *address;
  std::vector<Address> peers;
  for (const HostPort& seed : seeds) {
    if (const auto numeric = parse_address(to_text(seed))) peers.push_back(*numeric);
  }
  const std::size_t names = peers.empty() ? std::min(seeds.size(), names_asked_max) : 0;
  for (std::size_t i = 0; i < names; ++i) {
    const Resolved addresses = resolve_now(seeds[i]);
    if (addresses) peers.insert(peers.end(), addresses->begin(), addresses->end());
  }
  return routeless_address(family, peers);
}

}  // namespace

std::string host_name() {
  std::array<char, 256> name{};
  if (::gethostname(name.data(), name.size() - 1) != 0) return {};
  return name.data();
}

std::vector<FieldProblem> problems_of(const Options& options) {
  schema::Settings given;
  static_cast<Options&>(given) = options;
  // What is switched off may be anything.
  if (!options.broadcast) given.broadcast_port = Options().broadcast_port;
  if (!options.agreement.enabled) given.agreement = AgreementOptions();
  if (given.name.empty()) given.name = "host";
  std::vector<FieldProblem> problems = schema::problems_of(given);
  if (const auto error = check_tags(options.tags)) {
    problems.push_back({error->field, error->message});
  }
  // The core knows what goes together; the ranges it has from the same table.
  for (FieldProblem& problem : gossip::validate(make_config(given))) {
    const bool is_told =
        std::ranges::find(problems, problem.field, &FieldProblem::field) != problems.end();
    if (!is_told) problems.push_back(std::move(problem));
  }
  return problems;
}

namespace {

std::expected<void, Error> read_addresses(const Options& options, bool is_default_host,
                                          CheckedOptions& checked) {
  const auto bind = parse_endpoint(options.bind, "bind");
  if (!bind) return std::unexpected(bind.error());
  checked.bind = *bind;
  auto allowed = AllowList::parse(options.allow);
  if (!allowed) {
    return std::unexpected(invalid_option(
        "allow", "one of them is not an address; allowed: " + std::string(range_rule)));
  }
  checked.allowed = std::move(*allowed);
  if (!options.advertise.empty()) {
    const auto advertise = parse_endpoint(options.advertise, "advertise");
    if (!advertise) return std::unexpected(advertise.error());
    checked.advertise = *advertise;
    if (is_default_host && advertise->is_loopback()) checked.bind.ip = advertise->ip;
  }
  return {};
}

}  // namespace

std::expected<CheckedOptions, Error> check_options(Options options) {
  if (auto error = fill_in_name(options)) return std::unexpected(*error);
  if (const auto problems = problems_of(options); !problems.empty()) {
    return std::unexpected(invalid_option(problems.front().field, problems.front().message));
  }
  if (auto error = check_agreement(options.agreement)) return std::unexpected(*error);
  CheckedOptions checked;
  checked.config = make_config(options);
  auto seeds = parse_seeds(options.seeds);
  if (!seeds) return std::unexpected(seeds.error());
  checked.seeds = std::move(*seeds);
  if (!options.hosts_file.empty()) {
    auto hosts = read_hosts_file(options.hosts_file);
    if (!hosts) {
      return std::unexpected(invalid_option("hosts", to_text(hosts.error(), options.hosts_file)));
    }
    checked.hosts = std::move(*hosts);
  }
  auto keys = read_keys({.file = options.key_file, .text = options.keys}, options.cluster);
  if (!keys) return std::unexpected(keys.error());
  checked.keys = std::move(*keys);
  checked.config.stays_on_loopback =
      !options.insecure && (!checked.keys || checked.keys->accepts_open());
  const bool is_default_host = defaults_to_loopback(options);
  options.bind = bind_of(options);
  seal::wipe(options.keys);
  if (auto error = check_transport(options.transport, checked.keys)) return std::unexpected(*error);
  auto identity = read_identity(options.identity_file, options.cluster, options.name);
  if (!identity) return std::unexpected(identity.error());
  checked.identity = std::move(*identity);
  if (checked.identity && (!checked.keys || checked.keys->first().is_open())) {
    return std::unexpected(invalid_option(
        "identity-file",
        "identities need encrypted traffic; give all members a key first (--key-file, or "
        "ROLLCALL_KEY)"));
  }
  auto services = checked_services(options.services);
  if (!services) return std::unexpected(std::move(services).error());
  checked.services = std::move(*services);
  const auto whole = checked_member(options.checks);
  if (!whole) return std::unexpected(whole.error());
  if (!whole->checks.empty()) checked.services.emplace(whole->id, *whole);
  if (auto read = read_addresses(options, is_default_host, checked); !read) {
    return std::unexpected(read.error());
  }
  checked.options = std::move(options);
  if (auto error = check_loopback(checked)) return std::unexpected(*error);
  return checked;
}

std::expected<std::vector<HostPort>, Error> parse_seeds(const std::vector<std::string>& seeds) {
  std::vector<HostPort> parsed;
  for (const std::string& seed : seeds) {
    const auto host_port = parse_peer_address(seed, default_member_port);
    if (!host_port) {
      return std::unexpected(
          invalid_option("join", "'" + seed + "' is not the HOST:PORT of a member; allowed: " +
                                     std::string(peer_address_rule)));
    }
    parsed.push_back(*host_port);
  }
  return parsed;
}

std::optional<Error> check_tags(const Tags& tags) {
  for (const auto& [key, value] : tags) {
    if (!member::is_system_tag(key)) continue;
    return invalid_option("tag",
                          "'" + key + "' begins with '" + std::string(wire::system_tag_prefix) +
                              "', which is reserved for rollcall's own tags; choose another key");
  }
  auto problem = gossip::problem_with_tags(tags);
  if (!problem) return std::nullopt;
  return invalid_option("tag", std::move(*problem));
}

std::expected<Address, Error> choose_advertise(const std::optional<Address>& wanted,
                                               const Address& bound,
                                               const std::vector<HostPort>& seeds) {
  Address address = wanted.value_or(bound);
  if (address.port == 0) address.port = bound.port;
  if (!wanted && bound.is_unspecified()) {
    address.ip = outward_address(io::family_of(bound), seeds).ip;
  }
  if (address.is_unspecified()) {
    return std::unexpected(invalid_option(
        "advertise",
        to_text(address) +
            " cannot be reached; allowed: an address at which other members can reach this one"));
  }
  if (!io::can_reach(io::family_of(bound), address)) {
    return std::unexpected(invalid_option(
        "advertise", to_text(address) + " is IPv6, but " + to_text(bound) +
                         " accepts only IPv4; choose --bind '[::]:" + std::to_string(bound.port) +
                         "'"));
  }
  return address;
}

}  // namespace rollcall::runtime

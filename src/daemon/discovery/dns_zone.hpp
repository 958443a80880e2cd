// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/address.hpp"
#include "base/bytes.hpp"
#include "base/prng.hpp"
#include "daemon/discovery/catalog.hpp"
#include "daemon/discovery/dns_message.hpp"
#include "rollcall/error.hpp"

namespace rollcall::discovery {

/// The DNS names of a cluster, answered from what this agent knows now:
///
///   NAME.service.DOMAIN, TAG.NAME.service.DOMAIN, _NAME._tcp.service.DOMAIN, _NAME._TAG.…
///   MEMBER.node.DOMAIN, leader.GROUP.group.DOMAIN, HEX.addr.DOMAIN (the address that it spells),
///   and the members of addresses below in-addr.arpa and ip6.arpa.
///
/// Order:   of several answers, a new one each time.
/// Limits:  answers_kept_max prepared answers.
/// Threads: none; one thread uses it.
class DnsZone {
 public:
  static constexpr std::size_t answers_kept_max = 4096;

  struct Setup {
    DnsName domain;
    /// May stand before the domain, as Consul's datacenters do.
    std::string cluster;
    /// For how long others may remember an answer, in seconds.
    std::uint32_t ttl = 0;
    /// Of the addresses or SRV records in one answer.
    std::size_t records_max = SIZE_MAX;
    std::uint64_t seed = 0;
    std::function<MemberList()> members;
    /// The address of a group's leader (GroupLeaders); may be empty.
    std::function<std::expected<std::string, ErrorCode>(const std::string& group)> leader = {};
    /// Whether it is known yet what members offer; until then every answer is that it failed.
    std::function<bool()> is_complete = [] { return true; };
    /// Whether a service or member that is not known here may still exist.
    std::function<bool(const MemberList&)> is_cut_off = [](const MemberList&) { return false; };
  };
  explicit DnsZone(Setup setup);

  /// Takes over what has changed in the cluster.
  void update();

  enum class Transport : std::uint8_t { datagram, stream };
  /// The length of the answer in `out`, which has room for DnsWriter::datagram_bytes_min at least;
  /// 0: there is none to give.
  std::size_t answer(Bytes message, Transport transport, std::span<std::byte> out);

 private:
  enum class Found : std::uint8_t { name, no_name, unsure, foreign };
  using Labels = std::span<const std::string>;

  /// Where one service is. The host is an address, or a name that others know.
  struct Endpoint {
    DnsName target;
    std::optional<Address> address;
    std::uint16_t port = 0;
    std::uint16_t weight = 1;
  };
  struct Endpoints {
    std::vector<Endpoint> services;
    std::vector<Address> addresses;  // none twice
    std::vector<DnsName> aliases;
  };
  /// Members by what DNS can ask for.
  struct Nodes {
    /// By the name in lower case. Empty where several members have an equal claim to it.
    std::map<std::string, std::string> by_name;
    std::set<std::string> above;  // "eu" of a member "db1.eu"
    std::multimap<std::array<std::uint8_t, 16>, std::string> by_ip;
  };

  Found answer(const DnsQuery& query, DnsWriter& writer);
  /// `found`, which says that nothing has this name, or unsure if this agent cannot know that.
  [[nodiscard]] Found none(Found found) const;
  Found answer_zone(const DnsQuery& query, DnsWriter& writer);
  Found answer_service(const DnsQuery& query, Labels labels, DnsWriter& writer);
  Found answer_node(const DnsQuery& query, Labels labels, DnsWriter& writer);
  Found answer_group(const DnsQuery& query, Labels labels, DnsWriter& writer);
  static Found answer_address(const DnsQuery& query, Labels labels, DnsWriter& writer);
  Found answer_reverse(const DnsQuery& query, DnsWriter& writer);
  void write(const DnsQuery& query, Endpoints& found, DnsWriter& writer);
  void write_services(std::vector<Endpoint>& services, DnsWriter& writer);

  Endpoints& endpoints_of(const std::string& name, const std::string& tag);
  void add(Endpoints& endpoints, const Instance& instance);
  void add(Endpoints& endpoints, const std::string& host, std::uint16_t port,
           const std::string& member, std::uint16_t weight = 1);
  [[nodiscard]] DnsName below(DnsName labels, const char* kind) const;
  [[nodiscard]] DnsName node_name(const std::string& member) const;
  std::optional<Address> address_of_node(const std::string& host);
  bool has_services_below(const std::string& name);
  void find_shadowed();
  [[nodiscard]] Labels without_cluster(Labels labels) const;
  const Nodes& nodes();

  Setup setup_;
  DnsName cluster_;
  Prng prng_;
  Catalog catalog_;
  std::uint64_t endpoints_index_ = 0;
  std::unordered_map<std::string, Endpoints> endpoints_;
  std::uint64_t nodes_index_ = 0;
  Nodes nodes_;
  std::uint64_t above_index_ = 0;
  std::set<std::string> above_services_;
  std::uint64_t shadowed_index_ = 0;
  /// Members whose name in DNS may mean another member, because the two differ only in case.
  std::set<std::string> shadowed_;
};

}  // namespace rollcall::discovery

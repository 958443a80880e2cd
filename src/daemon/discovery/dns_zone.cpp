// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/discovery/dns_zone.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/letters.hpp"
#include "base/numbers.hpp"
#include "base/phrases.hpp"

namespace rollcall::discovery {
namespace {

constexpr std::size_t v4_labels = 4;
constexpr std::size_t v6_labels = 32;
constexpr std::size_t v4_digits = 8;
constexpr std::size_t v6_digits = 32;
constexpr int decimal = 10;
constexpr int hexadecimal = 16;

bool ends_with(const DnsName& name, const DnsName& end) {
  return name.size() >= end.size() &&
         std::equal(end.rbegin(), end.rend(), name.rbegin(), equals_ignoring_case);
}

/// "_web" is "web".
bool takes_underscore(std::string_view& label) {
  if (!label.starts_with('_')) return false;
  label.remove_prefix(1);
  return true;
}

bool has_label(const Service& service, std::string_view tag) {
  return std::ranges::any_of(
      service.tags, [tag](const std::string& one) { return equals_ignoring_case(one, tag); });
}

/// The address that 8 or 32 hexadecimal digits spell.
std::optional<Address> parse_digits(std::string_view digits) {
  if (digits.size() != v4_digits && digits.size() != v6_digits) return std::nullopt;
  Address address = Address::v4(0, 0, 0, 0, 0);
  std::size_t at = address.ip.size() - digits.size() / 2;
  for (; !digits.empty(); digits.remove_prefix(2)) {
    const auto byte = parse_number<std::uint8_t>(digits.substr(0, 2), hexadecimal);
    if (!byte) return std::nullopt;
    address.ip.at(at++) = *byte;
  }
  return address;
}

std::string digits_of(const Address& address) {
  std::string text;
  for (std::size_t i = address.is_v4() ? Address::v4_prefix.size() : 0; i < address.ip.size();
       ++i) {
    text += hex_digits[address.ip.at(i) >> 4U];
    text += hex_digits[address.ip.at(i) & 0xFU];
  }
  return text;
}

/// What is asked for below in-addr.arpa or ip6.arpa: the address backwards, a byte or half of one a
/// label.
std::optional<Address> parse_reverse(const DnsName& name) {
  if (name.size() == v4_labels + 2 && ends_with(name, {"in-addr", "arpa"})) {
    Address address = Address::v4(0, 0, 0, 0, 0);
    for (std::size_t i = 0; i < v4_labels; ++i) {
      const auto byte = parse_number<std::uint8_t>(name[i], decimal);
      if (!byte) return std::nullopt;
      address.ip.at(address.ip.size() - 1 - i) = *byte;
    }
    return address;
  }
  if (name.size() != v6_labels + 2 || !ends_with(name, {"ip6", "arpa"})) return std::nullopt;
  std::string digits;
  for (std::size_t i = 0; i < v6_labels; ++i) digits += name[v6_labels - 1 - i];
  return parse_digits(digits);
}

bool is_reverse(const DnsName& name) {
  return ends_with(name, {"in-addr", "arpa"}) || ends_with(name, {"ip6", "arpa"});
}

/// What may stand before the domain, or before the cluster's name.
bool is_kind(const std::string& label) {
  constexpr std::array<std::string_view, 4> kinds = {"service", "node", "group", "addr"};
  return label.starts_with('_') || std::ranges::any_of(kinds, [&](std::string_view one) {
           return equals_ignoring_case(one, label);
         });
}

bool wants(const DnsQuery& query, DnsType type) {
  const bool is_address = type == DnsType::a || type == DnsType::aaaa;
  return query.type == type || (query.type == DnsType::any && is_address);
}

std::optional<Address> numeric(const std::string& host) {
  auto address = parse_address(to_text(HostPort{host, 1}));
  if (address) address->port = 0;
  return address;
}

/// "b.c" and "c" for "a.b.c", each with `end` after it.
void add_parents(const std::string& name, const std::string& end, std::set<std::string>& parents) {
  for (auto dot = name.find('.'); dot != std::string::npos; dot = name.find('.', dot + 1)) {
    parents.insert(lower_case(name.substr(dot + 1) + end));
  }
}

}  // namespace

DnsZone::DnsZone(Setup setup)
    : setup_(std::move(setup)),
      cluster_(parse_dns_name(setup_.cluster).value_or(DnsName())),
      prng_(setup_.seed),
      catalog_(start_index()) {}

void DnsZone::update() {
  catalog_.update(setup_.members());
}

/// Of members whose names differ only in case, the name is the live one's, or else nobody's.
void DnsZone::find_shadowed() {
  if (std::exchange(shadowed_index_, catalog_.members_index()) == catalog_.members_index()) return;
  shadowed_.clear();
  std::map<std::string, std::vector<const Member*>> spellings;
  for (const Member& member : catalog_.members()) {
    const bool has_capital =
        std::ranges::any_of(member.name, [](char c) { return lower_case(c) != c; });
    if (has_capital) spellings[lower_case(member.name)].push_back(&member);
  }
  for (auto& [name, members] : spellings) {
    if (const Member* const plain = catalog_.members().find(name)) members.push_back(plain);
    std::erase_if(members,
                  [](const Member* one) { return serving_state(*one) == MemberState::left; });
    if (members.size() < 2) continue;
    const auto is_live = [](const Member* one) { return is_there(*one); };
    const bool has_owner = std::ranges::count_if(members, is_live) == 1;
    for (const Member* const one : members) {
      if (!has_owner || !is_live(one)) shadowed_.insert(one->name);
    }
  }
}

std::size_t DnsZone::answer(Bytes message, Transport transport, std::span<std::byte> out) {
  const auto query = read_dns_query(message);
  if (!query) return 0;
  const std::size_t room = transport == Transport::stream
                               ? out.size()
                               : query->datagram_max.value_or(DnsWriter::datagram_bytes_min);
  DnsWriter writer(out.first(std::min(out.size(), room)), *query, setup_.ttl);
  if (query->code != DnsCode::no_error) return writer.finish(query->code);
  const Found found = answer(*query, writer);
  if (found == Found::foreign) return writer.finish(DnsCode::refused);
  if (found == Found::unsure) return writer.finish(DnsCode::failed);
  // HAProxy throws away cut addresses, and over TCP there is no better way to ask.
  if (transport == Transport::stream || query->type == DnsType::a || query->type == DnsType::aaaa) {
    writer.accept_part();
  }
  if (!writer.has_answers() && ends_with(query->name, setup_.domain)) {
    writer.authority(setup_.domain, static_cast<std::uint32_t>(catalog_.index()));
  }
  return writer.finish(found == Found::name ? DnsCode::no_error : DnsCode::no_such_name);
}

DnsZone::Found DnsZone::answer(const DnsQuery& query, DnsWriter& writer) {
  const bool asks_for_name = is_reverse(query.name);
  if (!asks_for_name && !ends_with(query.name, setup_.domain)) return Found::foreign;
  if (!setup_.is_complete() || !catalog_.is_inside()) return Found::unsure;
  find_shadowed();
  if (asks_for_name) return answer_reverse(query, writer);
  Labels labels = Labels(query.name).first(query.name.size() - setup_.domain.size());
  if (labels.empty()) return answer_zone(query, writer);
  labels = without_cluster(labels);
  const std::string kind = lower_case(labels.back());
  const Labels rest = labels.first(labels.size() - 1);
  if (kind == "service") return answer_service(query, rest, writer);
  if (kind == "node") return answer_node(query, rest, writer);
  if (kind == "group") return answer_group(query, rest, writer);
  if (kind == "addr") return answer_address(query, rest, writer);
  if (kind.starts_with('_')) return answer_service(query, labels, writer);
  if (kind != "ns" || !rest.empty()) {
    return ends_with(cluster_, {labels.begin(), labels.end()}) ? Found::name : Found::no_name;
  }
  Endpoints self;
  add(self, host_of(catalog_.members().self()), 0, "");
  write(query, self, writer);
  return Found::name;
}

/// The cluster's name may stand between the kind and the domain, and may have dots.
DnsZone::Labels DnsZone::without_cluster(Labels labels) const {
  if (cluster_.empty() || labels.size() <= cluster_.size()) return labels;
  const Labels before = labels.first(labels.size() - cluster_.size());
  const bool is_cluster =
      std::ranges::equal(labels.last(cluster_.size()), cluster_, equals_ignoring_case);
  return is_cluster && is_kind(before.back()) ? before : labels;
}

DnsZone::Found DnsZone::none(Found found) const {
  return setup_.is_cut_off(catalog_.members()) ? Found::unsure : found;
}

DnsZone::Found DnsZone::answer_zone(const DnsQuery& query, DnsWriter& writer) {
  if (query.type == DnsType::soa || query.type == DnsType::any) {
    writer.soa(setup_.domain, static_cast<std::uint32_t>(catalog_.index()));
  }
  if (query.type == DnsType::ns) {
    DnsName server = setup_.domain;
    server.insert(server.begin(), "ns");
    writer.host(DnsType::ns, server);
  }
  return Found::name;
}

/// [TAG.]NAME or _NAME._TAG; both may have dots, and _tcp is no tag.
DnsZone::Found DnsZone::answer_service(const DnsQuery& query, Labels labels, DnsWriter& writer) {
  if (labels.empty()) return Found::name;
  std::string_view last = labels.back();
  std::string name(last);
  std::string tag;
  if (takes_underscore(last)) {
    if (labels.size() == 1) return Found::name;  // as in _web._tcp: there may be something below
    name = joined(labels.first(labels.size() - 1), ".");
    if (!name.starts_with('_')) {
      return none(has_services_below(name) ? Found::name : Found::no_name);
    }
    name.erase(0, 1);
    tag = equals_ignoring_case(last, "tcp") ? "" : last;
  } else {
    // The longest name that is offered; what stands before it is the tag.
    std::size_t tags = 0;
    for (; tags + 1 < labels.size(); ++tags) {
      if (catalog_.offers().contains(NameOrder::Any{joined(labels.subspan(tags), ".")})) break;
    }
    name = joined(labels.subspan(tags), ".");
    tag = joined(labels.first(tags), ".");
  }
  Endpoints& found = endpoints_of(name, tag);
  if (found.services.empty()) {
    return none(has_services_below(joined(labels, ".")) ? Found::name : Found::no_name);
  }
  write(query, found, writer);
  return Found::name;
}

/// NXDOMAIN would tell a resolver that asks label by label that nothing is below (RFC 8020).
bool DnsZone::has_services_below(const std::string& name) {
  if (std::exchange(above_index_, catalog_.names_index()) != catalog_.names_index()) {
    above_services_.clear();
    for (const auto& [service, offer] : catalog_.offers()) {
      add_parents(service, "", above_services_);
      const std::string end = "." + service;
      for (const Instance& one : offer.instances) {
        for (const std::string& tag : one.service->tags) add_parents(tag, end, above_services_);
      }
    }
  }
  return above_services_.contains(lower_case(name));
}

DnsZone::Found DnsZone::answer_node(const DnsQuery& query, Labels labels, DnsWriter& writer) {
  if (labels.empty()) return Found::name;
  const std::string name = lower_case(joined(labels, "."));
  const Nodes& known = nodes();
  const auto at = known.by_name.find(name);
  if (at == known.by_name.end()) {
    return none(known.above.contains(name) ? Found::name : Found::no_name);
  }
  if (at->second.empty()) return Found::unsure;
  const Member* const member = catalog_.members().find(at->second);
  if (member == nullptr) return Found::no_name;
  if (query.type == DnsType::txt) {
    for (const auto& [key, value] : member->tags) {
      std::string text = key;
      writer.text(text.append("=").append(value));
    }
    return Found::name;
  }
  Endpoints found;
  add(found, host_of(*member), 0, "");
  if (query.type != DnsType::srv) write(query, found, writer);
  return Found::name;
}

DnsZone::Found DnsZone::answer_group(const DnsQuery& query, Labels labels, DnsWriter& writer) {
  if (labels.empty()) return Found::name;
  const bool wants_leader = labels.size() > 1 && equals_ignoring_case(labels.front(), "leader");
  const std::string group = joined(wants_leader ? labels.subspan(1) : labels, ".");
  if (!setup_.leader) return Found::no_name;
  const auto address = setup_.leader(group);
  if (!address) {
    return address.error() == ErrorCode::unknown_member ? Found::no_name : Found::unsure;
  }
  if (!wants_leader) return Found::name;
  const auto host_port = parse_host_port(*address, std::uint16_t{0});
  if (!host_port) return Found::no_name;
  Endpoints found;
  add(found, host_port->host, host_port->port, "");
  write(query, found, writer);
  return Found::name;
}

DnsZone::Found DnsZone::answer_address(const DnsQuery& query, Labels labels, DnsWriter& writer) {
  if (labels.empty()) return Found::name;
  const auto address = labels.size() == 1 ? parse_digits(labels.front()) : std::nullopt;
  if (!address) return Found::no_name;
  if (wants(query, address->is_v4() ? DnsType::a : DnsType::aaaa)) writer.address(*address);
  return Found::name;
}

DnsZone::Found DnsZone::answer_reverse(const DnsQuery& query, DnsWriter& writer) {
  const auto address = parse_reverse(query.name);
  if (!address) return Found::foreign;
  const auto [first, last] = nodes().by_ip.equal_range(address->ip);
  if (first == last) return Found::foreign;
  for (auto at = first; at != last && query.type == DnsType::ptr; ++at) {
    writer.host(DnsType::ptr, node_name(at->second));
  }
  return Found::name;
}

// --- Where things are ----------------------------------------------------------------------------

DnsZone::Endpoints& DnsZone::endpoints_of(const std::string& name, const std::string& tag) {
  if (endpoints_index_ != catalog_.index() || endpoints_.size() >= answers_kept_max) {
    endpoints_.clear();
    endpoints_index_ = catalog_.index();
  }
  const std::string key = lower_case(std::to_string(tag.size()) + " " + tag + name);
  if (const auto known = endpoints_.find(key); known != endpoints_.end()) return known->second;
  Endpoints found;
  for (const Instance& instance : catalog_.instances_of(name)) {
    const bool is_usable = instance.service->health != Health::critical;
    if (is_usable && (tag.empty() || has_label(*instance.service, tag))) add(found, instance);
  }
  const auto place = [](const Endpoint& one) { return std::tie(one.target, one.port); };
  std::ranges::stable_sort(found.services, {}, place);
  found.services.erase(std::ranges::unique(found.services, {}, place).begin(),
                       found.services.end());
  // Two services on one host have one address.
  std::ranges::sort(found.addresses);
  const auto repeated = std::ranges::unique(found.addresses);
  found.addresses.erase(repeated.begin(), repeated.end());
  return endpoints_.emplace(key, std::move(found)).first->second;
}

void DnsZone::add(Endpoints& endpoints, const Instance& instance) {
  const bool is_members = instance.service->address.empty();
  add(endpoints, host_of(instance), instance.service->port,
      is_members ? instance.member->name : std::string(), weight_of(*instance.service));
}

/// With a member's name, that is the host's.
void DnsZone::add(Endpoints& endpoints, const std::string& host, std::uint16_t port,
                  const std::string& member, std::uint16_t weight) {
  auto address = numeric(host);
  if (!address) address = address_of_node(host);
  DnsName target;
  if (!member.empty()) target = node_name(member);
  if (address) {
    if (target.empty()) target = below({digits_of(*address)}, "addr");
    endpoints.addresses.push_back(*address);
  } else {
    auto name = parse_dns_name(host);
    if (!name) return;
    target = std::move(*name);
    endpoints.aliases.push_back(target);
  }
  endpoints.services.push_back({std::move(target), address, port, weight});
}

/// Stub resolvers follow no CNAME, so a name in this zone is resolved here.
std::optional<Address> DnsZone::address_of_node(const std::string& host) {
  const auto name = parse_dns_name(host);
  if (!name || !ends_with(*name, setup_.domain)) return std::nullopt;
  const Labels labels = without_cluster(Labels(*name).first(name->size() - setup_.domain.size()));
  if (labels.empty() || !equals_ignoring_case(labels.back(), "node")) return std::nullopt;
  const auto& by_name = nodes().by_name;
  const auto at = by_name.find(lower_case(joined(labels.first(labels.size() - 1), ".")));
  const Member* const member = at == by_name.end() ? nullptr : catalog_.members().find(at->second);
  return member == nullptr ? std::nullopt : numeric(host_of(*member));
}

DnsName DnsZone::below(DnsName labels, const char* kind) const {
  labels.emplace_back(kind);
  labels.insert(labels.end(), setup_.domain.begin(), setup_.domain.end());
  return labels;
}

/// Empty: the member's name is too long for DNS, or may mean another member there.
DnsName DnsZone::node_name(const std::string& member) const {
  if (shadowed_.contains(member)) return {};
  auto labels = parse_dns_name(member);
  if (!labels) return {};
  labels = parse_dns_name(to_text(below(std::move(*labels), "node")));
  return labels ? std::move(*labels) : DnsName();
}

const DnsZone::Nodes& DnsZone::nodes() {
  if (std::exchange(nodes_index_, catalog_.members_index()) == catalog_.members_index()) {
    return nodes_;
  }
  nodes_ = {};
  for (const Member& member : catalog_.members()) {
    if (serving_state(member) == MemberState::left) continue;
    const std::string name = lower_case(member.name);
    std::string& owner = nodes_.by_name[name];
    if (!shadowed_.contains(member.name)) owner = member.name;
    add_parents(name, "", nodes_.above);
    const auto address = parse_address(member.address);
    if (address && !node_name(member.name).empty()) nodes_.by_ip.emplace(address->ip, member.name);
  }
  return nodes_;
}

void DnsZone::write(const DnsQuery& query, Endpoints& found, DnsWriter& writer) {
  if (query.type == DnsType::srv) return write_services(found.services, writer);
  if (!wants(query, DnsType::a) && !wants(query, DnsType::aaaa) && query.type != DnsType::cname) {
    return;
  }
  // A resolver that has seen a CNAME at _NAME._tcp would look for the SRV records at its target.
  if (found.addresses.empty() && !found.aliases.empty() && !query.name.front().starts_with('_')) {
    writer.host(DnsType::cname, found.aliases[prng_.below(found.aliases.size())]);
    return;
  }
  std::vector<Address>& list = found.addresses;
  for (std::size_t i = 0, written = 0; i < list.size() && written < setup_.records_max; ++i) {
    std::swap(list[i], list[i + prng_.below(list.size() - i)]);
    if (!wants(query, list[i].is_v4() ? DnsType::a : DnsType::aaaa)) continue;
    if (!writer.address(list[i])) return;
    ++written;
  }
}

void DnsZone::write_services(std::vector<Endpoint>& services, DnsWriter& writer) {
  std::size_t written = 0;
  for (; written < std::min(services.size(), setup_.records_max); ++written) {
    std::swap(services[written], services[written + prng_.below(services.size() - written)]);
    if (!writer.service(services[written].weight, services[written].port,
                        services[written].target)) {
      break;
    }
  }
  for (std::size_t i = 0; i < written; ++i) {
    if (services[i].address) writer.additional(i, *services[i].address);
  }
}

}  // namespace rollcall::discovery

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/resolver.hpp"

#include <algorithm>
#include <fstream>
#include <sstream>
#include <string>
#include <utility>

#include <boost/asio/post.hpp>
#include <netdb.h>
#include <netinet/in.h>
#include <resolv.h>

#include "base/letters.hpp"
#include "base/peer_address.hpp"
#include "embedded/runtime/network/service_records.hpp"
#include "system/io/process/random_seed.hpp"

namespace rollcall::runtime {
namespace {

std::optional<Address> numeric(const HostPort& host_port) {
  return parse_address(to_text(host_port));
}

/// A name may be listed twice, as on hosts whose file of names repeats itself.
void add(std::vector<Address>& addresses, const Address& address) {
  if (addresses.size() == Resolver::addresses_max) return;
  if (std::ranges::find(addresses, address) == addresses.end()) addresses.push_back(address);
}

std::vector<Address> addresses_of(const addrinfo* list, std::uint16_t port) {
  std::vector<Address> addresses;
  for (const addrinfo* at = list; at != nullptr; at = at->ai_next) {
    if (const auto ip = io::ip_of(at->ai_addr)) add(addresses, {ip->ip, port});
  }
  return addresses;
}

Resolved resolve_host(const HostPort& host_port) {
  if (const auto address = numeric(host_port)) return std::vector{*address};
  addrinfo hints{};
  hints.ai_family = AF_UNSPEC;
  hints.ai_socktype = SOCK_DGRAM;
  addrinfo* list = nullptr;
  const int error = ::getaddrinfo(host_port.host.c_str(), nullptr, &hints, &list);
  if (error == EAI_NONAME || error == EAI_NODATA) {
    return std::unexpected(gossip::ResolveError::not_found);
  }
  if (error != 0) return std::unexpected(gossip::ResolveError::failed);
  std::vector<Address> addresses = addresses_of(list, host_port.port);
  ::freeaddrinfo(list);
  if (addresses.empty()) return std::unexpected(gossip::ResolveError::not_found);
  return addresses;
}

/// While it lives, no name that this thread looks up is completed from the search list. (A dot at
/// the end of a name would do the same, but /etc/hosts knows no such names.)
class WithoutSearchList {
 public:
  WithoutSearchList() : options_(_res.options) {
    constexpr auto completing = static_cast<decltype(options_)>(RES_DEFNAMES | RES_DNSRCH);
    _res.options &= ~completing;
  }
  ~WithoutSearchList() { _res.options = options_; }
  WithoutSearchList(const WithoutSearchList&) = delete;
  WithoutSearchList& operator=(const WithoutSearchList&) = delete;

 private:
  decltype(_res.options) options_;
};

/// The addresses of all hosts that offer the service, in the order in which they are to be tried.
Resolved resolve_service(const std::string& name) {
  auto records = look_up_services(name);
  if (!records) return std::unexpected(records.error());
  Prng prng(random_seed());
  order_services(*records, prng);
  // The C library reads a changed resolv.conf by itself only where no option is set by hand.
  res_init();
  std::vector<Address> addresses;
  auto error = gossip::ResolveError::not_found;
  for (const ServiceRecord& record : *records) {
    if (addresses.size() == Resolver::addresses_max) break;
    const Resolved found = resolve_target_now({record.target, record.port});
    if (!found) {
      error = found.error();
      continue;
    }
    for (const Address& address : *found) add(addresses, address);
  }
  if (addresses.empty()) return std::unexpected(error);
  return addresses;
}

/// Source: hosts(5).
bool is_in_etc_hosts(const std::string& host) {
  const std::string wanted = lower_case(host);
  std::ifstream file("/etc/hosts");
  for (std::string line; std::getline(file, line);) {
    line = lower_case(std::string_view(line).substr(0, line.find('#')));
    if (!line.contains(wanted)) continue;
    std::istringstream words(line);
    std::string word;
    if (!(words >> word) || !numeric({word, 1})) continue;
    while (words >> word) {
      if (word == wanted) return true;
    }
  }
  return false;
}

/// These mean loopback even where /etc/hosts lacks them, as in an empty container.
/// Source: RFC 6761, section 6.3.
bool is_localhost_name(const std::string& host) {
  const std::string name = "." + lower_case(host);
  return name.ends_with(".localhost") || name.ends_with(".localhost.");
}

std::vector<Address> loopback_addresses(std::uint16_t port) {
  Address v6{.port = port};
  v6.ip.back() = 1;
  return {Address::v4(127, 0, 0, 1, port), v6};
}

}  // namespace

Resolved resolve_now(const HostPort& host_port) {
  if (host_port.port == 0 && is_service_name(host_port.host)) {
    return resolve_service(host_port.host);
  }
  return resolve_host(host_port);
}

Resolved resolve_target_now(const HostPort& host_port) {
  const WithoutSearchList as_it_stands;
  return resolve_host(host_port);
}

Resolver::Resolver(boost::asio::io_context& io, LookUp look_up)
    : io_(io),
      look_up_(std::move(look_up)) {}

Resolver::~Resolver() {
  stop();
}

void Resolver::stop() {
  gate_->close();
  waiting_.clear();
}

void Resolver::resolve(const HostPort& host_port, Done done) {
  const Ticket ticket = next_ticket_++;
  Waiting& waiting = waiting_[ticket];
  waiting.done = std::move(done);
  if (const auto address = numeric(host_port)) return answerer(ticket)(std::vector{*address});
  waiting.name = std::make_shared<const HostPort>(host_port);
  resolve_locally(host_port, ticket);
  waiting.timer = std::make_unique<boost::asio::steady_timer>(io_, answer_time_max);
  waiting.timer->async_wait([bring = answerer(ticket)](const boost::system::error_code& error) {
    if (!error) bring(std::unexpected(gossip::ResolveError::failed));
  });
}

/// Passes the name on to resolve_by_dns() if this host does not know it.
void Resolver::resolve_locally(const HostPort& host_port, Ticket ticket) {
  const bool has_room = local_.post(
      [this, gate = gate_, bring = answerer(ticket), look_up = look_up_, host_port, ticket] {
        if (is_in_etc_hosts(host_port.host)) return bring(look_up(host_port));
        if (host_port.port != 0 && is_localhost_name(host_port.host)) {
          return bring(loopback_addresses(host_port.port));
        }
        io::PostGate::post(gate, [this, ticket] { resolve_by_dns(ticket); });
      });
  if (!has_room) resolve_by_dns(ticket);
}

/// Gives the lookup to the line that has the least to do.
void Resolver::resolve_by_dns(Ticket ticket) {
  const auto at = waiting_.find(ticket);
  if (at == waiting_.end()) return;
  const auto load = [](const std::unique_ptr<Line>& line) -> std::size_t {
    return line ? line->waiting->load() : 0;
  };
  auto& line = *std::ranges::min_element(lines_, {}, load);
  if (!line) line = std::make_unique<Line>();
  ++*line->waiting;
  const bool has_room =
      line->worker.post([bring = answerer(ticket), look_up = look_up_,
                         weak = std::weak_ptr(at->second.name), waiting = line->waiting] {
        const auto name = weak.lock();
        Resolved found = name ? look_up(*name) : std::unexpected(gossip::ResolveError::failed);
        --*waiting;
        bring(std::move(found));
      });
  if (has_room) return;
  --*line->waiting;
  answerer(ticket)(std::unexpected(gossip::ResolveError::failed));
}

Resolver::Done Resolver::answerer(Ticket ticket) {
  return [this, gate = gate_, ticket](Resolved result) {
    io::PostGate::post(gate, [this, ticket, result = std::move(result)]() mutable {
      answer(ticket, std::move(result));
    });
  };
}

void Resolver::answer(Ticket ticket, Resolved result) {
  const auto at = waiting_.find(ticket);
  if (at == waiting_.end()) return;  // it came too late
  const Done done = std::move(at->second.done);
  waiting_.erase(at);
  done(std::move(result));
}

}  // namespace rollcall::runtime

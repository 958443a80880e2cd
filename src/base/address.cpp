// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/address.hpp"

#include <algorithm>
#include <charconv>
#include <cstring>

#include <arpa/inet.h>

#include "base/ids.hpp"
#include "base/letters.hpp"
#include "base/numbers.hpp"

namespace rollcall {
namespace {

bool is_v6_text(std::string_view host) {
  std::array<std::uint8_t, 16> ignored{};
  return inet_pton(AF_INET6, std::string(host).c_str(), ignored.data()) == 1;
}

/// Numbers that a resolver would misread: "7420" as 0.0.28.252, "10.0.1" as 10.0.0.1, and
/// "127.0.0.010" as 127.0.0.8.
bool is_ambiguous_number(std::string_view host) {
  const std::string text(host);
  in_addr ignored{};
  if (inet_pton(AF_INET, text.c_str(), &ignored) == 1) return false;
  return host.find_first_not_of("0123456789.") == std::string_view::npos ||
         inet_aton(text.c_str(), &ignored) != 0;
}

/// Whether a resolver may be asked for it: what would be cut short at a NUL, or is plainly a
/// URL or a typing error, is refused here, where the message can say what was given.
bool is_host(std::string_view host) {
  const bool is_clean = std::ranges::all_of(host, [](char c) {
    return c > ' ' && c < '\x7f' && c != '/' && c != '[' && c != ']' && c != '@' && c != ',';
  });
  return is_clean && !host.empty() && !is_ambiguous_number(host) &&
         (!host.contains(':') || is_v6_text(host));
}

std::optional<HostPort> make_host_port(std::string_view host, std::optional<std::uint16_t> port) {
  if (!port.has_value() || !is_host(host)) return std::nullopt;
  return HostPort{std::string(host), port.value()};
}

/// "[v6]:port", or "[v6]" where there is a default port.
std::optional<HostPort> parse_bracketed(std::string_view text,
                                        std::optional<std::uint16_t> default_port) {
  const std::size_t close = text.find(']');
  if (close == std::string_view::npos) return std::nullopt;
  const std::string_view host = text.substr(1, close - 1);
  const std::string_view rest = text.substr(close + 1);
  if (!host.contains(':')) return std::nullopt;
  if (rest.empty()) return make_host_port(host, default_port);
  if (!rest.starts_with(':')) return std::nullopt;
  return make_host_port(host, parse_number<std::uint16_t>(rest.substr(1)));
}

}  // namespace

std::string ip_text(const Address& address) {
  std::array<char, INET6_ADDRSTRLEN> buffer{};
  if (address.is_v4()) {
    // inet_ntop() would call sprintf(), for each event.
    char* at = buffer.data();
    for (std::size_t i = Address::v4_prefix.size(); i < address.ip.size(); ++i) {
      if (at != buffer.data()) *at++ = '.';
      at = std::to_chars(at, at + 3, address.ip[i]).ptr;
    }
  } else {
    inet_ntop(AF_INET6, address.ip.data(), buffer.data(), buffer.size());
  }
  return buffer.data();
}

std::string to_text(const Address& address) {
  const std::string ip = ip_text(address);
  const std::string port = std::to_string(address.port);
  return address.is_v4() ? ip + ":" + port : "[" + ip + "]:" + port;
}

std::optional<HostPort> parse_host_port(std::string_view text,
                                        std::optional<std::uint16_t> default_port) {
  if (text.starts_with('[')) return parse_bracketed(text, default_port);
  const std::size_t colon = text.find(':');
  // Several colons without brackets are an IPv6 address without a port.
  if (colon == std::string_view::npos || text.rfind(':') != colon) {
    return make_host_port(text, default_port);
  }
  return make_host_port(text.substr(0, colon), parse_number<std::uint16_t>(text.substr(colon + 1)));
}

bool is_loopback(const HostPort& host_port) {
  if (const auto numeric = parse_address(to_text(host_port))) return numeric->is_loopback();
  std::string name = lower_case(host_port.host);
  if (name.ends_with('.')) name.pop_back();
  constexpr std::array<std::string_view, 8> names = {
      "localhost",  "localhost.localdomain",   "localhost4",    "localhost4.localdomain4",
      "localhost6", "localhost6.localdomain6", "ip6-localhost", "ip6-loopback"};
  return name.ends_with(".localhost") || std::ranges::find(names, name) != names.end();
}

bool is_loopback_host(std::string_view host_port) {
  const auto parsed = parse_host_port(host_port, std::uint16_t{0});
  return parsed && is_loopback(*parsed);
}

std::string to_text(const HostPort& host_port) {
  const bool is_v6 = host_port.host.contains(':');
  return (is_v6 ? "[" + host_port.host + "]" : host_port.host) + ":" +
         std::to_string(host_port.port);
}

std::optional<Address> parse_address(std::string_view text) {
  const auto parts = parse_host_port(text);
  if (!parts) return std::nullopt;
  Address address;
  address.port = parts->port;
  address.ip = Address::v4(0, 0, 0, 0, 0).ip;
  if (inet_pton(AF_INET, parts->host.c_str(), address.ip.data() + Address::v4_prefix.size()) == 1) {
    return address;
  }
  if (inet_pton(AF_INET6, parts->host.c_str(), address.ip.data()) == 1) return address;
  return std::nullopt;
}

}  // namespace rollcall

std::size_t std::hash<rollcall::Address>::operator()(
    const rollcall::Address& address) const noexcept {
  std::uint64_t high = 0;
  std::uint64_t low = 0;
  std::memcpy(&high, address.ip.data(), sizeof high);
  std::memcpy(&low, address.ip.data() + sizeof high, sizeof low);
  return static_cast<std::size_t>(
      rollcall::hash_combine(rollcall::hash_combine(high, low), address.port));
}

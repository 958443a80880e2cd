// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/http/guard.hpp"

#include <algorithm>
#include <utility>

#include "base/address.hpp"

namespace rollcall::http {
namespace {

constexpr std::uint16_t http_port = 80;

bool is_loopback(const std::string& host) {
  const auto address = parse_address(to_text(HostPort{host, 1}));
  return address && address->is_loopback();
}

bool is_same_name(std::string_view one, std::string_view other) {
  if (one.ends_with('.')) one.remove_suffix(1);
  if (other.ends_with('.')) other.remove_suffix(1);
  return equals_ignoring_case(one, other);
}

/// The host and port of "http://host:port/…"; all of it when it has no scheme, as in "null".
std::string_view authority_of(std::string_view origin) {
  const std::size_t scheme = origin.find("://");
  if (scheme != std::string_view::npos) origin.remove_prefix(scheme + 3);
  return origin.substr(0, origin.find_first_of("/?#"));
}

/// The header that says that a page of another origin asks; empty: none does.
std::string_view foreign_header(const Request& request) {
  if (const auto site = request.header("Sec-Fetch-Site")) {
    if (*site != "same-origin" && *site != "none") return "Sec-Fetch-Site";
  }
  // All that old browsers say of a GET is where it came from.
  const std::string_view name = request.header("Origin") ? "Origin" : "Referer";
  const auto origin = request.header(name);
  if (!origin) return {};
  const std::string_view host = request.header("Host").value_or("");
  return equals_ignoring_case(authority_of(*origin), host) ? std::string_view() : name;
}

}  // namespace

BrowserGuard::BrowserGuard(std::string_view bound_address, OwnNames own_names)
    : bound_address_(bound_address),
      own_names_(std::move(own_names)) {
  if (const auto bound = parse_host_port(bound_address, http_port)) {
    bound_host_ = bound->host;
    is_loopback_ = is_loopback(bound->host);
  }
}

bool BrowserGuard::is_own_host(std::string_view host_header) const {
  if (host_header == bound_address_ || (!is_loopback_ && !own_names_)) return true;
  const auto host = parse_host_port(host_header, http_port);
  if (!host) return false;
  if (is_same_name(host->host, "localhost")) return true;
  if (is_loopback_ || !own_names_) return is_loopback(host->host);
  return parse_address(to_text(*host)) ||
         std::ranges::any_of(*own_names_,
                             [&](const std::string& own) { return is_same_name(host->host, own); });
}

/// The server's names are not told, because the page that asks can read the answer.
std::string BrowserGuard::allowed_hosts() const {
  if (is_loopback_) {
    return "listens on " + bound_host_ + "; allowed: localhost and loopback addresses";
  }
  return "asks for no token; allowed: IP addresses, localhost, its host's name and its member's "
         "name. With a token-file, it answers to any name";
}

std::optional<Problem> BrowserGuard::objection(const Request& request, Access access) const {
  const auto host = request.header("Host");
  if (host && !is_own_host(*host)) {
    return Problem{.status = 403,
                   .code = "foreign-host",
                   .message = "'" + std::string(*host) + "' is not a name of this server, which " +
                              allowed_hosts(),
                   .field = "Host"};
  }
  if (access != Access::changes) return std::nullopt;
  if (const std::string_view header = foreign_header(request); !header.empty()) {
    return Problem{.status = 403,
                   .code = "foreign-origin",
                   .message = "a page from another origin is not allowed to change anything here",
                   .field = std::string(header)};
  }
  return std::nullopt;
}

}  // namespace rollcall::http

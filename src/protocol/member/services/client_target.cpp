// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/services/client_target.hpp"

#include <algorithm>
#include <array>
#include <string_view>

namespace rollcall::member {
namespace {

std::optional<HostPort> parse_host(std::string_view text,
                                   std::optional<std::uint16_t> default_port) {
  auto host_port = parse_host_port(text, default_port);
  if (!host_port || host_port->port == 0) return std::nullopt;
  const auto numeric = parse_address(to_text(*host_port));
  if (numeric && numeric->is_unspecified()) return std::nullopt;
  return host_port;
}

/// What may stand in a request line: the rest must be written with %.
/// Source: RFC 3986, section 2.
bool is_path(std::string_view path) {
  return std::ranges::all_of(path, [](char c) { return c > 0x20 && c < 0x7F && c != '#'; });
}

std::optional<ClientTarget> parse_url(std::string_view url) {
  const schema::Scheme* const scheme =
      schema::find_scheme(url.substr(0, url.find(schema::scheme_end)));
  if (scheme == nullptr || !url.contains(schema::scheme_end)) return std::nullopt;
  url.remove_prefix(schema::host_begin(url));
  const std::size_t slash = std::min(url.find_first_of("/?"), url.size());
  const std::string_view authority = url.substr(0, slash);
  std::string path(url.substr(slash));
  if (!path.starts_with('/')) path.insert(path.begin(), '/');
  if (scheme->type == CheckType::grpc) path.erase(0, 1);
  auto host_port = parse_host(authority, scheme->port);
  if (!host_port || !is_path(path)) return std::nullopt;
  return ClientTarget{.host_port = std::move(*host_port),
                      .type = scheme->type,
                      .tls = scheme->tls,
                      .host = std::string(authority),
                      .path = std::move(path)};
}

}  // namespace

std::optional<ClientTarget> parse_target(const registry::Check& check) {
  switch (check.kind) {
    case registry::CheckKind::none:
      return std::nullopt;
    case registry::CheckKind::tcp:
      if (auto host_port = parse_host(check.target, std::nullopt)) {
        return ClientTarget{.host_port = std::move(*host_port)};
      }
      return std::nullopt;
    case registry::CheckKind::http:
      return parse_url(check.target);
  }
  return std::nullopt;
}

CheckType type_of_target(std::string_view target) {
  if (!target.contains(schema::scheme_end)) return CheckType::tcp;
  const schema::Scheme* const scheme =
      schema::find_scheme(target.substr(0, target.find(schema::scheme_end)));
  return scheme == nullptr ? CheckType::none : scheme->type;
}

bool names_host(std::string_view target) {
  const std::size_t begin = schema::host_begin(target);
  return begin < target.size() && target[begin] != '/';
}

std::string with_host(std::string target, const std::string& address) {
  if (names_host(target)) return target;
  // The address may be a URL itself.
  const std::size_t begin = schema::host_begin(address);
  if (begin > 0 && target == "http:///") return address;
  return target.insert(schema::host_begin(target),
                       address.substr(begin, address.find('/', begin) - begin));
}

}  // namespace rollcall::member

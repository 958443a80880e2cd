// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "runtime/network/client_target.hpp"

#include <algorithm>
#include <array>
#include <string_view>

namespace rollcall::runtime {
namespace {

constexpr std::string_view scheme_end = "://";
constexpr std::string_view tcp_scheme = "tcp";

struct Scheme {
  std::string_view name;
  CheckType type;
  ClientTls tls;
  std::optional<std::uint16_t> port;  // where the URL has none; nothing: it must have one
};
constexpr std::array<Scheme, 6> schemes = {
    {{"http", CheckType::http, ClientTls::none, 80},
     {"https", CheckType::http, ClientTls::verified, 443},
     {"https+insecure", CheckType::http, ClientTls::unverified, 443},
     {"grpc", CheckType::grpc, ClientTls::none, {}},
     {"grpcs", CheckType::grpc, ClientTls::verified, {}},
     {"grpcs+insecure", CheckType::grpc, ClientTls::unverified, {}}}};

/// Null: there is none of this name.
const Scheme* find_scheme(std::string_view name) {
  const auto* const found = std::ranges::find(schemes, name, &Scheme::name);
  return found == schemes.end() ? nullptr : found;
}

std::size_t host_begin(std::string_view target) {
  const std::size_t end = target.find(scheme_end);
  return end == std::string_view::npos ? 0 : end + scheme_end.size();
}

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
  const Scheme* const scheme = find_scheme(url.substr(0, url.find(scheme_end)));
  if (scheme == nullptr || !url.contains(scheme_end)) return std::nullopt;
  url.remove_prefix(host_begin(url));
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
  if (!target.contains(scheme_end)) return CheckType::tcp;
  const Scheme* const scheme = find_scheme(target.substr(0, target.find(scheme_end)));
  return scheme == nullptr ? CheckType::none : scheme->type;
}

std::optional<GroupCheck> parse_check_word(std::string_view word) {
  const std::string_view name = word.substr(0, word.find(scheme_end));
  if (name == tcp_scheme) {
    return GroupCheck{.type = CheckType::tcp,
                      .target = std::string(word.substr(std::max(name.size(), host_begin(word))))};
  }
  const Scheme* const scheme = find_scheme(name);
  if (scheme == nullptr) return std::nullopt;
  if (name != word) return GroupCheck{.type = scheme->type, .target = std::string(word)};
  const bool is_usual = scheme->tls == ClientTls::none;
  return GroupCheck{.type = scheme->type,
                    .target = is_usual ? "" : std::string(word) + std::string(scheme_end)};
}

bool names_host(std::string_view target) {
  const std::size_t begin = host_begin(target);
  return begin < target.size() && target[begin] != '/';
}

std::string with_host(std::string target, const std::string& address) {
  if (names_host(target)) return target;
  // The address may be a URL itself.
  const std::size_t begin = host_begin(address);
  if (begin > 0 && target == "http:///") return address;
  return target.insert(host_begin(target), address.substr(begin, address.find('/', begin) - begin));
}

}  // namespace rollcall::runtime

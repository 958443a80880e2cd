// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/schema/check_schemes.hpp"

#include <algorithm>
#include <array>

namespace rollcall::schema {
namespace {

constexpr std::string_view tcp_scheme = "tcp";
constexpr std::array<Scheme, 6> schemes = {
    {{"http", CheckType::http, ClientTls::none, 80},
     {"https", CheckType::http, ClientTls::verified, 443},
     {"https+insecure", CheckType::http, ClientTls::unverified, 443},
     {"grpc", CheckType::grpc, ClientTls::none, {}},
     {"grpcs", CheckType::grpc, ClientTls::verified, {}},
     {"grpcs+insecure", CheckType::grpc, ClientTls::unverified, {}}}};

}  // namespace

const Scheme* find_scheme(std::string_view name) {
  const auto* const found = std::ranges::find(schemes, name, &Scheme::name);
  return found == schemes.end() ? nullptr : found;
}

std::size_t host_begin(std::string_view target) {
  const std::size_t end = target.find(scheme_end);
  return end == std::string_view::npos ? 0 : end + scheme_end.size();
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

}  // namespace rollcall::schema

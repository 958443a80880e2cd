// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/config/config_agreement.hpp"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

#include "base/address.hpp"
#include "base/documents/documents.hpp"
#include "base/text.hpp"
#include "daemon/agent/config/config.hpp"

namespace rollcall::agent {
namespace {

constexpr std::size_t endpoints_max = 64;
constexpr std::size_t password_bytes_max = 4096;
constexpr std::uint16_t etcd_port = 2379;
constexpr std::string_view plain_scheme = "etcd://";
constexpr std::string_view tls_scheme = "etcds://";

bool is_tls(const std::string& registry) {
  return registry.starts_with(tls_scheme);
}

/// Whether it is etcd://HOST:PORT[,HOST:PORT...].
bool is_registry(const std::string& text) {
  const bool is_plain = text.starts_with(plain_scheme);
  if (!is_plain && !is_tls(text)) return false;
  std::string_view rest =
      std::string_view(text).substr(is_plain ? plain_scheme.size() : tls_scheme.size());
  std::size_t endpoints = 0;
  for (bool goes_on = true; goes_on; ++endpoints) {
    const std::size_t end = std::min(rest.find(','), rest.size());
    if (!parse_host_port(rest.substr(0, end), etcd_port)) return false;
    goes_on = end < rest.size();
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  return endpoints <= endpoints_max;
}

}  // namespace

std::vector<FieldProblem> problems_of_agreement(const Settings& settings) {
  const AgreementOptions& given = settings.agreement;
  std::vector<FieldProblem> problems;
  if (given.bootstrap_expect > 0 && given.is_introducer) {
    problems.push_back(
        {"bootstrap-expect",
         "found together with is-introducer, which begins the log alone; allowed: one of the two"});
  }
  if (given.vote == VotePolicy::never && (given.is_introducer || given.bootstrap_expect > 0)) {
    problems.push_back(
        {"vote",
         "found 'never' together with is-introducer or bootstrap-expect, which can make this "
         "member the first voter; allowed: auto or prefer, or neither of those settings"});
  }
  if (!given.registry.empty() && !is_registry(given.registry)) {
    problems.push_back(
        {"registry", "found '" + shown(given.registry) +
                         "'; allowed: etcd://HOST:PORT[,HOST:PORT...], or etcds:// with TLS"});
  }
  if (!given.registry.empty() && !given.enabled) {
    problems.push_back(
        {"registry", "found together with agreement: off; allowed: with agreement: on"});
  }
  // A key that means nothing without another.
  const auto need = [&problems](const std::string& value, const char* key, bool lacks_other,
                                const char* other) {
    if (value.empty() || !lacks_other) return;
    problems.push_back({key, "found '" + shown(value) + "'; allowed: only together with " + other});
  };
  const std::string& password = settings.registry_password_file;
  const std::string& certificate = given.registry_cert_file;
  const std::string& secret = given.registry_key_file;
  const bool is_plain = !is_tls(given.registry);
  need(given.registry_user, "registry-user", given.registry.empty(), "registry");
  need(password, "registry-password-file", given.registry_user.empty(), "registry-user");
  need(given.registry_user, "registry-user", password.empty(), "registry-password-file");
  need(given.registry_ca_file, "registry-ca-file", is_plain, "a registry of etcds://");
  need(certificate, "registry-cert-file", is_plain, "a registry of etcds://");
  need(secret, "registry-key-file", is_plain, "a registry of etcds://");
  need(certificate, "registry-cert-file", secret.empty(), "registry-key-file");
  need(secret, "registry-key-file", certificate.empty(), "registry-cert-file");
  return problems;
}

std::expected<std::string, ConfigProblem> registry_password_of(const Config& config) {
  const std::string& file = config.settings.registry_password_file;
  if (file.empty()) return std::string();
  const auto problem = [&](const std::string& why) {
    return std::unexpected(config.placed({"registry-password-file", file + " " + why}));
  };
  constexpr std::size_t file_bytes_max = 65'536;
  const auto text = documents::read_text(file, file_bytes_max);
  if (!text) return problem(text.error());
  std::string password = text->substr(0, text->find('\n'));
  if (password.empty()) return problem("has no password in its first line");
  if (password.size() > password_bytes_max) {
    return problem("has a first line that is too long for a password");
  }
  if (!is_utf8(password)) return problem("is not UTF-8; save it as UTF-8");
  return password;
}

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/config/config_agreement.hpp"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

#include "agent/config/config.hpp"
#include "base/address.hpp"
#include "base/text.hpp"
#include "documents/documents.hpp"

namespace rollcall::agent {
namespace {

constexpr std::size_t endpoints_max = 64;
constexpr std::size_t password_bytes_max = 4096;
constexpr std::uint16_t etcd_port = 2379;
constexpr std::string_view plain_scheme = "etcd://";
constexpr std::string_view tls_scheme = "etcds://";

std::string wrong_text(std::string_view found, std::string_view allowed) {
  return "found '" + shown(found) + "'; allowed: " + std::string(allowed);
}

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

/// Collects what is wrong.
class Check {
 public:
  explicit Check(const Settings& settings) : settings_(settings) {}

  std::vector<KeyProblem> run() {
    check_log();
    check_registry();
    return std::move(problems_);
  }

 private:
  void report(std::string key, std::string message) {
    problems_.push_back({std::move(key), std::move(message)});
  }
  void check_log() {
    if (settings_.agreement.bootstrap_expect > 0 && settings_.agreement.is_introducer) {
      report(
          "bootstrap-expect",
          "found together with is-introducer, which begins the log alone; allowed: one of the two");
    }
  }

  void check_registry() {
    const std::string& registry = settings_.agreement.registry;
    if (!registry.empty() && !is_registry(registry)) {
      report("registry",
             wrong_text(registry, "etcd://HOST:PORT[,HOST:PORT...], or etcds:// with TLS"));
    }
    if (!registry.empty() && !settings_.agreement.enabled) {
      report("registry", "found together with agreement: off; allowed: with agreement: on");
    }
    need(settings_.agreement.registry_user, "registry-user", registry.empty(), "registry");
    need(settings_.registry_password_file, "registry-password-file",
         settings_.agreement.registry_user.empty(), "registry-user");
    need(settings_.agreement.registry_user, "registry-user",
         settings_.registry_password_file.empty(), "registry-password-file");
    for (const auto& [file, key] :
         {std::pair{&settings_.agreement.registry_ca_file, "registry-ca-file"},
          {&settings_.agreement.registry_cert_file, "registry-cert-file"},
          {&settings_.agreement.registry_key_file, "registry-key-file"}}) {
      need(*file, key, !is_tls(registry), "a registry of etcds://");
    }
    need(settings_.agreement.registry_cert_file, "registry-cert-file",
         settings_.agreement.registry_key_file.empty(), "registry-key-file");
    need(settings_.agreement.registry_key_file, "registry-key-file",
         settings_.agreement.registry_cert_file.empty(), "registry-cert-file");
  }

  /// A key that means nothing without another.
  void need(const std::string& value, const char* key, bool is_other_missing, const char* other) {
    if (value.empty() || !is_other_missing) return;
    report(key, "found '" + shown(value) + "'; allowed: only together with " + other);
  }

  const Settings& settings_;
  std::vector<KeyProblem> problems_;
};

}  // namespace

std::vector<KeyProblem> problems_of_agreement(const Settings& settings) {
  return Check(settings).run();
}

std::expected<std::string, ConfigProblem> registry_password_of(const Config& config) {
  const std::string& file = config.settings.registry_password_file;
  if (file.empty()) return std::string();
  const auto problem = [&](const std::string& why) {
    return std::unexpected(ConfigProblem{config.origin_of("registry-password-file"),
                                         "registry-password-file", file + " " + why});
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

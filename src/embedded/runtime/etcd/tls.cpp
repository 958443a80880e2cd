// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include "base/schema/errors.hpp"
#include "embedded/runtime/etcd/transport.hpp"

namespace rollcall::runtime::etcd {
namespace {

Error unusable(std::string_view field, const std::string& file, const std::string& what,
               const std::string& why) {
  return invalid_option(field, "\"" + file + "\" cannot be used as " + what + ": " + why +
                                   "; allowed: a file in PEM format");
}

Error error_of(const io::TlsProblem& problem, const EtcdConfig& config) {
  using About = io::TlsProblem::About;
  switch (problem.about) {
    case About::authorities:
      return unusable("registry-ca-file", config.ca_file, "etcd's CA", problem.what);
    case About::certificate:
      return unusable("registry-cert-file", config.cert_file, "a certificate for etcd",
                      problem.what);
    case About::key:
      return unusable("registry-key-file", config.key_file, "the key of the certificate for etcd",
                      problem.what);
    case About::openssl:
      break;
  }
  return {
      .code = ErrorCode::not_allowed,
      .message = "TLS to etcd is not available here: " + problem.what +
                 "; install OpenSSL 3 (Debian's package libssl3), or name a registry of etcd://",
      .field = "registry"};
}

}  // namespace

std::expected<std::shared_ptr<io::TlsContext>, Error> make_tls(const EtcdConfig& config) {
  if (!config.has_tls) return nullptr;
  auto made = io::make_client_context(
      {.certificate = config.cert_file, .key = config.key_file, .authorities = config.ca_file});
  if (!made) return std::unexpected(error_of(made.error(), config));
  return *std::move(made);
}

}  // namespace rollcall::runtime::etcd

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/tls/tls_context.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <ctime>
#include <exception>
#include <utility>

#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <unistd.h>

#include "system/io/tls/context_parts.hpp"

namespace rollcall::io {
namespace {

namespace asio = boost::asio;
using Context = asio::ssl::context;
using Code = boost::system::error_code;
using About = TlsProblem::About;

std::unexpected<TlsProblem> problem(About about, const Code& code) {
  const bool is_errno = code.category() == boost::system::system_category();
  return std::unexpected(TlsProblem{about, code.message(), is_errno ? code.value() : 0});
}

/// OpenSSL may be missing on this machine (openssl_on_demand.cpp), or unable to serve.
std::expected<std::shared_ptr<TlsContext>, TlsProblem> make_context(TlsContext::Side side) {
  try {
    auto made = std::make_shared<TlsContext>(side);
    Code ignored;
    made->context.set_options(Context::no_tlsv1 | Context::no_tlsv1_1, ignored);
    // Else OpenSSL would ask whoever sits at the terminal.
    made->context.set_password_callback(
        [](std::size_t, Context::password_purpose) { return std::string(); }, ignored);
    // An intermediate CA is a trust anchor too, as it is for curl and Go.
    X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(made->context.native_handle()),
                                X509_V_FLAG_PARTIAL_CHAIN);
    return made;
  } catch (const std::exception& trouble) {
    return std::unexpected(TlsProblem{About::openssl, trouble.what()});
  }
}

std::expected<void, TlsProblem> show(TlsContext& tls, const TlsFiles& files) {
  Code code;
  if (tls.context.use_certificate_chain_file(files.certificate, code); code) {
    return problem(About::certificate, code);
  }
  if (tls.context.use_private_key_file(files.key, Context::pem, code); code) {
    return problem(About::key, code);
  }
  // A key of another kind than the certificate's is kept beside it without a word.
  if (SSL_CTX_check_private_key(tls.context.native_handle()) != 1) {
    return std::unexpected(TlsProblem{About::key, "key values mismatch"});
  }
  return {};
}

std::chrono::sys_seconds moment(const ASN1_TIME* time) {
  std::tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return {};
  return std::chrono::sys_seconds(std::chrono::seconds(::timegm(&parts)));
}

/// No session is taken up again: a client whose authority was taken away could come back with it,
/// and a server would have to keep them.
void forget_sessions(SSL_CTX* context) {
  SSL_CTX_set_options(context, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION);
  SSL_CTX_ctrl(context, SSL_CTRL_SET_SESS_CACHE_MODE, SSL_SESS_CACHE_OFF, nullptr);
  SSL_CTX_set_num_tickets(context, 0);
}

/// The static program and the wheel carry Debian's OpenSSL, which looks in Debian's place only.
void trust_system_authorities(Context& context) {
  constexpr std::array bundles = {
      "/etc/ssl/certs/ca-certificates.crt",                 // Debian, Ubuntu, Alpine, Arch
      "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // RHEL, Fedora
      "/etc/pki/tls/certs/ca-bundle.crt",                   // its older name; Amazon Linux
      "/etc/ssl/ca-bundle.pem",                             // SUSE
      "/etc/ssl/cert.pem"};
  const auto is_readable = [](const char* path) { return ::access(path, R_OK) == 0; };
  Code ignored;
  context.set_default_verify_paths(ignored);
  // NOLINTBEGIN(concurrency-mt-unsafe)
  if (std::getenv("SSL_CERT_FILE") != nullptr || std::getenv("SSL_CERT_DIR") != nullptr) return;
  // NOLINTEND(concurrency-mt-unsafe)
  if (is_readable(X509_get_default_cert_file()) || is_readable(X509_get_default_cert_dir())) return;
  const auto* const bundle = std::ranges::find_if(bundles, is_readable);
  if (bundle != bundles.end()) context.load_verify_file(*bundle, ignored);
}

}  // namespace

std::expected<std::shared_ptr<TlsContext>, TlsProblem> make_client_context(const TlsFiles& files) {
  auto made = make_context(TlsContext::Side::client);
  if (!made) return made;
  Context& context = (*made)->context;
  Code code;
  context.set_verify_mode(asio::ssl::verify_peer, code);
  if (files.authorities.empty()) {
    trust_system_authorities(context);
  } else if (context.load_verify_file(files.authorities, code); code) {
    return problem(About::authorities, code);
  }
  if (files.certificate.empty()) return made;
  if (auto shown = show(**made, files); !shown) return std::unexpected(std::move(shown).error());
  return made;
}

std::expected<TlsIdentity, TlsProblem> make_server_identity(const TlsFiles& files) {
  auto made = make_context(TlsContext::Side::server);
  if (!made) return std::unexpected(std::move(made).error());
  Context& context = (*made)->context;
  forget_sessions(context.native_handle());
  if (auto shown = show(**made, files); !shown) return std::unexpected(std::move(shown).error());
  Code code;
  if (!files.authorities.empty()) {
    if (context.load_verify_file(files.authorities, code); code) {
      return problem(About::authorities, code);
    }
    context.set_verify_mode(asio::ssl::verify_peer | asio::ssl::verify_fail_if_no_peer_cert, code);
  }
  const X509* const certificate = SSL_CTX_get0_certificate(context.native_handle());
  return TlsIdentity{.context = *std::move(made),
                     .valid_from = moment(X509_get0_notBefore(certificate)),
                     .valid_until = moment(X509_get0_notAfter(certificate))};
}

}  // namespace rollcall::io

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include <boost/asio/ip/address.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/asio/ssl/host_name_verification.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/write.hpp>
#include <openssl/err.h>
#include <openssl/sslerr.h>
#include <openssl/x509_vfy.h>

#include "system/io/tls/byte_stream.hpp"
#include "system/io/tls/context_parts.hpp"

namespace rollcall::io {
namespace {

namespace asio = boost::asio;

bool is_numeric(const std::string& host) {
  SocketError code;
  asio::ip::make_address(host, code);
  return !code;
}

class TlsStream final : public ByteStream {
 public:
  TlsStream(asio::ip::tcp::socket& socket, std::shared_ptr<TlsContext> tls, const TlsTerms& terms)
      : tls_(std::move(tls)),
        is_trusting_(terms.certificate == TlsTerms::Certificate::unverified),
        stream_(socket, tls_->context) {
    if (!terms.protocol.empty()) name_the_protocol(terms.protocol);
  }

  void shake_hands(const std::string& host, Done done) override {
    const bool is_client = tls_->side == TlsContext::Side::client;
    if (is_client) expect(host);
    stream_.async_handshake(
        is_client ? asio::ssl::stream_base::client : asio::ssl::stream_base::server,
        [done = std::move(done)](SocketError code) { done(code, 0); });
  }
  void read_some(asio::mutable_buffer to, Done done) override {
    stream_.async_read_some(to, std::move(done));
  }
  void write_all(const Buffers& from, Done done) override {
    asio::async_write(stream_, from, std::move(done));
  }
  /// Ends when the other side has said its last word too, or what comes is no such word.
  void finish(Done done) override {
    stream_.async_shutdown([this, done = std::move(done)](SocketError code) {
      SocketError ignored;
      stream_.next_layer().shutdown(asio::ip::tcp::socket::shutdown_send, ignored);
      done(code, 0);
    });
  }
  [[nodiscard]] std::string objection() const override { return objection_; }

 private:
  void expect(const std::string& host) {
    if (!is_numeric(host)) name_the_server(host);
    if (is_trusting_) {
      SocketError ignored;
      stream_.set_verify_mode(asio::ssl::verify_none, ignored);
      return;
    }
    stream_.set_verify_callback([this, host, is_for = asio::ssl::host_name_verification(host)](
                                    bool is_trusted, asio::ssl::verify_context& context) {
      if (is_for(is_trusted, context)) return true;
      const int error = X509_STORE_CTX_get_error(context.native_handle());
      objection_ = is_trusted ? "it is not for " + host : X509_verify_cert_error_string(error);
      return false;
    });
  }
  /// SSL_set_tlsext_host_name(), which is a macro with casts.
  void name_the_server(std::string host) {
    SSL_ctrl(stream_.native_handle(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
             host.data());
  }

  /// Each name has its length in front.
  void name_the_protocol(const std::string& name) {
    const std::string names = static_cast<char>(name.size()) + name;
    SSL_set_alpn_protos(stream_.native_handle(),
                        reinterpret_cast<const unsigned char*>(names.data()),
                        static_cast<unsigned>(names.size()));
  }

  std::shared_ptr<TlsContext> tls_;
  bool is_trusting_;
  asio::ssl::stream<asio::ip::tcp::socket&> stream_;
  std::string objection_;
};

}  // namespace

std::unique_ptr<ByteStream> make_tls_stream(asio::ip::tcp::socket& socket,
                                            std::shared_ptr<TlsContext> tls,
                                            const TlsTerms& terms) {
  return std::make_unique<TlsStream>(socket, std::move(tls), terms);
}

TlsFault tls_fault_of(const SocketError& code) {
  if (code == asio::ssl::error::stream_truncated) return TlsFault::cut;
  if (code.category() != asio::error::get_ssl_category()) return TlsFault::none;
  switch (ERR_GET_REASON(static_cast<unsigned long>(code.value()))) {
    case SSL_R_WRONG_VERSION_NUMBER:
    case SSL_R_HTTP_REQUEST:
      return TlsFault::speaks_plain;
    case SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE:  // TLS 1.2, where there is no certificate
    case SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED:
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
    case SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
      return TlsFault::refuses_certificate;
    default:
      return TlsFault::other;
  }
}

}  // namespace rollcall::io

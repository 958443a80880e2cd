// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include <boost/asio/io_context.hpp>

#include "base/address.hpp"
#include "base/time.hpp"
#include "system/io/http/codec.hpp"
#include "system/io/http/server_list.hpp"
#include "system/io/tls/tls_context.hpp"

namespace rollcall::io {

struct HttpError {
  enum class Phase : std::uint8_t {
    resolving,
    connecting,  // with the TLS handshake
    requesting,  // no byte of the response has come
    receiving
  };

  /// Of Asio (timed_out, for one), of TLS, or of HttpResponseParser.
  boost::system::error_code code = {};
  Phase phase = Phase::resolving;
  /// Why the server's certificate was rejected; empty if it was not.
  std::string certificate_error = {};
};

/// A client's connection to one HTTP server, plain or over TLS: opened once, then one request at a
/// time.
///
/// Order:   OnOpen and OnResponse run once, later. No callback runs after close().
/// Errors:  an error closes the connection, and so does a response that asks for it. Later requests
///          fail.
/// Threads: the io_context's.
class HttpConnection {
 public:
  using OnOpen = std::function<void(std::expected<void, HttpError>)>;
  using OnResponse = std::function<void(std::expected<HttpResponse, HttpError>)>;
  /// Gets the response so far, after each read from its head on, and may take the body away.
  using OnProgress = std::function<void(HttpResponse&)>;

  HttpConnection() = default;
  HttpConnection(const HttpConnection&) = delete;
  HttpConnection& operator=(const HttpConnection&) = delete;
  virtual ~HttpConnection() = default;

  /// Resolves the name unless it is an address, connects, and completes the TLS handshake.
  virtual void open(const HostPort& server, Duration timeout, OnOpen on_open) = 0;
  /// The same for a Unix socket (system/unix_socket.hpp).
  virtual void open_unix(const std::string& name, OnOpen on_open) = 0;
  /// Before open(): the list learns the name's addresses, and chooses among them. Those that it
  /// knows already are used if the name cannot be resolved.
  virtual void set_listed(ListedServer server) = 0;
  /// The timeout covers the whole response.
  void request(const HttpRequest& request, Duration timeout, OnResponse on_response) {
    stream(request, timeout, {}, std::move(on_response));
  }
  /// The same for a response that is read as it comes.
  virtual void stream(const HttpRequest& request, Duration timeout, OnProgress on_progress,
                      OnResponse on_response) = 0;
  /// Replaces the timeout of the current request, counted from now.
  virtual void set_timeout(Duration timeout) = 0;
  virtual void clear_timeout() = 0;
  virtual void close() = 0;
  [[nodiscard]] virtual bool is_open() const = 0;
  /// Between requests: the server has neither closed the connection nor sent anything.
  [[nodiscard]] virtual bool is_reusable() = 0;
  /// The server's IP address, and whether it is one of this network namespace.
  [[nodiscard]] virtual std::string peer_address() const = 0;
  [[nodiscard]] virtual bool is_local() const = 0;
};

/// Plain if `tls` is null.
std::shared_ptr<HttpConnection> make_http_connection(boost::asio::io_context& io,
                                                     std::shared_ptr<TlsContext> tls);

}  // namespace rollcall::io

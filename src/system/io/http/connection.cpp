// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/http/connection.hpp"

#include <array>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include <boost/asio/connect.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <poll.h>

#include "system/io/process/clock.hpp"
#include "system/io/process/socket_address.hpp"
#include "system/io/process/unix_socket.hpp"
#include "system/io/tls/byte_stream.hpp"

namespace rollcall::io {
namespace {

namespace asio = boost::asio;

/// Finds a server whose host is gone, however rarely that server would send something.
constexpr KeepAlive server_keep_alive{.idle_seconds = 5, .interval_seconds = 2, .count = 5};

class AsioHttpConnection final : public HttpConnection,
                                 public std::enable_shared_from_this<AsioHttpConnection> {
 public:
  AsioHttpConnection(asio::io_context& io, std::shared_ptr<TlsContext> tls)
      : tls_(std::move(tls)),
        resolver_(io),
        timer_(io),
        fallback_timer_(io),
        socket_(io) {}

  void open(const HostPort& server, Duration timeout, OnOpen on_open) override {
    server_ = server;
    on_open_ = std::move(on_open);
    set_timeout(timeout);
    const std::string port = std::to_string(server.port);
    SocketError is_name;
    const auto address = asio::ip::make_address(server.host, is_name);
    if (!is_name) return connect({asio::ip::tcp::endpoint(address, server.port)});
    if (!listed_.list) listed_.list = std::make_shared<ServerList>(1);
    if (!candidates().empty()) {  // the name server may hang
      fallback_timer_.expires_after(timeout / 4);
      fallback_timer_.async_wait([self = shared_from_this()](SocketError cancelled) {
        if (!cancelled) self->on_resolved(asio::error::timed_out, {});
      });
    }
    try {
      resolver_.async_resolve(server.host, port,
                              [self = shared_from_this()](SocketError error, const Found& found) {
                                self->on_resolved(error, found);
                              });
    } catch (const boost::system::system_error& thrown) {  // Asio resolves names on a new thread
      asio::post(timer_.get_executor(), [self = shared_from_this(), error = thrown.code()] {
        self->on_resolved(error, {});
      });
    }
  }

  /// Asio does not check a socket's family, so the same types serve both.
  void open_unix(const std::string& name, OnOpen on_open) override {
    constexpr std::uint16_t http_port = 80;
    server_ = {"localhost", http_port};
    on_open_ = std::move(on_open);
    phase_ = Phase::connecting;
    auto fd = connect_unix(name);
    SocketError error(fd ? 0 : fd.error(), boost::system::system_category());
    if (fd && !socket_.assign(asio::ip::tcp::v4(), fd->get(), error)) {
      static_cast<void>(fd->release());
    }
    asio::post(timer_.get_executor(), [self = shared_from_this(), error] {
      if (self->may_continue(error)) self->handshake();
    });
  }

  void set_listed(ListedServer server) override { listed_ = std::move(server); }

  void stream(const HttpRequest& request, Duration timeout, OnProgress on_progress,
              OnResponse on_response) override {
    phase_ = Phase::requesting;
    on_progress_ = std::move(on_progress);
    on_response_ = std::move(on_response);
    parser_.emplace(request.response_limits);
    request_ = encode_request(request, to_text(server_));
    set_timeout(timeout);
    if (!request.descriptors.empty()) {
      const int fd = socket_.native_handle();
      if (!send_with_descriptors(fd, request_, request.descriptors)) ::shutdown(fd, SHUT_RDWR);
      return read();
    }
    stream_->write_all(asio::buffer(request_),
                       [self = shared_from_this()](SocketError error, std::size_t) {
                         if (self->may_continue(error)) self->read();
                       });
  }

  void set_timeout(Duration timeout) override {
    timer_.expires_after(timeout);
    timer_.async_wait([self = shared_from_this()](SocketError error) {
      // A wait that had already ended when the timer was changed is not cancelled.
      const bool has_expired = !error && self->timer_.expiry() <= TimerClock::now();
      if (has_expired) self->fail(asio::error::timed_out);
    });
  }
  void clear_timeout() override { timer_.expires_at(TimerClock::time_point::max()); }

  void close() override {
    on_open_ = nullptr;
    on_progress_ = nullptr;
    on_response_ = nullptr;
    clear_timeout();
    fallback_timer_.cancel();
    resolver_.cancel();
    SocketError ignored;
    socket_.close(ignored);
  }
  [[nodiscard]] bool is_open() const override { return socket_.is_open(); }
  [[nodiscard]] bool is_reusable() override {
    pollfd polled{.fd = socket_.native_handle(), .events = POLLIN, .revents = 0};
    return is_open() && ::poll(&polled, 1, 0) == 0;
  }
  [[nodiscard]] std::string peer_address() const override { return peer_.to_string(); }
  [[nodiscard]] bool is_local() const override {
    SocketError ignored;
    return peer_.is_loopback() || peer_.is_unspecified() ||
           peer_ == socket_.local_endpoint(ignored).address();
  }

 private:
  using Endpoints = std::vector<asio::ip::tcp::endpoint>;
  using Found = asio::ip::tcp::resolver::results_type;
  using Phase = HttpError::Phase;
  using TimerClock = asio::steady_timer::clock_type;

  static constexpr std::size_t read_bytes_max = std::size_t{64} << 10U;

  [[nodiscard]] Endpoints candidates() const {
    Endpoints endpoints;
    for (const std::string& address : listed_.list->candidates(listed_.index)) {
      endpoints.emplace_back(asio::ip::make_address(address), server_.port);
    }
    return endpoints;
  }

  /// An answer that is too late for this connection still serves the next one.
  void on_resolved(SocketError error, const Found& found) {
    ServerList::Addresses addresses;
    for (const auto& entry : found) addresses.push_back(entry.endpoint().address().to_string());
    if (!addresses.empty()) listed_.list->on_resolved(listed_.index, addresses, current_instant());
    if (phase_ != Phase::resolving || !on_open_) return;
    const Endpoints endpoints = candidates();
    if (!endpoints.empty() || may_continue(error)) connect(endpoints);
  }

  void limit_connect_time() {
    if (listed_.connect_timeout == Duration::zero() || listed_.list->distinct_count() == 1) return;
    fallback_timer_.expires_after(listed_.connect_timeout);
    fallback_timer_.async_wait([self = shared_from_this()](SocketError cancelled) {
      if (!cancelled && !self->stream_) self->fail(asio::error::timed_out);
    });
  }

  void connect(const Endpoints& endpoints) {
    phase_ = Phase::connecting;
    limit_connect_time();
    asio::async_connect(socket_, endpoints,
                        [self = shared_from_this(), endpoints](
                            SocketError error, const asio::ip::tcp::endpoint& peer) {
                          self->peer_ = peer.address();
                          if (error == asio::error::operation_aborted && self->on_open_) {
                            error = self->open_error(endpoints);
                          }
                          if (self->may_continue(error)) self->handshake();
                        });
  }

  /// async_connect() reports a socket that it could not open as cancelled. This finds the cause.
  SocketError open_error(const Endpoints& endpoints) {
    for (const auto& endpoint : endpoints) {
      SocketError error;
      asio::ip::tcp::socket(socket_.get_executor()).open(endpoint.protocol(), error);
      if (error) return error;
    }
    return asio::error::no_descriptors;  // one has become free meanwhile
  }

  void handshake() {
    fallback_timer_.cancel();
    if (listed_.list) listed_.list->on_connected(listed_.index, peer_address());
    SocketError ignored;
    keep_from_children(socket_.native_handle());
    socket_.set_option(asio::ip::tcp::no_delay(true), ignored);
    if (!is_local()) set_keep_alive(socket_.native_handle(), server_keep_alive);
    stream_ = tls_ ? make_tls_stream(socket_, tls_) : make_plain_stream(socket_);
    stream_->shake_hands(server_.host, [self = shared_from_this()](SocketError error, std::size_t) {
      if (!self->may_continue(error)) return;
      self->clear_timeout();
      std::exchange(self->on_open_, nullptr)({});
    });
  }

  void read() {
    stream_->read_some(asio::buffer(buffer_),
                       [self = shared_from_this()](SocketError error, std::size_t size) {
                         if (self->on_response_) self->on_read(error, size);
                       });
  }

  void on_read(SocketError error, std::size_t size) {
    if (error == asio::error::eof) {
      error = parser_->feed_end();
    } else if (!error) {
      phase_ = Phase::receiving;
      error = parser_->feed({buffer_.data(), size});
    }
    // A copy, because the callback may close the connection.
    if (const OnProgress on_progress = on_progress_; on_progress && parser_->has_head()) {
      on_progress(parser_->response());
    }
    if (!may_continue(error)) return;
    if (!parser_->is_complete()) return read();
    complete();
  }

  void complete() {
    const OnResponse on_response = std::exchange(on_response_, nullptr);
    on_progress_ = nullptr;
    clear_timeout();
    if (!parser_->keeps_alive()) close();
    on_response(std::move(parser_->response()));
  }

  /// Reports the error of a step, if there is one. False also if close() has been called.
  bool may_continue(SocketError error) {
    if (error) fail(error);
    return !error && (on_open_ || on_response_);
  }

  void fail(SocketError code) {
    const HttpError error{
        .code = code, .phase = phase_, .certificate_error = stream_ ? stream_->objection() : ""};
    const OnOpen on_open = std::exchange(on_open_, nullptr);
    const OnResponse on_response = std::exchange(on_response_, nullptr);
    close();
    if (on_open) on_open(std::unexpected(error));
    if (on_response) on_response(std::unexpected(error));
  }

  std::shared_ptr<TlsContext> tls_;
  asio::ip::tcp::resolver resolver_;
  asio::steady_timer timer_;
  asio::steady_timer fallback_timer_;
  asio::ip::tcp::socket socket_;
  std::unique_ptr<ByteStream> stream_;
  HostPort server_;
  ListedServer listed_;
  asio::ip::address peer_;
  Phase phase_ = Phase::resolving;
  std::string request_;
  std::array<char, read_bytes_max> buffer_{};
  std::optional<HttpResponseParser> parser_;
  OnOpen on_open_;
  OnProgress on_progress_;
  OnResponse on_response_;
};

}  // namespace

std::shared_ptr<HttpConnection> make_http_connection(boost::asio::io_context& io,
                                                     std::shared_ptr<TlsContext> tls) {
  return std::make_shared<AsioHttpConnection>(io, std::move(tls));
}

}  // namespace rollcall::io

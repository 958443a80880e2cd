// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>

#include "base/time.hpp"
#include "system/http/client.hpp"
#include "system/io/http/connection.hpp"
#include "system/io/process/unique_fd.hpp"

namespace rollcall::http {

/// A client's connection that is kept between requests, and opened again when that is needed.
///
/// Order:   one request at a time; a new one cancels the open one. Callbacks run later, never after
///          close(), and may destroy this object.
/// Threads: the io_context's.
class ClientConnection {
 public:
  using OnResponse = std::function<void(std::expected<ClientResponse, ClientError>)>;
  using OnEnd = std::function<void(std::expected<StreamEnd, ClientError>)>;

  enum class Use : std::uint8_t {
    once,  // asks the server to close it
    kept,
    /// Also holds a descriptor while it is closed, so that it can reconnect when the process has
    /// no other.
    reserved
  };

  ClientConnection(boost::asio::io_context& io, Use use);
  ~ClientConnection();
  ClientConnection(const ClientConnection&) = delete;
  ClientConnection& operator=(const ClientConnection&) = delete;

  /// Like fetch() and follow() of client.hpp, but they do not wait.
  void fetch(const ServerAddress& server, const ClientRequest& request, Duration timeout,
             OnResponse on_response);
  void follow(const ServerAddress& server, const ClientRequest& request,
              const FollowTimeouts& timeouts, StreamCallbacks callbacks, OnEnd on_end);
  void close();
  /// Lends the reserved descriptor to the caller, until the next request or close().
  void lend_descriptor() { spare_.reset(); }

  /// Whether the next request to that server would use the open connection.
  [[nodiscard]] bool is_open_to(const ServerAddress& server) const;
  /// Whether the latest connection stayed within this network namespace.
  [[nodiscard]] bool is_local() const { return is_local_; }

 private:
  using Result = std::expected<io::HttpResponse, io::HttpError>;
  struct Exchange {
    io::HttpRequest request;
    Instant deadline;
    io::HttpConnection::OnProgress on_progress;
    std::function<void(Result)> on_result;
    std::function<void(ClientError)> on_unsent;
  };

  void start(const ServerAddress& server, Exchange exchange);
  void connect(const ServerAddress& server, Exchange exchange);
  void send(const Exchange& exchange);

  boost::asio::io_context& io_;
  Use use_;
  ServerAddress server_;
  std::shared_ptr<io::HttpConnection> connection_;
  io::UniqueFd spare_;
  /// `never` while a request is open.
  Instant idle_since_ = never;
  bool is_local_ = false;
};

}  // namespace rollcall::http

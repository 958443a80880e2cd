// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "system/http/event_stream.hpp"
#include "system/http/late_answer.hpp"
#include "system/http/message.hpp"
#include "system/http/work.hpp"
#include "system/io/tls/tls_context.hpp"

namespace rollcall::http {

/// What a client may take from the server. Above a limit it gets an answer that names the limit.
struct Limits {
  std::size_t header_bytes_max = std::size_t{16} << 10U;
  std::size_t body_bytes_max = std::size_t{64} << 10U;
  std::size_t connections_max = 2048;
  /// Beyond those, for renewals, releases and probes; see ConnectionTable. At least 1.
  std::size_t reserve_connections = 256;
  /// When all are taken, one whose client has sent nothing for this long makes room; or has not
  /// taken its answer in ten times as long.
  std::chrono::milliseconds stall_max_when_full{1'000};
  /// Event streams and late answers among them, so that watchers cannot lock everybody else out.
  std::size_t streams_max = 1536;
  /// How long a connection may wait between two requests.
  std::chrono::milliseconds idle_max{60'000};
  /// From the connection to the end of the handshake, with TLS.
  std::chrono::milliseconds handshake_max{10'000};
  /// From the first byte of a request to its last, however slowly they drip.
  std::chrono::milliseconds request_read_max{10'000};
  /// To take a whole answer.
  std::chrono::milliseconds response_write_max{60'000};
  /// How long the reader of a stream may take nothing of what is under way.
  std::chrono::milliseconds stream_stall_max{30'000};
  /// A comment is sent on a stream that was silent this long.
  std::chrono::milliseconds heartbeat_interval{15'000};
  /// After an answer that ends a connection, how long its unread rest is thrown away, so that
  /// the answer arrives before the connection is reset.
  std::chrono::milliseconds linger_max{2'000};
  /// About the size of one piece of a stream.
  std::size_t stream_piece_bytes = std::size_t{32} << 10U;
  /// The kernel's send buffer of each connection; 0 leaves it to the system.
  int send_buffer_bytes = 0;
  /// Of large answers that clients have not taken yet. Beyond it, large reads are refused.
  /// Answers about leases have as much again.
  std::size_t unsent_bytes_max = std::size_t{128} << 20U;
};

/// What a server's clients use of its Limits.
struct Load {
  std::size_t connections = 0;
  std::size_t connections_max = 0;
  std::size_t streams = 0;
  std::size_t streams_max = 0;
};

/// How a server deals with more work than it can do. All run on its thread, and may be empty.
struct Policy {
  /// It may set Request::parsed_body.
  std::function<Work(Request&)> classify = {};
  /// This many requests were refused for that reason since it was last reported.
  std::function<void(const std::string& reason, std::size_t count)> on_overload = {};
  /// Sees every request before admission, which may refuse it without calling the handler.
  std::function<void(const Request&)> on_arrival = {};
  /// Called at once for each request that on_overload will report, with its error code.
  std::function<void(std::string_view code)> on_overload_refusal = {};
  /// Sent as cluster_header with every answer, unless it is empty. Valid until the next call.
  std::function<std::string_view()> cluster = {};
};

struct BindError {
  enum class Kind : std::uint8_t {
    bad_address,  // not HOST:PORT
    in_use,       // another process listens there
    cannot_bind   // not this host's address, not permitted, or a name that has no address now
  };
  Kind kind{};
  std::string message;
};

/// Where the answer to one request goes. Answer once, now or later, from any thread; an answer
/// for a connection that has gone is dropped. If all copies go without an answer, the client
/// gets a 500.
class Responder {
 public:
  /// The server's end. Its destructor is told by itself that no answer will come.
  class Ticket {
   public:
    Ticket() = default;
    Ticket(const Ticket&) = delete;
    Ticket& operator=(const Ticket&) = delete;
    virtual ~Ticket() = default;
    virtual void respond(Response response) = 0;
    virtual void stream(std::unique_ptr<StreamSource> source) = 0;
    virtual void wait(WaitingAnswer answer) = 0;
  };
  explicit Responder(std::shared_ptr<Ticket> ticket) : ticket_(std::move(ticket)) {}

  void respond(Response response) const { ticket_->respond(std::move(response)); }
  /// Begins a text/event-stream that the source feeds until it ends or the reader goes.
  void stream(std::unique_ptr<StreamSource> source) const;
  /// Answers when there is something to tell, at the latest when the time is over.
  void wait(WaitingAnswer answer) const;

  /// A copy whose stream() and wait() answer 500.
  [[nodiscard]] Responder without_streams() const;

 private:
  std::shared_ptr<Ticket> ticket_;
  bool may_stream_ = true;
};

/// Runs on the server's thread and must not block it: what takes time answers later. The
/// request is valid until the handler returns.
using Handler = std::function<void(const Request&, const Responder&)>;

/// An HTTP/1.1 server on one address, with one thread of its own.
///
/// Order:   the requests of one connection are answered one after the other, even if they are
///          pipelined.
/// Errors:  bad input ends at most the client's own connection, with an answer that says why. The
///          handler only receives requests that are well-formed and within the limits.
/// Limits:  struct Limits; memory is at most connections_max times (header, body, one answer).
/// Threads: wake_streams(), use_tls() and disconnect_clients() any; the others by one thread that
/// is not the server's. Source:  RFC 9110, RFC 9112.
class Server {
 public:
  /// Takes the address; "HOST:PORT", port 0 takes a free one. Clients can connect from now on,
  /// and are answered from start() on.
  static std::expected<std::unique_ptr<Server>, BindError> bind(const std::string& address,
                                                                const Limits& limits);
  /// What bind() would refuse before it tries. Looks names up.
  static std::optional<BindError> problem_of(const std::string& address);
  virtual ~Server() = default;
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  /// Before start(): also listens on a Unix socket (system/io/process/unix_socket.hpp), without
  /// TLS.
  virtual std::expected<void, BindError> listen_unix(const std::string& name, mode_t mode) = 0;
  /// Before start().
  virtual void set_policy(Policy policy) = 0;
  virtual void start(Handler handler) = 0;

  /// Connections that come from now on speak TLS, and are shown this.
  virtual void use_tls(std::shared_ptr<io::TlsContext> tls) = 0;
  /// Ends all connections, so that clients are verified again. Answers under way are still sent.
  virtual void disconnect_clients() = 0;

  /// Stops accepting connections, closes event streams with a final frame, gives pending answers at
  /// most `grace` to finish, and stops the thread.
  virtual void stop(std::chrono::milliseconds grace) = 0;

  /// The sources and late answers that were waiting may have more to give.
  virtual void wake_streams() = 0;

  /// From any thread.
  [[nodiscard]] virtual Load load() const = 0;

  /// "127.0.0.1:7480", with the real port.
  [[nodiscard]] virtual const std::string& address() const = 0;

 private:
  class Core;
  Server() = default;
};

}  // namespace rollcall::http

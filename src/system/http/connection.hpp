// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <memory_resource>
#include <optional>
#include <string>

#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/core/flat_buffer.hpp>

#include "system/http/event_stream.hpp"
#include "system/http/late_answer.hpp"
#include "system/http/message.hpp"
#include "system/http/request_parser.hpp"
#include "system/http/server.hpp"
#include "system/io/tls/byte_stream.hpp"

namespace rollcall::http {

using SteadyTime = std::chrono::steady_clock::time_point;

enum class ConnectionId : std::uint64_t {};

class Connection;

/// What a connection needs of the server that it belongs to, and which outlives it.
class ConnectionHost {
 public:
  /// A request has been read. Now or later, the host calls proceed() or delivers a refusal.
  virtual void on_arrival(Connection& connection, Request& request) = 0;
  virtual void on_request(Connection& connection, const Request& request) = 0;
  /// The host calls take_turn() later.
  virtual void on_ready(Connection& connection) = 0;
  /// The last call for this connection; the host may let go of it.
  virtual void on_closed(const Connection& connection) = 0;
  /// A late answer has been given, or is not wanted any more.
  virtual void on_watcher_gone() = 0;
  [[nodiscard]] virtual const Limits& limits() const = 0;
  /// As Policy::cluster.
  [[nodiscard]] virtual std::string_view cluster() const = 0;

 protected:
  ~ConnectionHost() = default;
};

/// One client: reads a request, waits for its answer, writes it, reads the next.
///
/// Order:   nothing is read while an answer is awaited or written, so requests sent without
///          waiting stay in order and cost the server one buffer.
/// Threads: the server's only.
class Connection : public std::enable_shared_from_this<Connection> {
 public:
  /// A client that closes its direction sooner after a request may still wait for the answer.
  static constexpr std::chrono::milliseconds client_timeout_min{100};

  using Socket = boost::asio::ip::tcp::socket;
  using ErrorCode = boost::system::error_code;

  Connection(ConnectionId id, Socket socket, ConnectionHost& host,
             Listener listener = Listener::tcp);

  /// With an identity, the client must use TLS.
  void start(std::shared_ptr<io::TlsContext> tls);
  /// Gives the request that has arrived to ConnectionHost::on_request().
  void proceed();

  /// The answer to the request that on_request() told of. Ignored when none is awaited.
  void deliver(const Response& response);
  void deliver(std::unique_ptr<StreamSource> source);
  void deliver(WaitingAnswer waiting);

  /// The stream's source or the late answer may have more.
  void wake();
  void take_turn();
  /// Looks at deadlines; to be called a few times in the shortest of them.
  void on_tick(SteadyTime now);
  /// Ends the stream with a last frame, or the connection after the answer under way.
  void finish();
  /// Like finish(), but a client that waits for news gets none.
  void disconnect();
  void close();

  [[nodiscard]] ConnectionId id() const { return id_; }
  [[nodiscard]] bool was_stream() const { return was_stream_; }
  /// Since when it waits for its client, where it may be closed for another: at once if the client
  /// has said nothing yet, else after the limit of a stall. Nothing while it may not.
  [[nodiscard]] std::optional<SteadyTime> stalled_since(SteadyTime now) const;
  /// Closes it for another, whatever its client has not taken yet.
  void make_room() { abort(); }
  /// Closes it now. The client gets this answer if the kernel takes it, unless it has had one or
  /// its request may be running.
  void turn_away(const Response& response);
  /// Meanwhile it does not count as stalled.
  void protect_for(std::chrono::seconds time);
  [[nodiscard]] bool has_client_gone();
  [[nodiscard]] bool is_lingering() const { return state_ == State::lingering; }
  [[nodiscard]] bool only_reads() const { return only_reads_; }

  /// Of the request being answered; the host sets it.
  Demand demand;

 private:
  enum class State : std::uint8_t {
    greeting,
    idle,
    reading,
    handling,
    waiting,
    writing,
    streaming,
    lingering,
    closed
  };

  void enter(State state, SteadyTime deadline);
  void greet(std::shared_ptr<io::TlsContext> tls);
  void shake_hands(std::shared_ptr<io::TlsContext> tls);
  void begin_request();
  void read();
  void read_with_descriptors();
  void on_read(const ErrorCode& error, std::size_t bytes);
  void parse();
  void note_manner();
  void dispatch();
  bool send_continue();
  [[nodiscard]] std::optional<Problem> objection() const;

  /// Answers without waiting for a request, or for the rest of one, and closes.
  void refuse(const Problem& problem);
  void write(const Response& response);
  void write_head(const Response& response);
  [[nodiscard]] std::size_t send_at_once(std::string_view body);
  void on_written(const ErrorCode& error);

  void look(LateAnswer::Time time);
  void forget_late_answer();
  void watch_client();

  void begin_stream();
  void pump();
  void send_comment(std::string_view text);
  void send_piece(std::string_view piece, StreamState state);
  void on_piece_sent(const ErrorCode& error);
  void end_stream(std::string_view reason, std::string_view message);
  void watch_reader();
  void lose_reader();

  void abort();
  void linger();
  void drain();

  ConnectionId id_{};
  Socket socket_;
  std::unique_ptr<io::ByteStream> stream_;
  bool is_tls_ = false;
  ConnectionHost& host_;
  Listener listener_;
  std::string peer_;
  std::vector<io::UniqueFd> descriptors_;  // of the request being read

  State state_ = State::idle;
  SteadyTime protected_until_{};
  bool awaits_turn_ = false;
  /// When its client last sent something, or its turn began.
  SteadyTime moved_{};
  SteadyTime deadline_ = SteadyTime::max();

  boost::beast::flat_buffer buffer_;
  /// For Asio's record of the pending read. Asio's own cache has two for all connections.
  std::array<std::byte, 320> read_operation_{};
  std::pmr::monotonic_buffer_resource read_memory_{read_operation_.data(), read_operation_.size()};
  Request request_;
  std::optional<RequestParser> parser_;
  bool continue_sent_ = false;
  bool has_spoken_ = false;

  // Of the request being answered.
  bool keep_alive_ = true;
  bool is_head_ = false;
  bool only_reads_ = false;
  bool is_http_1_0_ = false;
  bool wants_quick_heartbeats_ = false;
  bool may_name_cluster_ = true;

  // What is being written; it must live as long as the write.
  std::string head_;
  std::shared_ptr<const std::string> body_;

  std::unique_ptr<LateAnswer> late_answer_;
  std::uint64_t waits_ = 0;

  // Streams.
  std::unique_ptr<StreamSource> source_;
  std::string encoded_;
  SteadyTime last_sent_{};
  bool sending_ = false;
  bool is_within_frame_ = false;
  bool ended_ = false;
  bool finishing_ = false;
  bool was_stream_ = false;

  std::array<char, 1024> scratch_{};
  std::size_t drained_ = 0;
};

}  // namespace rollcall::http

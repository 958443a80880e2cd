// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/http/connection.hpp"

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <exception>
#include <utility>

#include <boost/asio/bind_allocator.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/beast/http/error.hpp>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include "base/cluster_header.hpp"
#include "system/http/date.hpp"
#include "system/http/refusals.hpp"
#include "system/http/target.hpp"
#include "system/io/process/socket_address.hpp"
#include "system/io/process/unix_socket.hpp"

namespace rollcall::http {
namespace {

namespace asio = boost::asio;
namespace beast_http = boost::beast::http;

constexpr std::size_t read_bytes = 4096;
constexpr std::size_t chunk_framing_bytes = 32;
constexpr int stalls_while_writing = 10;
/// Thrown away after an answer that ends a connection, or sent by the reader of a stream.
constexpr std::size_t drained_bytes_max = std::size_t{1} << 20U;
/// What a handshake of TLS begins with, and no request does.
///
/// Source: RFC 8446, section 5.1.
constexpr char handshake_byte = 0x16;
constexpr std::string_view continue_line = "HTTP/1.1 100 Continue\r\n\r\n";

SteadyTime now() {
  return std::chrono::steady_clock::now();
}

/// Whether the first line ends in a way that the parser takes for a part of the version.
bool has_bare_line_end(std::string_view text) {
  const std::size_t end = text.find('\n');
  return end != std::string_view::npos && (end == 0 || text[end - 1] != '\r');
}

/// Data that is still unread counts too. Zero where the kernel does not tell.
std::chrono::milliseconds time_since_last_data(int socket) {
  tcp_info info{};
  socklen_t size = sizeof(info);
  if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return {};
  return std::chrono::milliseconds(info.tcpi_last_data_recv);
}

/// TCP does not show whether a client has closed both directions, so the request's age decides. It
/// includes the time that the request has spent in the kernel while this process was stalled.
Presence presence_on(int socket) {
  pollfd watched{.fd = socket, .events = POLLRDHUP, .revents = 0};
  if (::poll(&watched, 1, 0) <= 0) return Presence::waiting;
  const bool is_gone = watched.revents != POLLRDHUP ||
                       time_since_last_data(socket) >= Connection::client_timeout_min;
  return is_gone ? Presence::gone : Presence::half_closed;
}

bool has_hung_up(int socket) {
  return presence_on(socket) != Presence::waiting;
}

std::string client_text(int socket, Listener listener) {
  if (listener == Listener::tcp) {
    io::RawAddress raw;
    if (::getpeername(socket, raw.data(), &raw.size) != 0) return "unknown";
    return to_text(io::from_raw(raw));
  }
  ucred process{};
  socklen_t size = sizeof process;
  if (::getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &process, &size) != 0) return "unknown";
  return "pid " + std::to_string(process.pid) + ", uid " + std::to_string(process.uid);
}

void append_hex(std::string& out, std::size_t number) {
  std::array<char, 16> digits{};
  const auto [end, error] = std::to_chars(digits.data(), digits.data() + digits.size(), number, 16);
  out.append(digits.data(), end);
}

}  // namespace

Connection::Connection(ConnectionId id, Socket socket, ConnectionHost& host, Listener listener)
    : id_(id),
      socket_(std::move(socket)),
      stream_(io::make_plain_stream(socket_)),
      host_(host),
      listener_(listener),
      peer_(client_text(socket_.native_handle(), listener)) {}

void Connection::enter(State state, SteadyTime deadline) {
  state_ = state;
  moved_ = now();
  deadline_ = deadline;
}

void Connection::protect_for(std::chrono::seconds time) {
  protected_until_ = now() + time;
}

bool Connection::has_client_gone() {
  return state_ == State::closed || has_hung_up(socket_.native_handle());
}

std::optional<SteadyTime> Connection::stalled_since(SteadyTime now) const {
  if (now < protected_until_) return std::nullopt;
  const bool is_silent = state_ == State::greeting || (state_ == State::idle && !has_spoken_);
  // How much of an answer a client has taken does not show here.
  const int patience = state_ == State::writing ? stalls_while_writing : 1;
  const bool is_its_turn = state_ == State::idle || state_ == State::reading ||
                           state_ == State::writing || state_ == State::lingering;
  const bool is_stalled =
      is_its_turn && now - moved_ >= patience * host_.limits().stall_max_when_full;
  return is_silent || is_stalled ? std::optional(moved_) : std::nullopt;
}

// --- Greeting -----------------------------------------------------------------------------------

void Connection::start(std::shared_ptr<io::TlsContext> tls) {
  tls ? greet(std::move(tls)) : begin_request();
}

/// Looks at the first byte: who speaks plain HTTP here understands an answer in plain HTTP alone.
void Connection::greet(std::shared_ptr<io::TlsContext> tls) {
  enter(State::greeting, now() + host_.limits().handshake_max);
  socket_.async_receive(
      asio::buffer(scratch_.data(), 1), Socket::message_peek,
      [self = shared_from_this(), tls = std::move(tls)](const ErrorCode& error, std::size_t) {
        if (self->state_ != State::greeting) return;
        if (error) return self->close();
        if (self->scratch_.front() != handshake_byte) return self->refuse(not_tls());
        self->shake_hands(tls);
      });
}

void Connection::shake_hands(std::shared_ptr<io::TlsContext> tls) {
  stream_ = io::make_tls_stream(socket_, std::move(tls));
  is_tls_ = true;
  stream_->shake_hands({}, [self = shared_from_this()](const ErrorCode& error, std::size_t) {
    if (self->state_ != State::greeting) return;
    // The alert that says why must arrive.
    if (error) return self->linger();
    self->begin_request();
  });
}

// --- Reading ------------------------------------------------------------------------------------

void Connection::begin_request() {
  parser_.emplace(request_, host_.limits());
  continue_sent_ = false;
  if (buffer_.size() == 0) {
    enter(State::idle, now() + host_.limits().idle_max);
    return read();
  }
  enter(State::reading, now() + host_.limits().request_read_max);
  parse();
}

void Connection::read() {
  if (listener_ != Listener::tcp) return read_with_descriptors();
  auto done = [self = shared_from_this()](const ErrorCode& error, std::size_t bytes) {
    self->on_read(error, bytes);
  };
  if (is_tls_) return stream_->read_some(buffer_.prepare(read_bytes), std::move(done));
  read_memory_.release();
  socket_.async_read_some(
      buffer_.prepare(read_bytes),
      asio::bind_allocator(std::pmr::polymorphic_allocator<>(&read_memory_), std::move(done)));
}

void Connection::read_with_descriptors() {
  descriptors_.clear();  // a client that stalls within a request must not tie them up
  socket_.async_wait(Socket::wait_read, [self = shared_from_this()](const ErrorCode& error) {
    if (error) return self->on_read(error, 0);
    if (self->state_ != State::idle && self->state_ != State::reading) return;
    char* const room = static_cast<char*>(self->buffer_.prepare(read_bytes).data());
    const ssize_t size = io::receive_with_descriptors(self->socket_.native_handle(),
                                                      {room, read_bytes}, self->descriptors_);
    if (size > 0) return self->on_read({}, static_cast<std::size_t>(size));
    size < 0 && errno == EAGAIN ? self->read() : self->on_read(asio::error::eof, 0);
  });
}

void Connection::on_read(const ErrorCode& error, std::size_t bytes) {
  if (state_ != State::idle && state_ != State::reading) return;
  if (error == asio::error::eof && state_ == State::reading) {
    return refuse(malformed("the request ended before it was complete"));
  }
  if (error) return close();
  buffer_.commit(bytes);
  has_spoken_ = true;
  moved_ = now();
  if (state_ == State::idle) deadline_ = moved_ + host_.limits().request_read_max;
  state_ = State::reading;
  parse();
}

void Connection::parse() {
  ErrorCode error;
  const auto received = buffer_.data();
  const std::string_view text(static_cast<const char*>(received.data()), received.size());
  const std::size_t used = parser_->put(received, error);
  if (error && error != beast_http::error::need_more) {
    if (error == beast_http::error::bad_version && has_bare_line_end(text)) {
      return refuse(malformed("a line ends with LF alone; allowed: CR LF"));
    }
    return refuse(unreadable(error, host_.limits()));
  }
  buffer_.consume(used);
  if (parser_->is_done()) return dispatch();
  if (!send_continue()) read();
}

/// A client with a large body may wait for a word before it sends it. True when that word is
/// under way and reading goes on afterwards. One of HTTP/1.0 would take it for the answer.
///
/// Source: RFC 9110, section 10.1.1.
bool Connection::send_continue() {
  if (!parser_->is_header_done() || continue_sent_) return false;
  if (parser_->is_http_1_0()) return false;
  const auto expect = request_.header("Expect");
  if (!expect) return false;
  continue_sent_ = true;
  if (!equals_ignoring_case(*expect, "100-continue")) {
    refuse({.status = 417,
            .code = "expectation-failed",
            .message = "the only expectation understood is 100-continue",
            .field = "Expect"});
    return true;
  }
  stream_->write_all(asio::buffer(continue_line),
                     [self = shared_from_this()](const ErrorCode& error, std::size_t) {
                       if (self->state_ != State::reading) return;
                       if (error) return self->close();
                       self->read();
                     });
  return true;
}

/// What is wrong with a request that has the form of one.
std::optional<Problem> Connection::objection() const {
  const auto hosts = parser_->host_count();
  if (hosts > 1 || (hosts == 0 && !parser_->is_http_1_0())) {
    Problem problem = malformed("a request needs exactly one Host header");
    problem.field = "Host";
    return problem;
  }
  if (request_.header("Transfer-Encoding") && !parser_->chunked()) {
    return Problem{.status = 501,
                   .code = "unsupported-transfer-encoding",
                   .message = "the only transfer encoding understood is chunked",
                   .field = "Transfer-Encoding"};
  }
  return std::nullopt;
}

/// How the answer to the request in the parser has to be, be it a refusal.
void Connection::note_manner() {
  keep_alive_ = parser_->wants_keep_alive() && !finishing_;
  is_head_ = std::string_view(request_.method) == "HEAD";
  is_http_1_0_ = parser_->is_http_1_0();
  wants_quick_heartbeats_ = request_.header(QuickHeartbeats::header) == QuickHeartbeats::value;
}

void Connection::dispatch() {
  if (auto problem = objection()) return refuse(*problem);
  note_manner();
  auto target = parse_target(request_.raw_path);
  if (!target) {
    return refuse(
        malformed("the request target is neither a path nor an http URL, or a % in it "
                  "is not followed by two hexadecimal digits"));
  }
  request_.raw_path = target->raw_path;
  request_.query = std::move(target->query);
  only_reads_ = !request_.changes_something();
  request_.listener = listener_;
  request_.peer = peer_;
  // These two are of a request that was refused.
  request_.descriptors.reset();
  request_.parsed_body.reset();
  if (!descriptors_.empty()) {
    request_.descriptors =
        std::make_shared<decltype(descriptors_)>(std::exchange(descriptors_, {}));
  }
  enter(State::handling, SteadyTime::max());
  host_.on_arrival(*this, request_);
}

void Connection::proceed() {
  const std::string_view method = request_.method;
  const bool may_be_join = method == "POST" || method == "PUT";
  request_.presence = may_be_join ? presence_on(socket_.native_handle()) : Presence::waiting;
  if (state_ == State::closed) request_.presence = Presence::gone;
  request_.unix_socket = listener_ == Listener::tcp ? -1 : socket_.native_handle();
  // A client would drop the answer if this agent got a log with another id in the meantime.
  may_name_cluster_ = !request_.header(cluster_header) || !host_.cluster().empty();
  host_.on_request(*this, request_);
  recycle(request_);
}

// --- Answering ----------------------------------------------------------------------------------

void Connection::refuse(const Problem& problem) {
  descriptors_.clear();
  // What an earlier request of this connection was says nothing of the one refused.
  if (parser_ && parser_->is_header_done()) {
    note_manner();
  } else {
    is_head_ = false;
  }
  keep_alive_ = false;
  write(error_response(problem));
}

void Connection::turn_away(const Response& response) {
  if (!is_tls_ && (state_ == State::idle || state_ == State::reading)) {
    keep_alive_ = false;
    write_head(response);
    head_ += "\r\nContent-Length: " + std::to_string(response.body->size()) + "\r\n\r\n" +
             *response.body;
    ::send(socket_.native_handle(), head_.data(), head_.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  }
  close();
}

void Connection::deliver(const Response& response) {
  if (state_ == State::handling) write(response);
}

void Connection::write_head(const Response& response) {
  head_.clear();
  head_.append("HTTP/1.1 ").append(std::to_string(response.status)).append(" ");
  head_.append(reason_phrase(response.status)).append("\r\nDate: ").append(http_date());
  if (!response.content_type.empty()) {
    head_.append("\r\nContent-Type: ").append(response.content_type);
  }
  if (!keep_alive_) {
    head_.append("\r\nConnection: close");
  } else if (is_http_1_0_) {
    head_.append("\r\nConnection: keep-alive");
  }
  head_.append("\r\nX-Content-Type-Options: nosniff");
  const bool says_how_to_cache = std::ranges::any_of(response.headers, [](const auto& header) {
    return equals_ignoring_case(header.first, "Cache-Control");
  });
  if (!says_how_to_cache) head_.append("\r\nCache-Control: no-store");
  if (const std::string_view cluster = host_.cluster(); may_name_cluster_ && !cluster.empty()) {
    head_.append("\r\n").append(cluster_header).append(": ").append(cluster);
  }
  for (const auto& [name, value] : response.headers) {
    head_.append("\r\n").append(name).append(": ").append(value);
  }
}

void Connection::write(const Response& response) {
  keep_alive_ = keep_alive_ && !finishing_;
  std::string_view body = response.body ? std::string_view(*response.body) : std::string_view();
  write_head(response);
  // The length of 304 would be that of the answer that the client has.
  if (response.status != 304) {
    head_.append("\r\nContent-Length: ").append(std::to_string(body.size()));
  }
  head_.append("\r\n\r\n");
  if (is_head_) body = {};
  const std::size_t sent = send_at_once(body);
  if (sent == head_.size() + body.size()) return begin_request();
  enter(State::writing, now() + host_.limits().response_write_max);
  body_ = response.body;
  body.remove_prefix(sent - std::min(sent, head_.size()));
  stream_->write_all({asio::buffer(head_) + sent, asio::buffer(body)},
                     [self = shared_from_this()](const ErrorCode& error, std::size_t) {
                       self->on_written(error);
                     });
}

/// Returns how much of the head and the body the kernel took, which is nearly always all of them.
/// With a pipelined request it sends nothing: that one must not begin within this one's handler.
std::size_t Connection::send_at_once(std::string_view body) {
  if (is_tls_ || !keep_alive_ || buffer_.size() > 0) return 0;
  std::array<iovec, 2> parts{
      {{head_.data(), head_.size()}, {const_cast<char*>(body.data()), body.size()}}};
  msghdr message{};
  message.msg_iov = parts.data();
  message.msg_iovlen = parts.size();
  const ssize_t sent = ::sendmsg(socket_.native_handle(), &message, MSG_DONTWAIT | MSG_NOSIGNAL);
  return sent < 0 ? 0 : static_cast<std::size_t>(sent);
}

void Connection::on_written(const ErrorCode& error) {
  if (state_ != State::writing) return;
  if (error) return close();
  body_.reset();
  if (!keep_alive_ || finishing_) return linger();
  begin_request();
}

// --- Waiting ------------------------------------------------------------------------------------

void Connection::deliver(WaitingAnswer waiting) {
  if (state_ != State::handling) return host_.on_watcher_gone();
  late_answer_ = std::move(waiting.answer);
  enter(State::waiting, waiting.until);
  ++waits_;
  look(LateAnswer::Time::left);
  if (state_ == State::waiting) watch_client();
}

void Connection::look(LateAnswer::Time time) {
  std::optional<Response> response;
  try {
    response = late_answer_->look(time);
  } catch (const std::exception& failure) {
    response = error_response({.status = 500, .code = "internal-error", .message = failure.what()});
  }
  if (!response) return;
  forget_late_answer();
  write(*response);
}

void Connection::forget_late_answer() {
  if (std::exchange(late_answer_, nullptr)) host_.on_watcher_gone();
}

/// What it sends meanwhile stays where it is: it is the next request.
void Connection::watch_client() {
  socket_.async_wait(
      Socket::wait_read, [self = shared_from_this(), wait = waits_](const ErrorCode&) {
        if (self->state_ != State::waiting || wait != self->waits_) return;
        const ssize_t bytes = ::recv(self->socket_.native_handle(), self->scratch_.data(), 1,
                                     MSG_PEEK | MSG_DONTWAIT);
        if (bytes == 0 || (bytes < 0 && errno != EAGAIN)) self->close();
      });
}

// --- Streaming ----------------------------------------------------------------------------------

void Connection::deliver(std::unique_ptr<StreamSource> source) {
  if (state_ != State::handling) return;
  source_ = std::move(source);
  begin_stream();
}

void Connection::begin_stream() {
  Response response;
  response.content_type = "text/event-stream";
  if (is_http_1_0_) keep_alive_ = false;
  write_head(response);
  if (!is_http_1_0_) head_.append("\r\nTransfer-Encoding: chunked");
  head_.append("\r\nX-Accel-Buffering: no\r\n\r\n");
  if (is_head_) {
    source_.reset();
    keep_alive_ = false;
    enter(State::writing, now() + host_.limits().response_write_max);
    stream_->write_all(asio::buffer(head_),
                       [self = shared_from_this()](const ErrorCode& error, std::size_t) {
                         self->on_written(error);
                       });
    return;
  }
  enter(State::streaming, SteadyTime::max());
  was_stream_ = true;
  last_sent_ = now();
  encoded_ = std::move(head_);
  watch_reader();
  wants_quick_heartbeats_ ? send_comment(QuickHeartbeats::comment) : wake();
}

void Connection::wake() {
  const bool can_go_on = state_ == State::waiting || (state_ == State::streaming && !sending_);
  if (can_go_on && !std::exchange(awaits_turn_, true)) host_.on_ready(*this);
}

void Connection::take_turn() {
  awaits_turn_ = false;
  if (state_ == State::waiting) look(LateAnswer::Time::left);
  if (state_ == State::streaming) pump();
}

/// Asks the source for the next piece, unless one is still under way.
void Connection::pump() {
  if (sending_ || ended_) return;
  if (finishing_) {
    return end_stream("server-stopping",
                      "this server is stopping; come back with the id of the last event");
  }
  std::string piece;
  StreamState state = StreamState::waiting;
  try {
    state = source_->fill(piece, host_.limits().stream_piece_bytes);
  } catch (const std::exception& failure) {
    return end_stream("internal-error", failure.what());
  }
  send_piece(piece, state);
}

void Connection::send_comment(std::string_view text) {
  std::string piece;
  append_comment(piece, text);
  send_piece(piece, StreamState::waiting);
}

void Connection::end_stream(std::string_view reason, std::string_view message) {
  if (is_within_frame_) return close();  // readers drop a frame that is cut off
  std::string piece;
  append_closed(piece, reason, message);
  send_piece(piece, StreamState::ended);
}

void Connection::send_piece(std::string_view piece, StreamState state) {
  ended_ = state == StreamState::ended;
  is_within_frame_ = state == StreamState::within_frame;
  if (!piece.empty() && !is_http_1_0_) {
    encoded_.reserve(encoded_.size() + piece.size() + chunk_framing_bytes);
    append_hex(encoded_, piece.size());
    encoded_.append("\r\n").append(piece).append("\r\n");
  } else {
    encoded_.append(piece);
  }
  if (ended_ && !is_http_1_0_) encoded_.append("0\r\n\r\n");
  if (encoded_.empty()) return;
  sending_ = true;
  deadline_ = now() + host_.limits().stream_stall_max;
  stream_->write_all(asio::buffer(encoded_),
                     [self = shared_from_this()](const ErrorCode& error, std::size_t) {
                       self->on_piece_sent(error);
                     });
}

void Connection::on_piece_sent(const ErrorCode& error) {
  if (state_ != State::streaming) return;
  if (error) return lose_reader();
  encoded_.clear();
  sending_ = false;
  last_sent_ = now();
  deadline_ = SteadyTime::max();
  if (ended_) return linger();
  wake();
}

/// The only way to learn that the reader of a silent stream has gone.
void Connection::watch_reader() {
  stream_->read_some(asio::buffer(scratch_),
                     [self = shared_from_this()](const ErrorCode& error, std::size_t bytes) {
                       if (self->state_ != State::streaming) return;
                       self->drained_ += bytes;
                       if (error || self->drained_ > drained_bytes_max) return self->lose_reader();
                       self->watch_reader();
                     });
}

void Connection::lose_reader() {
  if (!ended_) source_->on_reader_gone();
  close();
}

// --- Ending -------------------------------------------------------------------------------------

void Connection::on_tick(SteadyTime now) {
  if (now >= deadline_) {
    if (state_ == State::writing || state_ == State::streaming) return abort();
    if (state_ == State::waiting) return look(LateAnswer::Time::over);
    if (state_ != State::reading) return close();
    return refuse(too_slow(host_.limits()));
  }
  // Behind its next request or the last words of TLS, watch_client() cannot see that it has gone.
  if (state_ == State::waiting && has_hung_up(socket_.native_handle())) return close();
  if (state_ == State::streaming) wake();
  if (state_ != State::streaming || sending_ || ended_ || is_within_frame_) return;
  const auto interval =
      wants_quick_heartbeats_ ? QuickHeartbeats::interval : host_.limits().heartbeat_interval;
  if (now - last_sent_ >= interval) send_comment("heartbeat");
}

void Connection::disconnect() {
  const bool awaits_answer =
      state_ == State::handling || (state_ == State::writing && !was_stream_);
  awaits_answer ? finish() : close();
}

void Connection::finish() {
  finishing_ = true;
  if (state_ == State::idle || state_ == State::greeting) return close();
  if (state_ == State::waiting) return look(LateAnswer::Time::over);
  if (state_ == State::streaming) pump();
}

/// Says that nothing more comes and reads what still does: closing with unread bytes would reset
/// the connection and could destroy the answer before the client has it.
void Connection::linger() {
  const bool was_streaming = state_ == State::streaming;
  enter(State::lingering, now() + host_.limits().linger_max);
  source_.reset();
  ErrorCode ignored;
  // Of a stream, a read is still under way; it ends by itself when the client closes.
  if (was_streaming) socket_.cancel(ignored);
  stream_->finish([self = shared_from_this()](const ErrorCode&, std::size_t) {
    if (self->state_ == State::lingering) self->drain();
  });
}

void Connection::drain() {
  socket_.async_read_some(asio::buffer(scratch_),
                          [self = shared_from_this()](const ErrorCode& error, std::size_t bytes) {
                            if (self->state_ != State::lingering) return;
                            self->drained_ += bytes;
                            if (error || self->drained_ > drained_bytes_max) return self->close();
                            self->drain();
                          });
}

/// Closes without waiting for a reader that takes nothing: the kernel would keep the unsent bytes
/// as long as that lasts.
void Connection::abort() {
  ErrorCode ignored;
  socket_.set_option(asio::socket_base::linger(true, 0), ignored);
  close();
}

void Connection::close() {
  if (state_ == State::closed) return;
  state_ = State::closed;
  source_.reset();
  forget_late_answer();
  ErrorCode ignored;
  socket_.close(ignored);
  host_.on_closed(*this);
}

}  // namespace rollcall::http

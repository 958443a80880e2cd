// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/http/server.hpp"

#include <algorithm>
#include <atomic>
#include <csignal>
#include <exception>
#include <map>
#include <thread>
#include <utility>
#include <variant>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <pthread.h>

#include "base/address.hpp"
#include "system/http/answer_inbox.hpp"
#include "system/http/connection.hpp"
#include "system/http/connection_table.hpp"
#include "system/http/overload_report.hpp"
#include "system/http/refusals.hpp"
#include "system/http/scheduler.hpp"
#include "system/http/unsent_answers.hpp"
#include "system/io/process/socket_address.hpp"
#include "system/io/process/unix_socket.hpp"

namespace rollcall::http {
namespace {

namespace asio = boost::asio;
using Tcp = asio::ip::tcp;
using SystemError = boost::system::error_code;
using namespace std::chrono_literals;

/// What the kernel takes ahead of a slow reader. It counts against the memory of a container.
constexpr int kernel_unsent_bytes = 128 << 10;
/// After the system had no descriptor left for a new connection.
constexpr auto accept_pause = 100ms;
/// For the last answers to arrive, when the server stops.
constexpr auto last_words = 200ms;
constexpr auto tick_min = 10ms;
constexpr auto tick_max = 500ms;

std::chrono::milliseconds tick_interval(const Limits& limits) {
  const auto shortest = std::min({limits.idle_max, limits.handshake_max, limits.request_read_max,
                                  limits.response_write_max, limits.stream_stall_max,
                                  limits.heartbeat_interval, limits.linger_max});
  return std::clamp<std::chrono::milliseconds>(shortest / 4, tick_min, tick_max);
}

Response unexpected_stream() {
  return error_response(
      {.status = 500, .code = "internal-error", .message = "this route is not declared to stream"});
}

}  // namespace

void Responder::stream(std::unique_ptr<StreamSource> source) const {
  may_stream_ ? ticket_->stream(std::move(source)) : respond(unexpected_stream());
}

void Responder::wait(WaitingAnswer answer) const {
  may_stream_ ? ticket_->wait(std::move(answer)) : respond(unexpected_stream());
}

Responder Responder::without_streams() const {
  Responder copy = *this;
  copy.may_stream_ = false;
  return copy;
}

// --- Server -------------------------------------------------------------------------------------

class Server::Core final : public Server, public ConnectionHost, public AnswerSink {
 public:
  explicit Core(const Limits& limits) : limits_(limits), tick_interval_(tick_interval(limits)) {}
  ~Core() override {
    stop(0ms);
    inbox_->close();
  }

  std::expected<void, BindError> listen(const std::string& address);
  std::expected<void, BindError> listen_unix(const std::string& name, mode_t mode) override;
  void set_policy(Policy policy) override { policy_ = std::move(policy); }
  void start(Handler handler) override;
  void stop(std::chrono::milliseconds grace) override;
  void wake_streams() override { inbox_->wake_streams(); }
  void use_tls(std::shared_ptr<io::TlsContext> tls) override {
    asio::post(io_, [this, tls = std::move(tls)]() mutable { tls_ = std::move(tls); });
  }
  void disconnect_clients() override;
  [[nodiscard]] Load load() const override {
    return {connections_.size(), limits_.connections_max, streams_, limits_.streams_max};
  }
  [[nodiscard]] const std::string& address() const override { return address_; }

 private:
  struct Entrance {
    explicit Entrance(asio::io_context& io) : acceptor(io), pause(io) {}

    Tcp::acceptor acceptor;  // Asio does not check the family, so it also takes a Unix socket
    asio::steady_timer pause;
  };

  void run();
  void accept(Listener listener);
  void pause_accepting(Listener listener);
  void add_connection(Tcp::socket socket, Listener listener);
  void accept_waiting(Listener listener);
  void refuse(Connection& connection, const Problem& problem);
  void respond(Connection& connection, const Response& response);
  void keep_ticking();
  void begin_stop(std::chrono::milliseconds grace);
  void refuse_waiting();
  void close_all();
  void end_if_done();

  // NOLINTBEGIN(misc-override-with-different-visibility): they are called through the interfaces
  void on_arrival(Connection& connection, Request& request) override;
  void on_request(Connection& connection, const Request& request) override;
  void on_ready(Connection& connection) override { scheduler_.on_ready(connection); }
  void on_closed(const Connection& connection) override;
  [[nodiscard]] const Limits& limits() const override { return limits_; }
  [[nodiscard]] std::string_view cluster() const override {
    return policy_.cluster ? policy_.cluster() : std::string_view();
  }
  void on_answer(Answer answer) override;
  void on_wake_streams() override;
  void on_wake(ConnectionId id) override {
    if (const auto connection = connections_.find(id)) connection->wake();
  }
  void on_watcher_gone() override;
  // NOLINTEND(misc-override-with-different-visibility)
  bool has_room_for_watcher(Connection& connection);

  Limits limits_;
  std::string address_;
  std::chrono::milliseconds tick_interval_;
  Handler handler_;
  Policy policy_;
  std::shared_ptr<io::TlsContext> tls_;
  asio::io_context io_{1};
  std::map<Listener, Entrance> entrances_;
  asio::steady_timer tick_timer_{io_};
  asio::steady_timer grace_timer_{io_};
  bool is_ticking_ = false;
  bool is_stopping_ = false;
  std::uint64_t last_id_ = 0;
  std::atomic<std::size_t> streams_ = 0;  // and late answers
  OverloadReport overloads_{policy_};
  ConnectionTable connections_{limits_, overloads_};
  RequestScheduler scheduler_{io_, std::bind_front(&Core::refuse, this)};
  UnsentAnswers unsent_reads_{limits_.unsent_bytes_max, std::size_t{64} << 10U};
  /// Apart, so that slow readers of lists cost no lease. The shards of one worker count as small.
  UnsentAnswers unsent_leases_{limits_.unsent_bytes_max, std::size_t{256} << 10U};
  std::shared_ptr<AnswerInbox> inbox_ = std::make_shared<AnswerInbox>(io_, *this);
  std::thread thread_;
};

namespace {

std::unexpected<BindError> cannot_bind(const std::string& address, const SystemError& error) {
  const bool in_use = error == asio::error::address_in_use;
  const auto kind = in_use ? BindError::Kind::in_use : BindError::Kind::cannot_bind;
  const std::string why = in_use ? "another process is listening there" : error.message();
  return std::unexpected(BindError{kind, "cannot listen on " + address + ": " + why});
}

std::expected<Tcp::endpoint, BindError> find_endpoint(asio::io_context& io,
                                                      const std::string& address) {
  using Kind = BindError::Kind;
  const auto host_port = parse_host_port(address);
  if (!host_port) {
    return std::unexpected(
        BindError{Kind::bad_address, "'" + address + "' is not an address; allowed: HOST:PORT"});
  }
  SystemError error;
  Tcp::resolver resolver(io);
  const auto found = resolver.resolve(host_port->host, std::to_string(host_port->port),
                                      Tcp::resolver::passive, error);
  if (error || found.empty()) {
    return std::unexpected(BindError{
        Kind::cannot_bind, "'" + host_port->host +
                               "' has no address: " + (error ? error.message() : "nothing found")});
  }
  return found.begin()->endpoint();
}

}  // namespace

std::optional<BindError> Server::problem_of(const std::string& address) {
  asio::io_context io;
  const auto endpoint = find_endpoint(io, address);
  return endpoint ? std::nullopt : std::optional(endpoint.error());
}

std::expected<void, BindError> Server::Core::listen(const std::string& address) {
  const auto endpoint = find_endpoint(io_, address);
  if (!endpoint) return std::unexpected(endpoint.error());
  SystemError error;
  Tcp::acceptor& acceptor = entrances_.try_emplace(Listener::tcp, io_).first->second.acceptor;
  acceptor.open(endpoint->protocol(), error);
  if (!error) acceptor.set_option(Tcp::acceptor::reuse_address(true), error);
  if (!error) acceptor.bind(*endpoint, error);
  if (!error) acceptor.listen(asio::socket_base::max_listen_connections, error);
  if (error) return cannot_bind(address, error);
  const Tcp::endpoint bound = acceptor.local_endpoint();
  address_ = to_text(HostPort{bound.address().to_string(), bound.port()});
  return {};
}

std::expected<void, BindError> Server::Core::listen_unix(const std::string& name, mode_t mode) {
  auto socket = io::listen_unix(name, mode);
  if (!socket && socket.error() == EADDRINUSE) {
    return std::unexpected(
        BindError{BindError::Kind::in_use,
                  "cannot listen on " + name +
                      ": another process is listening there, or it is not a socket"});
  }
  if (!socket) return cannot_bind(name, {socket.error(), boost::system::system_category()});
  const auto listener = name.starts_with('@') ? Listener::abstract_socket : Listener::socket_file;
  entrances_.try_emplace(listener, io_).first->second.acceptor.assign(Tcp::v4(), socket->release());
  return {};
}

void Server::Core::start(Handler handler) {
  handler_ = std::move(handler);
  inbox_->open();
  for (auto& [listener, entrance] : entrances_) {
    entrance.acceptor.non_blocking(true);
    accept(listener);
  }
  // The thread inherits the mask: a program's signal handlers run on its own threads.
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  thread_ = std::thread([this] { run(); });
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

void Server::Core::run() {
  pthread_setname_np(pthread_self(), "rollcall-http");
  inbox_->enter_thread();
  io_.run();
}

void Server::Core::accept(Listener listener) {
  entrances_.at(listener).acceptor.async_accept(
      [this, listener](const SystemError& error, Tcp::socket socket) {
        if (is_stopping_) return;
        if (error) return pause_accepting(listener);
        add_connection(std::move(socket), listener);
        accept_waiting(listener);
        accept(listener);
      });
}

/// A holder may stand behind thousands in the kernel's queue. But each newcomer must be read before
/// later ones displace it.
void Server::Core::accept_waiting(Listener listener) {
  for (std::size_t left = limits_.reserve_connections / 8; left > 0; --left) {
    SystemError error;
    Tcp::socket socket = entrances_.at(listener).acceptor.accept(error);
    if (error) return;
    add_connection(std::move(socket), listener);
  }
}

void Server::Core::pause_accepting(Listener listener) {
  asio::steady_timer& pause = entrances_.at(listener).pause;
  pause.expires_after(accept_pause);
  pause.async_wait([this, listener](const SystemError& error) {
    if (!error && !is_stopping_) accept(listener);
  });
}

void Server::Core::add_connection(Tcp::socket socket, Listener listener) {
  const auto tls = listener == Listener::tcp ? tls_ : nullptr;
  SystemError ignored;
  socket.set_option(Tcp::no_delay(true), ignored);
  // Otherwise a stream or a blocking query would outlast its client's host by many minutes.
  constexpr io::KeepAlive client_keep_alive{
      .idle_seconds = 30, .interval_seconds = 10, .count = 3, .unacknowledged_ms_max = 60'000};
  if (listener == Listener::tcp) io::set_keep_alive(socket.native_handle(), client_keep_alive);
  io::set_socket_option(socket.native_handle(), IPPROTO_TCP, TCP_NOTSENT_LOWAT,
                        kernel_unsent_bytes);
  if (limits_.send_buffer_bytes > 0) {
    socket.set_option(asio::socket_base::send_buffer_size(limits_.send_buffer_bytes), ignored);
  }
  const auto id = ConnectionId{++last_id_};
  const auto connection = std::make_shared<Connection>(id, std::move(socket), *this, listener);
  connections_.add(connection);
  keep_ticking();
  connection->start(tls);
}

/// Ticks only while somebody is connected, so that an idle server costs nothing.
void Server::Core::keep_ticking() {
  if (is_ticking_ || (connections_.is_empty() && (is_stopping_ || overloads_.is_idle()))) return;
  is_ticking_ = true;
  tick_timer_.expires_after(tick_interval_);
  tick_timer_.async_wait([this](const SystemError& error) {
    is_ticking_ = false;
    if (error) return;
    const SteadyTime now = std::chrono::steady_clock::now();
    connections_.for_each([now](Connection& connection) { connection.on_tick(now); });
    scheduler_.refuse_expired();
    overloads_.on_tick(now);
    keep_ticking();
  });
}

void Server::Core::on_arrival(Connection& connection, Request& request) {
  if (policy_.on_arrival) policy_.on_arrival(request);
  connection.demand = {policy_.classify ? policy_.classify(request) : Work::other,
                       request.body.size()};
  if (connections_.find_place(connection) || is_urgent(connection.demand.work)) {
    scheduler_.on_request(connection);
  } else {
    refuse(connection, too_many_connections(limits_));
  }
  // A parsed body can be twenty times as large as its text, so a large one waits as text.
  constexpr std::size_t parsed_bytes_max = 2048;
  if (request.body.size() > parsed_bytes_max) request.parsed_body.reset();
}

void Server::Core::refuse(Connection& connection, const Problem& problem) {
  Response response = error_response(problem);
  response.headers.emplace_back("Retry-After", "1");
  respond(connection, response);
}

void Server::Core::respond(Connection& connection, const Response& response) {
  overloads_.on_answer(response);
  connections_.on_answer(connection, response.status);
  connection.deliver(response);
}

void Server::Core::on_request(Connection& connection, const Request& request) {
  const Responder responder(make_ticket(inbox_, connection.id(), connection.demand));
  // Whatever a handler throws is our own mistake; it may cost this answer, not the process.
  try {
    handler_(request, responder);
  } catch (const std::exception&) {
    return;  // the ticket, unless already answered, says so to the client
  }
}

void Server::Core::on_closed(const Connection& connection) {
  if (connection.was_stream()) on_watcher_gone();
  connections_.remove(connection.id());
  end_if_done();
}

void Server::Core::on_answer(Answer answer) {
  scheduler_.on_answered(answer.demand);
  const std::shared_ptr<Connection> connection = connections_.find(answer.connection);
  if (!connection) return;
  if (const auto* const response = std::get_if<Response>(&answer.what)) {
    if (connection->only_reads() && !unsent_reads_.admit(response->body)) {
      return refuse(*connection, too_much_unsent(limits_));
    }
    if (concerns_leases(answer.demand.work) && !unsent_leases_.admit(response->body)) {
      return refuse(*connection, answer_withheld(limits_));
    }
    return respond(*connection, *response);
  }
  if (!has_room_for_watcher(*connection)) return;
  if (auto* const waiting = std::get_if<WaitingAnswer>(&answer.what)) {
    return connection->deliver(std::move(*waiting));
  }
  auto& source = std::get<std::unique_ptr<StreamSource>>(answer.what);
  source->wake_with([inbox = inbox_, id = answer.connection] { inbox->wake(id); });
  connection->deliver(std::move(source));
  if (!connection->was_stream()) on_watcher_gone();
}

/// Counts it if so; else its client is told.
bool Server::Core::has_room_for_watcher(Connection& connection) {
  if (streams_ >= limits_.streams_max) {
    refuse(connection, {.status = 503,
                        .code = "too-many-streams",
                        .message = "all " + std::to_string(limits_.streams_max) +
                                   " event streams are in use; try again later"});
    return false;
  }
  if (++streams_ == 1) inbox_->set_has_streams(true);
  return true;
}

void Server::Core::on_watcher_gone() {
  if (--streams_ == 0) inbox_->set_has_streams(false);
}

void Server::Core::on_wake_streams() {
  connections_.for_each([](Connection& connection) { connection.wake(); });
}

void Server::Core::stop(std::chrono::milliseconds grace) {
  if (!thread_.joinable()) return;
  asio::post(io_, [this, grace] { begin_stop(grace); });
  thread_.join();
  inbox_->close();
}

void Server::Core::begin_stop(std::chrono::milliseconds grace) {
  is_stopping_ = true;
  SystemError ignored;
  for (auto& [listener, entrance] : entrances_) {
    entrance.acceptor.close(ignored);
    entrance.pause.cancel();
  }
  grace_timer_.expires_after(grace);
  grace_timer_.async_wait([this, grace](const SystemError& error) {
    if (error) return;
    grace > 0ms ? refuse_waiting() : close_all();
  });
  connections_.for_each([](Connection& connection) { connection.finish(); });
  end_if_done();
}

/// Whoever still waits for an answer hears why there is none.
void Server::Core::refuse_waiting() {
  const Response stopping =
      error_response({.status = 503,
                      .code = "stopping",
                      .message = "the agent is stopping; this request may or may not have taken "
                                 "effect, so check at another member"});
  connections_.for_each([&stopping](Connection& connection) { connection.deliver(stopping); });
  grace_timer_.expires_after(last_words);
  grace_timer_.async_wait([this](const SystemError& error) {
    if (!error) close_all();
  });
}

void Server::Core::disconnect_clients() {
  asio::post(io_, [this] {
    connections_.for_each([](Connection& connection) { connection.disconnect(); });
  });
}

void Server::Core::close_all() {
  connections_.for_each([](Connection& connection) { connection.close(); });
}

/// With the last connection gone nothing may be left to wait for, and the thread ends.
void Server::Core::end_if_done() {
  if (!is_stopping_ || !connections_.is_empty()) return;
  grace_timer_.cancel();
  tick_timer_.cancel();
}

std::expected<std::unique_ptr<Server>, BindError> Server::bind(const std::string& address,
                                                               const Limits& limits) {
  auto core = std::make_unique<Core>(limits);
  if (auto bound = core->listen(address); !bound) return std::unexpected(std::move(bound).error());
  return core;
}

}  // namespace rollcall::http

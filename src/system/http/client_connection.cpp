// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/http/client_connection.hpp"

#include <optional>
#include <utility>

#include <boost/asio/post.hpp>
#include <boost/beast/http/error.hpp>
#include <sys/eventfd.h>

#include "base/cluster_header.hpp"
#include "system/http/event_stream.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/process_limits.hpp"
#include "system/io/tls/byte_stream.hpp"

namespace rollcall::http {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
using ErrorCode = boost::system::error_code;

std::optional<ClientError> tls_error_of(ErrorCode code) {
  using io::TlsFault;
  switch (io::tls_fault_of(code)) {
    case TlsFault::none:
      return std::nullopt;
    case TlsFault::speaks_plain:
      return ClientError{.code = ClientErrorCode::not_tls, .message = "it does not use TLS"};
    case TlsFault::refuses_certificate:
      return ClientError{
          .code = ClientErrorCode::unknown_here,
          .message = "it requires a client certificate, and accepted none: " + code.message()};
    case TlsFault::cut:
      return ClientError{.code = ClientErrorCode::broken,
                         .message = "connection closed before the answer"};
    case TlsFault::other:
      break;
  }
  return ClientError{.code = ClientErrorCode::broken, .message = "TLS: " + code.message()};
}

/// Whether the server closed the connection in an orderly way.
bool is_plain_end(ErrorCode code) {
  return code == beast::http::error::end_of_stream || code == beast::http::error::partial_message ||
         code == asio::error::eof;
}

bool is_lookup_error(ErrorCode code) {
  return code == asio::error::host_not_found || code == asio::error::host_not_found_try_again ||
         code == asio::error::no_data || code == asio::error::no_recovery;
}

ClientError exhausted(std::string limit) {
  return {.code = ClientErrorCode::exhausted, .message = std::move(limit)};
}

ClientError error_of(const io::HttpError& failure, const ServerAddress& server) {
  const ErrorCode code = failure.code;
  if (failure.phase < io::HttpError::Phase::requesting &&
      code.category() == boost::system::system_category()) {
    if (auto limit = io::limit_text(code.value())) return exhausted(*std::move(limit));
  }
  if (is_lookup_error(code)) {
    // The C library also says this if it cannot open /etc/hosts or a socket.
    if (auto shortage = io::descriptor_shortage()) return exhausted(shortage->message);
    return {.code = ClientErrorCode::no_such_host,
            .message = "no address is known for host \"" + server.host + "\""};
  }
  if (!failure.certificate_error.empty()) {
    return {.code = ClientErrorCode::untrusted,
            .message = "its certificate is refused: " + failure.certificate_error};
  }
  if (auto error = tls_error_of(code)) return *std::move(error);
  if (code == asio::error::timed_out) {
    return {.code = ClientErrorCode::timeout, .message = "no answer in time"};
  }
  if (code == asio::error::connection_refused || code == asio::error::host_unreachable ||
      code == asio::error::network_unreachable || code == asio::error::access_denied) {
    return {.code = ClientErrorCode::refused, .message = code.message()};
  }
  if (is_plain_end(code) || code == asio::error::connection_reset ||
      code == asio::error::broken_pipe) {
    return {.code = ClientErrorCode::broken, .message = "connection closed before the answer"};
  }
  if (code.category() == beast::http::make_error_code(beast::http::error::bad_value).category()) {
    return {.code = ClientErrorCode::not_http, .message = "no HTTP answer: " + code.message()};
  }
  return {.code = ClientErrorCode::broken, .message = code.message()};
}

ClientError unusable(const io::TlsFiles& files, const io::TlsProblem& problem) {
  if (auto limit = io::limit_text(problem.os_error)) return exhausted(*std::move(limit));
  using About = io::TlsProblem::About;
  std::string what = "TLS is not available here: ";
  if (problem.about == About::authorities) {
    what = files.authorities + " contains no CA certificate: ";
  }
  if (problem.about == About::certificate) what = files.certificate + " contains no certificate: ";
  if (problem.about == About::key) what = files.key + " does not contain the certificate's key: ";
  return {.code = ClientErrorCode::untrusted, .message = what + problem.what};
}

/// Null for plain HTTP.
std::expected<std::shared_ptr<io::TlsContext>, ClientError> tls_context_for(
    const ServerAddress& server) {
  if (!server.tls) return nullptr;
  // Reading the system's authorities takes many milliseconds, so a burst of connections does it
  // once.
  constexpr Duration reuse_max = std::chrono::seconds(2);
  const Instant now = io::current_instant();
  ServerCache none;
  ServerCache& cache = server.cache ? *server.cache : none;
  if (cache.tls && (now - cache.tls_read_at < reuse_max || io::descriptor_shortage())) {
    return cache.tls;
  }
  auto context = io::make_client_context(*server.tls);
  if (!context) return std::unexpected(unusable(*server.tls, context.error()));
  cache.tls_read_at = now;
  return cache.tls = *std::move(context);
}

io::HttpRequest to_http(const ClientRequest& request, ClientConnection::Use use,
                        io::HttpLimits limits) {
  return {.method = request.method,
          .target = request.target,
          .headers = {{"Connection", use == ClientConnection::Use::once ? "close" : ""},
                      {"Authorization", request.token.empty() ? "" : "Bearer " + request.token},
                      {"If-Match", request.if_match},
                      {std::string(cluster_header), request.cluster}},
          .body = request.body,
          .response_limits = limits,
          .descriptors = request.descriptors};
}

using Objection = decltype(ClientRequest::objection);

std::expected<ClientResponse, ClientError> accepted(io::HttpResponse response,
                                                    const Objection& objection) {
  ClientResponse answer{response.status, std::move(response.content_type), std::move(response.body),
                        std::move(response.cluster)};
  if (auto error = objection ? objection(answer) : std::nullopt) {
    return std::unexpected(*std::move(error));
  }
  return answer;
}

/// Turns the body of an event stream into callbacks, and leaves any other body alone.
struct EventStreamReader {
  /// A callback may close the connection.
  void on_progress(io::HttpConnection& connection, io::HttpResponse& response) {
    if (response.status != 200 || !response.content_type.starts_with("text/event-stream")) return;
    if (!std::exchange(has_opened, true)) {
      if (auto head = accepted(response, objection); !head) {
        connection.close();
        return on_end(std::unexpected(std::move(head).error()));
      }
      if (callbacks.opened) callbacks.opened();
    }
    events.feed(response.body);
    response.body.clear();
    while (connection.is_open()) {
      const std::optional<StreamEvent> event = events.next();
      if (!event) return connection.set_timeout(silence_max());
      if (callbacks.event(*event) == Flow::go_on) continue;
      connection.close();
      on_end(StreamEnd::stopped);
    }
  }

  /// A server that stops ends the body or closes the connection. The caller resumes in either case.
  void on_result(std::expected<io::HttpResponse, io::HttpError> response) const {
    if (has_opened && (response || is_plain_end(response.error().code))) {
      return on_end(StreamEnd::closed);
    }
    if (!response) return on_end(std::unexpected(error_of(response.error(), server)));
    auto answer = accepted(*std::move(response), objection);
    if (!answer) return on_end(std::unexpected(std::move(answer).error()));
    on_end(std::unexpected(
        ClientError{.code = ClientErrorCode::bad_status,
                    .message = "no event stream, HTTP status " + std::to_string(answer->status),
                    .status = answer->status,
                    .body = std::move(answer->body)}));
  }

  [[nodiscard]] Duration silence_max() const {
    const bool is_quick = timeouts.quick_silence.count() > 0 && events.has_quick_heartbeats();
    return is_quick ? timeouts.quick_silence : timeouts.silence;
  }

  ServerAddress server;
  FollowTimeouts timeouts;
  StreamCallbacks callbacks;
  ClientConnection::OnEnd on_end;
  Objection objection;
  EventParser events{client_response_bytes_max};  // one event can be a whole group
  bool has_opened = false;
};

}  // namespace

ClientConnection::ClientConnection(boost::asio::io_context& io, Use use) : io_(io), use_(use) {
  close();
}

ClientConnection::~ClientConnection() {
  if (connection_) connection_->close();
}

void ClientConnection::close() {
  if (connection_) std::exchange(connection_, nullptr)->close();
  idle_since_ = never;
  if (use_ == Use::reserved && !spare_.is_open()) spare_.reset(::eventfd(0, EFD_CLOEXEC));
}

bool ClientConnection::is_open_to(const ServerAddress& server) const {
  // Half of what an agent allows: a request must not meet the close of an idle connection.
  constexpr Duration idle_max = std::chrono::seconds(30);
  const Instant now = io::current_instant();
  if (idle_since_ == never || now - idle_since_ >= idle_max || server != server_) return false;
  const io::ListedServer& listed = server.listed;
  return connection_->is_reusable() &&
         (!listed.list || listed.list->may_reuse(listed.index, connection_->peer_address(), now));
}

void ClientConnection::fetch(const ServerAddress& server, const ClientRequest& request,
                             Duration timeout, OnResponse on_response) {
  const auto on_result = [this, on_response, objection = request.objection](Result response) {
    if (!response) return on_response(std::unexpected(error_of(response.error(), server_)));
    on_response(accepted(*std::move(response), objection));
  };
  start(server, {.request = to_http(request, use_, {.body_bytes_max = client_response_bytes_max}),
                 .deadline = io::current_instant() + timeout,
                 .on_result = on_result,
                 .on_unsent = [done = std::move(on_response)](ClientError error) {
                   done(std::unexpected(std::move(error)));
                 }});
}

void ClientConnection::follow(const ServerAddress& server, const ClientRequest& request,
                              const FollowTimeouts& timeouts, StreamCallbacks callbacks,
                              OnEnd on_end) {
  const auto reader = std::make_shared<EventStreamReader>(EventStreamReader{
      server, timeouts, std::move(callbacks), std::move(on_end), request.objection});
  io::HttpRequest sent = to_http(request, Use::once, {});
  if (timeouts.quick_silence.count() > 0) {
    sent.headers.emplace_back(QuickHeartbeats::header, QuickHeartbeats::value);
  }
  start(server,
        {.request = std::move(sent),
         .deadline = io::current_instant() + timeouts.open,
         .on_progress = [this, reader](auto& so_far) { reader->on_progress(*connection_, so_far); },
         .on_result = [reader](Result result) { reader->on_result(std::move(result)); },
         .on_unsent =
             [reader](ClientError error) { reader->on_end(std::unexpected(std::move(error))); }});
}

void ClientConnection::start(const ServerAddress& server, Exchange exchange) {
  is_open_to(server) ? send(exchange) : connect(server, std::move(exchange));
}

void ClientConnection::connect(const ServerAddress& server, Exchange exchange) {
  close();
  server_ = server;
  const auto tls = tls_context_for(server);
  connection_ = io::make_http_connection(io_, tls.value_or(nullptr));
  const auto fail = [this, on_unsent = exchange.on_unsent](ClientError error) {
    close();
    error.is_unsent = true;
    on_unsent(std::move(error));
  };
  if (!tls) {
    return asio::post(io_, [fail, error = tls.error(), unused = std::weak_ptr(connection_)] {
      if (!unused.expired()) fail(error);
    });
  }
  const Duration timeout = exchange.deadline - io::current_instant();
  auto on_open = [this, fail, waiting = std::move(exchange)](const auto& opened) {
    if (!opened) return fail(error_of(opened.error(), server_));
    is_local_ = connection_->is_local();
    send(waiting);
  };
  spare_.reset();
  if (!server.socket.empty()) return connection_->open_unix(server.socket, std::move(on_open));
  connection_->set_listed(server.listed);
  connection_->open({server.host, server.port}, timeout, std::move(on_open));
}

void ClientConnection::send(const Exchange& exchange) {
  idle_since_ = never;
  connection_->stream(exchange.request, exchange.deadline - io::current_instant(),
                      exchange.on_progress, [this, done = exchange.on_result](Result result) {
                        idle_since_ = io::current_instant();
                        if (!connection_->is_open()) close();
                        done(std::move(result));
                      });
}

}  // namespace rollcall::http

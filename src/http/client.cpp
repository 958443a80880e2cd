// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "http/client.hpp"

#include <memory>
#include <optional>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/beast/http/error.hpp>

#include "base/address.hpp"
#include "io/http/connection.hpp"
#include "io/system/exceptions.hpp"
#include "io/system/process_limits.hpp"
#include "io/tls/byte_stream.hpp"

namespace rollcall::http {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
using Clock = std::chrono::steady_clock;
using ErrorCode = boost::system::error_code;

std::optional<ClientError> tls_error_of(ErrorCode code) {
  using runtime::TlsFault;
  switch (runtime::tls_fault_of(code)) {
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

ClientError error_of(const runtime::HttpError& failure, const ServerAddress& server) {
  const ErrorCode code = failure.code;
  if (failure.phase < runtime::HttpError::Phase::requesting &&
      code.category() == boost::system::system_category()) {
    if (auto limit = runtime::limit_text(code.value())) return exhausted(*std::move(limit));
  }
  if (is_lookup_error(code)) {
    // The C library also says this if it cannot open /etc/hosts or a socket.
    if (auto shortage = runtime::descriptor_shortage()) return exhausted(shortage->message);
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

ClientError unusable(const runtime::TlsFiles& files, const runtime::TlsProblem& problem) {
  if (auto limit = runtime::limit_text(problem.os_error)) return exhausted(*std::move(limit));
  using About = runtime::TlsProblem::About;
  std::string what = "TLS is not available here: ";
  if (problem.about == About::authorities) {
    what = files.authorities + " contains no CA certificate: ";
  }
  if (problem.about == About::certificate) what = files.certificate + " contains no certificate: ";
  if (problem.about == About::key) what = files.key + " does not contain the certificate's key: ";
  return {.code = ClientErrorCode::untrusted, .message = what + problem.what};
}

/// Null for plain HTTP.
std::expected<std::shared_ptr<runtime::TlsContext>, ClientError> tls_context_for(
    const ServerAddress& server) {
  if (!server.tls) return nullptr;
  auto context = runtime::make_client_context(*server.tls);
  if (!context) return std::unexpected(unusable(*server.tls, context.error()));
  return *std::move(context);
}

runtime::HttpRequest to_http(const ClientRequest& request, runtime::HttpLimits limits) {
  return {.method = request.method,
          .target = request.target,
          .headers = {{"Connection", "close"},
                      {"Authorization", request.token.empty() ? "" : "Bearer " + request.token},
                      {"If-Match", request.if_match}},
          .body = request.body,
          .response_limits = limits};
}

/// One request on a connection of its own, driven by the calling thread.
class BlockingRequest {
 public:
  using Result = std::expected<runtime::HttpResponse, runtime::HttpError>;

  BlockingRequest(std::shared_ptr<runtime::TlsContext> tls, const std::stop_token& stop)
      : connection_(runtime::make_http_connection(io_, std::move(tls))),
        on_stop_(stop, [this] { io_.stop(); }) {}

  /// Fails with operation_aborted if it is stopped, or if `on_progress` closes the connection.
  Result run(const ServerAddress& server, const runtime::HttpRequest& request, Duration timeout,
             const runtime::HttpConnection::OnProgress& on_progress = {}) {
    const Clock::time_point deadline = Clock::now() + timeout;
    Result result = std::unexpected(runtime::HttpError{.code = asio::error::operation_aborted});
    const auto on_response = [&result](Result response) { result = std::move(response); };
    connection_->open({server.host, server.port}, timeout, [&](const auto& opened) {
      if (!opened) return on_response(std::unexpected(opened.error()));
      connection_->stream(request, deadline - Clock::now(), on_progress, on_response);
    });
    io_.run();
    connection_->close();
    return result;
  }

  [[nodiscard]] runtime::HttpConnection& connection() { return *connection_; }

 private:
  asio::io_context io_{1};
  std::shared_ptr<runtime::HttpConnection> connection_;
  /// The last member: it uses the others.
  std::stop_callback<std::function<void()>> on_stop_;
};

std::expected<std::unique_ptr<BlockingRequest>, ClientError> prepare_request(
    const ServerAddress& server, const std::stop_token& stop) {
  const auto tls = tls_context_for(server);
  if (!tls) return std::unexpected(tls.error());
  try {
    return std::make_unique<BlockingRequest>(*tls, stop);
  } catch (const boost::system::system_error&) {  // an io_context needs descriptors
    return std::unexpected(exhausted(runtime::exception_error().message));
  }
}

/// Turns the body of an event stream into callbacks, and leaves any other body alone.
class EventStreamReader {
 public:
  EventStreamReader(runtime::HttpConnection& connection, Duration silence,
                    const StreamCallbacks& callbacks)
      : connection_(connection),
        silence_(silence),
        callbacks_(callbacks) {}

  void on_progress(runtime::HttpResponse& response) {
    if (response.status != 200 || !response.content_type.starts_with("text/event-stream")) return;
    if (!std::exchange(has_opened_, true) && callbacks_.opened) callbacks_.opened();
    events_.feed(response.body);
    response.body.clear();
    while (const std::optional<StreamEvent> event = events_.next()) {
      is_stopped_ = callbacks_.event(*event) == Flow::stop;
      if (is_stopped_) return connection_.close();
    }
    connection_.set_timeout(silence_);
  }

  [[nodiscard]] bool has_opened() const { return has_opened_; }
  [[nodiscard]] bool is_stopped() const { return is_stopped_; }

 private:
  runtime::HttpConnection& connection_;
  Duration silence_;
  const StreamCallbacks& callbacks_;
  EventParser events_{client_response_bytes_max};  // one event can be a whole group
  bool has_opened_ = false;
  bool is_stopped_ = false;
};

}  // namespace

std::expected<ServerAddress, ClientError> parse_server(std::string_view text) {
  constexpr std::string_view plain = "http://";
  constexpr std::string_view secure = "https://";
  std::string_view rest = text;
  const bool has_tls = rest.starts_with(secure);
  if (has_tls || rest.starts_with(plain)) {
    rest.remove_prefix(has_tls ? secure.size() : plain.size());
  }
  if (rest.ends_with('/')) rest.remove_suffix(1);
  const std::optional<HostPort> server = parse_host_port(rest, client_port_default);
  if (!server || server->port == 0) {
    return std::unexpected(
        ClientError{.code = ClientErrorCode::bad_address,
                    .message = "\"" + std::string(text) + "\" is not HOST:PORT"});
  }
  ServerAddress address{.host = server->host, .port = server->port};
  if (has_tls) address.tls.emplace();
  return address;
}

std::expected<ClientResponse, ClientError> fetch(const ServerAddress& server,
                                                 const ClientRequest& request,
                                                 std::chrono::milliseconds timeout) {
  const auto prepared = prepare_request(server, request.stop);
  if (!prepared) return std::unexpected(prepared.error());
  auto response = (*prepared)->run(
      server, to_http(request, {.body_bytes_max = client_response_bytes_max}), timeout);
  if (!response) return std::unexpected(error_of(response.error(), server));
  return ClientResponse{.status = response->status,
                        .content_type = std::move(response->content_type),
                        .body = std::move(response->body)};
}

std::expected<StreamEnd, ClientError> follow(const ServerAddress& server,
                                             const ClientRequest& request,
                                             const FollowTimeouts& timeouts,
                                             const StreamCallbacks& callbacks) {
  const auto prepared = prepare_request(server, request.stop);
  if (!prepared) return std::unexpected(prepared.error());
  BlockingRequest& blocking = **prepared;
  EventStreamReader reader(blocking.connection(), timeouts.silence, callbacks);
  auto response =
      blocking.run(server, to_http(request, {}), timeouts.open,
                   [&reader](runtime::HttpResponse& so_far) { reader.on_progress(so_far); });
  if (reader.is_stopped()) return StreamEnd::stopped;
  // A server that stops ends the body or closes the connection. The caller resumes in either case.
  if (reader.has_opened() && (response || is_plain_end(response.error().code))) {
    return StreamEnd::closed;
  }
  if (!response) return std::unexpected(error_of(response.error(), server));
  return std::unexpected(
      ClientError{.code = ClientErrorCode::bad_status,
                  .message = "no event stream, HTTP status " + std::to_string(response->status),
                  .status = response->status,
                  .body = std::move(response->body)});
}

std::string percent_encoded(std::string_view text) {
  constexpr std::string_view plain =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";
  constexpr std::string_view digits = "0123456789ABCDEF";
  std::string encoded;
  for (const char symbol : text) {
    if (plain.find(symbol) != std::string_view::npos) {
      encoded += symbol;
      continue;
    }
    const auto byte = static_cast<unsigned char>(symbol);
    encoded += '%';
    encoded += digits[byte >> 4U];
    encoded += digits[byte & 0xFU];
  }
  return encoded;
}

}  // namespace rollcall::http

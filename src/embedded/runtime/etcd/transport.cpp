// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/etcd/transport.hpp"

#include <utility>

#include <boost/beast/http/error.hpp>

#include "system/io/tls/byte_stream.hpp"

namespace rollcall::runtime::etcd {
namespace {

bool is_end_of_stream(io::SocketError code) {
  return code == boost::beast::http::error::end_of_stream ||
         code == boost::beast::http::error::partial_message || code == boost::asio::error::eof ||
         io::tls_fault_of(code) == io::TlsFault::cut;
}

/// Owned by the callbacks of its connection.
class LineReader {
 public:
  LineReader(io::HttpConnection& connection, std::function<void(std::string_view)> on_line,
             std::function<void(std::string)> on_end)
      : connection_(connection),
        on_line_(std::move(on_line)),
        on_end_(std::move(on_end)) {}

  /// Leaves an incomplete line in the body, and so the whole body of a refusal.
  void on_progress(io::HttpResponse& response) {
    std::string_view rest = response.body;
    while (response.status == stream_status && rest.contains('\n')) {
      connection_.clear_timeout();
      const std::string_view line = rest.substr(0, rest.find('\n'));
      rest.remove_prefix(line.size() + 1);
      on_line_(line);
      if (!connection_.is_open()) return;
    }
    response.body.erase(0, response.body.size() - rest.size());
    if (response.body.size() > line_bytes_max) end("a line that is too long");
  }

  void on_response(const std::expected<io::HttpResponse, io::HttpError>& response) {
    if (!response) return end(error_text(response.error()));
    end(response->status == stream_status ? "it closed the stream" : response->body);
  }

 private:
  static constexpr unsigned stream_status = 200;

  void end(std::string why) {
    connection_.close();
    on_end_(std::move(why));
  }

  io::HttpConnection& connection_;
  std::function<void(std::string_view)> on_line_;
  std::function<void(std::string)> on_end_;
};

}  // namespace

io::HttpRequest gateway_request(std::string path, std::string body, std::string token) {
  return {.method = body.empty() ? "GET" : "POST",
          .target = std::move(path),
          .headers = {{"Authorization", std::move(token)}},
          .body = std::move(body),
          .response_limits = {.body_bytes_max = answer_bytes_max}};
}

void read_lines(io::HttpConnection& connection, io::HttpRequest request, Duration timeout,
                std::function<void(std::string_view)> on_line,
                std::function<void(std::string)> on_end) {
  request.response_limits.body_bytes_max.reset();  // lines are bounded one by one
  const auto reader =
      std::make_shared<LineReader>(connection, std::move(on_line), std::move(on_end));
  connection.stream(
      request, timeout, [reader](io::HttpResponse& response) { reader->on_progress(response); },
      [reader](const auto& response) { reader->on_response(response); });
}

std::string error_text(const io::HttpError& error) {
  const io::SocketError code = error.code;
  const bool is_timeout = code == boost::asio::error::timed_out;
  if (error.phase == io::HttpError::Phase::resolving) {
    return is_timeout ? "its name was not resolved in time" : "no address is known for this name";
  }
  if (is_timeout) return "no answer in time";
  if (is_end_of_stream(code)) return "connection closed";
  if (code == boost::beast::http::error::body_limit) return "an answer that is too long";
  std::string text = code.message();
  if (io::tls_fault_of(code) != io::TlsFault::none) return "TLS: " + text;
  if (text[0] >= 'A' && text[0] <= 'Z') text[0] = static_cast<char>(text[0] - 'A' + 'a');
  return text;
}

bool was_closed_unanswered(const io::HttpError& error) {
  namespace errors = boost::asio::error;
  const io::SocketError code = error.code;
  return error.phase == io::HttpError::Phase::requesting &&
         (is_end_of_stream(code) || code == errors::connection_reset ||
          code == errors::broken_pipe || code == errors::bad_descriptor ||
          code == errors::not_connected);
}

}  // namespace rollcall::runtime::etcd

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/system/error_code.hpp>

/// The client's side of HTTP/1.1, without I/O: requests to bytes, and bytes to responses.
namespace rollcall::io {

struct HttpLimits {
  std::uint32_t head_bytes_max = std::uint32_t{8} << 10U;
  /// Absent for a stream, whose reader must take the body away as it comes.
  std::optional<std::uint64_t> body_bytes_max = {};
};

struct HttpRequest {
  std::string method = "GET";
  /// Path and query, already escaped.
  std::string target = "/";
  /// Those with an empty value are not sent.
  std::vector<std::pair<std::string, std::string>> headers = {};
  /// Sent as application/json unless empty.
  std::string body = {};
  HttpLimits response_limits = {};
  /// Sent along over a Unix socket. The request must be short then.
  std::vector<int> descriptors = {};
};

struct HttpResponse {
  unsigned status = 0;
  std::string content_type = {};
  std::string body = {};
  std::string cluster = {};  // the value of cluster_header
};

/// `host` is the value of the Host header.
std::string encode_request(const HttpRequest& request, std::string_view host);

/// Parses one response, however the network has split it. Interim responses before it, such as 103
/// Early Hints, are skipped.
///
/// Errors: those of boost::beast::http::error. The parser is unusable afterwards.
/// Source: RFC 9110, section 15.2.
class HttpResponseParser {
 public:
  explicit HttpResponseParser(HttpLimits limits);
  ~HttpResponseParser();
  HttpResponseParser(const HttpResponseParser&) = delete;
  HttpResponseParser& operator=(const HttpResponseParser&) = delete;

  [[nodiscard]] boost::system::error_code feed(std::string_view bytes);
  /// The server has closed the connection. That completes a body without a length.
  [[nodiscard]] boost::system::error_code feed_end();

  [[nodiscard]] bool has_head() const { return has_head_; }
  [[nodiscard]] bool is_complete() const;
  /// Whether the server accepts another request on this connection. Needs has_head().
  [[nodiscard]] bool keeps_alive() const;
  /// What has been parsed so far. The caller may take the body away.
  [[nodiscard]] HttpResponse& response() { return response_; }

 private:
  struct Beast;

  void restart();
  void on_head();

  HttpLimits limits_;
  std::unique_ptr<Beast> beast_;
  std::string unparsed_;
  bool has_head_ = false;
  HttpResponse response_;
};

}  // namespace rollcall::io

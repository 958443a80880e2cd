// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/http/refusals.hpp"

#include <cstddef>
#include <utility>

#include <boost/beast/http/error.hpp>

namespace rollcall::http {
namespace {

std::string name_of(Work work) {
  switch (work) {
    case Work::renewal:
      return "renewals";
    case Work::release:
      return "releases";
    case Work::write:
      return "writes";
    case Work::health_report:
      return "health reports";
    case Work::shard_map:
    case Work::confirmed_shard_map:
      return "reads of shard maps";
    case Work::listing:
    case Work::confirmed_listing:
      return "lists of groups or views";
    case Work::probe:
    case Work::witness:
    case Work::other:
      break;
  }
  return "requests";
}

std::string bytes_text(std::size_t bytes) {
  return std::to_string(bytes) + " bytes";
}

}  // namespace

Problem malformed(std::string message) {
  return {.status = 400, .code = "malformed-request", .message = std::move(message)};
}

Problem unreadable(const boost::system::error_code& error, const Limits& limits) {
  using Error = boost::beast::http::error;
  if (error == Error::body_limit) {
    return {.status = 413,
            .code = "body-too-large",
            .message = "the body is too large; allowed: " + bytes_text(limits.body_bytes_max)};
  }
  if (error == Error::header_limit || error == Error::buffer_overflow) {
    return {.status = 431,
            .code = "header-too-large",
            .message = "the header is too large; allowed: " + bytes_text(limits.header_bytes_max)};
  }
  if (error == Error::bad_version) {
    return {.status = 505,
            .code = "unsupported-http-version",
            .message = "this server supports HTTP/1.0 and HTTP/1.1"};
  }
  return malformed("this is not an HTTP request: " + error.message());
}

Problem not_tls() {
  return {.status = 400,
          .code = "tls-needed",
          .message = "this port uses TLS: put https:// before its address"};
}

Problem too_slow(const Limits& limits) {
  return {.status = 408,
          .code = "request-timeout",
          .message = "the request did not arrive completely within " +
                     std::to_string(limits.request_read_max.count()) + " ms"};
}

Problem too_many_connections(const Limits& limits) {
  return {.status = 503,
          .code = "too-many-connections",
          .message = "all " + std::to_string(limits.connections_max) +
                     " connections are in use; try again later"};
}

Problem too_many_waiting(Work work) {
  return {.status = 503,
          .code = "overloaded",
          .message = "more " + name_of(work) + " wait than this agent can serve; try again later"};
}

Problem too_much_unsent(const Limits& limits) {
  return {.status = 503,
          .code = "overloaded",
          .message = "large answers wait for slow readers; allowed: " +
                     bytes_text(limits.unsent_bytes_max) + "; try again later"};
}

Problem answer_withheld(const Limits& limits) {
  return {.status = 504,
          .code = "timeout",
          .message = "this request was served, but its answer is not sent, because " +
                     too_much_unsent(limits).message};
}

}  // namespace rollcall::http

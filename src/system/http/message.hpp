// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/letters.hpp"
#include "system/io/process/unique_fd.hpp"

namespace rollcall::http {

using Pairs = std::vector<std::pair<std::string, std::string>>;

/// Where a client has connected.
enum class Listener : std::uint8_t {
  tcp,
  socket_file,
  abstract_socket  // open to all local users, so it serves only routes that say so
};

/// Whether a client still waits for its answer.
enum class Presence : std::uint8_t {
  waiting,
  half_closed,  // it has just closed its own direction, and may still read, as `nc -N` does
  gone
};

/// One request, read whole and checked for form.
struct Request {
  std::string method;  // "GET"
  /// As sent, still percent-encoded and without the query: begins with '/'.
  std::string raw_path;
  /// Decoded, in the order sent; a name may appear more than once.
  Pairs query;
  Pairs headers;
  std::string body;
  Listener listener = Listener::tcp;
  /// At the time when the request is handled. Only checked for POST and PUT.
  Presence presence = Presence::waiting;
  /// Those that came with it over a Unix socket; null if none did.
  std::shared_ptr<std::vector<io::UniqueFd>> descriptors = {};
  /// Its connection, if that is a Unix socket. It may be closed once the handler has returned.
  int unix_socket = -1;
  /// The client, for the log: "10.0.0.7:51234", or "pid 4711, uid 1000" on a Unix socket.
  std::string peer = {};
  /// What Policy::classify has made of the body, so that the handler need not parse it again.
  std::shared_ptr<const void> parsed_body = {};

  /// The value of the first header of that name, whatever its case.
  [[nodiscard]] std::optional<std::string_view> header(std::string_view name) const;
  /// The first value of that query parameter.
  [[nodiscard]] std::optional<std::string_view> parameter(std::string_view name) const;
  [[nodiscard]] bool changes_something() const { return method != "GET" && method != "HEAD"; }
};

inline constexpr std::string_view json_type = "application/json";

/// An answer. The body is shared, so that one that many ask for is kept once.
struct Response {
  unsigned status = 200;
  std::string_view content_type = json_type;  // a constant
  std::shared_ptr<const std::string> body;
  Pairs headers;
};

Response json_response(unsigned status, std::string body);

/// What an error answer says. The code is kebab-case and stable; the field names the parameter,
/// header or JSON field at fault, and is left out when empty.
struct Problem {
  unsigned status = 400;
  std::string_view code;
  std::string message;
  std::string field = {};
};

/// {"error":{"code":…,"message":…,"field":…}}
Response error_response(const Problem& problem);
/// The code of an error_response(), which points into its body. Empty for any other response.
std::string_view error_code_of(const Response& response);

/// "Not Found" for 404.
std::string_view reason_phrase(unsigned status);

using rollcall::equals_ignoring_case;

}  // namespace rollcall::http

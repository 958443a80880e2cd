// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "system/http/client_events.hpp"
#include "system/io/http/server_list.hpp"
#include "system/io/tls/tls_context.hpp"

namespace rollcall::http {

/// The port of an agent's HTTP API where none is written.
inline constexpr std::uint16_t client_port_default = 7480;
/// The longest answer that is read: the member list of 200,000 members with tags fits.
inline constexpr std::size_t client_response_bytes_max = std::size_t{256} << 20U;

/// Why there is no answer. In every case nothing is known about what the other side did, except
/// with bad_address, exhausted, no_such_host, refused, not_tls and untrusted, where nothing was
/// sent.
enum class ClientErrorCode : std::uint8_t {
  bad_address,   // not HOST:PORT
  exhausted,     // this process has no descriptor or thread for the request
  no_such_host,  // the name has no address
  refused,       // nothing listens there, or the network has no way to it
  timeout,       // not done within the time allowed
  broken,        // the connection ended before the answer did
  not_tls,       // what answers speaks plain HTTP
  untrusted,     // the server's certificate is refused, or a file of ours that TLS needs
  unknown_here,  // the server refuses our certificate, or asks for one and was shown none
  not_http,      // what came back is not HTTP, or too long
  bad_status     // only from follow(): an answer that is no event stream
};

struct ClientError {
  ClientErrorCode code{};
  /// What happened, as half a sentence: "connection refused".
  std::string message = {};
  /// With bad_status, the answer that came instead of a stream.
  unsigned status = 0;
  std::string body = {};
  /// No connection was made, so the server has done nothing.
  bool is_unsent = false;
};

using TlsFiles = io::TlsFiles;

/// What the latest connection to a server used. Reading certificates needs descriptors, so this
/// stands in while the process has none.
struct ServerCache {
  std::shared_ptr<io::TlsContext> tls;
  Instant tls_read_at{};
};

/// Where a server is, and how it is spoken to.
struct ServerAddress {
  std::string host;
  std::uint16_t port = client_port_default;
  /// The client certificate and the trusted authorities; absent for plain HTTP.
  std::optional<TlsFiles> tls = {};
  /// The name of a Unix socket, in place of host and port.
  std::string socket = {};
  /// Optional. Only one thread may use the addresses that share it.
  std::shared_ptr<ServerCache> cache = {};
  /// Optional: which of the host name's addresses is meant.
  io::ListedServer listed = {};

  bool operator==(const ServerAddress&) const = default;
};

struct ClientResponse {
  unsigned status = 0;
  std::string content_type;
  std::string body;
  /// The value of cluster_header.
  std::string cluster = {};
};

struct ClientRequest {
  std::string method = "GET";
  /// Path and query, already escaped (percent_encoded()).
  std::string target = "/";
  /// Sent as application/json unless empty.
  std::string body = {};
  /// Sent as a bearer token unless empty.
  std::string token = {};
  /// Sent as If-Match unless empty.
  std::string if_match = {};
  /// Ends the question early, from any thread: it then fails as broken.
  std::stop_token stop = {};
  /// Sent along over a Unix socket.
  std::vector<int> descriptors = {};
  /// Sent as cluster_header unless empty.
  std::string cluster = {};
  /// Optional. Sees the answer first, or the head of a stream, and may make the request fail.
  std::function<std::optional<ClientError>(const ClientResponse&)> objection = {};
};

/// Reads "HOST:PORT", "HOST" and the same behind "http://" or "https://".
std::expected<ServerAddress, ClientError> parse_server(std::string_view text);
/// Reads one or more of those, or of "unix:PATH", with commas between them.
std::expected<std::vector<ServerAddress>, ClientError> parse_servers(std::string_view text);
/// As parse_servers() reads it.
std::string server_text(const ServerAddress& server);

/// Asks once, on a connection of its own, and waits for the whole answer: any status is an
/// answer. The timeout covers everything from the look-up of the name to the last byte.
///
/// Threads: any; waits. A name look-up that the resolver does not give up may outlast the
///          timeout; numeric addresses are never looked up.
std::expected<ClientResponse, ClientError> fetch(const ServerAddress& server,
                                                 const ClientRequest& request,
                                                 std::chrono::milliseconds timeout);

enum class Flow : std::uint8_t { go_on, stop };

/// How a stream ended without an error.
enum class StreamEnd : std::uint8_t {
  stopped,  // the callback said so
  closed    // the server ended it
};

struct FollowTimeouts {
  /// From the look-up of the name to the head of the answer.
  std::chrono::milliseconds open{5'000};
  /// Between two pieces of the stream; comments that keep a stream alive count.
  std::chrono::milliseconds silence{60'000};
  /// Unless this is zero, the reader asks for QuickHeartbeats. It replaces `silence` if the server
  /// sends them.
  std::chrono::milliseconds quick_silence{0};
};

/// For a watch, which must notice a dead agent within half of a default lease.
inline constexpr FollowTimeouts watch_timeouts{.quick_silence = std::chrono::seconds(4)};

/// What happens while a stream is read; each runs on the calling thread.
struct StreamCallbacks {
  /// The server has begun to answer with a stream; may be empty.
  std::function<void()> opened;
  std::function<Flow(const StreamEvent&)> event;
};

/// Reads server-sent events until the callback stops it, the server ends it or the connection
/// breaks. It does not reconnect: to continue, the caller asks for the next index.
///
/// Threads: any; waits.
std::expected<StreamEnd, ClientError> follow(const ServerAddress& server,
                                             const ClientRequest& request,
                                             const FollowTimeouts& timeouts,
                                             const StreamCallbacks& callbacks);

/// Everything but letters, digits, '-', '.', '_' and '~' as %XX (RFC 3986, section 2.3).
std::string percent_encoded(std::string_view text);

}  // namespace rollcall::http

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/http/client.hpp"

#include <memory>
#include <optional>
#include <utility>

#include <boost/asio/io_context.hpp>

#include "base/address.hpp"
#include "system/http/client_connection.hpp"
#include "system/io/process/exceptions.hpp"
#include "system/io/process/unix_socket.hpp"

namespace rollcall::http {
namespace {

/// Calls `start(connection, on_result)`, and drives the connection on the calling thread.
template <class T, class Start>
std::expected<T, ClientError> run_blocking(const std::stop_token& stop, const Start& start) {
  std::expected<T, ClientError> result =
      std::unexpected(ClientError{ClientErrorCode::broken, "the request was cancelled"});
  boost::asio::io_context io{1};
  ClientConnection connection(io, ClientConnection::Use::once);
  const std::stop_callback on_stop(stop, [&io] { io.stop(); });
  try {
    start(connection, [&result](auto outcome) { result = std::move(outcome); });
  } catch (const boost::system::system_error&) {  // an io_context needs descriptors
    return std::unexpected(ClientError{ClientErrorCode::exhausted, io::exception_error().message});
  }
  io.run();
  return result;
}

constexpr std::string_view unix_scheme = "unix:";

std::expected<ServerAddress, ClientError> parse_socket(std::string_view text) {
  const std::string_view path = text.substr(unix_scheme.size());
  // Any user can take an abstract name, and would then get the token.
  if (!path.empty() && !path.starts_with('@') && path.size() <= io::socket_name_bytes_max) {
    return ServerAddress{.socket = std::string(path)};
  }
  return std::unexpected(
      ClientError{ClientErrorCode::bad_address,
                  "\"" + std::string(text) +
                      "\" is not unix:PATH with the path of a file, of at most 107 bytes"});
}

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

std::expected<std::vector<ServerAddress>, ClientError> parse_servers(std::string_view text) {
  std::vector<ServerAddress> servers;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    const std::string_view one = text.substr(begin, end - begin);
    auto server = parse_server(one);  // first, because "unix:7480" is a host
    if (!server && one.starts_with(unix_scheme)) server = parse_socket(one);
    if (!server && one.starts_with('/')) server.error().message += "; write a socket as unix:PATH";
    if (!server) return std::unexpected(std::move(server).error());
    servers.push_back(*std::move(server));
    begin = end + (text.substr(end).starts_with(", ") ? 2 : 1);
  }
  return servers;
}

std::string server_text(const ServerAddress& server) {
  if (!server.socket.empty()) return std::string(unix_scheme) + server.socket;
  return (server.tls ? "https://" : "") + to_text(HostPort{server.host, server.port});
}

std::expected<ClientResponse, ClientError> fetch(const ServerAddress& server,
                                                 const ClientRequest& request,
                                                 std::chrono::milliseconds timeout) {
  return run_blocking<ClientResponse>(request.stop, [&](auto& connection, const auto& done) {
    connection.fetch(server, request, timeout, done);
  });
}

std::expected<StreamEnd, ClientError> follow(const ServerAddress& server,
                                             const ClientRequest& request,
                                             const FollowTimeouts& timeouts,
                                             const StreamCallbacks& callbacks) {
  return run_blocking<StreamEnd>(request.stop, [&](auto& connection, const auto& done) {
    connection.follow(server, request, timeouts, callbacks, done);
  });
}

std::string percent_encoded(std::string_view text) {
  constexpr std::string_view plain =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";
  constexpr std::string_view digits = "0123456789ABCDEF";
  // A proxy would resolve these segments as steps in the path.
  const bool is_dot_segment = text == "." || text == "..";
  std::string encoded;
  for (const char symbol : text) {
    if (plain.contains(symbol) && !is_dot_segment) {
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

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/tokens.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include <sys/stat.h>

#include "base/written_text.hpp"
#include "client/listeners.hpp"
#include "system/io/process/durable_file.hpp"
#include "system/io/process/process_limits.hpp"

namespace rollcall::client {
namespace {

constexpr std::size_t token_bytes_max = 4096;

/// The agent's user owns the cluster's key or the data directory.
bool is_user_of_agent(uid_t user) {
  const auto owns = [user](const char* path) {
    struct stat file{};
    return ::stat(path, &file) == 0 && file.st_uid == user;
  };
  return owns("/etc/rollcall/cluster.key") || owns("/var/lib/rollcall");
}

}  // namespace

Token token_of(const std::string& given) {
  const auto refuse = [](std::string why) {
    return std::unexpected(http::ClientError{http::ClientErrorCode::untrusted, std::move(why)});
  };
  std::string token = given;
  if (given.starts_with('@')) {
    std::error_code problem;
    if (!std::filesystem::is_regular_file(given.substr(1), problem)) {
      return refuse("cannot read " + given.substr(1) + ": " +
                    (problem ? problem.message() : "not a regular file"));
    }
    const auto bytes = io::read_file(given.substr(1), token_bytes_max);
    if (!bytes) {
      const auto limit = io::limit_text(errno);
      if (!limit) return refuse(bytes.error().message);
      return std::unexpected(http::ClientError{http::ClientErrorCode::exhausted, *limit});
    }
    token = written_text(std::string(as_text(*bytes)));
    if (token.contains('\0')) {
      return refuse(given.substr(1) + " " + nul_bytes_problem);
    }
  }
  token = token.substr(0, token.find_first_of(" \t\r\n"));
  const bool is_word = std::ranges::all_of(token, [](char c) { return c > ' ' && c <= '~'; });
  if (is_word && token.empty() == given.empty() && token.size() <= token_bytes_max) return token;
  return refuse((given.starts_with('@') ? given.substr(1) : "the text") +
                " does not start with a token, as 'rollcall token create' prints it");
}

std::vector<Address> destinations_of(const http::ServerAddress& server) {
  const auto numeric = [&](const std::string& host) {
    return parse_address(to_text(HostPort{host, server.port}));
  };
  const auto address = numeric(server.host);
  if (server.host == "localhost" || (address && address->is_unspecified())) {
    return {*numeric("127.0.0.1"), *numeric("::1")};
  }
  return address ? std::vector{*address} : std::vector<Address>();
}

Token if_listener_is_trusted(const std::string& token, const http::ServerAddress& server,
                             const std::function<bool(uid_t)>& is_trusted) {
  bool is_listening = false;
  for (const Address& address : destinations_of(server)) {
    const auto users = users_listening_at(address);
    if (!users || !std::ranges::all_of(*users, is_trusted)) return "";
    is_listening = is_listening || !users->empty();
  }
  if (is_listening) return token;
  // An agent that starts right now would answer a request without a token with a final 401.
  return std::unexpected(http::ClientError{http::ClientErrorCode::refused, "Connection refused"});
}

Token default_token(const http::ServerAddress& server) {
  const bool is_default = server.port == http::client_port_default &&
                          (server.host == "127.0.0.1" || server.host == "localhost");
  if (!is_default) return "";
  const Token token = token_of("@/etc/rollcall/operator.token");
  return token ? if_listener_is_trusted(*token, server, is_user_of_agent) : "";
}

}  // namespace rollcall::client

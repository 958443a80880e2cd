// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace rollcall::io {

/// Numbers a client's servers, so that each address of a host name counts as a server.
///
/// An entry is what the user wrote. Its first server has the entry's index, and further addresses
/// get the indexes after all entries, as connections look the name up. An address keeps its index
/// in whatever order DNS answers. ::1 and 127.0.0.1 count as one server.
///
/// Limits:  addresses_max servers for each entry. Indexes stay valid, and vacant ones are reused.
/// Threads: any.
class ServerList {
 public:
  using Addresses = std::vector<std::string>;

  static constexpr std::size_t addresses_max = 16;
  /// DNS may give only some addresses at a time, so a missing one stays this long, unless it fails.
  static constexpr Duration unlisted_max = std::chrono::seconds(60);
  /// Failures on an open connection cause a new lookup at most this often.
  static constexpr Duration lookup_interval = std::chrono::seconds(1);

  explicit ServerList(std::size_t entries);

  /// All indexes are below this. It only grows.
  [[nodiscard]] std::size_t size() const;
  /// How many servers next() visits.
  [[nodiscard]] std::size_t distinct_count() const;
  /// The server to try after this one.
  [[nodiscard]] std::size_t next(std::size_t server) const;
  [[nodiscard]] std::size_t entry_of(std::size_t server) const;
  /// Empty unless the server's name has several addresses.
  [[nodiscard]] std::string distinguishing_address(std::size_t server) const;

  /// The addresses to connect to, in order; none before the first lookup. Only an entry's first
  /// server has alternatives, because a host often listens on only one of its addresses.
  [[nodiscard]] Addresses candidates(std::size_t server) const;
  /// Whether an open connection to `address` may carry the next request for this server.
  [[nodiscard]] bool may_reuse(std::size_t server, const std::string& address, Instant now) const;

  void on_resolved(std::size_t server, const Addresses& found, Instant now);
  void on_connected(std::size_t server, const std::string& address);
  void on_failure(std::size_t server);

 private:
  struct Server {
    std::size_t entry = 0;
    std::string address = {};  // empty: vacant, or the entry has not been looked up
    Instant listed_at = {};
    bool has_failed = false;  // since the latest connection was made
  };

  /// The entry's first server with this address, or the number of servers.
  [[nodiscard]] std::size_t find(std::size_t entry, const std::string& address) const;
  [[nodiscard]] bool is_distinct(std::size_t server) const;
  void add(std::size_t entry, const std::string& address, Instant now);

  mutable std::mutex mutex_;
  std::vector<Server> servers_;
  std::vector<Addresses> listed_;  // the latest answer for each entry
};

/// One server of a list.
struct ListedServer {
  std::shared_ptr<ServerList> list = {};
  std::size_t index = 0;
  /// Unless zero, it bounds the TCP handshake if the list has other servers.
  Duration connect_timeout = {};

  bool operator==(const ListedServer&) const = default;
};

}  // namespace rollcall::io

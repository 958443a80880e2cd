// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace rollcall {

/// How to check a client or a service that does not report its own health.
enum class CheckType : std::uint8_t {
  none,
  tcp,     // a connection can be opened
  http,    // a GET is answered with the right status
  grpc,    // grpc.health.v1.Health says that the service is serving
  command  // exits with 0 (passing) or 1 (warning); only for services of the member itself
};
/// "none", "tcp", "http", "grpc", "command". A program with checks of the last kind must not ignore
/// SIGCHLD or wait for children that are not its own.
std::string_view to_text(CheckType type);

struct GroupCheck {
  CheckType type = CheckType::none;
  /// HOST:PORT, or a URL with http, https, grpc or grpcs, or a command line for /bin/sh. If it is
  /// empty, or has no host as in "https:///up", the member's address is used. A certificate must be
  /// valid for the host and come from an authority that the checking machine trusts; https+insecure
  /// and grpcs+insecure accept any. At most 512 bytes.
  std::string target = {};
  /// 100 ms to 1 h for a client of a group, and to 720 h for a service.
  std::chrono::nanoseconds interval = std::chrono::seconds(5);
  /// Above 0; for a client of a group at most the interval, for a service at most 1 h.
  std::chrono::nanoseconds timeout = std::chrono::seconds(2);
  /// This many failed checks in a row remove a client from its group, or make a service critical; 1
  /// to 100.
  std::uint16_t misses = 3;
  /// This many successful checks in a row make a critical service passing again; 1 to 100. Clients
  /// of groups have 1.
  std::uint16_t successes = 1;
  /// The status that a GET must be answered with; 0: any from 200 to 399. Clients of groups have 0.
  std::uint16_t status = 0;
  /// For a service's check by HTTP: the method (empty: GET), headers and body, at most 2 KiB
  /// together. USER:PASSWORD@ in the target is sent as basic authentication.
  std::string method = {};
  std::map<std::string, std::string, std::less<>> headers = {};
  std::string body = {};

  bool operator==(const GroupCheck&) const = default;
};

}  // namespace rollcall

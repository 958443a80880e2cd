// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <expected>
#include <memory>
#include <string>

#include "daemon/discovery/dns_zone.hpp"

namespace rollcall::discovery {

/// Answers DNS queries for a zone on one address, UDP and TCP, with a thread of its own.
///
/// Errors:  whatever a client sends costs at most its own connection.
/// Limits:  connections_max connections, each as DnsStream says; datagrams as DnsDatagrams.
/// Threads: one thread that is not the server's.
/// Source:  RFC 1035; RFC 7766 (TCP).
class DnsServer {
 public:
  static constexpr std::size_t connections_max = 256;

  /// Takes the address, "HOST:PORT"; port 0 takes a free one. The error is a sentence.
  static std::expected<std::unique_ptr<DnsServer>, std::string> bind(const std::string& address);
  virtual ~DnsServer() = default;
  DnsServer(const DnsServer&) = delete;
  DnsServer& operator=(const DnsServer&) = delete;

  virtual void start(DnsZone::Setup setup) = 0;
  virtual void stop() = 0;

  /// With the real port.
  [[nodiscard]] virtual const std::string& address() const = 0;

 private:
  class Core;
  DnsServer() = default;
};

}  // namespace rollcall::discovery

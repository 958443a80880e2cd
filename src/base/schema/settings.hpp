// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "rollcall/options.hpp"

namespace rollcall::schema {

enum class LogLevel : std::uint8_t { trace, debug, info, warn, error };
enum class LogFormat : std::uint8_t { text, json };

/// Command lines and URLs, by what triggers them.
using HandlerMap = std::multimap<std::string, std::string>;

/// All settings of an agent, with their defaults: those of any embedded member (Options), and those
/// that only an agent needs, which is a process of its own. The table of keys (table.cpp) says how
/// each field is written.
struct Settings : Options {
  /// An agent takes part in the agreement unless it is configured not to.
  Settings() { agreement.enabled = true; }

  /// "HOST:PORT"; empty: no API.
  std::string http = "127.0.0.1:7480";
  bool http_allow_get_mutations = false;
  /// Hashes of the tokens that the API asks for; empty: it asks for none.
  std::string token_file;
  /// Whether /metrics is answered without a token.
  bool open_metrics = false;
  /// PEM files; with the first two, the API speaks TLS, and with the third it asks clients for a
  /// certificate.
  std::string http_cert_file;
  std::string http_key_file;
  std::string http_client_ca_file;
  std::string http_socket;
  /// "HOST:PORT"; empty: no DNS.
  std::string dns;
  std::string dns_domain = "rollcall";
  Duration dns_ttl{0};
  std::size_t dns_records = 0;  // 0: as many as fit
  /// Files and directories with more services, as Consul has them.
  std::vector<std::string> service_files;
  /// "HOST:PORT"; empty: Consul's API is not there.
  std::string consul_api;
  HandlerMap handlers;
  /// Scripts that were written for Serf, each as "[FILTER=]COMMAND".
  std::vector<std::string> serf_handlers;
  Duration handler_timeout = std::chrono::minutes(1);
  /// Which files `rollcall logs grep` may read, by patterns; empty: none.
  std::vector<std::string> searchable_logs;
  /// The directory that `rollcall logs generate` may write into; empty: none.
  std::string generated_logs;
  /// Where the options have the password itself.
  std::string registry_password_file;

  // Faults on purpose.
  Duration start_delay{0};
  Duration crash_after{0};  // 0: never

  // The process.
  bool daemon = false;
  std::string pid_file;
  std::string log_file;
  LogLevel log_level = LogLevel::info;
  LogFormat log_format = LogFormat::text;
  Duration stats_interval = std::chrono::seconds(30);  // 0: no STATS lines
};

}  // namespace rollcall::schema

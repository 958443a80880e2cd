// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/agent/auth/token_file.hpp"
#include "system/http/server.hpp"

namespace rollcall::agent {

/// Counts what the clients of both HTTP ports ask for, by the label of their token.
///
/// Every label is counted, but only the busiest get their own series, and the rest share "(other)".
/// Each scrape adds what is new to exactly one of the two, so no counter ever falls.
///
/// Limits:  labelled_max series for each metric and port, plus "(other)". Memory for tracked_max
///          labels; a scrape forgets the idle ones that have no series.
/// Threads: any.
class TokenTraffic {
 public:
  using Clock = std::chrono::steady_clock;
  static constexpr std::size_t labelled_max = 100;
  /// More than fit into a token file.
  static constexpr std::size_t tracked_max = 20'000;

  enum class Api : std::uint8_t { rollcall, consul };
  /// The token of a request. It never returns null.
  using Identify = std::function<SharedToken(const http::Request&)>;
  /// Counts as one open stream or watch until its last copy is destroyed, on any thread.
  using Open = std::shared_ptr<void>;

  /// Starts the server with this policy and handler, and counts its traffic. Stop the server before
  /// this object is destroyed.
  void start(http::Server& server, Api api, const Identify& identify, http::Policy policy,
             http::Handler handler);

  void count_request(const Token& token, Api api);
  void count_lease_calls(const Token& token, std::size_t calls);
  void count_overload(Api api, std::string_view code);
  [[nodiscard]] Open open_stream(const Token& token, Api api);
  [[nodiscard]] Open open_watch(const Token& token);

  /// The metrics as Prometheus reads them.
  std::string scrape(Clock::time_point now);

 private:
  /// The values of one label. The counters come before the gauges.
  enum Column : std::uint8_t {
    rollcall_requests,
    consul_requests,
    lease_calls,
    watches_added,
    rollcall_streams,
    consul_streams,
    watches
  };
  static constexpr std::size_t counters = rollcall_streams;
  static constexpr std::size_t columns = watches + 1;
  using Values = std::array<std::uint64_t, columns>;

  struct Usage {
    /// Counters since the last scrape, and the gauges.
    std::array<std::atomic<std::uint64_t>, columns> live{};
    /// What its own series show.
    Values published{};
    /// The sum of the counters, in which older counts fade.
    double load = 0;
    bool is_labelled = false;
  };
  /// One label during a scrape.
  struct Row {
    const std::string* label = nullptr;
    Usage* usage = nullptr;
    Values fresh{};
    double rank = 0;
  };
  class Ticket;

  std::shared_ptr<Usage> usage_of(const Token& token);
  static Open open(std::shared_ptr<Usage> usage, Column gauge);
  static Values take_fresh(Usage& usage);
  static void publish(const Values& fresh, Usage& into);
  std::vector<Row> ranked_rows(Clock::time_point now);
  [[nodiscard]] std::string text() const;

  std::mutex mutex_;
  std::map<std::string, std::shared_ptr<Usage>, std::less<>> by_label_;
  std::shared_ptr<Usage> other_ = std::make_shared<Usage>();
  bool has_other_ = false;
  Clock::time_point scraped_at_{};
  /// By port and error code. The usual code starts at zero, so that rate() sees its first rise.
  std::map<std::pair<Api, std::string>, std::uint64_t> overloads_ = {
      {{Api::rollcall, "overloaded"}, 0}, {{Api::consul, "overloaded"}, 0}};
};

}  // namespace rollcall::agent

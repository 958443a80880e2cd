// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <string>

#include "system/http/server.hpp"

namespace rollcall::http {

/// Reports the requests that were refused for lack of room: the first of each reason at once, and
/// the others as a count every ten seconds.
///
/// Threads: the server's.
class OverloadReport {
 public:
  explicit OverloadReport(const Policy& policy) : policy_(policy) {}

  void on_answer(const Response& response);
  void on_tick(std::chrono::steady_clock::time_point now);
  [[nodiscard]] bool is_idle() const { return by_body_.empty(); }

 private:
  struct Reason {
    std::size_t unreported = 0;
    std::chrono::steady_clock::time_point due;
  };

  const Policy& policy_;
  std::map<std::string, Reason> by_body_;
};

}  // namespace rollcall::http

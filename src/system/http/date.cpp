// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/http/date.hpp"

#include <chrono>
#include <ctime>
#include <format>

namespace rollcall::http {
namespace {

std::string date_text(std::time_t time) {
  return std::format("{:%a, %d %b %Y %T} GMT",
                     std::chrono::sys_seconds(std::chrono::seconds(time)));
}

struct Cached {
  std::time_t time = 0;
  std::string text = date_text(0);
};

}  // namespace

const std::string& http_date() {
  static thread_local Cached cached;
  timespec now{};
  clock_gettime(CLOCK_REALTIME_COARSE, &now);
  if (now.tv_sec != cached.time) cached = {now.tv_sec, date_text(now.tv_sec)};
  return cached.text;
}

}  // namespace rollcall::http

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/http/overload_report.hpp"

#include <nlohmann/json.hpp>

namespace rollcall::http {

void OverloadReport::on_answer(const Response& response) {
  constexpr std::size_t reasons_max = 16;
  if (response.status != 503) return;
  const std::string_view code = error_code_of(response);
  if (code != "overloaded" && !code.starts_with("too-many-")) return;
  if (policy_.on_overload_refusal) policy_.on_overload_refusal(code);
  if (!policy_.on_overload) return;
  const std::string& body = *response.body;
  if (by_body_.size() >= reasons_max && !by_body_.contains(body)) return;
  ++by_body_[body].unreported;
  on_tick(std::chrono::steady_clock::now());
}

void OverloadReport::on_tick(std::chrono::steady_clock::time_point now) {
  for (auto& [body, reason] : by_body_) {
    if (now < reason.due || reason.unreported == 0) continue;
    policy_.on_overload(nlohmann::json::parse(body)["error"].value("message", ""),
                        reason.unreported);
    reason = {.due = now + std::chrono::seconds(10)};
  }
  std::erase_if(by_body_, [now](const auto& one) { return now >= one.second.due; });
}

}  // namespace rollcall::http

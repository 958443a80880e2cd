// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/doctor/leases.hpp"

#include <chrono>

#include "base/phrases.hpp"
#include "cli/output/group_name.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli::doctor {

void judge_losses(const std::vector<LossFacts>& losses, std::vector<Finding>& findings) {
  Names texts;
  for (const LossFacts& loss : losses) {
    const bool is_planned = loss.reason == "drained" || loss.reason == "removed";
    if (is_planned || loss.age > std::chrono::hours(1)) continue;
    texts.push_back(shown_group(loss.group) + " (" + loss.reason + ", " +
                    terminal::age_text(loss.age) + " ago)");
  }
  if (texts.empty()) return;
  findings.push_back({.check = "leases",
                      .verdict = Verdict::warning,
                      .text = "lately lost: " + first_few(texts, "or more others"),
                      .advice = {{"find the holder, then read its log",
                                  "journalctl -u rollcall | grep lease-lost"}}});
}

}  // namespace rollcall::cli::doctor

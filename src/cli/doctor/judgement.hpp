// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cli/doctor/facts.hpp"

namespace rollcall::cli::doctor {

using Names = std::vector<std::string>;

enum class Verdict : std::uint8_t { ok, warning, wrong };
std::string_view to_text(Verdict verdict);

/// Something to do about a finding.
struct Advice {
  /// "on node3, let node2 in".
  std::string what;
  /// What to type; empty where there is nothing to.
  std::string command = {};

  bool operator==(const Advice&) const = default;
};

/// What came of one check.
struct Finding {
  std::string check;
  Verdict verdict = Verdict::ok;
  std::string text = {};
  std::vector<Advice> advice = {};
};

/// One finding for each check that the facts allow, in the order in which to read them. Nothing is
/// asked here: the same facts give the same findings.
std::vector<Finding> judge(const DoctorFacts& facts);

}  // namespace rollcall::cli::doctor

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "daemon/agent/config/config.hpp"

namespace rollcall::agent {

/// What an agent would meet that was started with a configuration now.
struct StartCheck {
  /// One for each address that cannot be had: "cannot bind …".
  std::vector<std::string> port_troubles;

  struct Seed {
    std::string address;
    /// Empty: something answers there.
    std::string trouble;
  };
  /// All that it is told to join, but itself.
  std::vector<Seed> seeds;
};

/// Takes the ports for a moment, and opens a connection to each seed, on which nothing is said.
///
/// Limits:  waits for seeds for seed_time_max, and for name servers as long as they take.
StartCheck check_start(const Config& config);

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "base/leading.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/lead/group_lease.hpp"

namespace rollcall::cli {

/// GroupStanding, for any thread.
class Standing {
 public:
  void join(std::uint64_t view, bool leads);
  void see(const GroupStanding::News& news);
  [[nodiscard]] bool is_out() const;
  /// The standing is no longer needed, so following the group may stop.
  void end() { has_ended_ = true; }
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  [[nodiscard]] std::uint64_t leads_since() const;
  void forget();

 private:
  mutable std::mutex mutex_;
  GroupStanding standing_;
  std::atomic<bool> has_ended_ = false;
};

/// The view that the member of this id joined with, where the answer tells of members one by one.
std::optional<std::uint64_t> joined_with(const Json& group, const std::string& id);

/// Follows the group after view `since`, on a thread that ends with the program: it may be waiting
/// for the agent. `news`: the standing may have changed.
void follow_standing(const AgentOptions& agent, const GroupPlace& place, std::uint64_t since,
                     const std::shared_ptr<Standing>& standing, const std::function<void()>& news);

}  // namespace rollcall::cli

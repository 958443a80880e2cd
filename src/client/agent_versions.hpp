// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <string>

#include "rollcall/error.hpp"

namespace rollcall::client {

class Agents;

/// Finds out which of a library's agents are too old (too_old.hpp), and moves the client away from
/// them. A refusal is not final, because the agent may be upgraded.
///
/// Errors:  not_allowed if all agents are too old, and otherwise not_ready.
/// Threads: the event loop's.
class AgentVersions {
 public:
  using OnVerdict = std::function<void(std::optional<Error>)>;

  explicit AgentVersions(Agents& agents) : agents_(agents) {}

  /// Calls back within the call if the agent is known to be supported. One that does not tell its
  /// version passes.
  void check(std::size_t agent, OnVerdict done);
  /// An answer has proved that the agent is too old. Its version is read only for the message.
  void refuse(std::size_t agent, std::function<void(Error)> done);

  void on_supported(std::size_t agent);
  /// It may come back with another version.
  void on_unreachable(std::size_t agent) { refused_.erase(agent); }

  [[nodiscard]] bool is_supported(std::size_t agent) const { return supported_.contains(agent); }
  [[nodiscard]] bool is_refused(std::size_t agent) const { return refused_.contains(agent); }

 private:
  /// The version is empty if the server will not tell it, and absent if it cannot answer now.
  void read_version(std::size_t agent, std::function<void(std::optional<std::string>)> done);
  Error on_too_old(std::size_t agent, const std::string& version);

  Agents& agents_;
  std::set<std::size_t> supported_;
  std::set<std::size_t> refused_;
  std::set<std::size_t> reported_;
};

}  // namespace rollcall::client

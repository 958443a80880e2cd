// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>

#include "cli/client/agent_client.hpp"
#include "system/terminal/failure.hpp"

namespace rollcall::cli {

/// The fields of any event that say where the stream is, or what has happened to it.
struct StreamMark {
  std::optional<std::uint64_t> view = {};
  std::optional<std::uint64_t> index = {};
  std::string message = {};
};

/// Which views are followed.
struct ViewPlan {
  /// The command that follows them, for messages.
  std::string what;
  /// The path of a stream of views.
  std::string target;
  /// Begin after this view; nothing: with the present one.
  std::optional<std::uint64_t> since = std::nullopt;
  /// The event that tells of one, and the number in it to go on after.
  std::string event = "view";
  std::optional<std::uint64_t> StreamMark::* number = &StreamMark::view;
  /// How long to try again when the agent stops answering.
  std::chrono::milliseconds retry{60'000};
  /// Whether to wait for a group that does not exist yet, instead of failing.
  bool awaits_group = false;
};

/// Gets one view as the agent sent it. After a reset it is the whole group, and what was between is
/// not known.
using OnView = std::function<http::Flow(const std::string& data)>;

/// Reads the views of a group through broken connections and restarts, each once and none left
/// out, until the callback has enough.
///
/// Errors: what the agent said where it refused; no_agent when it did not answer at first, or not
///         again within the time to retry.
terminal::Outcome<terminal::ExitCode> read_views(const AgentOptions& agent, ViewPlan plan,
                                                 const OnView& on_view);

/// Prints views, as lines or as JSON, until the reader of stdout has gone.
terminal::Outcome<terminal::ExitCode> follow_views(const AgentOptions& agent,
                                                   const std::string& what,
                                                   const std::string& target,
                                                   std::optional<std::uint64_t> since);

}  // namespace rollcall::cli

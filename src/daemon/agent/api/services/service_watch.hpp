// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "daemon/agent/api/agent_port.hpp"
#include "daemon/agent/api/services/service_lookup.hpp"
#include "daemon/discovery/catalog.hpp"
#include "embedded/runtime/agreement/weak_map.hpp"
#include "system/http/event_stream.hpp"
#include "system/http/server.hpp"

namespace rollcall::agent {

/// What this agent knows of all services, for its HTTP API.
///
/// Threads: the server's.
class ServiceDirectory {
 public:
  /// How long a lookup waits for an agent that has just started.
  static constexpr std::chrono::seconds patience{3};

  ServiceDirectory(AgentPort& agent, std::function<bool()> is_complete)
      : agent_(agent),
        is_complete_(std::move(is_complete)),
        catalog_(discovery::start_index()) {}

  /// Answers with what `make` gives, once it is known what the others offer. If that is the error
  /// not_ready, it asks again for a while.
  using Answered = std::expected<http::Response, Error>;
  using MakeResponse = std::function<Answered(const discovery::Catalog& catalog)>;
  void answer(const http::Responder& responder, MakeResponse make);

  /// Whether there is something to say.
  bool is_complete() { return is_complete_() && now().is_inside(); }
  /// Why an answer that has found nothing in now() must not say so; empty if it may.
  [[nodiscard]] std::optional<Error> doubt_about_none() const;
  /// As things are at this moment.
  const discovery::Catalog& now() {
    catalog_.update(agent_.members());
    return catalog_;
  }

  /// A stream of "event: service", each with the whole answer of a look-up: at first, unless it is
  /// as it was at `since`, and whenever it has changed. A reader that is slow, or comes back,
  /// misses what was between, and has what counts.
  std::unique_ptr<http::StreamSource> watch(const std::string& name, ServiceFilter filter,
                                            std::optional<std::uint64_t> since);

 private:
  class Answer;
  class Source;

  AgentPort& agent_;
  std::function<bool()> is_complete_;
  discovery::Catalog catalog_;
  /// Written once for all who watch the same, by what they asked for.
  runtime::WeakMap<Answer> answers_;
};

}  // namespace rollcall::agent

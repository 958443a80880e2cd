// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <expected>
#include <functional>
#include <mutex>
#include <optional>
#include <string>

#include "daemon/agent/api/routing/call.hpp"
#include "rollcall/error.hpp"
#include "rollcall/query.hpp"

namespace rollcall::agent {

/// The answers of members to one query, on their way to the client that asked for it.
///
/// Limits:  ahead_max parts are fetched before the client wants them. When as many wait, a member
///          sends its next one only after the client has taken its last.
/// Threads: the agent's protocol writes and the server reads.
class QueryNews {
 public:
  static constexpr std::size_t ahead_max = 32;

  struct Item {
    QueryAnswer answer;
    bool is_part = false;
    std::function<void()> next = {};  // to be called when the part is taken; may be empty
  };

  void add(Item item);
  void end(std::expected<std::size_t, Error> asked);
  std::optional<Item> take();
  /// Set when all answers were taken and no more will come.
  [[nodiscard]] std::optional<std::expected<std::size_t, Error>> final_word() const;

  [[nodiscard]] bool has_reader() const;
  /// The client has gone; members that wait learn of it.
  void leave();

 private:
  mutable std::mutex mutex_;
  std::deque<Item> items_;
  std::optional<std::expected<std::size_t, Error>> asked_;
  bool has_reader_ = true;
};

/// Appends the event for an item, if it has one.
using WriteItem = void (*)(std::string& out, const QueryNews::Item& item);

enum class AnswerParts : std::uint8_t { joined, streamed };

/// Asks the members, and answers with a stream: an event for each item, and then "end" with
/// {"asked","answered"}, and "error" if the agent stopped before. A query that cannot be asked is
/// refused instead.
void stream_answers(const Call& call, const Query& query, WriteItem write, AnswerParts parts);

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "rollcall/language.hpp"
#ifdef ROLLCALL_HAS_CXX23

#include <chrono>
#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "rollcall/error.hpp"
#include "rollcall/service.hpp"

namespace rollcall {

/// A question to the programs on several members (Agent::query).
struct Query {
  /// 1 to 63 letters, digits, '-' or '_'.
  std::string name = {};
  /// At most 4 KiB of UTF-8.
  std::string payload = {};

  // The members to ask: those that match all of these fields. If all are empty, every member is
  // asked, including this one.
  std::vector<std::string> members = {};  // has one of these names
  Tags tags = {};                         // has all of these tags
  std::string service = {};               // offers a service with this name

  /// From 100 ms to an hour.
  std::chrono::nanoseconds timeout = std::chrono::seconds(10);
};

enum class AnswerState : std::uint8_t {
  heard,     // the query has arrived; the answer will follow
  answered,  // the text is the answer
  failed,    // the text says why there is no answer
  unknown,   // no program there answers queries with this name
  silent     // the member could not be reached or did not answer in time; the text says which
};
/// "heard", "answered", "failed", "unknown", "silent".
std::string_view to_text(AnswerState state);

/// The state of the answer from one member.
struct QueryAnswer {
  std::string member = {};
  AnswerState state{};
  /// At most 32 KiB.
  std::string text = {};
  /// When the member that asks learned it, by its clock.
  std::chrono::system_clock::time_point time = {};

  bool operator==(const QueryAnswer&) const = default;
};

/// A query as the answering program receives it.
struct ReceivedQuery {
  std::string name = {};
  std::string payload = {};
  /// The member that sent the query.
  std::string from = {};
  /// How long the sender waits for an answer.
  std::chrono::nanoseconds timeout{0};
};

/// Takes the answer, or the reason why there is none. Call it from any thread, at any time; only
/// the first call counts.
using AnswerQuery = std::function<void(const std::expected<std::string, std::string>&)>;
/// Runs on the protocol's thread and must return immediately; handlers that take longer answer
/// later.
using QueryHandler = std::function<void(const ReceivedQuery&, const AnswerQuery&)>;

/// A piece of an answer that is too long to be sent at once.
struct AnswerPart {
  /// At most 32 KiB.
  std::string text = {};
  bool is_last = false;
};
using GivePart = std::function<void(const std::expected<AnswerPart, std::string>&)>;

/// An answer that is made in parts, each when the asker wants it (Agent::answer_in_parts).
/// Destroyed when the asker has the last part, or has gone.
class AnswerSource {
 public:
  AnswerSource() = default;
  AnswerSource(const AnswerSource&) = delete;
  AnswerSource& operator=(const AnswerSource&) = delete;
  virtual ~AnswerSource() = default;

  /// Runs on the protocol's thread and must return immediately. Give the next part, or the reason
  /// why there is none, from any thread, once. It is not called again before that.
  virtual void next(GivePart give) = 0;
};
using PartsHandler = std::function<std::unique_ptr<AnswerSource>(const ReceivedQuery&)>;

/// Callbacks for the results of a query. They run on the protocol's thread and should return
/// quickly.
struct QueryHooks {
  /// Called for each member: first with `heard`, if that arrives in time, then exactly once with
  /// another state.
  std::function<void(const QueryAnswer&)> on_answer = {};
  /// Called once at the end, with the number of members asked, or the reason why none was.
  std::function<void(const std::expected<std::size_t, Error>&)> done = {};
  /// Called from time to time; returning false ends the query early.
  std::function<bool()> is_wanted = {};
  /// If set, the query goes to handlers that answer in parts (Agent::answer_in_parts), and to no
  /// others. Called for each part but the last, which is the text of the answer. The member sends
  /// another part only after `next` was called, which any thread may do; without that, it gives up
  /// after 30 s.
  std::function<void(const std::string& member, const std::string& text,
                     const std::function<void()>& next)>
      on_part = {};
};

}  // namespace rollcall

#endif

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <string>
#include <variant>
#include <vector>

#include "base/time.hpp"
#include "election/messages.hpp"
#include "rollcall/groups.hpp"

namespace rollcall::lease {

/// An election's request, with all that an agent needs to serve it.
struct Call {
  election::Request request = {};
  std::string group = {};
  /// Only a join has more than the id.
  GroupMemberSpec member = {};
  /// For a join or a read: a random text by which the candidate recognises its own entry.
  std::string claim = {};
  /// For a join or a renewal: the lease should end with the candidate's process.
  bool wants_witness = false;
};

struct Batch {
  std::vector<Call> calls = {};
  Duration timeout{};
};

/// One answer for each call, in order.
using Answers = std::vector<election::Answer>;
using OnAnswers = std::function<void(Answers)>;

/// Each lane has one batch open at a time. A renewal thus never waits for the disk behind a join,
/// and a handover never waits for either.
enum class Lane : std::uint8_t { renewals, releases, claims };
inline constexpr std::size_t lane_count = 3;

/// The candidates' way to the cluster: through an agent, or through a member in this process.
///
/// Threads: the event loop's, also for the callbacks. None of them runs within the call.
class Backend {
 public:
  /// A position with view 0 means that news may have been missed. An older agent sends every view
  /// of the group in place of positions.
  using News = std::variant<election::Position, election::Change>;
  using OnNews = std::function<void(const News&)>;

  Backend() = default;
  Backend(const Backend&) = delete;
  Backend& operator=(const Backend&) = delete;
  virtual ~Backend() = default;

  /// Replaces the lane's open batch, if there is one.
  virtual void send(Lane lane, Batch batch, OnAnswers done) = 0;
  /// Reports what becomes of one id in a group.
  [[nodiscard]] virtual Subscription follow(const std::string& group, const std::string& id,
                                            OnNews on_news) = 0;

  /// The most calls in a batch.
  [[nodiscard]] virtual std::size_t calls_max() const = 0;
  /// How many agents a batch may be sent to before it is answered.
  [[nodiscard]] virtual std::size_t attempts_max() const { return 1; }
  /// Half a sentence for a lease that is not watched; empty if no witness can be expected.
  [[nodiscard]] virtual std::string why_unwatched() const { return {}; }
};

}  // namespace rollcall::lease

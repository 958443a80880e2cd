// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/dissemination/change_journal.hpp"
#include "protocol/gossip/dissemination/eager_push.hpp"
#include "protocol/gossip/dissemination/update_queue.hpp"
#include "protocol/gossip/facts/fact_spread.hpp"

namespace rollcall::gossip {

/// How news leaves this node: pushed at once (profile rollcall), riding on other datagrams, and,
/// while something waits, told to a few random members every gossip interval.
class Gossip {
 public:
  explicit Gossip(Context& context)
      : context_(context),
        queue_(context),
        facts_(context),
        push_(context, facts_) {}

  /// Members told per tick, unless configured otherwise.
  static constexpr std::size_t tick_fanout = 3;
  /// How long a member that has welcomed a newcomer waits for that one's own push.
  static constexpr Duration introduction_timeout = std::chrono::milliseconds(50);

  [[nodiscard]] UpdateQueue& queue() { return queue_; }
  [[nodiscard]] const UpdateQueue& queue() const { return queue_; }
  [[nodiscard]] FactSpread& facts() { return facts_; }
  [[nodiscard]] const FactSpread& facts() const { return facts_; }
  [[nodiscard]] std::size_t pushes_waiting() const { return push_.size(); }

  /// Spreads the member's record; a witness replaces the record's own.
  void announce(Slot slot, wire::Age age, std::optional<LifeId> witness = {});
  /// Spreads a record found by comparison: it is no news, so it only rides along.
  void mention(Slot slot);
  /// Another member told the same of it.
  void on_heard(Slot slot, const LifeId& witness);
  void forget(Slot slot) { queue_.remove(slot); }
  /// Spreads the cluster's settings.
  void announce_settings();
  /// Spreads what a member says of itself under a topic (FactSpread::add).
  void announce_facts(Slot slot, std::uint8_t topic, std::uint64_t since, wire::Age age);
  /// The facts that were just announced came straight from their owner.
  void on_told_by_owner(Slot slot, std::uint8_t topic);
  void clear();

  // A newcomer has its final record only after the welcome, and it alone has its facts. So it
  // introduces itself, and one push carries everything (PROTOCOL.md, "Joining").
  /// False where a push reaches all members directly, or has to open links first.
  [[nodiscard]] bool uses_introductions() const;
  /// This node has been welcomed. Its push waits for the tags that follow from the welcome.
  void begin_introduction() {
    if (uses_introductions()) push_.postpone();
  }
  [[nodiscard]] bool is_introducing_itself() const { return push_.is_postponed(); }
  /// Announces the newcomer when its own push arrives, or after introduction_timeout.
  void await_introduction(Slot slot);

  /// From now on all changes are noted, and routine ones are not gossiped (batch_server.hpp).
  ChangeJournal& begin_batches();
  /// Gossips the changes after that one.
  void end_batches(std::uint64_t delivered);
  /// Null while there are no batches.
  [[nodiscard]] ChangeJournal* journal() const { return journal_.get(); }
  /// Leaves a routine change of a record to the next batch; false if there is none.
  bool defer(Slot slot);

  /// Call at the end of every input.
  void flush() {
    if (awaits_others_ && context_.others() > 0) schedule_tick();
    push_.flush_if_due();
    facts_.flush_if_due();
  }
  void on_deadline();
  [[nodiscard]] Instant next_deadline() const {
    return std::min({push_.next_deadline(), facts_.next_deadline(), next_tick_,
                     newcomers_.empty() ? never : newcomers_.front().due});
  }

 private:
  struct Newcomer {
    LifeId life;
    Instant due{};
  };

  /// Whether the owner tells every member itself, at a quarter of the packets of gossip.
  [[nodiscard]] bool is_sent_to_all(std::uint8_t topic) const;
  /// Returns whether the member was awaited.
  bool stop_awaiting(Slot slot);
  void announce_overdue();
  void schedule_tick();

  Context& context_;
  UpdateQueue queue_;
  FactSpread facts_;
  EagerPush push_;
  std::vector<Newcomer> newcomers_;  // the oldest first
  std::unique_ptr<ChangeJournal> journal_;
  Instant next_tick_ = never;
  Instant last_tick_{};
  /// There is news, but nobody to tell it to, so the ticks have stopped.
  bool awaits_others_ = false;
};

}  // namespace rollcall::gossip

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/dissemination/gossip.hpp"
#include "protocol/gossip/exchanges.hpp"
#include "protocol/gossip/facts/topics.hpp"

namespace rollcall::gossip {

/// The one place where facts change: this member's own, and those of others, which it learns by
/// datagram, by comparison, and by asking for what it lacks.
///
/// Order:   a change is applied only if no earlier one is missing (FactList). A member that hears
///          of a later version, or of one too long for a datagram, asks the member that told it.
/// Errors:  facts above wire::facts_bytes_max and versions that jump by more than jump_max are
///          refused, counted, and reported at most once per report_spacing. What others claim that
///          this member said is overruled, at most once per overrule_spacing.
/// Limits:  pulls_max streams at a time; an answer has at most answer_bytes_max of facts, and the
///          rest is asked for again.
/// Source:  PROTOCOL.md, "Facts".
class FactKeeper {
 public:
  static constexpr std::uint64_t jump_max = std::uint64_t{1} << 32U;
  static constexpr Duration report_spacing = std::chrono::minutes(1);
  static constexpr Duration overrule_spacing = std::chrono::seconds(1);
  static constexpr std::size_t pulls_max = 4;
  static constexpr std::size_t answer_bytes_max = std::size_t{4} << 20U;

  FactKeeper(Context& context, Gossip& gossip, Exchanges& exchanges)
      : context_(context),
        gossip_(gossip),
        exchanges_(exchanges) {}

  // --- this member's own ---
  /// Replaces its facts under the topic; false if they are the same as before.
  bool set_own(Topic topic, FactMap facts);
  void change_own(Topic topic, const FactChanges& changes);
  /// A new life has begun, with the same facts.
  void on_own_life();
  /// Tells its facts to a cluster that it has just joined.
  void announce_own();

  // --- others' ---
  void on_told(const wire::Facts& told, const LifeId& teller);
  /// Every member gets them from the batch server, so they are not passed on.
  void on_served(const wire::Facts& told) { learn(told, std::nullopt, std::nullopt); }
  /// Asks for facts that it lacks. Call at the end of every input.
  void flush();
  void stop() { lacks_.clear(); }

  // --- comparison ---
  /// Continues an exchange with a member that has the same records, but other facts.
  void compare(ExchangeId id);
  [[nodiscard]] wire::FactsMarks answer(const wire::FactsOpen& open) const;
  /// The views in the answer hold until the next call.
  [[nodiscard]] wire::FactsExchange answer(const wire::FactsExchange& asked);
  void on_marks(ExchangeId id, const wire::FactsMarks& marks);
  void on_facts(ExchangeId id, const wire::FactsExchange& told);
  void on_exchange_ended(ExchangeId id);

 private:
  struct Subject {
    Slot slot{};
    std::uint8_t topic = 0;
    auto operator<=>(const Subject&) const = default;
  };
  /// Facts that this member lacks, and the member to ask for them.
  struct Lack {
    LifeId owner;
    Slot teller{};
    wire::Age age{};
    std::optional<ExchangeId> asked;
  };

  /// Without an age, they are not passed on.
  void learn(const wire::Facts& told, std::optional<Slot> teller, std::optional<wire::Age> age);
  void take(Slot slot, const wire::Facts& told, std::optional<wire::Age> age);
  void overrule(std::uint8_t topic, std::uint64_t claimed);
  /// Puts them in the list, with their proof if there are identities; false if nothing changes.
  bool fill(FactList& list, const FactMap& facts) const;
  [[nodiscard]] FactList own_list(Topic topic) const;
  void put_own(FactList list);
  void note_lack(const Subject& subject, Slot teller, wire::Age age);
  void refuse(Slot slot, const std::string& why);
  [[nodiscard]] bool is_plausible(Slot slot, std::uint64_t upto, std::uint64_t known);
  [[nodiscard]] std::uint64_t version_of(Slot slot, std::uint8_t topic) const;
  [[nodiscard]] std::vector<std::uint64_t> buckets() const;
  std::map<Subject, std::uint64_t> compare_marks(ExchangeId id, Slot teller,
                                                 const std::vector<wire::FactsMark>& marks);
  /// What that exchange asks for and has not been given yet.
  [[nodiscard]] std::vector<wire::FactsMark> marks_of(ExchangeId id) const;
  void ask(Slot teller);
  void add_changes(const wire::FactsMark& wanted, std::size_t& room, wire::FactsExchange& answer);

  Context& context_;
  Gossip& gossip_;
  Exchanges& exchanges_;
  /// Its own facts, which outlast its lives.
  std::map<Topic, FactMap> own_;
  std::map<Subject, Lack> lacks_;
  std::deque<ByteVector> lists_;  // what the answer points into
  Instant next_report_{};
  Instant next_overruling_{};
};

}  // namespace rollcall::gossip

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.hpp"
#include "protocol/wire/facts.hpp"

namespace rollcall::gossip {

/// Facts under one topic, by key.
using FactMap = std::map<std::string, std::string, std::less<>>;

/// New values by key; nothing deletes the fact.
using FactChanges = std::map<std::string, std::optional<std::string>, std::less<>>;

/// The facts that one member tells about itself under one topic, exactly as they were at one
/// version. A change is applied only if no earlier one is missing. So one number describes a
/// member's copy, and only that number has to be compared.
///
/// Order:   the owner numbers its changes from 1; `upto` is the number of the latest.
/// Limits:  the latest deletions_kept deletions are remembered. A member that lacks an earlier one
///          is sent the whole list.
/// Source:  van Renesse, Dumitriu, Gough, Thomas, "Efficient Reconciliation and Flow Control for
///          Anti-Entropy Protocols", LADIS 2008, for changes numbered by their owner.
class FactList {
 public:
  static constexpr std::size_t deletions_kept = 32;

  FactList(std::uint8_t topic, bool is_urgent) : topic_(topic), is_urgent_(is_urgent) {}

  [[nodiscard]] std::uint8_t topic() const { return topic_; }
  [[nodiscard]] bool is_urgent() const { return is_urgent_; }
  [[nodiscard]] std::uint64_t upto() const { return upto_; }
  /// The bytes that count towards facts_bytes_max.
  [[nodiscard]] std::size_t size() const { return list_.size(); }
  [[nodiscard]] std::optional<std::string_view> find(std::string_view key) const;
  [[nodiscard]] FactMap map() const;

  // --- for the owner ---
  /// Replaces all facts. Each one that differs is a change; false if none does.
  bool set(const FactMap& facts);
  /// Changes these facts only. Each is a change, even if its value stays.
  void change(const FactChanges& changes);
  /// Another member claims a version that the owner never made: continues above it.
  void overrule(std::uint64_t claimed);

  // --- for everybody else ---
  enum class Outcome : std::uint8_t {
    taken,    //
    known,    // nothing new
    lacking,  // earlier changes are missing here
    too_long  // the list would be longer than the room given
  };
  /// Whether earlier changes are missing in a copy that has everything up to that version.
  static bool is_lacking(const wire::Facts& told, std::uint64_t upto);
  /// `told` must have passed wire::are_valid().
  Outcome take(const wire::Facts& told, std::size_t room);

  // --- to tell others ---
  /// The changes after `since`, or the whole list. The result points into the buffer.
  [[nodiscard]] wire::Facts changes(const LifeId& owner, std::uint64_t since,
                                    ByteVector& buffer) const;
  /// The version alone, without its facts.
  [[nodiscard]] wire::Facts version(const LifeId& owner) const;

 private:
  static constexpr std::uint32_t nowhere = UINT32_MAX;

  struct Merged {
    ByteVector list;
    std::uint32_t only_change_at = nowhere;
  };

  [[nodiscard]] Merged merged(Bytes changes) const;
  void assign(Merged merged);
  void forget_old_deletions();

  std::uint8_t topic_;
  bool is_urgent_;
  /// Where the latest change is in the list, if it came alone. Most readers lack only that one.
  std::uint32_t latest_at_ = nowhere;
  std::uint64_t upto_ = 0;
  /// Some deletions up to this version may be forgotten.
  std::uint64_t forgotten_ = 0;
  ByteVector list_;
};

}  // namespace rollcall::gossip

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <variant>
#include <vector>

#include "base/time.hpp"
#include "protocol/member/effects.hpp"

namespace rollcall::member {

/// Decides what is written when, and holds back answers until their change is on disk.
///
/// Order:   one write at a time, and of each kind only the newest value. A write also answers those
///          who waited for an older value of its kind.
/// Errors:  a failed write fails its waiters, and is repeated until it succeeds.
/// Limits:  one value of each kind; a waiter waits for wait_max at most.
class Persister {
 public:
  /// Below the 10 s that commands wait for an agent, so that they can show the reason.
  static constexpr Duration wait_max = std::chrono::seconds(8);
  static constexpr Duration retry_interval = std::chrono::seconds(1);

  using Waiter = std::function<void(const WriteResult&)>;

  /// Without a data directory, nothing but the key file is written.
  explicit Persister(bool has_directory) : has_directory_(has_directory) {}

  [[nodiscard]] bool has_directory() const { return has_directory_; }
  void put(Persist value);
  /// Calls back when the newest value of this kind is stored; immediately if it is.
  template <class Kind>
  void wait(Instant until, Waiter waiter) {
    wait(Persist(Kind{}).index(), until, std::move(waiter));
  }

  /// The write to start now, if there is one and none is in progress.
  [[nodiscard]] std::optional<Persist> next_write(Instant now);
  /// The value of the write in progress.
  [[nodiscard]] const Persist& writing() const { return writing_->value; }
  /// Ends the write in progress.
  void on_stored(const WriteResult& result, Instant now);

  void on_deadline(Instant now);
  [[nodiscard]] Instant next_deadline() const;

  /// Fails all waiters, and returns what is not known to be stored.
  [[nodiscard]] std::vector<Persist> stop();

 private:
  struct Version {
    Persist value;
    std::uint64_t number = 0;
  };
  /// A value that is not stored yet.
  struct Dirty {
    Version version;
    Instant write_at{};
  };
  struct Waiting {
    std::size_t kind = 0;
    std::uint64_t version = 0;
    Instant until{};
    Waiter waiter;
  };

  void wait(std::size_t kind, Instant until, Waiter waiter);
  template <class Which>
  void answer(Which which, const WriteResult& result);

  bool has_directory_;
  std::uint64_t versions_ = 0;
  std::array<std::optional<Dirty>, std::variant_size_v<Persist>> dirty_;
  std::optional<Version> writing_;
  std::size_t last_kind_ = 0;    // kinds take turns, so that a busy one starves no other
  std::deque<Waiting> waiting_;  // by `until`
};

}  // namespace rollcall::member

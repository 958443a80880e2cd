// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <set>
#include <string>

#include "embedded/lease_server/host.hpp"
#include "embedded/lease_server/messages.hpp"
#include "embedded/lease_server/operations.hpp"
#include "protocol/registry/limits.hpp"

namespace rollcall::lease_server {

/// The process that a call comes from.
struct Caller {
  /// Another process, by the id under which it sends its descriptors.
  WitnessedRequest request = {};
  /// Or the member's own process.
  bool is_self = false;
  /// See registry::Origin.
  std::string token_name = {};
  /// If set, it gets the outcome of each release, hand-over, drain and change of meta.
  std::function<void(Action, const registry::MemberName&, const Outcome&)> on_given_up = {};
};

/// One call of a candidate, or one step of a hold. It performs the operation, has the caller's
/// process watched, and answers with the caller's position.
///
/// If a release fails, the member keeps trying by itself, because its caller may exit.
///
/// Threads: of() on any, and serve() on the host's.
class ServedCall {
 public:
  /// `agent` is the name of the member that will serve it. Errors: as for Prepared.
  static std::expected<ServedCall, Error> of(const Call& call, const Caller& caller,
                                             const std::string& agent);

  [[nodiscard]] bool is_urgent() const;
  void serve(Host& host, Duration timeout, Groups::Callback<Position> done) &&;

 private:
  /// What the answer needs of the call.
  struct Asker {
    [[nodiscard]] Answer answer(Host& host, const Outcome& outcome);

    registry::MemberName name;
    Action action = Action::read;
    bool has_lapsed = false;
    bool wants_witness = false;
    Caller caller = {};
  };

  void read(Host& host, Duration timeout, Groups::Callback<Position> done);

  Asker asker_;
  /// Empty for a read.
  std::optional<Operation> operation_;
  std::string claim_;  // of a read
};

/// Bounds the answer to a batch that names one large worker again and again.
///
/// Threads: the host's, on which alone answers have shards.
class ListedShards {
 public:
  /// `worker` is a hash of the group and the id.
  Answer pass(std::uint64_t worker, Answer answer);

 private:
  static constexpr std::size_t repeated_max = 2 * std::size_t{registry::shards_per_group_max};

  std::set<std::uint64_t> workers_;
  std::size_t repeated_ = 0;
};

}  // namespace rollcall::lease_server

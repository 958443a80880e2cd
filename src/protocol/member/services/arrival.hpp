// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <utility>
#include <vector>

#include "protocol/member/extension.hpp"

namespace rollcall::member {

/// Decides when this member knows the services of the others. Until then it must not say that there
/// are none: a proxy would drop all its servers.
///
/// Order: once it knows them, it does until it leaves or is kept out. Members that it loses later
/// are failed, which is knowledge.
class Arrival final : public Extension {
 public:
  /// A member that has joined answers after this at the latest, with a warning.
  static constexpr Duration wait_max = std::chrono::seconds(40);

  struct Origin {
    bool remembers_peers = false;
    /// Whether it has been told that it may be the first of its cluster.
    bool may_be_first = false;
    bool may_vote = true;
    std::vector<HostPort> seeds = {};
  };

  Arrival(Context& context, Origin origin) : Extension(context), origin_(std::move(origin)) {}

  bool on_command(CommandId id, const Command& command) override;
  void after_input(std::span<const gossip::Slot> changed) override;
  [[nodiscard]] Instant next_deadline() const override { return next_look_; }

  [[nodiscard]] bool is_over() const { return is_over_; }

 private:
  void warn_of_wait();
  [[nodiscard]] bool is_meant_to_be_alone() const;
  [[nodiscard]] bool may_miss_a_seed() const;
  [[nodiscard]] bool has_heard_all();
  [[nodiscard]] bool has_heard(gossip::Slot slot) const;

  Origin origin_;
  bool is_over_ = false;
  bool has_given_up_ = false;
  bool has_warned_ = false;
  Instant joined_at_ = never;
  gossip::Slot awaited_{};  // looked at first, which saves most walks over all members
  Instant next_look_ = never;
};

}  // namespace rollcall::member

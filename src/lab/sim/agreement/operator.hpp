// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "lab/sim/agreement/checkers.hpp"
#include "lab/sim/agreement/whole_cluster.hpp"

namespace rollcall::sim::agreement {

/// Registers services, changes settings, rotates the key, and sends events and queries, at one
/// member or another. It objects:
///
/// durability: a member that restarts on its data directory has lost a change that it acknowledged.
/// user-events: a process is given an event of a sender twice, or after a later one.
/// queries:    a query ends without exactly one last answer for each member that was asked.
class Operator final : public Observer {
 public:
  Operator(WholeCluster& world, Checkers& checkers, std::uint64_t seed)
      : world_(world),
        checkers_(checkers),
        prng_(seed),
        acknowledged_(world.size()) {}

  /// Does something about that often, until stop().
  void begin(Duration interval);
  void stop() { is_stopped_ = true; }

  /// Runs `rollcall bootstrap` at the member, again and again until something is committed.
  void found(std::size_t member);
  void change_service(std::size_t member);
  /// The next step of a rotation: add, use or remove.
  void rotate_key(std::size_t member);

  /// Empty, or who lacks the keys of the last rotation step, if that was acknowledged.
  [[nodiscard]] std::string missing() const;

  void on_member_start(std::size_t member) override;
  void on_member_effect(std::size_t member, const member::Effect& effect) override;

 private:
  /// What a member has acknowledged, and was not asked to change again.
  struct Acknowledged {
    std::uint64_t directory = 0;
    /// By id: the last command about it, and whether the service must be there.
    std::map<std::string, std::pair<std::uint64_t, std::optional<bool>>> services = {};
    std::uint64_t settings = 0;
    /// 0 once its keys have changed again.
    std::uint64_t key_change = 0;
    std::uint64_t key_uses = 0;
  };
  struct KeyStepMade {
    std::size_t member = 0;
    std::uint64_t directory = 0;
    std::vector<std::string> keys;
  };
  /// What the running process of a member was given.
  struct Given {
    std::map<LifeId, std::uint64_t> last_events;
    std::map<member::CommandId, std::multiset<std::string>> answers;
  };

  void change_settings(std::size_t member);
  void on_query_end(std::size_t member, const member::Done& done);

  WholeCluster& world_;
  Checkers& checkers_;
  Prng prng_;
  bool is_stopped_ = false;
  std::uint64_t commands_ = 0;
  std::vector<Acknowledged> acknowledged_;
  std::map<std::size_t, Given> given_;
  std::set<std::string> used_;  // ids of keys that were the first
  /// Members that started with no record of a change, and have not changed their keys since.
  std::set<std::size_t> without_record_;
  std::uint64_t last_key_command_ = 0;
  Instant next_key_command_{};
  std::optional<KeyStepMade> key_step_;
};

}  // namespace rollcall::sim::agreement

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/prng.hpp"
#include "base/watch_order.hpp"
#include "lab/sim/agreement/checkers.hpp"
#include "lab/sim/agreement/observer.hpp"
#include "lab/sim/agreement/whole_cluster.hpp"
#include "protocol/registry/types.hpp"

namespace rollcall::sim::agreement {

/// Readers that follow a group's views through one member after the other. Some resume by number,
/// as over HTTP, and the others as the libraries do. They object (`watches`) to a gap, to a step
/// back, to a view that was not agreed on, and to a member that would answer reads with less than
/// was applied anywhere before it started.
class Watchers final : public Observer {
 public:
  Watchers(WholeCluster& world, Checkers& checkers, std::uint64_t seed)
      : world_(world),
        checkers_(checkers),
        prng_(seed) {}

  void add(std::string group) {
    watchers_.push_back({.group = std::move(group), .is_library = watchers_.size() % 2 == 1});
  }
  /// From now on they come and go until the world ends.
  void begin();
  /// Nobody goes away any more.
  void stay() { are_staying_ = true; }
  /// Empty, or who has not seen the last view.
  [[nodiscard]] std::string missing() const;

  void on_changed(Run run, const std::vector<registry::ViewDelta>& changes) override;
  void on_reset(Run run) override;
  void on_settled(Run run) override;
  void on_end(Run run) override;

 private:
  struct Watcher {
    std::string group;
    bool is_library = false;
    WatchCursor cursor = {};
    std::optional<Run> at = {};
    /// The member whose linearizable read or old history it waits for.
    std::optional<Run> opening_at = {};
    std::uint64_t last = 0;
  };

  void come_and_go();
  void open(Watcher& watcher, Run run, Consistency consistency);
  void confirm(Watcher& watcher, Run run);
  void recall(Watcher& watcher, Run run);
  void show_whole(Watcher& watcher, const registry::Group* group);
  void resume(Watcher& watcher);
  void show(Watcher& watcher, const registry::ViewDelta& delta);

  WholeCluster& world_;
  Checkers& checkers_;
  Prng prng_;
  std::vector<Watcher> watchers_;  // complete before begin()
  std::uint64_t applied_max_ = 0;
  std::map<Run, std::uint64_t> applied_before_start_;
  bool are_staying_ = false;
};

}  // namespace rollcall::sim::agreement

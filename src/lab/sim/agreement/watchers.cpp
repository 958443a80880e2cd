// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/agreement/watchers.hpp"

#include <algorithm>
#include <chrono>

namespace rollcall::sim::agreement {

void Watchers::begin() {
  come_and_go();
  world_.after(std::chrono::milliseconds(150), [this] { begin(); });
}

void Watchers::come_and_go() {
  constexpr double goes = 0.1;
  for (Watcher& watcher : watchers_) {
    if (watcher.at && !are_staying_ && prng_.chance(goes)) watcher.at.reset();
    if (watcher.at) world_.log(watcher.at->member)->attend(consensus::topic_of(watcher.group));
    if (watcher.at || watcher.opening_at) continue;
    const std::size_t member = prng_.below(world_.size());
    if (world_.log(member) == nullptr || world_.is_paused(member)) continue;
    if (world_.log(member)->front().is_open()) {
      open(watcher, world_.run(member), Consistency::local);
    }
  }
}

void Watchers::open(Watcher& watcher, Run run, Consistency consistency) {
  const registry::Group* const group = world_.log(run.member)->registry().find(watcher.group);
  const WatchedCopy copy{group == nullptr ? 0 : group->number(),
                         consistency == Consistency::linearizable};
  const WatchStart start =
      start_of_watch(watcher.is_library ? watcher.cursor.since() : watcher.last, copy);
  if (start == WatchStart::confirm) return confirm(watcher, run);
  if (start == WatchStart::changes) return recall(watcher, run);
  watcher.at = run;
  if (start != WatchStart::nothing) show_whole(watcher, group);
}

void Watchers::confirm(Watcher& watcher, Run run) {
  watcher.opening_at = run;
  world_.log(run.member)->read(std::chrono::seconds(1), [this, &watcher, run](const auto& result) {
    watcher.opening_at.reset();
    if (result) open(watcher, run, Consistency::linearizable);
  });
}

void Watchers::recall(Watcher& watcher, Run run) {
  watcher.opening_at = run;
  const auto done = [this, &watcher, run](const auto& result) {
    watcher.opening_at.reset();
    if (!result) return;
    watcher.at = run;
    resume(watcher);
  };
  world_.log(run.member)->recall(watcher.group, watcher.last, std::chrono::seconds(5), done);
}

void Watchers::show_whole(Watcher& watcher, const registry::Group* group) {
  WatchCursor::Stamp stamp;
  if (group != nullptr) stamp = {group->number(), group->index()};
  if (!watcher.cursor.advance(stamp)) return;
  if (stamp.view < watcher.last) {
    checkers_.object("watches", "a watcher of " + watcher.group + " went back from view " +
                                    std::to_string(watcher.last) + " to " +
                                    std::to_string(stamp.view));
  }
  watcher.last = stamp.view;
}

void Watchers::resume(Watcher& watcher) {
  const LogProcess& log = *world_.log(watcher.at->member);
  const registry::Registry& registry = log.registry();
  const auto deltas = registry.deltas_since(watcher.group, watcher.last, SIZE_MAX, log.recalled());
  if (deltas) {
    for (const registry::ViewDelta& delta : *deltas) show(watcher, delta);
  } else if (deltas.error() == registry::WatchError::too_old) {
    show_whole(watcher, registry.find(watcher.group));
  }
}

void Watchers::show(Watcher& watcher, const registry::ViewDelta& delta) {
  if (delta.number <= watcher.last) return;
  ++checkers_.tally("watches").judged;
  const std::string what = delta.group + " view " + std::to_string(delta.number);
  if (delta.number != watcher.last + 1) {
    checkers_.object("watches",
                     "a watcher was shown " + what + " after view " + std::to_string(watcher.last));
  }
  const registry::ViewDelta* const agreed = checkers_.view(delta.group, delta.number);
  if (agreed == nullptr || *agreed != delta) {
    checkers_.object("watches", "a watcher was shown another " + what + " than was agreed");
  }
  watcher.cursor.advance({delta.number, delta.index});
  watcher.last = delta.number;
}

void Watchers::on_changed(Run run, const std::vector<registry::ViewDelta>& changes) {
  for (Watcher& watcher : watchers_) {
    if (watcher.at != run) continue;
    for (const registry::ViewDelta& delta : changes) {
      if (delta.group == watcher.group) show(watcher, delta);
    }
  }
}

void Watchers::on_reset(Run run) {
  for (Watcher& watcher : watchers_) {
    if (watcher.at == run) resume(watcher);
  }
}

void Watchers::on_settled(Run run) {
  const LogProcess* const log = world_.log(run.member);
  if (log == nullptr) return;
  const std::uint64_t required = applied_before_start_.try_emplace(run, applied_max_).first->second;
  const std::uint64_t applied = log->registry().index();
  applied_max_ = std::max(applied_max_, applied);
  if (!log->front().is_open() || applied >= required) return;
  checkers_.object("watches", world_.name(run.member) + " answers reads at index " +
                                  std::to_string(applied) + ", but " + std::to_string(required) +
                                  " was applied before it started");
}

void Watchers::on_end(Run run) {
  applied_before_start_.erase(run);
  for (Watcher& watcher : watchers_) {
    if (watcher.at == run) watcher.at.reset();
    if (watcher.opening_at == run) watcher.opening_at.reset();
  }
}

std::string Watchers::missing() const {
  for (const Watcher& watcher : watchers_) {
    const registry::Group* const group = checkers_.reference().find(watcher.group);
    const std::uint64_t present = group == nullptr ? 0 : group->number();
    if (watcher.last == present) continue;
    return "a watcher of " + watcher.group + " has seen view " + std::to_string(watcher.last) +
           " of " + std::to_string(present);
  }
  return {};
}

}  // namespace rollcall::sim::agreement

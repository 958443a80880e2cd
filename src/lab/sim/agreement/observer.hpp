// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "protocol/consensus/log.hpp"
#include "protocol/member/effects.hpp"
#include "protocol/registry/types.hpp"

namespace rollcall::sim::agreement {

/// One LogProcess of a member: the nth start.
struct Run {
  std::size_t member = 0;
  std::uint64_t start = 0;

  auto operator<=>(const Run&) const = default;
};

/// Who is told what happens in a world, as it happens.
class Observer {
 public:
  Observer() = default;
  virtual ~Observer() = default;
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;

  virtual void on_end(Run) {}
  /// Before the agreement of that member is given it.
  virtual void on_committed(Run, const consensus::Committed&) {}
  virtual void on_restored(Run, const consensus::Restored&) {}
  virtual void on_leadership(Run, const consensus::Leadership&) {}
  virtual void on_changed(Run, const std::vector<registry::ViewDelta>&) {}
  virtual void on_reset(Run) {}
  /// After each input, when all its effects are done.
  virtual void on_settled(Run) {}
  /// The process of a member has started, with what it found on its disk.
  virtual void on_member_start(std::size_t /*member*/) {}
  virtual void on_member_effect(std::size_t /*member*/, const member::Effect&) {}
  /// Something that no code may do, whatever happens to it.
  virtual void on_broken(Run, const std::string&) {}
};

/// Tells several, in this order.
class Observers {
 public:
  void add(Observer& observer) { all_.push_back(&observer); }

  /// `event` is a member function of Observer.
  template <class Event, class... Arguments>
  void tell(Event event, const Arguments&... arguments) const {
    for (Observer* const one : all_) (one->*event)(arguments...);
  }

 private:
  std::vector<Observer*> all_;
};

}  // namespace rollcall::sim::agreement

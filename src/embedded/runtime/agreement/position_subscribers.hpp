// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "embedded/runtime/agreement/change_subscribers.hpp"
#include "protocol/consensus/topic.hpp"
#include "protocol/registry/commands.hpp"
#include "protocol/registry/group.hpp"

namespace rollcall::runtime {

/// Those who follow one id in a group. They are called only for changes that may concern that id,
/// and once for all changes of a turn.
///
/// Threads: subscribe() from any; the rest on the agreement's.
class PositionSubscribers {
 public:
  [[nodiscard]] Subscription subscribe(const std::string& group, const std::string& id,
                                       const std::function<void()>& callback);
  [[nodiscard]] std::vector<consensus::Topic> topics() { return by_group_.topics(); }

  /// `group` is as right after the change. Returns true if call_noted() has become due.
  bool note(const registry::ViewDelta& change, const registry::Group* group);
  /// The same for a change of one member that makes no view of its group.
  bool note(const registry::MemberName& member);
  void call_noted();
  void call_all() { by_group_.call(nullptr); }

 private:
  ChangeSubscribers by_group_;
  ChangeSubscribers by_member_;  // under the group and the id
  std::set<std::shared_ptr<ChangeSubscribers::List>> noted_;
};

}  // namespace rollcall::runtime

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "embedded/runtime/agreement/weak_map.hpp"
#include "protocol/consensus/topic.hpp"
#include "rollcall/groups.hpp"
#include "system/io/process/callback_slot.hpp"

namespace rollcall::runtime {

/// Who wants the changes of which groups. Describing a change lists the group's members, so it is
/// done only if somebody wants it.
///
/// Threads: as Subscribers.
class ChangeSubscribers {
 public:
  using Change = std::shared_ptr<const ViewChange>;
  using List = io::Subscribers<const Change&>;

  [[nodiscard]] Subscription subscribe(Groups::OnChange callback);
  [[nodiscard]] Subscription subscribe(const std::string& group, Groups::OnChange callback);
  [[nodiscard]] bool wants(const std::string& group) const;
  /// Null if nobody has subscribed to this group by its name.
  [[nodiscard]] std::shared_ptr<List> list_of(std::string_view group) const;
  /// Of the groups that are wanted, except `cluster`. If they are too many, more than topics_max.
  [[nodiscard]] std::vector<consensus::Topic> topics();
  /// Null goes to everybody.
  void call(const Change& change);

 private:
  mutable std::mutex mutex_;
  WeakMap<List> by_group_;  // their subscriptions keep them
};

}  // namespace rollcall::runtime

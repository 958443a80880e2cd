// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "io/system/callback_slot.hpp"
#include "rollcall/groups.hpp"

namespace rollcall::runtime {

/// Who wants the changes of which groups. Describing a change lists the group's members, so it is
/// done only if somebody wants it.
///
/// Threads: as Subscribers.
class ChangeSubscribers {
 public:
  using Change = std::shared_ptr<const ViewChange>;

  [[nodiscard]] Subscription subscribe(Groups::OnChange callback) {
    return of_all_.subscribe(std::move(callback));
  }
  [[nodiscard]] Subscription subscribe(const std::string& group, Groups::OnChange callback);
  [[nodiscard]] bool wants(const std::string& group) const;
  /// Null goes to everybody.
  void call(const Change& change);

 private:
  using List = Subscribers<const Change&>;

  [[nodiscard]] std::shared_ptr<List> list_of(const std::string& group) const;

  List of_all_;
  mutable std::mutex mutex_;
  std::map<std::string, std::weak_ptr<List>> by_group_;  // their subscriptions keep them
};

}  // namespace rollcall::runtime

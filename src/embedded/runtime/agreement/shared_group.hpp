// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "embedded/runtime/agreement/copy_budget.hpp"
#include "rollcall/groups.hpp"

namespace rollcall::runtime {

/// One view of a group, which all its readers share together with the texts made of it.
///
/// Threads: any.
class SharedGroup {
 public:
  using Ptr = std::shared_ptr<const SharedGroup>;
  using Text = std::shared_ptr<const std::string>;

  /// `size` is that of the whole group, if only its first members are given.
  explicit SharedGroup(Group group, CopyBudget::Share share = {}, std::size_t size = 0)
      : group_(std::move(group)),
        share_(std::move(share)),
        size_(std::max(size, group_.members.size())) {}

  [[nodiscard]] const Group& group() const { return group_; }
  [[nodiscard]] std::size_t size() const { return size_; }
  /// Calls `write` only for the first reader that asks for this form.
  [[nodiscard]] Text text(const std::string& form,
                          const std::function<std::string(const Group&)>& write) const {
    const std::lock_guard lock(mutex_);
    Text& kept = texts_[form];
    if (!kept) kept = std::make_shared<const std::string>(write(group_));
    return kept;
  }

 private:
  Group group_;
  CopyBudget::Share share_;
  std::size_t size_;
  mutable std::mutex mutex_;
  mutable std::map<std::string, Text> texts_;
};

}  // namespace rollcall::runtime

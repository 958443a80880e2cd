// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "client/lease/children.hpp"
#include "system/io/process/unique_fd.hpp"

namespace rollcall::lease {

/// Tells a witness whether any work may outlive this process.
///
/// The tether is a pipe. The witness gets its reading end, and children inherit its writing end. So
/// the pipe hangs up only when the process and those children have ended. A child may close its
/// descriptors, so the process also marks the pipe with a byte as soon as it knows of a child. A
/// witness ends no lease early while that byte is there.
///
/// The mark stays for as long as the process leads anything, because a child that has ended may
/// have left children of its own.
///
/// Threads: any.
class Tether {
 public:
  /// Ends a scope when it is destroyed.
  using Hold = std::shared_ptr<void>;

  /// Created at the first call, and again in a forked child. Throws if descriptors are short.
  static Tether& of_this_process();
  /// Null if this process has had no candidate.
  static Tether* if_created() noexcept;
  /// Call this before starting a child; fork() does so by itself.
  static void note_child() noexcept;

  /// Looks for children, and sets or clears the mark.
  void refresh();
  /// For a message. It names a child, unless each had ended before it could be seen.
  [[nodiscard]] std::string why_marked();
  /// For as long as work may run under a lease.
  [[nodiscard]] Hold hold_for_leadership();
  /// For the life of a guard: a child that keeps the writing end until all its work has ended.
  [[nodiscard]] Hold hold_for_guard();
  /// While this is set, the children that the calling thread starts are guards, and set no mark.
  /// The next fork() clears it.
  static void set_starting_guard(bool is_starting) noexcept;

  /// Until the result is destroyed, `hook` runs before each noted child and each guard, on the
  /// thread that starts it. may_be_outlived() is true by then. It may block, but must not throw.
  [[nodiscard]] Hold before_each_child(std::function<void()> hook);

  /// Whether work may go on after this process has ended, if only until a guard has stopped it.
  [[nodiscard]] bool may_be_outlived() const { return is_marked() || has_guards(); }
  [[nodiscard]] bool is_marked() const { return is_marked_; }
  [[nodiscard]] bool has_guards() const { return guards_ > 0; }
  [[nodiscard]] int reading_end() const { return reading_end_.get(); }
  [[nodiscard]] int writing_end() const { return writing_end_.get(); }

 private:
  using Hooks = std::vector<std::weak_ptr<const std::function<void()>>>;

  Tether();
  /// Unlocks first, so that a hook that blocks delays no renewal.
  void run_hooks(std::unique_lock<std::mutex> lock) const noexcept;
  /// Returns whether there is a working child, and remembers it.
  bool find_child();
  [[nodiscard]] bool has_named_child() const { return !child_.command.empty() && !child_.is_copy; }
  void set_mark(bool is_marked) noexcept;

  io::UniqueFd reading_end_;
  io::UniqueFd writing_end_;
  std::mutex mutex_;
  std::atomic<bool> is_marked_ = false;
  std::atomic<std::size_t> leaderships_ = 0;
  std::atomic<std::size_t> guards_ = 0;
  /// The last child that was seen since the mark was set.
  WorkingChild child_;
  /// How often why_marked() has searched since a child was last noted.
  int searches_ = 0;
  /// Replaced as a whole, so that fork() can take a copy without allocating.
  std::shared_ptr<const Hooks> hooks_ = std::make_shared<Hooks>();
};

}  // namespace rollcall::lease

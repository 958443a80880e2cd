// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "embedded/lease_server/position_news.hpp"
#include "rollcall/subscription.hpp"

namespace rollcall::runtime {

class AgreementLoop;

/// Names the holds of one client that should call now, because their latest answer is out of date.
/// It rings once for a hold, whose next answer then arms it again. Safety never depends on it.
///
/// Limits:  those of its Budget. A hold beyond them hears of a change with its next renewal.
/// Threads: arm() and disarm() on the agreement's; the rest on any.
class Bell : public std::enable_shared_from_this<Bell> {
 public:
  struct Budget {
    /// Shared with all that draw on the same budget.
    std::shared_ptr<std::atomic<std::size_t>> used;
    std::size_t total_max = 0;
    std::size_t own_max = 0;
    /// If set, the bell keeps its result for as long as it follows one hold.
    std::function<std::shared_ptr<void>()> count = {};
  };

  /// `wake` is called when take() has ids again.
  Bell(Budget budget, std::function<void()> wake)
      : budget_(std::move(budget)),
        wake_(std::move(wake)) {}
  ~Bell() { *budget_.used -= armed_.size(); }
  Bell(const Bell&) = delete;
  Bell& operator=(const Bell&) = delete;

  /// The hold's answer was made from the loop's copy as that is now.
  void arm(AgreementLoop& loop, const registry::MemberName& hold);
  void disarm(const registry::MemberName& hold);
  /// Returns at most this many of the ids that it has rung for, and forgets them.
  std::vector<std::string> take(std::size_t count_max);

 private:
  struct Armed {
    lease_server::ToldPosition told;
    Subscription changes;
    std::shared_ptr<void> counted;
  };

  void on_change(const AgreementLoop& loop, const registry::MemberName& hold);
  [[nodiscard]] bool has_room();

  Budget budget_;
  std::function<void()> wake_;
  std::map<registry::MemberName, Armed> armed_;
  std::mutex mutex_;
  std::set<std::string> rung_;
};

}  // namespace rollcall::runtime

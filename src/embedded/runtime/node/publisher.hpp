// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/free_memory.hpp"
#include "embedded/runtime/node/member_snapshots.hpp"
#include "embedded/runtime/node/notice_board.hpp"
#include "protocol/member/local_member.hpp"
#include "system/io/process/clock_steps.hpp"

namespace rollcall::runtime {

Clocks read_clocks();

/// Copies the members and events of a running member to its NoticeBoard.
///
/// Order:   readers see a new member list before the events that led to it.
/// Limits:  the list is rebuilt at most once per member::copy_interval(time_per_member).
/// Threads: none; the loop's thread.
class Publisher {
 public:
  static constexpr Duration time_per_member = std::chrono::microseconds(10);

  Publisher(member::LocalMember& local, std::shared_ptr<NoticeBoard> board);

  /// Call it while the members are as they were right after the event.
  void add(const gossip::Publish& news);
  /// An event about this member or a sender, which is never dropped. The caller may add to it.
  Event& add_own(const gossip::Publish& news);
  /// The next publish() does not wait.
  void hurry() { published_ = {}; }

  /// The wakers of events that it calls belong to others, and may do anything.
  template <class BeforeEvents>
  void publish(BeforeEvents before_events) {
    const bool has_arrived = local_.knows_services() && !board_->knows_services();
    if (!local_.knows_services()) board_->set_knows_services(false);
    if (has_arrived) hurry();
    const bool is_published = publish_members();
    if (has_arrived) board_->set_knows_services(true);
    before_events();
    if (has_arrived) board_->events().wake();
    if (!is_published) return;
    free_memory(updates_);
    board_->events().append(std::exchange(events_, {}));
  }
  /// When publish() has something to do that it has put off.
  [[nodiscard]] Instant next_deadline() const { return due_; }

  [[nodiscard]] NoticeBoard& board() const { return *board_; }

 private:
  Event& append(const gossip::Publish& news, Member member, Clocks clocks);
  [[nodiscard]] bool is_news(const Member& member) const;
  MemberServices* services_of(const gossip::Publish& news);
  bool publish_members();

  member::LocalMember& local_;
  std::shared_ptr<NoticeBoard> board_;
  MemberSnapshots snapshots_;
  io::ClockSteps clock_steps_;
  std::vector<gossip::Slot> changed_;
  std::vector<NewEvent> events_;
  /// By name, the last of events_ that shows all of a member.
  std::unordered_map<std::string, std::size_t> updates_;
  Instant published_{};
  Instant due_ = never;
};

}  // namespace rollcall::runtime

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/publisher.hpp"

#include <utility>

#include "embedded/runtime/node/settings_conversion.hpp"

namespace rollcall::runtime {

Clocks read_clocks() {
  return {io::current_instant(), std::chrono::system_clock::now()};
}

Publisher::Publisher(member::LocalMember& local, std::shared_ptr<NoticeBoard> board)
    : local_(local),
      board_(std::move(board)),
      snapshots_(local.node().config().name, local.services(), &local.long_suspects(),
                 &local.restarting()) {
  if (board_->events_list_services()) snapshots_.keep_service_versions();
}

void Publisher::add(const gossip::Publish& news) {
  constexpr std::size_t service_events_max = 64;
  if (news.kind == EventType::protocol_warning) hurry();
  const Clocks clocks = read_clocks();
  Member member = snapshots_.describe(news, local_.node().members(), clocks);
  const bool shows_all =
      news.kind == EventType::member_join || news.kind == EventType::member_update;
  const bool is_end = news.kind == EventType::member_failed || news.kind == EventType::member_leave;
  MemberServices* const offered = shows_all || is_end ? services_of(news) : nullptr;
  const auto changed = offered != nullptr ? offered->take_news() : MemberServices::News();
  // Of rollcall's own tags readers know nothing.
  if (news.kind == EventType::member_update && !changed.has_any && !is_news(member)) return;
  if (shows_all) updates_.insert_or_assign(member.name, events_.size());
  Event& event = append(news, std::move(member), clocks);
  if (board_->events_list_services()) events_.back().bytes = changed.bytes;
  if (!shows_all) return;
  if (event.message.empty()) event.message = summary_of(changed.events);
  const auto listed =
      std::span(changed.events).first(std::min(changed.events.size(), service_events_max));
  event.services.assign(listed.begin(), listed.end());
}

MemberServices* Publisher::services_of(const gossip::Publish& news) {
  const gossip::MemberTable& table = local_.node().members();
  const auto slot = table.find(news.name);
  return slot && table.at(*slot).life == news.life ? snapshots_.services(table, *slot) : nullptr;
}

Event& Publisher::add_own(const gossip::Publish& news) {
  hurry();
  const Clocks clocks = read_clocks();
  return append(news, snapshots_.describe(news, local_.node().members(), clocks), clocks);
}

Event& Publisher::append(const gossip::Publish& news, Member member, Clocks clocks) {
  Event& event = events_.emplace_back().event;
  const MemberServices* const offered =
      board_->events_list_services() ? services_of(news) : nullptr;
  if (offered != nullptr) events_.back().services = offered->version();
  event.type = news.kind;
  event.time = clocks.wall;
  event.member = std::move(member);
  event.by = news.by;
  event.message = news.message;
  if (!news.settings.empty()) event.settings = to_public(news.settings.front());
  return event;
}

/// Against the newest event that waits to be published, or else the list of members.
bool Publisher::is_news(const Member& member) const {
  const auto last = updates_.find(member.name);
  return last == updates_.end() ? snapshots_.is_news(member)
                                : differ(events_.at(last->second).event.member, member);
}

/// Returns whether the events may be published now; if not, due_ says when.
bool Publisher::publish_members() {
  // Readers are told when a state began by the wall clock, which may be set at any time.
  const io::ClockSteps::Wall::duration step = clock_steps_.take();
  if (step != io::ClockSteps::Wall::duration::zero() && snapshots_.size() > 0) {
    snapshots_.shift(step);
    board_->set_members(snapshots_.list());
  }
  const std::vector<gossip::Slot> changed = local_.take_changed_members();
  changed_.insert(changed_.end(), changed.begin(), changed.end());
  if (changed_.empty() && events_.empty()) return false;
  const Clocks clocks = read_clocks();
  due_ = published_ + member::copy_interval(time_per_member, local_.node());
  if (clocks.steady < due_) return false;
  published_ = clocks.steady;
  due_ = never;
  if (changed_.empty()) return true;
  snapshots_.update(local_.node().members(), changed_, clocks);
  changed_.clear();
  board_->set_members(snapshots_.list());
  return true;
}

}  // namespace rollcall::runtime

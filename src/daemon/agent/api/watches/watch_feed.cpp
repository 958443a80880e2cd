// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/watches/watch_feed.hpp"

#include <utility>

#include "client/api/stream_events.hpp"
#include "daemon/agent/api/groups/agreement_json.hpp"
#include "system/http/event_stream.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::agent {
namespace {

std::string frame_of(std::string_view event, std::uint64_t number, const std::string& data) {
  std::string text;
  const std::string id = std::to_string(number);
  http::append_frame(text, {.event = event, .id = id, .data = data});
  return text;
}

}  // namespace

std::string view_frame(const ViewChange& change) {
  return frame_of(api::view_event.name, change.view.number, api::to_json(to_api(change)));
}

std::string first_frame(const Group& group) {
  return frame_of(api::view_event.name, group.view.number, api::to_json(first_view(group)));
}

std::string reset_frame(const Group& group) {
  return frame_of(api::reset_event.name, group.view.number, api::to_json(to_api(group)));
}

void WatchFeed::put(Item item) {
  {
    const std::lock_guard lock(mutex_);
    const Instant now = io::current_instant();
    if (inbox_.empty()) unread_since_ = now;
    if (inbox_.size() >= inbox_max || now - unread_since_ > lag_max) {
      inbox_.clear();
      inbox_.emplace_back(Skipped{});
    }
    inbox_.push_back(std::move(item));
  }
  has_news_ = true;
  sleepers_.wake_all();
}

void WatchFeed::begin_at(std::uint64_t number) {
  if (last_ == 0) last_ = number;
  if (number == 0) is_awaited_ = true;
}

std::uint64_t WatchFeed::next_place() {
  if (last_ != 0) update();  // before begin_at(), it would not know what has been skipped
  return end();
}

void WatchFeed::update() {
  // What is taken may ask, and be answered at once.
  while (has_news_.exchange(false)) {
    std::vector<Item> items;
    {
      const std::lock_guard lock(mutex_);
      items.swap(inbox_);
    }
    for (const Item& item : items) take(item);
  }
}

void WatchFeed::take(const Item& item) {
  if (const auto* const change = std::get_if<Change>(&item)) return take_change(*change);
  if (std::holds_alternative<Skipped>(item)) {
    // An answer that was dropped with the rest would be waited for in vain.
    is_catching_up_ = false;
    later_.clear();
    return catch_up();
  }
  if (const auto* const failed = std::get_if<Failed>(&item)) {
    failure_ = failed->why;
    return;
  }
  if (!is_catching_up_) return;
  if (const auto* const anew = std::get_if<Anew>(&item)) {
    const std::uint64_t number = anew->group.view.number;
    if (number < last_) {
      // Its watchers would otherwise hear nothing until the new numbers have passed the old ones.
      failure_ = "this agent follows another Raft log now";
      return;
    }
    if (number != last_) append({number, /*is_reset=*/true, reset_frame(anew->group)});
    last_ = number;
  } else {
    for (const Change& change : std::get<CaughtUp>(item).changes) {
      if (change->view.number == last_ + 1) {
        last_ = change->view.number;
        append({last_, /*is_reset=*/false, view_frame(*change)});
      }
    }
  }
  end_catching_up();
}

void WatchFeed::take_change(const Change& change) {
  if (is_catching_up_) {
    later_.push_back(change);
    return;
  }
  const std::uint64_t number = change->view.number;
  if (last_ != 0 && number <= last_) return;
  if ((last_ != 0 || is_awaited_) && number != last_ + 1) {
    catch_up();
    later_.push_back(change);
    return;
  }
  last_ = number;
  append({number, /*is_reset=*/false, view_frame(*change)});
}

/// Asks for what followed the newest view that there is here.
void WatchFeed::catch_up() {
  if (last_ == 0 && !is_awaited_) return;  // nobody has begun to watch yet
  is_catching_up_ = true;
  if (last_ == 0) return ask_anew();
  groups_.changes(group_, last_, [self = shared_from_this()](auto changes) {
    if (changes) return self->put(CaughtUp{std::move(*changes)});
    if (changes.error().code == ErrorCode::gone) return self->ask_anew();
    self->put(Failed{changes.error().message});
  });
}

void WatchFeed::ask_anew() {
  groups_.get(group_, Consistency::local, Groups::default_timeout,
              [self = shared_from_this(), is_first = last_ == 0](auto group) {
                if (group) return self->put(Anew{std::move(*group)});
                if (is_first && group.error().code == ErrorCode::unknown_member) {
                  return self->put(CaughtUp{});
                }
                self->put(Failed{group.error().message});
              });
}

void WatchFeed::end_catching_up() {
  is_catching_up_ = false;
  const std::vector<Change> later = std::exchange(later_, {});
  for (const Change& change : later) take_change(change);
}

void WatchFeed::append(WatchFrame frame) {
  bytes_ += frame.text.size();
  *all_bytes_ += frame.text.size();
  const Instant now = frame.added = io::current_instant();
  frames_.push_back(std::move(frame));
  while (frames_.size() > frames_max || (bytes_ > frame_bytes_max && frames_.size() > 1) ||
         (*all_bytes_ > all_bytes_max && now - frames_.front().added > lag_max)) {
    *all_bytes_ -= frames_.front().text.size();
    bytes_ -= frames_.front().text.size();
    frames_.pop_front();
    ++oldest_;
  }
}

}  // namespace rollcall::agent

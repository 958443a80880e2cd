// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/watches/watch_hub.hpp"

#include <algorithm>
#include <utility>
#include <variant>
#include <vector>

#include "base/free_memory.hpp"
#include "base/watch_order.hpp"
#include "daemon/agent/api/groups/agreement_json.hpp"
#include "embedded/runtime/embedding/member_groups.hpp"

namespace rollcall::agent {
namespace {

using http::StreamState;
using SharedChange = std::shared_ptr<const ViewChange>;

/// What a watcher gets before the feed.
struct Beginning {
  enum class Kind : std::uint8_t { nothing, present, reset } kind = Kind::nothing;
  runtime::SharedGroup::Ptr group;
  /// Instead: what followed the view that the watcher has.
  std::vector<SharedChange> changes;
  /// The view that the watcher has then.
  std::uint64_t number = 0;
  /// Where the feed ended when the watcher asked.
  std::uint64_t asked_at_place = 0;
};

/// Follows one group for one watcher.
class WatchSource final : public SleepingSource {
 public:
  WatchSource(std::shared_ptr<WatchFeed> feed, Beginning beginning)
      : feed_(std::move(feed)),
        beginning_(std::move(beginning)) {}

  StreamState fill(std::string& out, std::size_t bytes) override {
    wait_in(feed_->sleepers());
    if (std::exchange(is_first_, false)) begin(out);
    if (whole_) {
      const bool is_continued = whole_sent_ > 0;
      out.append(*whole_, whole_sent_, bytes);
      whole_sent_ += bytes;
      if (whole_sent_ < whole_->size()) return StreamState::within_frame;
      whole_.reset();
      beginning_.group.reset();  // only now, because its share of the budget covers the text
      if (is_continued) return StreamState::more;
    }
    for (; told_ < beginning_.changes.size(); ++told_) {
      if (out.size() >= bytes) return StreamState::more;
      out += view_frame(*beginning_.changes[told_]);
    }
    free_memory(beginning_.changes);
    feed_->update();
    return follow(out, bytes);
  }

 private:
  void begin(std::string& out) {
    number_ =
        beginning_.changes.empty() ? beginning_.number : beginning_.changes.back()->view.number;
    feed_->begin_at(number_);
    feed_->update();
    // If there is no such group, the feed's earlier frames are of one that has been forgotten.
    place_ = number_ == 0 ? beginning_.asked_at_place : feed_->oldest();
    if (beginning_.kind == Beginning::Kind::present) {
      whole_ = beginning_.group->text("view", first_frame);
    } else if (beginning_.kind == Beginning::Kind::reset) {
      whole_ = beginning_.group->text("reset", reset_frame);
    } else {
      http::append_comment(out, "views after " + std::to_string(beginning_.number));
    }
  }

  StreamState follow(std::string& out, std::size_t bytes) {
    if (place_ < feed_->oldest()) return end(out, "too-slow", "the reader fell behind");
    for (; place_ < feed_->end(); ++place_) {
      const WatchFrame& frame = feed_->at(place_);
      if (frame.number <= number_) continue;
      // A group that had been forgotten does not start at view 1.
      if (number_ != 0 && frame.number != number_ + 1 && !frame.is_reset) {
        return end(out, "too-slow", "views were missed");
      }
      if (out.size() >= bytes) return StreamState::more;
      out += frame.text;
      number_ = frame.number;
    }
    if (!feed_->failure().empty()) return end(out, "failed", feed_->failure());
    return StreamState::waiting;
  }

  StreamState end(std::string& out, std::string_view reason, const std::string& why) const {
    http::append_closed(out, reason, why + "; come back with since=" + std::to_string(number_));
    return StreamState::ended;
  }

  std::shared_ptr<WatchFeed> feed_;
  Beginning beginning_;
  runtime::SharedGroup::Text whole_;  // the first frame, until it is sent
  std::size_t whole_sent_ = 0;
  std::size_t told_ = 0;
  std::uint64_t place_ = 0;
  std::uint64_t number_ = 0;
  bool is_first_ = true;
};

bool follows(const std::vector<SharedChange>& changes, std::uint64_t since) {
  return std::ranges::all_of(changes,
                             [&](const SharedChange& one) { return one->view.number == ++since; });
}

}  // namespace

/// What happens between the request and the first byte of the stream.
///
/// Order: the feed gathers views before anything is asked, so that none is lost between the answer
///        and the stream.
class WatchHub::Opening : public std::enable_shared_from_this<Opening> {
 public:
  Opening(const WatchHub& hub, std::string group, std::shared_ptr<WatchFeed> feed,
          http::Responder responder, Unknown unknown)
      : groups_(hub.groups_),
        stale_(hub.stale_),
        group_(std::move(group)),
        feed_(std::move(feed)),
        asked_at_place_(feed_->next_place()),
        responder_(std::move(responder)),
        unknown_(unknown) {}

  void start(std::optional<std::uint64_t> since) {
    since ? compare(*since, Consistency::local) : send_whole(Kind::present, Consistency::local);
  }

 private:
  using Kind = Beginning::Kind;

  void compare(std::uint64_t since, Consistency consistency) {
    const auto decide = [self = shared_from_this(), since, consistency](const auto& group) {
      if (group) return self->resume(since, group->view, consistency);
      if (consistency == Consistency::local && self->stale_->error_after_catching_up()) {
        return self->compare(since, Consistency::linearizable);
      }
      // The group may be unknown only because this agent is behind.
      const bool may_exist = since > 0 && consistency == Consistency::local &&
                             group.error().code == ErrorCode::unknown_member;
      if (may_exist || self->awaits(group.error())) return self->resume(since, 0, consistency);
      self->refuse(group.error());
    };
    groups_.summary(group_, {consistency}, decide);
  }

  void resume(std::uint64_t since, std::uint64_t number, Consistency consistency) {
    switch (start_of_watch(since, {number, consistency == Consistency::linearizable})) {
      case WatchStart::nothing:
        // The stream would end at once, and its reader would come back in a tight loop.
        if (consistency == Consistency::local && stale_->error()) {
          return compare(since, Consistency::linearizable);
        }
        return begin({.number = number});
      case WatchStart::changes:
        return send_changes(since);
      case WatchStart::confirm:
        // No view can match that number, so the libraries need only one linearizable read.
        if (since != WatchCursor::beyond_all_views) {
          return compare(since, Consistency::linearizable);
        }
        break;
      case WatchStart::present:
      case WatchStart::reset:
        break;
    }
    send_whole(Kind::reset, Consistency::linearizable);
  }

  void send_changes(std::uint64_t since) {
    groups_.changes(group_, since, [self = shared_from_this(), since](auto changes) {
      if (changes && follows(*changes, since)) {
        return self->begin({.changes = std::move(*changes), .number = since});
      }
      if (!changes && changes.error().code != ErrorCode::gone) {
        return self->refuse(changes.error());
      }
      self->send_whole(Kind::reset, Consistency::local);
    });
  }

  void send_whole(Kind kind, Consistency consistency) {
    const auto send = [self = shared_from_this(), kind, consistency](auto found) {
      // A stale agent does not know whether the group exists.
      if (!found && consistency == Consistency::local && self->stale_->error()) {
        return self->send_whole(kind, Consistency::linearizable);
      }
      if (!found && !self->awaits(found.error())) return self->refuse(found.error());
      if (!found) {
        found =
            std::make_shared<const runtime::SharedGroup>(Group{.view = {.group = self->group_}});
      }
      self->begin({.kind = kind, .group = *found, .number = (*found)->group().view.number});
    };
    groups_.share(group_, SIZE_MAX, {consistency}, send);
  }

  [[nodiscard]] bool awaits(const Error& error) const {
    return error.code == ErrorCode::unknown_member && unknown_ == Unknown::awaited;
  }

  void refuse(const Error& error) const { responder_.respond(group_failure(error, group_)); }

  void begin(Beginning beginning) {
    beginning.asked_at_place = asked_at_place_;
    responder_.stream(stale_->guard(std::make_unique<WatchSource>(feed_, std::move(beginning))));
  }

  runtime::MemberGroups& groups_;
  std::shared_ptr<StaleStreams> stale_;
  std::string group_;
  std::shared_ptr<WatchFeed> feed_;
  std::uint64_t asked_at_place_;
  http::Responder responder_;
  Unknown unknown_;
};

WatchHub::WatchHub(runtime::MemberGroups& groups, std::shared_ptr<StaleStreams> stale)
    : groups_(groups),
      stale_(std::move(stale)) {}

void WatchHub::watch(const std::string& group, std::optional<std::uint64_t> since,
                     const http::Responder& responder, Unknown unknown) {
  std::make_shared<Opening>(*this, group, feed_of(group), responder, unknown)->start(since);
}

void WatchHub::watch_position(const std::string& group, const std::string& id,
                              const http::Responder& responder) {
  const auto begin = [open = positions_.prepare(groups_, group, id), stale = stale_, responder] {
    responder.stream(stale->guard(open()));
  };
  if (!stale_->error()) return begin();
  groups_.summary(group, {Consistency::linearizable}, [begin, responder, group](const auto& found) {
    if (found || found.error().code == ErrorCode::unknown_member) return begin();
    responder.respond(group_failure(found.error(), group));
  });
}

std::shared_ptr<WatchFeed> WatchHub::feed_of(const std::string& group) {
  auto feed = feeds_.find(group);
  if (!feed || !feed->failure().empty()) {
    if (feed) feed->unsubscribe();
    feed = std::make_shared<WatchFeed>(groups_, group, feed_bytes_);
    feeds_.set(group, feed);
  }
  return feed;
}

}  // namespace rollcall::agent

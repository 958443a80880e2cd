// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "rollcall/candidate.hpp"

#include <algorithm>
#include <condition_variable>
#include <ctime>
#include <mutex>
#include <thread>
#include <utility>

#include "base/lease_keeper.hpp"
#include "base/text.hpp"
#include "registry/limits.hpp"
#include "runtime/agreement/groups_conversion.hpp"
#include "runtime/system/forks.hpp"
#include "runtime/system/shielded.hpp"

namespace rollcall {

using namespace std::chrono_literals;

LeaseClock::time_point LeaseClock::now() noexcept {
  timespec now{};
  clock_gettime(CLOCK_BOOTTIME, &now);
  return time_point(std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec));
}

/// One thread that asks and waits. What is answered or told on the agreement's thread is only noted
/// there, and wakes it.
class Candidate::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(Groups& groups, const CandidateOptions& options, OnChange on_change)
      : groups_(groups),
        group_(options.group),
        spec_(spec_of(options)),
        ttl_(options.ttl),
        timeout_(LeaseTerms{.ttl = ttl_}.request_timeout()),
        on_change_(std::move(on_change)),
        keeper_(ttl_) {}

  static GroupMemberSpec spec_of(const CandidateOptions& options) {
    GroupMemberSpec spec{.id = options.id,
                         .address = options.address,
                         .ttl = options.ttl,
                         .meta = options.meta,
                         .check = {}};
    spec.meta.try_emplace(std::string(auto_meta_key), auto_meta_off);
    return spec;
  }

  void begin() {
    watch_ = groups_.on_change([weak = weak_from_this()](const auto& change) {
      if (const auto self = weak.lock()) self->on_view(change);
    });
    thread_ = std::thread([this] { run(); });
  }
  void end() {
    if (fork_.is_inherited()) return;
    {
      const std::lock_guard lock(mutex_);
      is_ending_ = true;
    }
    wake_.notify_all();
    thread_.join();
    watch_ = {};
  }

  std::optional<Leadership> leadership() const {
    if (fork_.is_inherited()) return std::nullopt;
    const std::lock_guard lock(mutex_);
    return leadership_now();
  }
  std::string trouble() const {
    const std::lock_guard lock(mutex_);
    return trouble_;
  }

 private:
  using Lock = std::unique_lock<std::mutex>;
  using Time = LeaseClock::time_point;

  [[nodiscard]] std::optional<Leadership> leadership_now() const {
    const std::uint64_t token = keeper_.token(LeaseClock::now());
    if (token == 0) return std::nullopt;
    return Leadership{.token = token, .until = keeper_.deadline()};
  }

  // --- on the agreement's thread -----------------------------------------------------------------
  void on_view(const std::shared_ptr<const ViewChange>& change) {
    if (change == nullptr) return look_anew();
    if (change->view.group != group_) return;
    const auto is_own = [this](const auto& departure) { return departure.id == spec_.id; };
    see({.view = change->view.number,
         .leads = change->view.leader == spec_.id,
         .has_left = std::ranges::any_of(change->left, is_own)});
  }
  /// Views were skipped.
  void look_anew() {
    groups_.get(group_, Consistency::local, timeout_,
                [weak = weak_from_this()](const std::expected<Group, Error>& group) {
                  const auto self = weak.lock();
                  if (!self || !group) return;
                  const auto joined = self->joined_with(*group);
                  self->see({.view = group->view.number,
                             .leads = group->view.leader == self->spec_.id,
                             .has_left = !joined,
                             .joined = joined,
                             .is_renumbered = group->view.cause == "renumbered"});
                });
  }
  void see(const GroupStanding::News& news) {
    {
      const std::lock_guard lock(mutex_);
      keeper_.on_view(news);
    }
    wake_.notify_all();
  }
  /// The view that the member of this id joined with; nothing: there is none.
  [[nodiscard]] std::optional<std::uint64_t> joined_with(const Group& group) const {
    const auto member = std::ranges::find(group.members, spec_.id,
                                          [](const GroupMember& one) { return one.spec.id; });
    return member == group.members.end() ? std::nullopt : std::optional(member->since);
  }

  // --- on its own thread -------------------------------------------------------------------------
  void run() {
    Lock lock(mutex_);
    while (!is_ending_) {
      if (!claim(lock)) {
        pause(lock, LeaseClock::now() + LeaseTerms::claim_pause);
      } else {
        keep(lock);
      }
    }
    const bool is_own = keeper_.may_leave(LeaseClock::now()) || is_joining_;
    keeper_.release();
    if (is_own) leave(lock);
  }
  /// Waits for the answer, but not for ever: this may be asked for by who would have to give it.
  void leave(Lock& lock) {
    const auto is_done = std::make_shared<bool>(false);
    lock.unlock();
    groups_.leave(group_, spec_.id, timeout_, [self = shared_from_this(), is_done](const auto&) {
      {
        const std::lock_guard here(self->mutex_);
        *is_done = true;
      }
      self->wake_.notify_all();
    });
    lock.lock();
    wake_.wait_for(lock, timeout_, [&] { return *is_done; });
  }

  /// Becomes a member of the group. An id that is there already is another program's, or that of an
  /// earlier run, whose lease must end first: two of one id would both lead.
  bool claim(Lock& lock) {
    const auto before = member_since(lock);
    if (!before) return note(before.error().message);
    if (*before) {
      return note(spec_.id + " is in " + group_ + " already; waiting for its lease to end");
    }
    // The end does not wait for answers, but what was asked for stands.
    is_joining_ = true;
    const bool has_joined = join(lock);
    if (has_joined || !is_ending_) is_joining_ = false;
    return has_joined;
  }
  bool join(Lock& lock) {
    keeper_ = LeaseKeeper<Time>(ttl_);
    const Time sent = LeaseClock::now();
    const auto joined = ask<GroupOutcome>(
        lock, [&](auto done) { groups_.join(group_, spec_, timeout_, std::move(done)); });
    if (!joined) return note(joined.error().message);
    if (!joined->changed) is_joining_ = false;
    const auto since = member_since(lock);
    if (!since) return note(since.error().message);
    if (!keeper_.claim({.view = joined->view, .changed = joined->changed, .leads = joined->leads},
                       *since)) {
      is_joining_ = false;
      return note("another came as " + spec_.id + " to " + group_ + " at the same moment");
    }
    keeper_.on_granted(sent, LeaseClock::now());
    trouble_.clear();
    return true;
  }

  /// The view that a member of this id joined with; nothing: there is none.
  std::expected<std::optional<std::uint64_t>, Error> member_since(Lock& lock) {
    const auto group = ask<Group>(lock, [&](auto done) {
      groups_.get(group_, Consistency::linearizable, timeout_, std::move(done));
    });
    if (group) return joined_with(*group);
    if (group.error().code == ErrorCode::unknown_member) return std::nullopt;
    return std::unexpected(group.error());
  }

  /// Until the lease is lost, or may be another's.
  void keep(Lock& lock) {
    for (;;) {
      pause(lock, keeper_.next_heartbeat(), [this] { return !keeper_.is_held(); });
      if (is_ending_ || !keeper_.is_held()) break;
      send_heartbeat(lock);
    }
    if (keeper_.state() == LeaseState::removed) note(spec_.id + " was removed from " + group_);
  }
  void send_heartbeat(Lock& lock) {
    const Time sent = LeaseClock::now();
    const auto answer = ask<void>(
        lock, [&](auto done) { groups_.heartbeat(group_, spec_.id, timeout_, std::move(done)); });
    keeper_.on_heartbeat(result_of(answer), sent, LeaseClock::now());
    if (!answer) note(answer.error().message);
    if (answer && keeper_.is_held()) trouble_.clear();
  }
  static HeartbeatResult result_of(const std::expected<void, Error>& answer) {
    if (answer) return HeartbeatResult::renewed;
    return answer.error().code == ErrorCode::unknown_member ? HeartbeatResult::unknown_member
                                                            : HeartbeatResult::failed;
  }

  bool note(std::string trouble) {
    if (!is_ending_) trouble_ = std::move(trouble);
    return false;
  }

  /// Waits for the answer without the lock; not for the rest of it when the candidate ends.
  template <class T, class Start>
  std::expected<T, Error> ask(Lock& lock, Start start) {
    const auto answer = std::make_shared<std::optional<std::expected<T, Error>>>();
    lock.unlock();
    start([self = shared_from_this(), answer](std::expected<T, Error> result) {
      {
        const std::lock_guard here(self->mutex_);
        answer->emplace(std::move(result));
      }
      self->wake_.notify_all();
    });
    lock.lock();
    pause(lock, Time::max(), [&] { return answer->has_value(); });
    if (*answer) return std::move(**answer);
    return std::unexpected(Error{ErrorCode::closed, "the candidate has ended", {}});
  }

  /// Until then, or until the condition holds or the candidate ends. Tells of changes meanwhile.
  template <class Condition>
  void pause(Lock& lock, Time until, Condition is_over) {
    constexpr Duration longest = 1h;
    for (;;) {
      tell(lock);
      if (is_ending_ || is_over()) return;
      const Time now = LeaseClock::now();
      if (now >= until) return;
      const auto leading = leadership_now();
      const Time next = leading ? std::min(until, leading->until) : until;
      wake_.wait_for(lock, next - now > longest ? longest : next - now);
    }
  }
  void pause(Lock& lock, Time until) {
    pause(lock, until, [] { return false; });
  }
  void tell(Lock& lock) {
    const auto leading = leadership_now();
    const std::uint64_t token = leading ? leading->token : 0;
    if (std::exchange(told_, token) == token || !on_change_) return;
    lock.unlock();
    runtime::call_shielded(on_change_);
    lock.lock();
  }

  Groups& groups_;
  const std::string group_;
  const GroupMemberSpec spec_;
  const Duration ttl_;
  const Duration timeout_;  // of each request
  const OnChange on_change_;

  runtime::ForkMark fork_;
  mutable std::mutex mutex_;
  std::condition_variable wake_;
  LeaseKeeper<Time> keeper_;
  bool is_joining_ = false;  // it may be a member without having heard so
  bool is_ending_ = false;
  std::uint64_t told_ = 0;
  std::string trouble_;

  Subscription watch_;
  std::thread thread_;
};

std::expected<Candidate, Error> Candidate::create(Groups& groups, const CandidateOptions& options,
                                                  OnChange on_change) {
  if (options.group == registry::auto_group) {
    return std::unexpected(
        Error{ErrorCode::invalid_option, "the group to lead must be named; found 'auto'", "group"});
  }
  if (options.ttl < LeaseTerms::ttl_min) {
    return std::unexpected(Error{ErrorCode::invalid_option,
                                 "found " + duration_text(options.ttl) +
                                     "; allowed: " + duration_text(LeaseTerms::ttl_min) + " to 24h",
                                 "ttl"});
  }
  if (auto join = runtime::checked_join(options.group, Impl::spec_of(options)); !join) {
    return std::unexpected(join.error());
  }
  auto impl = runtime::owned_by_this_process(new Impl(groups, options, std::move(on_change)));
  impl->begin();
  return Candidate(std::move(impl));
}

Candidate::Candidate(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}
Candidate::Candidate(Candidate&&) noexcept = default;
Candidate& Candidate::operator=(Candidate&& other) noexcept {
  if (this == &other) return *this;
  if (impl_) impl_->end();
  impl_ = std::move(other.impl_);
  return *this;
}
Candidate::~Candidate() {
  if (impl_) impl_->end();
}

std::optional<Candidate::Leadership> Candidate::leadership() const {
  return impl_->leadership();
}
std::string Candidate::trouble() const {
  return impl_->trouble();
}

}  // namespace rollcall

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
#include "io/system/exceptions.hpp"
#include "io/system/forks.hpp"
#include "io/system/shielded.hpp"
#include "registry/limits.hpp"
#include "runtime/agreement/groups_conversion.hpp"
#include "runtime/embedding/group_access.hpp"
#include "schema/errors.hpp"

namespace rollcall {

using namespace std::chrono_literals;

LeaseClock::time_point LeaseClock::now() noexcept {
  timespec now{};
  clock_gettime(CLOCK_BOOTTIME, &now);
  return time_point(std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec));
}

/// One thread that asks and waits. What is answered or told on other threads is only noted
/// there, and wakes it.
class Candidate::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(std::unique_ptr<runtime::GroupAccess> access, const CandidateOptions& options,
       OnChange on_change)
      : access_(std::move(access)),
        process_(options.ends_with_process ? this_process() : ""),
        group_(options.group),
        spec_(spec_of(options)),
        ttl_(options.ttl),
        leads_once_(options.leads_once),
        timeout_(LeaseTerms{.ttl = ttl_}.request_timeout()),
        on_change_(std::move(on_change)),
        keeper_(ttl_) {}

  static GroupMemberSpec spec_of(const CandidateOptions& options) {
    GroupMemberSpec spec{.id = options.id,
                         .address = options.address,
                         .ttl = options.ttl,
                         .meta = options.meta,
                         .ends_with_member = options.ends_with_member};
    spec.meta.try_emplace(std::string(auto_meta_key), auto_meta_off);
    return spec;
  }

  void begin() {
    const auto weakly = [this](auto method) {
      return [weak = weak_from_this(), method](const auto&... news) {
        if (const auto self = weak.lock()) std::invoke(method, *self, news...);
      };
    };
    access_->listen({weakly(&Impl::on_view), weakly(&Impl::on_group), weakly(&Impl::on_reconnect)});
    // With the signals of its creator, which a job that on_change starts inherits.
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
    views_.reset();
    access_.reset();
  }

  std::optional<Leadership> leadership() const {
    if (fork_.is_inherited()) return std::nullopt;
    const std::lock_guard lock(mutex_);
    const auto leading = leadership_now();
    if (leading && leads_once_) only_token_ = leading->token;
    return leading;
  }
  std::optional<Error> error() const {
    if (fork_.is_inherited()) return forked_error();
    const std::lock_guard lock(mutex_);
    return trouble_;
  }

 private:
  using Lock = std::unique_lock<std::mutex>;
  using Time = LeaseClock::time_point;

  [[nodiscard]] std::optional<Leadership> leadership_now() const {
    const std::uint64_t token = keeper_.token(LeaseClock::now());
    if (only_token_ != 0 && token != only_token_) is_spent_ = true;
    if (token == 0 || !has_named_process_ || is_spent_) return std::nullopt;
    return Leadership{.token = token, .until = keeper_.deadline()};
  }

  // --- on other threads --------------------------------------------------------------------------

  void on_view(const ViewChange& change) {
    const auto is_own = [this](const auto& departure) { return departure.id == spec_.id; };
    see({.view = change.view.number,
         .leads = change.view.leader == spec_.id,
         .has_left = std::ranges::any_of(change.left, is_own)});
  }

  void on_group(const Group& group) { see(news_of(group)); }

  [[nodiscard]] GroupStanding::News news_of(const Group& group) const {
    const auto joined = joined_with(group);
    return {.view = group.view.number,
            .leads = group.view.leader == spec_.id,
            .has_left = !joined,
            .joined = joined,
            .is_renumbered = group.view.cause == "renumbered"};
  }

  void on_reconnect() {
    const std::lock_guard lock(mutex_);
    is_renewal_due_ = true;
    wake_.notify_all();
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
  /// An exception counts as a failed request: the lease goes on if a later renewal is in time.
  void run() noexcept {
    for (std::exception_ptr thrown;;) {
      try {
        Lock lock(mutex_);
        if (thrown) resume(lock, thrown);
        return compete(lock);
      } catch (...) {
        thrown = std::current_exception();
      }
      const std::lock_guard lock(mutex_);
      if (is_ending_) return;  // the lease runs out
    }
  }

  void resume(Lock& lock, const std::exception_ptr& thrown) {
    pause(lock, LeaseClock::now() + LeaseTerms{.ttl = ttl_}.retry_interval());
    note(runtime::exception_error(thrown));
    keep(lock);
  }

  void compete(Lock& lock) {
    while (!is_ending_) {
      if (only_token_ != 0) {
        pause(lock, Time::max());
      } else if (!claim(lock)) {
        pause(lock, LeaseClock::now() + LeaseTerms::claim_pause);
      } else {
        keep(lock);
      }
    }
    const bool is_own = keeper_.may_leave(LeaseClock::now());
    keeper_.release();
    told_ = 0;  // the owner is destroying this
    if (!is_own) return;
    // If this fails, the lease runs out.
    [[maybe_unused]] const auto released = ask<GroupOutcome>(
        lock, [this, own = holder()](auto done) { access_->release(own, std::move(done)); },
        timeout_);
  }

  [[nodiscard]] LeaseHolder holder() const {
    const std::uint64_t incarnation = keeper_.incarnation();
    const bool is_sure = incarnation != 0 && keeper_.may_leave(LeaseClock::now());
    return {group_, spec_.id, incarnation, is_sure ? process_ : ""};
  }

  /// Becomes a member of the group. An id that is there already is another program's, or that of an
  /// earlier run, whose lease must end first: two of one id would both lead.
  bool claim(Lock& lock) {
    const auto before = member_since(lock);
    if (!before) return note(before.error());
    if (*before) {
      return note({ErrorCode::name_in_use,
                   spec_.id + " is in " + group_ + " already; waiting for its lease to end"});
    }
    return join(lock);
  }

  bool join(Lock& lock) {
    keeper_ = LeaseKeeper<Time>(ttl_);
    has_named_process_ = false;
    const Time sent = LeaseClock::now();
    // Also at the end: the release needs the incarnation.
    const auto joined = ask<GroupOutcome>(
        lock, [&](auto done) { access_->join(spec_, std::move(done)); }, timeout_);
    if (!joined) return note(joined.error());
    const auto since =
        joined->incarnation == 0 ? member_since(lock, timeout_) : joined->incarnation;
    if (!since) return note(since.error());
    if (!keeper_.claim({joined->view, joined->changed, joined->leads, joined->incarnation},
                       *since)) {
      return note({ErrorCode::name_in_use,
                   "another came as " + spec_.id + " to " + group_ + " at the same moment"});
    }
    keeper_.on_granted(sent, LeaseClock::now());
    joined_view_ = joined->view;
    trouble_.reset();
    return true;
  }

  /// The view that a member of this id joined with; nothing: there is none.
  std::expected<std::optional<std::uint64_t>, Error> member_since(Lock& lock,
                                                                  Duration patience = {}) {
    const auto group =
        ask<Group>(lock, [&](auto done) { access_->read(std::move(done)); }, patience);
    if (group) return joined_with(*group);
    if (group.error().code == ErrorCode::unknown_member) return std::nullopt;
    return std::unexpected(group.error());
  }

  /// Until the lease is lost, or may be another's.
  void keep(Lock& lock) {
    while (!is_ending_ && !is_spent_ && keeper_.is_held()) {
      follow_views();
      send_heartbeat(lock);
      has_named_process_ = true;
      pause(lock, keeper_.next_heartbeat(),
            [this] { return !keeper_.is_held() || is_renewal_due_; });
    }
    if (keeper_.state() == LeaseState::removed) {
      note({ErrorCode::unknown_member, spec_.id + " was removed from " + group_});
    }
    lock.unlock();
    views_.reset();
    lock.lock();
  }

  /// While the process has no room for the stream, the heartbeats say who leads.
  void follow_views() {
    if (views_) return;
    if (auto views = access_->follow(joined_view_)) views_ = *std::move(views);
  }

  void send_heartbeat(Lock& lock) {
    const Time sent = LeaseClock::now();
    const LeaseHolder own = holder();
    is_renewal_due_ = false;
    const auto answer =
        ask<GroupOutcome>(lock, [&](auto done) { access_->renew(own, std::move(done)); });
    if (result_of(answer) == HeartbeatResult::unknown_member) {
      const auto group = ask<Group>(lock, [&](auto done) { access_->read(std::move(done)); });
      if (group) return keeper_.on_refused(own.incarnation, news_of(*group), LeaseClock::now());
    }
    keeper_.on_heartbeat(result_of(answer), sent, LeaseClock::now());
    if (answer && answer->leads) keeper_.on_leads(own.incarnation, answer->view);
    if (!answer) note(answer.error());
    if (answer && keeper_.is_held()) trouble_.reset();
  }

  static HeartbeatResult result_of(const std::expected<GroupOutcome, Error>& answer) {
    if (answer) return HeartbeatResult::renewed;
    return answer.error().code == ErrorCode::unknown_member ? HeartbeatResult::unknown_member
                                                            : HeartbeatResult::failed;
  }

  bool note(Error trouble) {
    if (!is_ending_) trouble_ = std::move(trouble);
    return false;
  }

  /// Waits for the answer without the lock; once the candidate ends, only for `patience`,
  /// because it may be ended by the thread that would have to answer.
  template <class T, class Start>
  std::expected<T, Error> ask(Lock& lock, const Start& start, Duration patience = {}) {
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
    wake_.wait_for(lock, patience, [&] { return answer->has_value(); });
    if (*answer) return std::move(**answer);
    return std::unexpected(Error{ErrorCode::closed, "the candidate has ended", {}});
  }

  /// Until then, or until the condition holds or the candidate ends. Tells of changes meanwhile.
  template <class Condition>
  void pause(Lock& lock, Time until, Condition is_over) {
    constexpr Duration longest = 1h;
    for (;;) {
      if (tell(lock)) continue;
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
  /// Whether the lock was released.
  bool tell(Lock& lock) {
    const auto leading = leadership_now();
    const std::uint64_t token = leading ? leading->token : 0;
    if (std::exchange(told_, token) == token || !on_change_) return false;
    lock.unlock();
    runtime::call_shielded(on_change_);
    lock.lock();
    return true;
  }

  std::unique_ptr<runtime::GroupAccess> access_;
  const std::string process_;
  const std::string group_;
  const GroupMemberSpec spec_;
  const Duration ttl_;
  const bool leads_once_;
  const Duration timeout_;  // of each request
  const OnChange on_change_;

  runtime::ForkMark fork_;
  mutable std::mutex mutex_;
  std::condition_variable wake_;
  LeaseKeeper<Time> keeper_;
  bool has_named_process_ = false;  // by the first renewal; until then, a crash has no witness
  bool is_renewal_due_ = false;
  bool is_ending_ = false;
  std::uint64_t told_ = 0;
  mutable std::uint64_t only_token_ = 0;  // with leads_once_
  mutable bool is_spent_ = false;
  std::optional<Error> trouble_;

  std::uint64_t joined_view_ = 0;
  std::optional<Subscription> views_;
  std::thread thread_;
};

std::expected<Candidate, Error> runtime::GroupAccess::stand(std::unique_ptr<GroupAccess> access,
                                                            const CandidateOptions& options,
                                                            Candidate::OnChange on_change) {
  using Impl = Candidate::Impl;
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
  return or_error([&]() -> std::expected<Candidate, Error> {
    auto impl =
        runtime::owned_by_this_process(new Impl(std::move(access), options, std::move(on_change)));
    impl->begin();
    return Candidate(std::move(impl));
  });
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
  return error().value_or(Error()).message;
}

std::optional<Error> Candidate::error() const {
  return impl_->error();
}

}  // namespace rollcall

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/agreement_loop.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include <boost/asio/post.hpp>

#include "base/check.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/member_thread.hpp"

namespace rollcall::runtime {
namespace {

Instant until(Duration timeout, Instant now) {
  return now + std::clamp(timeout, Duration::zero(), member::AgreementFront::timeout_max);
}

}  // namespace

// --- Life ------------------------------------------------------------------------------------

AgreementLoop::AgreementLoop(const AgreementSetup& setup)
    : room_(std::make_shared<Room>()),
      self_(setup.config.self),
      agreement_(setup.config, io::current_instant()),
      links_(room_->io, setup.links, *this),
      resolver_(room_->io),
      checks_(room_->io, resolver_, setup.seed, *this),
      witness_(room_->io, setup.directory, [this](const auto& holders) { end_leases(holders); }),
      setup_(setup),
      timer_(room_->io) {}

AgreementLoop::~AgreementLoop() {
  thread_.finish();  // on the thread itself: it holds what it still needs
}

std::expected<void, Error> AgreementLoop::open(OpenEngine open_engine) {
  auto engine = open_engine(room_->io, *this, {});
  if (!engine) return std::unexpected(std::move(engine).error());
  open_engine_ = std::move(open_engine);
  engine_ = std::move(*engine);
  stored_log_ = engine_->standing().followed_log;
  board_.set_status(engine_->status(), io::current_instant());
  // Before anything else that the thread will find.
  boost::asio::post(room_->io, [this] {
    engine_->start();
    want_turn();
  });
  return {};
}

void AgreementLoop::start(NodeHooks hooks) {
  hooks_ = std::move(hooks);
  thread_ = io::Thread("rollcall-agree", io::Thread::user_stack_bytes,
                       [room = room_, self = shared_from_this()]() mutable {
                         io::is_member_thread = true;
                         const std::stop_callback on_failure(room->fail_stop.token(),
                                                             [&self] { self->on_exception(); });
                         room->fail_stop.run(room->io);
                         self.reset();
                       });
}

void AgreementLoop::close() {
  if (is_closed_.exchange(true) || !thread_.is_running()) return;
  request_stop();
  if (thread_.is_current()) return witness_.stop();  // while the directory is still locked
  thread_.join();
}

void AgreementLoop::halt(const std::string& why) {
  board_.set_stopped(why);
  request_stop();
}

void AgreementLoop::request_stop() {
  if (is_closing_.exchange(true)) return;
  gate_.open();
  post_weakly([](AgreementLoop& loop) { loop.stop(); });
}

/// Stops again if it was stopping, because the exception may have interrupted that.
void AgreementLoop::on_exception() noexcept {
  is_stopped_ = true;
  try {
    post_weakly([](AgreementLoop& loop) { loop.stop(); });
  } catch (const std::bad_alloc&) {
    room_->io.stop();  // so that close() does not wait for ever
  }
}

void AgreementLoop::stop() {
  is_closing_ = true;
  // The thread can end once all copies of this are gone, even if an exception destroys them.
  const auto work = boost::asio::make_work_guard(room_->io);
  room_->work.reset();
  take_turn();  // what has been decided is told as it is
  // After an exception, the state that they would read may be half updated.
  for (const Priority priority : all_priorities) {
    while (is_stopped_ && !answers_.is_empty(priority)) answers_.pop(priority);
  }
  give_all_answers();
  is_stopped_ = true;
  timer_.cancel();
  checks_.stop();
  witness_.stop();
  resolver_.stop();
  links_.close_all();
  refuse_all();
  if (!is_between_logs_) engine_->stop([work] {});
}

/// Whoever still waits is told.
void AgreementLoop::refuse_all() {
  for (const Priority priority : all_priorities) {
    while (const auto job = take_job(priority)) (*job)(Standing::closed);
  }
  const auto refuse = [](auto& waiting) {
    for (const auto& [token, done] : std::exchange(waiting, {})) {
      // It is empty if an exception came while it was being answered.
      if (done) done(std::unexpected(consensus::RequestFailure::no_leader));
    }
  };
  for (const auto& [token, write] : std::exchange(results_, {})) {
    if (write.done) write.done(std::unexpected(consensus::RequestFailure::no_leader));
  }
  refuse(reads_);
  refuse(heartbeats_);
  resume_readers();
  give_all_answers();
  for (const auto& [deadline, done] : std::exchange(founders_, {})) done(engine_->founding());
  calls_.clear();  // those of a turn that an exception has ended
  tell_leavers();
}

// --- What other threads leave here -----------------------------------------------------------

/// What comes when the thread has ended already stays with the room, and must not keep the loop.
template <class Call>
void AgreementLoop::post_weakly(Call call) {
  boost::asio::post(room_->io, [weak = weak_from_this(), call = std::move(call)]() mutable {
    if (const auto self = weak.lock()) call(*self);
  });
}

std::optional<AgreementLoop::Refusal> AgreementLoop::post(Job job, Priority priority) {
  if (fork_.is_inherited()) return Refusal::closed;
  if (is_frozen_) return Refusal::frozen;
  {
    const std::scoped_lock lock(mutex_);
    if (is_closing_) return Refusal::closed;
    if (!jobs_.has_room(priority)) return Refusal::overloaded;
    jobs_.push(priority, std::move(job));
  }
  post_turn();
  return std::nullopt;
}

std::optional<AgreementLoop::Job> AgreementLoop::take_job(Priority priority) {
  const std::scoped_lock lock(mutex_);
  return jobs_.pop(priority);
}

void AgreementLoop::run_jobs() {
  bool is_first = true;
  for (const Priority priority : all_priorities) {
    if (!answers_.has_room(priority)) continue;
    const Instant end = io::current_instant() + job_time_max;
    while (const auto job = take_job(priority)) {
      if (std::exchange(is_first, false) && !is_stopped_ && !pacer_.has_published_open()) {
        publish(io::current_instant());
      }
      (*job)(is_stopped_ ? Standing::closed : Standing::open);
      if (io::current_instant() >= end) break;
    }
  }
}

bool AgreementLoop::has_jobs() {
  const std::scoped_lock lock(mutex_);
  return !jobs_.is_empty();
}

void AgreementLoop::run_later(std::function<bool()> slice) {
  slices_.push_back(std::move(slice));
  if (slices_.size() == 1) post_slice();
}

void AgreementLoop::post_slice() {
  boost::asio::post(room_->io, [self = shared_from_this()] {
    std::function<bool()> slice = std::move(self->slices_.front());
    self->slices_.pop_front();
    if (!self->slices_.empty()) self->post_slice();  // first, in case the slice throws
    if (slice()) return;
    self->slices_.push_front(std::move(slice));
    if (self->slices_.size() == 1) self->post_slice();
  });
}

/// Only the latest counts.
void AgreementLoop::on_peers(consensus::Peers peers) {
  {
    const std::scoped_lock lock(mutex_);
    const bool is_first = !new_peers_;
    new_peers_ = std::move(peers);
    if (!is_first) return;
  }
  post_weakly([](AgreementLoop& loop) { loop.take_peers(); });
}

void AgreementLoop::take_peers() {
  {
    const std::scoped_lock lock(mutex_);
    peers_ = std::move(*new_peers_);
    new_peers_.reset();
  }
  if (is_stopped_) return;
  const auto self = std::ranges::find(peers_, self_, &consensus::Peer::name);
  front_.on_peers(peers_);
  if (self != peers_.end()) links_.set_life(self->life.id);
  links_.on_peers(peers_);
  detour_.on_peers(peers_);
  engine_->on_peers(peers_);
  drive([this](Instant now) { agreement_.on_peers(peers_, now, effects_); });
}

void AgreementLoop::on_stream(AgreementStream stream) {
  const auto shared = std::make_shared<AgreementStream>(std::move(stream));
  post_weakly([shared](AgreementLoop& loop) {
    if (!loop.is_stopped_) loop.links_.adopt(std::move(*shared));
  });
}

/// A frozen member's thread stands still, and all that comes for it waits.
void AgreementLoop::on_faults(StreamFaults faults) {
  const bool is_frozen = faults.is_frozen && !is_closing_;
  is_frozen_ = is_frozen;
  if (is_frozen) gate_.close();
  if (is_closing_ || !is_frozen) gate_.open();
  post_weakly([faults = std::move(faults)](AgreementLoop& loop) mutable {
    loop.gate_.pass();
    if (loop.is_stopped_) return;
    loop.links_.set_faults(std::move(faults));
    loop.drive([](Instant) {});
  });
}

void AgreementLoop::prepare_to_leave(consensus::Departure departure,
                                     const std::function<void()>& done) {
  const auto refusal = post([this, departure, done](Standing standing) {
    if (standing == Standing::closed) return done();
    leavers_.push_back(done);
    departure_ = departure;
    if (leavers_.size() == 1 && !is_between_logs_) leave_with_engine(departure);
  });
  if (refusal) done();
}

void AgreementLoop::tell_leavers() {
  pacer_.hurry();
  if (!fail_stop().error()) publish(io::current_instant());  // whether its vote was taken over
  for (const auto& done : std::exchange(leavers_, {})) done();
}

// --- The cycle: input, effects, calls, timer -------------------------------------------------

void AgreementLoop::want_turn() {
  wants_turn_ = true;
  if (!std::exchange(has_turn_, true)) post_turn();
}

void AgreementLoop::post_turn() {
  // Several posted turns would each post the next, and multiply the time between two polls.
  if (is_turn_posted_.exchange(true)) return;
  post_weakly([](AgreementLoop& loop) {
    loop.is_turn_posted_ = false;
    loop.take_turn();
  });
}

void AgreementLoop::take_turn() {
  has_turn_ = true;
  run_jobs();
  if (is_stopped_) return;
  for (int round = 0; wants_turn_ && round < rounds_max; ++round) take_round();
  publish(io::current_instant());
  arm_timer();
  has_turn_ = false;
  if (wants_turn_ || has_jobs()) want_turn();
  if (!news_.empty()) hooks_.tell(std::exchange(news_, {}));
  // Last of all, for they are others' and may do anything.
  for (const auto& call : std::exchange(calls_, {})) call();
  resume_readers();
  give_answers(job_time_max);
  if (!answers_.is_empty()) want_turn();
}

void AgreementLoop::give_answers(Duration time_max) {
  for (const Priority priority : all_priorities) {
    if (answers_.is_empty(priority)) continue;
    const Instant end = io::current_instant() + time_max;
    while (auto answer = answers_.pop(priority)) {
      std::visit([](auto& one) { one(); }, *answer);
      if (io::current_instant() >= end) break;
    }
  }
}

void AgreementLoop::resume_readers() {
  for (auto& [topic, calls] : std::exchange(catching_up_, {})) {
    if (is_stopped_ || !engine_->is_catching_up(topic)) {
      for (auto& [priority, call] : calls) answers_.push(priority, std::move(call));
    } else {
      std::ranges::move(calls, std::back_inserter(catching_up_[topic]));
    }
  }
}

/// What the agreement asks for, and what the engine makes of that and tells the agreement.
void AgreementLoop::take_round() {
  auto effects = std::exchange(effects_, {});
  noted_ = 0;
  for (consensus::AgreementEffect& effect : effects) {
    std::visit([this](auto& one) { perform(one); }, effect);
  }
  // The next round reuses the memory, unless a burst has made it large.
  constexpr std::size_t kept_effects_max = 512;
  effects.clear();
  if (effects_.empty() && effects.capacity() <= kept_effects_max) effects_ = std::move(effects);
  wants_turn_ = false;
  if (is_between_logs_) return;
  engine_->set_waiting_since(agreement_.requests_wait_since());
  engine_->take_turn();
}

void AgreementLoop::arm_timer() {
  const Instant deadline = std::min(agreement_.next_deadline(), pacer_.due());
  // Firing early is harmless, and costs less than to set the timer anew, unless it is a wake-up
  // more.
  if (armed_for_ <= deadline && deadline - armed_for_ < io::early_max) return;
  armed_for_ = deadline;
  timer_.expires_at(io::to_steady(deadline));  // cancels the previous wait
  timer_.async_wait([weak = weak_from_this()](const boost::system::error_code& error) {
    if (error) return;
    if (const auto self = weak.lock()) self->on_timer();
  });
}

void AgreementLoop::on_timer() {
  drive([this](Instant now) {
    if (now >= agreement_.next_deadline()) agreement_.on_deadline(now, effects_);
  });
  armed_for_ = never;
}

// --- Inputs ----------------------------------------------------------------------------------

void AgreementLoop::on_log(consensus::LogEvent event) {
  if (const auto* const ended = std::get_if<consensus::Ended>(&event)) {
    // Not from inside a turn of the engine that it ends.
    return post_weakly([ended = *ended](AgreementLoop& loop) { loop.leave_log(ended); });
  }
  drive([&](Instant now) { agreement_.on_log(std::move(event), now, effects_); });
}

void AgreementLoop::send(const std::string& to, consensus::Frame frame) {
  if (is_stopped_) return;
  links_.send(to, frame);
  if (const auto copy = detour_.copy_of(to, frame, io::current_instant())) {
    links_.send(copy->to, copy->frame);
  }
}

void AgreementLoop::warn(std::string message) {
  news_.push_back({EventType::protocol_warning, std::move(message), nullptr});
  want_turn();
}

void AgreementLoop::warn_of_overload(const std::string& message) {
  const Instant now = io::current_instant();
  if (now < next_overload_warning_) return;
  next_overload_warning_ = now + consensus::Timing::warning_interval;
  warn("overloaded: " + message);
}

void AgreementLoop::on_links_full(std::size_t count) {
  warn_of_overload("all " + std::to_string(count) +
                   " streams to other members are in use; raise the limit of open files");
}

void AgreementLoop::on_peer_frame(const std::string& from, consensus::Frame frame) {
  if (is_stopped_) return;
  auto verdict = detour_.on_frame(from, std::move(frame), io::current_instant());
  if (auto* const here = std::get_if<member::Detour::Arrived>(&verdict)) {
    incidents_.on_frame(here->from, from, io::current_instant());
    take_frame(here->from, std::move(here->frame));
  } else if (const auto* const onward = std::get_if<consensus::SendFrame>(&verdict)) {
    links_.send(onward->to, onward->frame);
  }
}

void AgreementLoop::take_frame(const std::string& from, consensus::Frame frame) {
  if (const auto refusal = member::refusal_of(frame)) return send(from, *refusal);
  if (!member::is_for_agreement(frame)) return engine_->on_frame(from, std::move(frame));
  drive([&](Instant now) { agreement_.on_frame(from, frame, now, effects_); });
}

void AgreementLoop::on_peer_unreachable(const std::string& peer) {
  detour_.on_unreachable(peer, io::current_instant());
  if (!is_stopped_) engine_->on_unreachable(peer);
}

void AgreementLoop::on_check_failed(const registry::LeaseName& lease) {
  drive([&](Instant now) { agreement_.on_check_failed(lease, now, effects_); });
}

std::string AgreementLoop::own_address() const {
  const auto self = std::ranges::find(peers_, self_, &consensus::Peer::name);
  return self == peers_.end() ? std::string() : self->address;
}

// --- Requests --------------------------------------------------------------------------------

void AgreementLoop::submit(registry::Action action, Duration timeout, OnResult done) {
  const consensus::RequestToken token = front_.next_token();
  results_.emplace(token, Write{std::move(done)});
  drive([&](Instant now) {
    front_.submit(token, std::move(action), until(timeout, now), now, effects_);
  });
}

void AgreementLoop::end_lease(const registry::Dismiss& dismiss) {
  drive_in_this_log([this, dismiss](Instant now) { front_.end_lease(dismiss, now, effects_); });
}

/// One job takes them all, because the queue of jobs could not hold one for each.
void AgreementLoop::end_leases(const TetherWitness::Holders& holders) {
  drive_in_this_log([this, all = std::vector(holders.begin(), holders.end())](Instant now) mutable {
    front_.end_leases(std::move(all), now, effects_);
  });
}

void AgreementLoop::drive_in_this_log(std::function<void(Instant)> input) {
  auto job = [this, input = std::move(input), logs = ended_.size()](Standing standing) {
    if (standing == Standing::closed || is_between_logs_ || logs != ended_.size()) return;
    drive(std::cref(input));
  };
  post(std::move(job), Priority::urgent);
}

void AgreementLoop::report_lapse(const registry::MemberName& holder) {
  drive([&](Instant now) { agreement_.report_lapse(holder, now, effects_); });
}

void AgreementLoop::submit_leader(const std::string& name, Duration timeout, OnResult done) {
  const consensus::RequestToken token = front_.next_token();
  results_.emplace(token, Write{std::move(done)});
  drive([&](Instant now) {
    agreement_.submit_leader(token, name, until(timeout, now), now, effects_);
  });
}

void AgreementLoop::read(Duration timeout, OnRead done) {
  const consensus::RequestToken token = front_.next_token();
  reads_.emplace(token, std::move(done));
  drive([&](Instant now) { front_.read(token, until(timeout, now), now, effects_); });
}

void AgreementLoop::recall(const std::string& group, std::uint64_t after, Duration timeout,
                           OnRead done) {
  if (is_stopped_) return done(std::unexpected(consensus::RequestFailure::no_leader));
  const consensus::RequestToken token = front_.next_token();
  reads_.emplace(token, std::move(done));
  drive([&](Instant now) {
    agreement_.recall(token, {group, after}, until(timeout, now), now, effects_);
  });
}

void AgreementLoop::heartbeat(registry::MemberName holder, Duration timeout, OnHeartbeat done) {
  const consensus::RequestToken token = front_.next_token();
  heartbeats_.emplace(token, std::move(done));
  drive([&](Instant now) {
    front_.renew(token, std::move(holder), until(timeout, now), now, effects_);
  });
}

void AgreementLoop::set_voters(std::uint8_t wanted, Duration timeout, OnRead done) {
  const consensus::RequestToken token = front_.next_token();
  reads_.emplace(token, std::move(done));
  drive([&](Instant now) { front_.set_voters(token, wanted, until(timeout, now), now, effects_); });
}

}  // namespace rollcall::runtime

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/agreement/log_process.hpp"

#include <algorithm>
#include <utility>

namespace rollcall::sim::agreement {

using consensus::RequestToken;

namespace {

/// Replaces a command or a snapshot by one that no registry can read.
void spoil(consensus::LogEvent& event) {
  if (auto* const one = std::get_if<consensus::Committed>(&event)) {
    one->command = ByteVector(1, std::byte{registry::command_version + 1});
  } else if (auto* const whole = std::get_if<consensus::Restored>(&event)) {
    whole->snapshot.clear();
  }
}

}  // namespace

std::unique_ptr<LogProcess> LogProcess::create(Surroundings around, const Setup& setup) {
  const Instant local = around.world.clock(around.host).local(around.world.now());
  auto replica = consensus::Replica::create(member::replica_config(setup.replica, setup.directory),
                                            around.disk.stored(), local);
  if (replica) return std::make_unique<LogProcess>(std::move(around), setup, std::move(*replica));
  around.observers.tell(
      &Observer::on_broken, around.run,
      "what the disk gave back was refused: " + std::string(raft::to_text(replica.error())));
  return nullptr;
}

LogProcess::LogProcess(Surroundings around, const Setup& setup, consensus::Replica replica)
    : around_(std::move(around)),
      setup_(setup),
      clock_(around_.world.clock(around_.host)),
      replica_(std::move(replica)),
      agreement_(setup.agreement, local()) {}

void LogProcess::start() {
  settle();
}

// --- One input, and all that follows from it ---------------------------------------------------

void LogProcess::give(Input input, From from) {
  if (is_paused_) {
    held_.emplace_back(from, std::move(input));
    return;
  }
  input();
  settle();
}

Fabric::Task LogProcess::later(Input input) const {
  return [exists = around_.exists, input = std::move(input)] {
    if (exists()) input();
  };
}

template <class Call>
void LogProcess::to_agreement(Call call) {
  pacer_.on_input();
  consensus::AgreementEffects effects;
  call(local(), effects);
  if (front_.review(local(), effects).is_current_again) pacer_.hurry();
  perform_all(effects);
}

void LogProcess::settle() {
  give_events();
  if (pacer_.on_turn(front_.is_open(), local())) publish();
  replica_.set_waiting_since(agreement_.requests_wait_since());
  replica_.check_invariants();
  agreement_.check_invariants();
  advertise();
  around_.observers.tell(&Observer::on_settled, around_.run);
  arm_timer();
}

void LogProcess::advertise() {
  const member::Advertisement now = member::with_agreement(
      member::advertisement_of(replica_, member::members_expected(setup_.replica),
                               setup_.votes_from_memory),
      setup_.agreement, replica_.log(), agreement_);
  if (std::exchange(advertised_, now) != now) around_.command(now);
}

/// Each event's effects are performed before the next event is given.
void LogProcess::give_events() {
  while (!events_.empty()) {
    auto next = std::move(events_.front());
    events_.pop_front();
    if (const auto* const take = std::get_if<raft::TakeSnapshot>(&next)) {
      save_snapshot(*take);
      continue;
    }
    auto& event = std::get<consensus::LogEvent>(next);
    if (const auto* const one = std::get_if<consensus::Committed>(&event)) {
      around_.observers.tell(&Observer::on_committed, around_.run, *one);
    } else if (const auto* const restored = std::get_if<consensus::Restored>(&event)) {
      around_.observers.tell(&Observer::on_restored, around_.run, *restored);
    } else if (const auto* const leadership = std::get_if<consensus::Leadership>(&event)) {
      around_.observers.tell(&Observer::on_leadership, around_.run, *leadership);
    } else if (const auto* const ended = std::get_if<consensus::Ended>(&event)) {
      around_.on_ended(*ended);
      continue;
    }
    if (setup_.defect == Defect::unreadable_log) spoil(event);
    to_agreement(
        [&](auto now, auto& effects) { agreement_.on_log(std::move(event), now, effects); });
  }
}

void LogProcess::arm_timer() {
  const Instant due =
      std::min({replica_.next_deadline(), agreement_.next_deadline(), pacer_.due()});
  const Instant now = around_.world.now();
  const Instant at = due <= local() ? now : clock_.world_time(due);
  if (at >= timer_at_) return;
  timer_at_ = at;
  around_.world.after(at - now, later([this] { on_timer(); }));
}

void LogProcess::on_timer() {
  constexpr std::size_t in_a_row_max = 1000;
  const Instant moment = around_.world.now();
  if (is_paused_ || moment < timer_at_) return;
  timers_in_a_row_ = std::exchange(last_timer_, moment) == moment ? timers_in_a_row_ + 1 : 0;
  if (timers_in_a_row_ > in_a_row_max) return broken("its deadline is always now");
  timer_at_ = never;
  give([this] {
    to_replica([this](auto now, auto& effects) {
      if (replica_.next_deadline() <= now) replica_.on_deadline(now, effects);
    });
    to_agreement([this](auto now, auto& effects) {
      if (agreement_.next_deadline() <= now) agreement_.on_deadline(now, effects);
    });
  });
}

void LogProcess::publish() {
  const Instant now = local();
  if (!checks_.empty()) replica_.attend(consensus::Topic::all, now);
  consensus::LogStatus of_log = replica_.status(now);
  std::optional<std::uint8_t> wanted;
  to_agreement([&](auto, auto& effects) { wanted = front_.on_status(of_log, now, effects); });
  published_ = front_.status(std::move(of_log), now);
  published_at_ = now;
  for (member::Incident& one : incident_trace_.on_status(published_, peers_, now)) {
    incidents_.push_back(std::move(one));
  }
  pacer_.on_published(published_, front_.is_open(), agreement_.writes_wait_since(), now);
  if (pacer_.take_voter_search(now)) {
    std::vector<std::string> missed = member::missed_voters(published_, peers_);
    if (!missed.empty()) around_.command(gossip::LookForCommand{std::move(missed)});
  }
  if (wanted) {
    to_replica([&](auto, auto& effects) { replica_.want_voters(*wanted, now, effects); });
    pacer_.expect_change(now);
  }
  if (!events_.empty()) settle();
}

std::optional<Duration> LogProcess::stale_for() const {
  return member::staleness(published_.stale_for, local() - published_at_);
}

bool LogProcess::names_leader() const {
  return front_.leader() && consensus::may_name_leader(stale_for().value_or(Duration::zero()));
}

// --- Inputs ------------------------------------------------------------------------------------

void LogProcess::on_peers(const consensus::Peers& peers) {
  give([this, peers] {
    peers_ = peers;
    detour_.on_peers(peers_);
    front_.on_peers(peers_);
    to_replica([this](auto now, auto& effects) { replica_.on_peers(peers_, now, effects); });
    to_agreement([this](auto now, auto& effects) { agreement_.on_peers(peers_, now, effects); });
  });
}

void LogProcess::on_frame(const std::string& from, consensus::Frame frame) {
  give([this, from, frame = std::move(frame)]() mutable {
    auto verdict = detour_.on_frame(from, std::move(frame), local());
    if (auto* const here = std::get_if<member::Detour::Arrived>(&verdict)) {
      incident_trace_.on_frame(here->from, from, local());
      take_frame(here->from, std::move(here->frame));
    } else if (const auto* const onward = std::get_if<consensus::SendFrame>(&verdict)) {
      send(onward->to, onward->frame);
    }
  });
}

void LogProcess::take_frame(const std::string& from, consensus::Frame frame) {
  if (const auto refusal = member::refusal_of(frame)) return send(from, *refusal);
  if (member::is_for_agreement(frame)) {
    to_agreement([&](auto now, auto& effects) { agreement_.on_frame(from, frame, now, effects); });
  } else {
    to_replica(
        [&](auto now, auto& effects) { replica_.on_frame(from, std::move(frame), now, effects); });
  }
}

void LogProcess::on_unreachable(const std::string& peer) {
  give([this, peer] {
    detour_.on_unreachable(peer, local());
    to_replica([&](auto now, auto& effects) { replica_.on_unreachable(peer, now, effects); });
  });
}

void LogProcess::prepare_to_leave(consensus::Departure departure) {
  give([this, departure] {
    to_replica(
        [&](auto now, auto& effects) { replica_.prepare_to_leave(now, effects, departure); });
  });
}

void LogProcess::found(Duration timeout) {
  give([this, timeout] {
    to_replica([&](auto now, auto& effects) { replica_.found(now + timeout, now, effects); });
  });
}

void LogProcess::pause() {
  is_paused_ = true;
}

void LogProcess::resume() {
  if (!std::exchange(is_paused_, false)) return;
  timer_at_ = never;
  // Streams of members and of clients are read side by side: either may come first.
  const From first = around_.prng.chance(0.5) ? From::client : From::world;
  auto held = std::exchange(held_, {});
  std::ranges::stable_partition(held, [first](const auto& one) { return one.first == first; });
  for (auto& [from, input] : held) give(std::move(input), from);
  arm_timer();
}

// --- Clients -----------------------------------------------------------------------------------

template <class Value, class Ask>
void LogProcess::ask(Waiting<Value>& waiting, Duration timeout, Answer<Value> answer, Ask asked) {
  const RequestToken token = front_.next_token();
  waiting.emplace(token, std::move(answer));
  give(
      [this, token, timeout, asked = std::move(asked)] {
        to_agreement([&](auto now, auto& effects) { asked(token, now + timeout, now, effects); });
      },
      From::client);
}

void LogProcess::join(registry::Join join, Duration timeout, Answer<registry::Result> answer) {
  submit(std::move(join), timeout, std::move(answer));
}

void LogProcess::leave(registry::Leave leave, Duration timeout, Answer<registry::Result> answer) {
  submit(std::move(leave), timeout, std::move(answer));
}

void LogProcess::submit(registry::Action action, Duration timeout,
                        Answer<registry::Result> answer) {
  ask(writes_, timeout, std::move(answer),
      [this, action = std::move(action)](auto token, auto&&... rest) {
        front_.submit(token, action, rest...);
      });
}

void LogProcess::join_as(std::string token_name, registry::Join join, Duration timeout,
                         Answer<registry::Result> answer) {
  join.member.agent = setup_.agreement.self;
  join.member.token_name = std::move(token_name);
  submit(std::move(join), timeout, std::move(answer));
}

void LogProcess::report_lapse(const registry::MemberName& holder) {
  give(
      [this, holder] {
        to_agreement(
            [&](auto now, auto& effects) { agreement_.report_lapse(holder, now, effects); });
      },
      From::client);
}

void LogProcess::end_lease(const registry::Dismiss& dismiss) {
  give(
      [this, dismiss] {
        to_agreement([&](auto now, auto& effects) { front_.end_lease(dismiss, now, effects); });
      },
      From::client);
}

void LogProcess::read(Duration timeout, Answer<const registry::Registry*> answer) {
  ask(reads_, timeout, std::move(answer), [this](auto&&... all) { front_.read(all...); });
}

void LogProcess::recall(const std::string& group, std::uint64_t after, Duration timeout,
                        Answer<const registry::Registry*> answer) {
  ask(reads_, timeout, std::move(answer), [this, group, after](auto token, auto&&... rest) {
    agreement_.recall(token, {group, after}, rest...);
  });
}

void LogProcess::set_voters(std::uint8_t wanted, Duration timeout,
                            Answer<const registry::Registry*> answer) {
  ask(reads_, timeout, std::move(answer),
      [this, wanted](auto token, auto&&... rest) { front_.set_voters(token, wanted, rest...); });
}

void LogProcess::heartbeat(registry::MemberName member, Duration timeout,
                           Answer<registry::Heartbeat> answer) {
  ask(heartbeats_, timeout, std::move(answer),
      [this, member = std::move(member)](auto token, auto&&... rest) {
        replica_.attend(consensus::topic_of(member.group), local());
        front_.renew(token, member, rest...);
      });
}

void LogProcess::attend(consensus::Topic topic) {
  if (!is_paused_ && replica_.attend(topic, local())) arm_timer();
}

void LogProcess::fail_check(const registry::LeaseName& lease) {
  give(
      [this, lease] {
        to_agreement(
            [&](auto now, auto& effects) { agreement_.on_check_failed(lease, now, effects); });
      },
      From::client);
}

}  // namespace rollcall::sim::agreement

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <tuple>
#include <utility>

#include <boost/asio/post.hpp>

#include "embedded/runtime/agreement/voters_log_impl.hpp"
#include "embedded/runtime/storage/backup.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::runtime {
namespace {

/// A timer later than this means that more may have arrived than it knows of.
constexpr Duration late_timer = std::chrono::milliseconds(50);
/// After its own snapshot could not be read.
constexpr Duration read_again_after = std::chrono::seconds(1);
/// After another took its place: until the replica knows.
constexpr Duration read_next_after = std::chrono::milliseconds(10);

/// What an event takes that waits, about.
std::size_t bytes_of(const consensus::LogEvent& event) {
  std::size_t bytes = sizeof event;
  if (const auto* const one = std::get_if<consensus::Committed>(&event)) {
    bytes += one->command.size();
  } else if (const auto* const whole = std::get_if<consensus::Restored>(&event)) {
    bytes += whole->snapshot.size();
  }
  return bytes;
}

}  // namespace

namespace asio = boost::asio;
using consensus::LogEvent;
using consensus::Replica;

VotersLogImpl::VotersLogImpl(asio::io_context& io, Replica replica, VotersLogSetup setup,
                             OpenedDirectory opened, LogHost& host)
    : io_(io),
      host_(host),
      setup_(std::move(setup)),
      replica_(std::move(replica)),
      open_timer_(io),
      read_timer_(io),
      timer_(io) {
  use_directory(std::move(opened));
}

void VotersLogImpl::use_directory(OpenedDirectory opened) {
  if (opened.is_full) open_again_later();
  trouble_ = std::move(opened.trouble);
  if (!trouble_.empty()) warnings_.push_back(trouble_);
  for (const consensus::EndedLog& ended : opened.ended) {
    const std::filesystem::path file = given_up_file(setup_.directory, ended.log);
    std::error_code ignored;
    if (std::filesystem::exists(file, ignored)) given_up_.emplace_back(ended, file.string());
  }
  if (!opened.store) return;
  disk_ = std::make_unique<VotersLogDisk>(
      io_, std::move(*opened.store), setup_,
      VotersLogDisk::Told{.have_result = [this] { host_.want_turn(); },
                          .warn =
                              [this](std::string message) {
                                warnings_.push_back(std::move(message));
                                host_.want_turn();
                              }});
}

// --- Inputs ----------------------------------------------------------------------------------

/// Gives the replica one input, and does at once what it asks for; what the host is to hear of it
/// waits for the turn.
template <class Input>
void VotersLogImpl::drive(Input input) {
  if (!*alive_) return;
  const Instant now = io::current_instant();
  replica_.set_clock(io::unix_seconds(), now);
  if (!proposals_.empty()) {
    replica_.propose(proposals_, now, effects_);
    proposals_.clear();
    perform_effects();
  }
  input(now);
  perform_effects();
}

void VotersLogImpl::perform_effects() {
  for (consensus::ReplicaEffect& effect : effects_) {
    std::visit([this](auto& one) { this->perform(one); }, effect);
  }
  effects_.clear();
  host_.want_turn();
}

void VotersLogImpl::take_turn() {
  if (!proposals_.empty()) drive([](Instant) {});
  while (const auto result = disk_ ? disk_->next_result() : std::nullopt) on_result(*result);
  if (std::exchange(is_due_, false) && io::current_instant() >= replica_.next_deadline()) {
    drive([this](Instant now) { replica_.on_deadline(now, effects_); });
  }
  // A follower keeps nothing in it.
  if (disk_ && replica_.raft() != nullptr && !replica_.raft()->is_new()) disk_->watch_file();
  for (std::string& message : std::exchange(warnings_, {})) host_.warn(std::move(message));
  finish_leaving();
  deliver();
  arm_timer();
}

void VotersLogImpl::on_peers(const consensus::Peers& peers) {
  if (!disk_) peers_ = peers;
  drive([&](Instant now) { replica_.on_peers(peers, now, effects_); });
}

void VotersLogImpl::on_frame(const std::string& from, consensus::Frame frame) {
  drive([&](Instant now) { replica_.on_frame(from, std::move(frame), now, effects_); });
}

void VotersLogImpl::on_unreachable(const std::string& peer) {
  drive([&](Instant now) { replica_.on_unreachable(peer, now, effects_); });
}

void VotersLogImpl::propose(consensus::ProposalToken token, SharedBytes command) {
  if (follows_no_more_) {  // what became of it would never be seen here
    tell_later(consensus::ProposalRefused{.token = token, .why = consensus::LogRefusal::no_leader});
    return host_.want_turn();
  }
  proposals_.push_back({token, std::move(command)});
  host_.want_turn();
}

void VotersLogImpl::propose_as_leader(consensus::ProposalToken token, SharedBytes command,
                                      std::uint64_t term) {
  proposals_.push_back({token, std::move(command), term});
  host_.want_turn();
}

void VotersLogImpl::read(consensus::ReadToken token) {
  drive([&](Instant now) { replica_.read(token, now, effects_); });
}

void VotersLogImpl::attend(consensus::Topic topic) {
  if (replica_.attend(topic, io::current_instant())) on_due();
}

/// A follower's host may not have been given the latest batch yet.
bool VotersLogImpl::is_catching_up(consensus::Topic topic) const {
  return *alive_ && (replica_.is_catching_up(topic) || (!pending_.empty() && !is_reading_));
}

void VotersLogImpl::prepare_to_leave(consensus::Departure departure, std::function<void()> done) {
  when_left_ = std::move(done);
  leaves_at_ = io::current_instant() + consensus::Timing::hand_over_time;
  drive([&](Instant now) { replica_.prepare_to_leave(now, effects_, departure); });
}

consensus::Founding VotersLogImpl::found(Instant until) {
  auto step = consensus::Founding::log_known;  // a stopped engine is between two logs
  drive([&](Instant now) { step = replica_.found(until, now, effects_); });
  return step;
}

void VotersLogImpl::want_voters(std::uint8_t wanted) {
  drive([&](Instant now) { replica_.want_voters(wanted, now, effects_); });
}

void VotersLogImpl::finish_leaving() {
  if (!when_left_ || (!replica_.has_handed_over() && io::current_instant() < leaves_at_)) return;
  leaves_at_ = never;
  std::exchange(when_left_, nullptr)();
}

void VotersLogImpl::on_result(const VotersLogDisk::Result& result) {
  drive([&](Instant now) {
    if (const auto* const stored = std::get_if<VotersLogDisk::Stored>(&result)) {
      stored->is_done ? replica_.on_stored(stored->id, now, effects_)
                      : replica_.on_store_refused(stored->id, now, effects_);
    } else if (const auto* const chunk = std::get_if<VotersLogDisk::ChunkStored>(&result)) {
      chunk->is_done ? replica_.on_chunk_stored(chunk->id, now, effects_)
                     : replica_.on_chunk_refused(chunk->id, now, effects_);
    } else if (const auto* const saved = std::get_if<VotersLogDisk::SnapshotSaved>(&result)) {
      saved->size > 0 ? replica_.on_snapshot_saved(saved->size, now, effects_)
                      : replica_.on_snapshot_failed(now, effects_);
    }
  });
}

// --- Effects ---------------------------------------------------------------------------------

void VotersLogImpl::perform(consensus::SendRaftChunk& effect) {
  const auto* const chunk = std::get_if<raft::InstallChunk>(&effect.head.message);
  if (chunk == nullptr) return;
  disk_->read_piece(chunk->snapshot.last, chunk->offset, effect.size,
                    [this, to = effect.to, head = effect.head](ByteVector data) mutable {
                      std::get<raft::InstallChunk>(head.message).data = std::move(data);
                      host_.send(to, std::move(head));
                    });
}

void VotersLogImpl::perform(consensus::SendFetchedPiece& effect) {
  const auto* const own = replica_.raft();
  if (own == nullptr || !own->snapshot() || own->snapshot()->last != effect.snapshot) return;
  const auto [snapshot, offset, bytes] = std::tuple(effect.snapshot, effect.offset, effect.size);
  disk_->read_piece(
      snapshot, offset, bytes,
      [this, effect = std::move(effect), size = own->snapshot()->size](ByteVector data) mutable {
        effect.reply.what = consensus::FetchedPiece{.snapshot = effect.snapshot,
                                                    .size = size,
                                                    .offset = effect.offset,
                                                    .data = std::move(data)};
        host_.send(effect.to, std::move(effect.reply));
      });
}

// --- What the host is told -------------------------------------------------------------------

/// Whoever follows no more knows of nothing that was committed, and nobody may be told that it
/// does.
void VotersLogImpl::tell_later(LogEvent event) {
  if (follows_no_more_) {
    if (const auto* const ready = std::get_if<consensus::ReadReady>(&event)) {
      event = consensus::ReadFailed{.token = ready->token, .why = consensus::LogRefusal::no_leader};
    }
    const bool is_answer = std::holds_alternative<consensus::ReadFailed>(event) ||
                           std::holds_alternative<consensus::ProposalRefused>(event);
    if (!is_answer) return;
  }
  pending_bytes_ += bytes_of(event);
  pending_.emplace_back(std::move(event));
  is_too_much_ = reads_failed_ > 0 && pending_bytes_ > setup_.waiting_bytes_max;
}

void VotersLogImpl::deliver() {
  if (std::exchange(is_too_much_, false)) {
    follow_no_more("too many newer entries are waiting");
  }
  while (!pending_.empty() && !is_reading_) {
    Pending next = std::move(pending_.front());
    pending_.pop_front();
    if (const auto* const snapshot = std::get_if<GiveUp>(&next)) {
      give_up(snapshot->snapshot);
      continue;
    }
    if (const auto* const take = std::get_if<raft::TakeSnapshot>(&next)) {
      const bool is_in_step = !follows_no_more_ && told_ <= raft::number(take->last.index);
      disk_->take_snapshot(*take, is_in_step ? host_.applied_state() : nullptr);
      continue;
    }
    auto& event = std::get<LogEvent>(next);
    pending_bytes_ -= bytes_of(event);
    if (is_known(event)) continue;
    host_.on_log(std::move(event));
  }
  if (!has_told_present_ && !is_reading_) {
    has_told_present_ = replica_.status(io::current_instant()).stale_for < stale_forever;
  }
}

/// A snapshot that was read in place of an earlier one has more than was asked for.
bool VotersLogImpl::is_known(const LogEvent& event) {
  std::uint64_t index = 0;
  if (const auto* const one = std::get_if<consensus::Committed>(&event)) index = one->index;
  if (const auto* const whole = std::get_if<consensus::Restored>(&event)) index = whole->index;
  if (index == 0) return false;
  const bool is_old = index <= told_;
  told_ = std::max(told_, index);
  return is_old;
}

/// What follows waits until it is read.
void VotersLogImpl::give_up(const raft::SnapshotMeta& snapshot) {
  is_reading_ = true;
  held_since_ = std::min(held_since_, io::current_instant());
  disk_->read(snapshot, [this, snapshot](std::expected<ByteVector, Error> data) {
    on_snapshot_read(snapshot, std::move(data));
  });
}

void VotersLogImpl::on_snapshot_read(const raft::SnapshotMeta& snapshot,
                                     std::expected<ByteVector, Error> data) {
  if (follows_no_more_) return;
  host_.want_turn();
  if (!data) {
    on_read_failed(data.error());
    return read_again(snapshot, read_again_after);
  }
  if (data->empty()) return read_again(snapshot, read_next_after);
  is_reading_ = false;
  held_since_ = never;
  reads_failed_ = 0;
  read_trouble_.clear();
  LogEvent event = consensus::Restored{.term = raft::number(snapshot.last.term),
                                       .index = raft::number(snapshot.last.index),
                                       .snapshot = std::move(*data)};
  pending_bytes_ += bytes_of(event);
  pending_.emplace_front(std::move(event));
}

void VotersLogImpl::read_again(const raft::SnapshotMeta& snapshot, Duration after) {
  read_timer_.expires_after(after);
  read_timer_.async_wait([this, snapshot, alive = alive_](const boost::system::error_code&) {
    if (!*alive || follows_no_more_) return;
    // Gone is one whose place another has taken: what that one has, too.
    const auto& present = replica_.raft()->snapshot();
    give_up(present && present->last.index > snapshot.last.index ? *present : snapshot);
  });
}

void VotersLogImpl::on_read_failed(const Error& error) {
  const std::string why =
      "this member cannot read its own snapshot, and does not see newer changes until it can: " +
      error.message;
  if (std::exchange(read_trouble_, why) != why) warnings_.push_back(why);
  if (++reads_failed_ >= setup_.read_tries_max) follow_no_more("all retries failed");
}

/// It must not lead either: a leader that knows nothing decides nothing, and holds up all others.
void VotersLogImpl::follow_no_more(const std::string& why) {
  const std::string before = read_trouble_.empty() ? "" : read_trouble_ + "; ";
  read_trouble_ =
      before + "its snapshot could not be read, and " + why +
      ": this agent has stopped following the Raft log. Check its disk, and restart it.";
  warnings_.push_back(read_trouble_);
  // The replica waits for the result of a snapshot that it asked for.
  std::erase_if(pending_, [](const Pending& one) {
    return !std::holds_alternative<raft::TakeSnapshot>(one);
  });
  pending_bytes_ = 0;
  tell_later(consensus::Leadership{});
  follows_no_more_ = true;
  is_reading_ = false;
  drive([this](Instant now) { replica_.prepare_to_leave(now, effects_); });
}

consensus::LogStatus VotersLogImpl::status() const {
  consensus::LogStatus status = replica_.status(io::current_instant());
  // The replica may have caught up while the host still waits for what it caught up with.
  if (!has_told_present_ && (is_reading_ || !pending_.empty())) status.stale_for = stale_forever;
  // A disk that refuses is why the rest goes wrong; a directory without a vote need not be.
  const std::string& of_disk = disk_ ? disk_->trouble() : trouble_;
  constexpr auto disk_error = consensus::Reason::Kind::disk_error;
  if (!of_disk.empty()) {
    const bool says_both = !disk_ && status.trouble;
    status.trouble = {disk_error, says_both ? of_disk + "; " + to_text(status.trouble) : of_disk};
  }
  if (!disk_ && !of_disk.empty() && status.unready) status.unready = status.trouble;
  if (!read_trouble_.empty()) status.trouble = {disk_error, read_trouble_};
  if (disk_ && !status.unready && !disk_->removed().empty()) {
    status.unready = {disk_error, disk_->removed()};
  }
  if (held_since_ != never) {
    status.stale_for = std::max(status.stale_for, io::current_instant() - held_since_);
    if (!status.unready && status.stale_for >= consensus::Timing::stale_max) {
      status.unready = {consensus::Reason::Kind::not_caught_up};
    }
  }
  if (follows_no_more_) status.unready = status.trouble;
  status.given_up = given_up_;
  return status;
}

LogEngine::Standing VotersLogImpl::standing() const {
  Standing standing = member::advertisement_of(replica_, member::members_expected(setup_.config),
                                               setup_.directory.empty());
  standing.cannot_apply = follows_no_more_ || reads_failed_ > 0;
  return standing;
}

// --- Time, and the end -----------------------------------------------------------------------

void VotersLogImpl::arm_timer() {
  const Instant due = std::min(replica_.next_deadline(), leaves_at_);
  if (armed_for_ <= due && due - armed_for_ < io::early_max) return;
  armed_for_ = due;
  if (due == never) {
    timer_.cancel();
    return;
  }
  timer_.expires_at(io::to_steady(due));
  timer_.async_wait([this, alive = alive_](const boost::system::error_code& error) {
    if (!error && *alive) on_timer();
  });
}

/// After a pause, what has arrived meanwhile comes before the deadline.
void VotersLogImpl::on_timer() {
  // Cancelled too late, it is armed for never: nothing may be added to that.
  const bool is_late = io::current_instant() - late_timer > armed_for_;
  armed_for_ = never;
  if (!is_late) return on_due();
  asio::post(io_, [this, alive = alive_] {
    if (*alive) on_due();
  });
}

void VotersLogImpl::on_due() {
  is_due_ = true;
  host_.want_turn();
}

void VotersLogImpl::end() {
  *alive_ = false;
  open_timer_.cancel();
  read_timer_.cancel();
  timer_.cancel();
}

void VotersLogImpl::stop(std::function<void()> done) {
  end();
  if (!disk_) return done();
  disk_->close(std::move(done));
}

}  // namespace rollcall::runtime

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include "lab/sim/agreement/log_process.hpp"

/// What the replica and the agreement ask of the world.
namespace rollcall::sim::agreement {

void LogProcess::perform_all(consensus::ReplicaEffects& effects) {
  for (auto& effect : effects) std::visit([&](auto& one) { this->perform(one); }, effect);
}

void LogProcess::perform_all(consensus::AgreementEffects& effects) {
  for (auto& effect : effects) std::visit([&](auto& one) { this->perform(one); }, effect);
}

// --- Streams -----------------------------------------------------------------------------------

void LogProcess::send(const std::string& to, const consensus::Frame& frame) {
  ByteVector bytes;
  consensus::encode_frame(frame, bytes);
  if (bytes.size() > consensus::frame_bytes_max) {
    broken("sends a frame of " + std::to_string(bytes.size()) + " bytes");
  }
  around_.send(to, std::move(bytes));
  if (const auto copy = detour_.copy_of(to, frame, local())) send(copy->to, copy->frame);
}

void LogProcess::perform(consensus::SendRaftChunk& one) {
  auto& chunk = std::get<raft::InstallChunk>(one.head.message);
  auto data = around_.disk.read(chunk.snapshot.last, chunk.offset, one.size);
  if (!data) return;
  chunk.data = std::move(*data);
  send(one.to, one.head);
}

void LogProcess::perform(consensus::SendFetchedPiece& one) {
  auto data = around_.disk.read(one.snapshot, one.offset, one.size);
  if (!data) return;
  one.reply.what = consensus::FetchedPiece{.snapshot = one.snapshot,
                                           .size = around_.disk.data().size(),
                                           .offset = one.offset,
                                           .data = std::move(*data)};
  send(one.to, one.reply);
}

// --- The disk ----------------------------------------------------------------------------------

void LogProcess::put(DiskWrite write) {
  const bool was_idle = around_.disk.is_idle();
  around_.disk.put(std::move(write));
  if (was_idle) serve_disk();
}

/// The disk writes on while the process is paused; only the answers wait.
void LogProcess::serve_disk() {
  around_.after_write(later([this] {
    const VirtualDisk::Ended ended = around_.disk.end_write(around_.prng);
    if (!around_.disk.is_idle()) serve_disk();
    give([this, ended] { on_written(ended); });
  }));
}

void LogProcess::on_written(const VirtualDisk::Ended& ended) {
  to_replica([&](Instant now, consensus::ReplicaEffects& effects) {
    if (const auto* const store = std::get_if<raft::Store>(&ended.write)) {
      ended.is_stored ? replica_.on_stored(store->id, now, effects)
                      : replica_.on_store_refused(store->id, now, effects);
    } else if (const auto* const chunk = std::get_if<raft::StoreChunk>(&ended.write)) {
      ended.is_stored ? replica_.on_chunk_stored(chunk->id, now, effects)
                      : replica_.on_chunk_refused(chunk->id, now, effects);
    } else if (const auto* const save = std::get_if<SaveSnapshot>(&ended.write)) {
      ended.is_stored ? replica_.on_snapshot_saved(save->snapshot.size, now, effects)
                      : replica_.on_snapshot_failed(now, effects);
    }
  });
}

void LogProcess::perform(consensus::LoadHistory& load) {
  const auto reply = [this, load] {
    const consensus::HistoryReply page{load.token, around_.disk.history(load.upto)};
    load.asker == setup_.agreement.self ? take_frame(load.asker, page) : send(load.asker, page);
  };
  around_.after_write(later([this, reply] { give(reply); }));
}

void LogProcess::save_snapshot(const raft::TakeSnapshot& take) {
  if (agreement_.stopped_at() != never) {
    return to_replica(
        [this](auto now, auto& effects) { replica_.on_snapshot_failed(now, effects); });
  }
  if (registry().index() > raft::number(take.last.index)) broken("takes a snapshot too late");
  SaveSnapshot save;
  save.data = registry().snapshot();
  save.snapshot = {.last = take.last, .membership = take.membership, .size = save.data.size()};
  put(std::move(save));
}

void LogProcess::perform(consensus::GiveUpSnapshot& give_up) {
  const raft::Position last = give_up.snapshot.last;
  if (!around_.disk.snapshot() || around_.disk.snapshot()->last != last) {
    return broken("delivers a snapshot that is not on its disk");
  }
  events_.emplace_back(consensus::Restored{.term = raft::number(last.term),
                                           .index = raft::number(last.index),
                                           .snapshot = around_.disk.data()});
}

// --- Between the log and the agreement ---------------------------------------------------------

void LogProcess::perform(consensus::ProposeToLog& propose) {
  to_replica([&](auto now, auto& effects) { replica_.propose({&propose, 1}, now, effects); });
}

void LogProcess::perform(consensus::ReadFromLog& read) {
  to_replica([&](auto now, auto& effects) { replica_.read(read.token, now, effects); });
}

// --- Answers, and what readers are told --------------------------------------------------------

template <class Value, class Result>
void LogProcess::answer(Waiting<Value>& waiting, consensus::RequestToken token,
                        const Result& result) {
  auto asked = waiting.extract(token);
  asked.empty() ? broken("answers a request twice") : asked.mapped()(result);
}

void LogProcess::perform(consensus::Answered& answered) {
  answer(writes_, answered.token, answered.result);
}

void LogProcess::perform(consensus::ReadAnswered& answered) {
  if (answered.result) return answer(reads_, answered.token, &registry());
  answer(reads_, answered.token, std::unexpected(answered.result.error()));
}

void LogProcess::perform(consensus::HeartbeatAnswered& answered) {
  answer(heartbeats_, answered.token, answered.result);
}

void LogProcess::perform(consensus::Changed& changed) const {
  around_.observers.tell(&Observer::on_changed, around_.run, changed.changes);
}

void LogProcess::perform(consensus::Reset&) {
  checks_.clear();
  around_.observers.tell(&Observer::on_reset, around_.run);
}

void LogProcess::perform(consensus::BeginCheck& begin) {
  if (!checks_.insert(begin.lease).second) {
    broken("begins the check of " + begin.lease.id + " twice");
  }
}

void LogProcess::perform(consensus::EndCheck& end) {
  if (checks_.erase(end.lease) > 0) return;
  broken("ends a check of " + end.lease.id + " that it has not begun");
}

void LogProcess::perform(consensus::BeginNewLife& begin) const {
  around_.command(gossip::BeginLifeCommand{front_.ended_life(), begin.boot_above});
}

}  // namespace rollcall::sim::agreement

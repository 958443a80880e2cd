// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/voters_log_disk.hpp"

#include <algorithm>
#include <utility>

#include <boost/asio/post.hpp>

#include "base/check.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/fail_stop.hpp"

namespace rollcall::runtime {
namespace {

namespace asio = boost::asio;

/// Two of the writer's own, one for its own snapshot, and one for each piece that is read.
constexpr std::size_t disk_jobs_max = VotersLogDisk::pieces_read_max + 16;
/// About as many as the whole history has.
constexpr std::size_t refused_pages_max = 256;
constexpr Duration look_interval = std::chrono::seconds(2);

}  // namespace

/// Runs it on the io_context's thread, unless all has ended by then.
template <class Job>
auto VotersLogDisk::on_io(Job job) {
  return [&io = io_, alive = alive_, job = std::move(job)](auto... arguments) {
    asio::post(io, [alive, job, ... arguments = std::move(arguments)]() mutable {
      if (*alive) job(std::move(arguments)...);
    });
  };
}

VotersLogDisk::VotersLogDisk(asio::io_context& io, RaftStore store, const VotersLogSetup& setup,
                             Told told)
    : io_(io),
      told_(std::move(told)),
      file_(setup.directory.empty() ? std::filesystem::path()
                                    : setup.directory / RaftStore::file_name),
      look_timer_(io),
      before_read_(setup.before_read),
      disk_(std::make_unique<io::Worker>("rollcall-raft", disk_jobs_max, io::Worker::AtEnd::finish,
                                         io::rethrow_on(io))) {
  writer_ = std::make_shared<RaftWriter>(
      std::move(store), *disk_,
      on_io([this](std::uint64_t upto, const std::optional<Error>& error) {
        on_written(upto, error);
      }));
}

VotersLogDisk::~VotersLogDisk() {
  *alive_ = false;
}

void VotersLogDisk::close(std::function<void()> done) {
  *alive_ = false;
  look_timer_.cancel();
  writer_->close(std::move(done));
}

// --- Writing ---------------------------------------------------------------------------------

void VotersLogDisk::submit(RaftWrite write, const Purpose& purpose) {
  const auto number = writer_->submit(std::move(write));
  if (number) {
    under_way_.push_back({*number, purpose});
  } else {
    settle(purpose, false);
  }
}

void VotersLogDisk::keep(const consensus::KeepLog& keep) {
  log_to_keep_ = keep;
  keep_pending();
}

void VotersLogDisk::keep_pending() {
  if (!std::exchange(is_keeping_, true)) submit(*log_to_keep_, KeptLog{*log_to_keep_});
}

/// Of no use, and harm, on a disk that does not know of which log it is.
void VotersLogDisk::store(raft::Store store) {
  if (!log_to_keep_) {
    const raft::StoreId id = store.id;
    return submit(std::move(store), Stored{id, false});
  }
  held_store_ = std::move(store);
  keep_pending();
}

void VotersLogDisk::store(raft::StoreChunk chunk) {
  const raft::ChunkId id = chunk.id;
  submit(std::move(chunk), ChunkStored{id, false});
}

void VotersLogDisk::store(const registry::HistoryPage& page) {
  submit(page, page);
}

void VotersLogDisk::on_written(std::uint64_t upto, const std::optional<Error>& error) {
  note_trouble(error);
  while (!under_way_.empty() && under_way_.front().number <= upto) {
    const Purpose purpose = under_way_.front().purpose;
    under_way_.pop_front();
    settle(purpose, !error);
  }
}

void VotersLogDisk::settle(const Purpose& purpose, bool is_done) {
  if (const auto* const stored = std::get_if<Stored>(&purpose)) {
    tell(Stored{stored->id, is_done});
  } else if (const auto* const chunk = std::get_if<ChunkStored>(&purpose)) {
    tell(ChunkStored{chunk->id, is_done});
  } else if (std::holds_alternative<PieceSaved>(purpose)) {
    if (is_done) return save_next_piece();
    fail_snapshot();  // note_trouble() has said it
  } else if (const auto* const page = std::get_if<registry::HistoryPage>(&purpose)) {
    if (!is_done) refused_pages_.push_back(*page);
    if (refused_pages_.size() > refused_pages_max) refused_pages_.pop_front();
  } else if (const auto* const kept = std::get_if<KeptLog>(&purpose)) {
    is_keeping_ = false;
    if (is_done && kept->what == *log_to_keep_) log_to_keep_.reset();
    if (is_done && log_to_keep_) keep_pending();
    auto held = std::exchange(held_store_, std::nullopt);
    if (!held) return;
    if (is_done) return store(std::move(*held));
    tell(Stored{held->id, false});
  }
}

void VotersLogDisk::note_trouble(const std::optional<Error>& error) {
  if (!error) {
    if (!trouble_.empty()) told_.warn("the disk accepts writes again");
    trouble_.clear();
  } else if (std::exchange(trouble_, error->message) != error->message) {
    told_.warn("this member cannot vote for now, and follows the Raft log from memory: " +
               error->message);
  }
}

// --- Whether the file is there -------------------------------------------------------------

/// The system tells nobody: a file that was removed takes writes as long as it is open, and then
/// they are gone. The member goes on: it may be what is left to make a backup of.
void VotersLogDisk::watch_file() {
  if (!file_.empty() && !std::exchange(is_watching_, true)) look_later();
}

void VotersLogDisk::look_later() {
  look_timer_.expires_after(look_interval);
  look_timer_.async_wait([this, alive = alive_](const boost::system::error_code& error) {
    if (error || !*alive) return;
    const bool is_posted = writer_->use(
        [file = file_, told = on_io([this](bool is_there) { on_looked(is_there); })](RaftStore&) {
          std::error_code problem;
          // A disk that cannot be asked says so itself at the next write.
          told(std::filesystem::exists(file, problem) || problem);
        });
    if (!is_posted) look_later();
  });
}

void VotersLogDisk::on_looked(bool is_there) {
  if (is_there) return look_later();
  removed_ = file_.string() +
             " was removed while this agent was running, so its copy of the Raft log is lost " +
             "when it stops: restart it once the other voters are ready";
  told_.warn(removed_);
}

void VotersLogDisk::tell(Result result) {
  results_.push_back(result);
  told_.have_result();
}

std::optional<VotersLogDisk::Result> VotersLogDisk::next_result() {
  if (results_.empty()) return std::nullopt;
  const Result next = results_.front();
  results_.pop_front();
  return next;
}

// --- Reading ---------------------------------------------------------------------------------

void VotersLogDisk::read(const raft::SnapshotMeta& snapshot, const OnRead& done) {
  const auto data = std::make_shared<ByteVector>();
  data->reserve(snapshot.size);
  read_on(snapshot, data, done);
}

/// One piece at a time, so that commits come between.
void VotersLogDisk::read_on(const raft::SnapshotMeta& snapshot,
                            const std::shared_ptr<ByteVector>& data, const OnRead& done) {
  constexpr std::uint64_t read_bytes = std::uint64_t{256} << 10U;
  using Piece = std::expected<ByteVector, Error>;
  const auto told = on_io([this, snapshot, data, done](Piece piece) {
    if (!piece || piece->empty()) return done(std::move(piece));
    data->insert(data->end(), piece->begin(), piece->end());
    data->size() < snapshot.size ? read_on(snapshot, data, done) : done(std::move(*data));
  });
  const bool is_posted = writer_->use(
      [told, before = before_read_, last = snapshot.last, offset = data->size()](RaftStore& store) {
        const std::optional<Piece> replaced = before ? before() : std::nullopt;
        told(replaced ? *replaced : store.read_snapshot(last, offset, read_bytes));
      });
  if (!is_posted) told(Piece(std::unexpect, Error{ErrorCode::overloaded, "the disk is busy"}));
}

void VotersLogDisk::read_history(std::uint64_t upto, const LogEngine::OnHistory& done) {
  for (const registry::HistoryPage& page : refused_pages_) {
    if (page.has(upto)) return on_io(done)(page.deltas);
  }
  for (const UnderWay& write : under_way_) {
    const auto* const page = std::get_if<registry::HistoryPage>(&write.purpose);
    if (page != nullptr && page->has(upto)) return on_io(done)(page->deltas);
  }
  if (pieces_being_read_ >= pieces_read_max) return;
  const auto told = on_io([this, done](const std::expected<SharedBytes, Error>& deltas) {
    --pieces_being_read_;
    if (deltas) done(*deltas);
  });
  if (writer_->use([upto, told](RaftStore& store) { told(store.read_history(upto)); })) {
    ++pieces_being_read_;
  }
}

void VotersLogDisk::read_piece(raft::Position last, std::uint64_t offset, std::uint64_t size,
                               std::function<void(ByteVector)> done) {
  // What is not read, or is gone, is asked for again.
  if (pieces_being_read_ >= pieces_read_max) return;
  auto told = on_io([this, done = std::move(done)](ByteVector piece) {
    --pieces_being_read_;
    if (!piece.empty()) done(std::move(piece));
  });
  const bool is_posted =
      writer_->use([last, offset, size, told = std::move(told)](RaftStore& store) {
        told(store.read_snapshot(last, offset, size).value_or(ByteVector()));
      });
  if (is_posted) ++pieces_being_read_;
}

// --- Snapshots -------------------------------------------------------------------------------

void VotersLogDisk::take_snapshot(const raft::TakeSnapshot& take, const registry::Registry* state) {
  ROLLCALL_CHECK(!saving_);
  if (state == nullptr) return fail_snapshot();
  for (const registry::HistoryPage& page : std::exchange(refused_pages_, {})) store(page);
  const Instant begun = io::current_instant();
  saving_ = Saving{.meta = {.last = take.last, .membership = take.membership},
                   .image = state->image(),
                   .begun = io::current_instant()};
  saving_->meta.size = saving_->image.size();
  figures_.is_under_way = true;
  figures_.serialising = saving_->begun - begun;
  save_next_piece();
}

/// One at a time, so that what else is to be written comes between.
void VotersLogDisk::save_next_piece() {
  if (saving_->offset == saving_->meta.size) {
    figures_.saving = io::current_instant() - saving_->begun;
    figures_.bytes = saving_->meta.size;
    ++figures_.taken;
    figures_.is_under_way = false;
    return tell(SnapshotSaved{std::exchange(saving_, std::nullopt)->meta.size});
  }
  SaveSnapshotPiece write{.snapshot = saving_->meta,
                          .offset = saving_->offset,
                          .data = saving_->image.next_piece(piece_bytes)};
  saving_->offset += write.data.size();
  submit(std::move(write), PieceSaved{});
}

void VotersLogDisk::fail_snapshot() {
  figures_.is_under_way = false;
  saving_.reset();
  tell(SnapshotSaved{0});
}

}  // namespace rollcall::runtime

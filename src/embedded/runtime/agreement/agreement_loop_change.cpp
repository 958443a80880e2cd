// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include <boost/asio/post.hpp>

#include "base/cluster_id.hpp"
#include "embedded/runtime/agreement/agreement_loop.hpp"
#include "embedded/runtime/agreement/left_log.hpp"
#include "embedded/runtime/storage/backup.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/exceptions.hpp"
#include "system/io/process/random_seed.hpp"

/// This member goes over to another cluster (consensus::ClusterChange): its copy of the old log
/// goes into a file, and it begins anew with an empty registry, as a voter that nobody knows yet.
namespace rollcall::runtime {
namespace {

constexpr Duration try_again_after = std::chrono::seconds(1);

}  // namespace

template <class Call>
void AgreementLoop::call_later(Duration after, Call call) {
  const auto timer = std::make_shared<boost::asio::steady_timer>(room_->io, after);
  timer->async_wait(
      [timer, weak = weak_from_this(), call = std::move(call)](const boost::system::error_code&) {
        if (const auto self = weak.lock()) call(*self);
      });
}

void AgreementLoop::leave_log(const consensus::Ended& ended) {
  take_turn();  // what has been decided is told as it is
  if (is_stopped_ || is_between_logs_) return;
  const auto left = std::make_shared<const LeftLog>(
      LeftLog{.log = ended.what.log,
              .cluster = setup_.cluster,
              .backup = backup_now(setup_.cluster, ended.what.log, registry()),
              .index = registry().index()});
  give_all_answers();  // while the registry is the one that they are about
  is_between_logs_ = true;
  forget_log();
  // With `work`, close() waits until the engine has let go of its files.
  engine_->stop([weak = weak_from_this(), room = room_, work = room_->work, ended, left] {
    boost::asio::post(room->io, [weak, ended, left] {
      if (const auto self = weak.lock()) self->put_aside(ended, left);
    });
  });
}

std::string AgreementLoop::backup(Consistency consistency) const {
  const consensus::LogStatus current = engine_->status();
  BackupHead head{.cluster = setup_.cluster,
                  .log = current.log,
                  .taken = std::chrono::seconds(io::unix_seconds())};
  if (consistency == Consistency::local) {
    head.is_possibly_old = true;
    const Instant now = io::current_instant();
    const Duration age = stale_for().value_or(now - front_.current_at().value_or(now));
    head.taken -= std::chrono::ceil<std::chrono::seconds>(age);
  }
  return std::string(as_text(encode_backup(head, registry())));
}

void AgreementLoop::put_aside(const consensus::Ended& ended,
                              const std::shared_ptr<const LeftLog>& left) {
  if (is_stopped_) return;
  std::string where = "without a data directory, this member keeps no copy of the old log";
  if (!setup_.directory.empty()) {
    auto earlier = put_log_aside(setup_.directory, *left);
    if (!earlier) {
      warn("this member cannot leave the Raft log " + to_text(left->log) +
           " yet: " + earlier.error().message);
      return call_later(try_again_after,
                        [ended, left](AgreementLoop& loop) { loop.put_aside(ended, left); });
    }
    if (!earlier->empty()) ended_ = std::move(*earlier);
    const std::filesystem::path file = given_up_file(setup_.directory, left->log);
    std::error_code ignored;
    where = std::filesystem::exists(file, ignored)
                ? "the contents of the old log are in " + file.string() +
                      " ('rollcall backup --show' lists it)"
                : "it had no copy of the old log";
  }
  const std::string from = to_text(ended.what.log);
  const std::string to = to_text(ended.what.successor);
  warn("this member leaves the cluster " + from + " for " + to +
       (are_related(ended.what.log, ended.what.successor)
            ? ", which was restored or recovered from it; "
            : ", because no client has used it; ") +
       where);
  ended_.push_back(ended.what);
  open_next_log();
}

void AgreementLoop::forget_log() {
  for (auto& [token, write] : std::exchange(results_, {})) {
    answers_.push(
        Priority::urgent,
        WriteAnswer{std::move(write.done), std::unexpected(consensus::RequestFailure::timeout)});
  }
  const auto why = consensus::RequestFailure::no_leader;
  for (auto& [token, done] : std::exchange(reads_, {})) {
    calls_.emplace_back([call = std::move(done), why] { call(std::unexpected(why)); });
  }
  for (auto& [token, done] : std::exchange(heartbeats_, {})) {
    calls_.emplace_back([call = std::move(done), why] { call(std::unexpected(why)); });
  }
  effects_.clear();
  noted_ = 0;
  checks_.end_all();
  witness_.forget_all();
  copies_.outdate_all();
  setup_.config.session = {.high = random_seed(), .low = random_seed()};
  agreement_ = consensus::Agreement(setup_.config, io::current_instant());
  front_ = member::AgreementFront(agreement_, self_);
  front_.on_peers(peers_);
  board_.set_leader(std::nullopt);
  calls_.emplace_back([this] {
    board_.leaders.call(std::nullopt);
    board_.changes.call(nullptr);
  });
  want_turn();
}

void AgreementLoop::open_next_log() {
  if (is_stopped_) return;
  auto engine = io::or_error([this] { return open_engine_(room_->io, *this, ended_); });
  if (!engine) {
    warn("this member does not take part in the agreement for now: " + engine.error().message);
    return call_later(try_again_after, [](AgreementLoop& loop) { loop.open_next_log(); });
  }
  is_between_logs_ = false;
  engine_ = std::move(*engine);
  engine_->start();
  engine_->on_peers(peers_);
  if (!leavers_.empty()) leave_with_engine(departure_);
  pacer_.hurry();
  drive([this](Instant now) { agreement_.on_peers(peers_, now, effects_); });
}

void AgreementLoop::leave_with_engine(consensus::Departure departure) {
  engine_->prepare_to_leave(departure, [weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->tell_leavers();
  });
}

}  // namespace rollcall::runtime

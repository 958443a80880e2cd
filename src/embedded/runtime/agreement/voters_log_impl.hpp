// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "embedded/runtime/agreement/voters_log.hpp"
#include "embedded/runtime/agreement/voters_log_disk.hpp"
#include "embedded/runtime/storage/raft_store.hpp"
#include "protocol/member/log/log_rules.hpp"

/// What voters_log.hpp hides.
namespace rollcall::runtime {

/// What VotersLog::open() found.
struct OpenedDirectory {
  std::optional<RaftStore> store;
  consensus::ReplicaStored stored;
  std::string trouble;
  bool is_full = false;
  std::vector<consensus::EndedLog> ended;
};

class VotersLogImpl final : public VotersLog {
 public:
  VotersLogImpl(boost::asio::io_context& io, consensus::Replica replica, VotersLogSetup setup,
                OpenedDirectory opened, LogHost& host);
  ~VotersLogImpl() override { end(); }

  void start() override { on_due(); }
  void take_turn() override;
  void on_peers(const consensus::Peers& peers) override;
  void on_frame(const std::string& from, consensus::Frame frame) override;
  void on_unreachable(const std::string& peer) override;
  void propose(consensus::ProposalToken token, SharedBytes command) override;
  void propose_as_leader(consensus::ProposalToken token, SharedBytes command,
                         std::uint64_t term) override;
  void read(consensus::ReadToken token) override;
  void attend(consensus::Topic topic) override;
  void set_waiting_since(Instant since) override { replica_.set_waiting_since(since); }
  [[nodiscard]] bool is_catching_up(consensus::Topic topic) const override;
  void store_history(const registry::HistoryPage& page) override {
    if (disk_ && *alive_) disk_->store(page);
  }
  void load_history(std::uint64_t upto, const OnHistory& done) override {
    if (disk_ && *alive_) disk_->read_history(upto, done);
  }
  void prepare_to_leave(consensus::Departure departure, std::function<void()> done) override;
  void want_voters(std::uint8_t wanted) override;
  consensus::Founding found(Instant until) override;
  [[nodiscard]] consensus::Founding founding() const override { return replica_.founding(); }
  [[nodiscard]] consensus::LogStatus status() const override;
  [[nodiscard]] Standing standing() const override;
  [[nodiscard]] SnapshotFigures snapshots() const override {
    return disk_ ? disk_->figures() : SnapshotFigures();
  }
  void stop(std::function<void()> done) override;

 private:
  struct GiveUp {
    raft::SnapshotMeta snapshot;
  };
  /// For the host: events, and the places at which a snapshot is read or taken.
  using Pending = std::variant<consensus::LogEvent, GiveUp, raft::TakeSnapshot>;

  template <class Input>
  void drive(Input input);
  void perform_effects();
  void use_directory(OpenedDirectory opened);
  void open_again_later();
  void open_again();
  void on_result(const VotersLogDisk::Result& result);
  void tell_later(consensus::LogEvent event);
  void deliver();
  [[nodiscard]] bool is_known(const consensus::LogEvent& event);
  void give_up(const raft::SnapshotMeta& snapshot);
  void on_snapshot_read(const raft::SnapshotMeta& snapshot, std::expected<ByteVector, Error> data);
  void read_again(const raft::SnapshotMeta& snapshot, Duration after);
  void on_read_failed(const Error& error);
  void follow_no_more(const std::string& why);
  void finish_leaving();
  void arm_timer();
  void on_timer();
  void on_due();
  void end();

  void perform(consensus::SendFrame& effect) { host_.send(effect.to, std::move(effect.frame)); }
  void perform(consensus::KeepLog& effect) { disk_->keep(effect); }
  void perform(raft::Store& effect) { disk_->store(std::move(effect)); }
  void perform(raft::StoreChunk& effect) { disk_->store(std::move(effect)); }
  void perform(consensus::SendRaftChunk& effect);
  void perform(raft::TakeSnapshot& effect) { pending_.emplace_back(std::move(effect)); }
  void perform(consensus::SendFetchedPiece& effect);
  void perform(consensus::GiveUpSnapshot& effect) {
    if (!follows_no_more_) pending_.emplace_back(GiveUp{effect.snapshot});
  }
  void perform(consensus::Warn& effect) { warnings_.push_back(std::move(effect.message)); }
  void perform(consensus::LogEvent& effect) { tell_later(std::move(effect)); }

  boost::asio::io_context& io_;
  LogHost& host_;
  VotersLogSetup setup_;
  consensus::Replica replica_;
  consensus::Peers peers_;  // only while there is no disk_
  std::string trouble_;     // of the directory, at the start
  std::vector<std::pair<consensus::EndedLog, std::string>> given_up_;
  std::unique_ptr<VotersLogDisk> disk_;  // null without a vote

  bool is_due_ = false;                         // what next_deadline() said
  std::vector<consensus::Proposal> proposals_;  // gathered until the next input or turn
  consensus::ReplicaEffects effects_;
  std::deque<Pending> pending_;
  std::size_t pending_bytes_ = 0;
  bool is_too_much_ = false;  // came after the snapshot could not be read
  bool is_reading_ = false;   // the snapshot that comes next
  /// The replica has caught up, and the host has been given all that it caught up with.
  bool has_told_present_ = false;
  std::size_t reads_failed_ = 0;
  std::string read_trouble_;      // why it cannot be read
  bool follows_no_more_ = false;  // for that
  Instant held_since_ = never;    // newer entries have waited for the snapshot since then
  std::uint64_t told_ = 0;        // the host has all up to that index
  std::vector<std::string> warnings_;

  std::function<void()> when_left_;
  Instant leaves_at_ = never;
  boost::asio::steady_timer open_timer_;
  boost::asio::steady_timer read_timer_;
  boost::asio::steady_timer timer_;
  Instant armed_for_ = never;
  /// Callbacks that were queued before the end find it gone.
  std::shared_ptr<std::atomic<bool>> alive_ = std::make_shared<std::atomic<bool>>(true);
};

}  // namespace rollcall::runtime

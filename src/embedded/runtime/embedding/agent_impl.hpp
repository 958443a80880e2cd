// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "embedded/runtime/agreement/agreement_loop.hpp"
#include "embedded/runtime/embedding/groups_impl.hpp"
#include "embedded/runtime/embedding/memory_voter_warning.hpp"
#include "embedded/runtime/node/dispatcher.hpp"
#include "embedded/runtime/node/node_loop.hpp"
#include "embedded/runtime/node/notice_board.hpp"
#include "protocol/gossip/node.hpp"
#include "rollcall/agent.hpp"
#include "system/io/process/forks.hpp"

namespace rollcall {

/// One agent: what its node loop and its readers share.
///
/// Threads: any. What waits answers not_allowed on the loop's thread, which must not wait.
class Agent::Impl {
 public:
  static std::expected<std::shared_ptr<Impl>, Error> create(Options options);
  ~Impl();

  /// Hands over first what this member leads.
  void leave(consensus::Departure departure, DoneCallback done);
  /// Any command whose only result is that it was done.
  void command(member::Command command, DoneCallback done);
  void close();
  [[nodiscard]] std::optional<Error> failure() const;

  [[nodiscard]] bool may_wait() const {
    return !loop_->impl().is_current() && !(agreement_ && agreement_->is_current());
  }
  [[nodiscard]] std::stop_token closing() const { return closing_.get_token(); }
  [[nodiscard]] const std::shared_ptr<runtime::AgreementLoop>& agreement() const {
    return agreement_;
  }
  [[nodiscard]] Groups* groups() const { return groups_.get(); }
  [[nodiscard]] runtime::MemoryVoterWarning& memory_voter_warning() {
    return memory_voter_warning_;
  }
  [[nodiscard]] bool is_closed() const { return is_closed_ || fork_.is_inherited() || failure(); }
  /// Null where there are none.
  [[nodiscard]] runtime::SharedKeys keys() const { return keys_ ? keys_->all() : nullptr; }
  [[nodiscard]] runtime::NodeLoop& node_loop() const { return *node_loop_; }
  [[nodiscard]] const Options& options() const { return options_; }
  [[nodiscard]] const std::shared_ptr<runtime::NoticeBoard>& board() const { return board_; }
  [[nodiscard]] runtime::EventDispatcher& dispatcher() { return dispatcher_; }

 private:
  Impl(std::shared_ptr<Loop> loop, Options options, runtime::NodeSetup setup,
       std::shared_ptr<runtime::AgreementLoop> agreement);
  void start();
  void halt() noexcept;

  std::shared_ptr<Loop> loop_;  // first: what follows lives on it
  Options options_;
  std::shared_ptr<runtime::KeysInForce> keys_;  // null where there are none
  std::shared_ptr<runtime::NoticeBoard> board_;
  std::shared_ptr<runtime::NodeLoop> node_loop_;
  std::shared_ptr<runtime::AgreementLoop> agreement_;  // null where there is none
  std::unique_ptr<runtime::GroupsImpl> groups_;        // as agreement_
  runtime::MemoryVoterWarning memory_voter_warning_;
  runtime::EventDispatcher dispatcher_;
  std::atomic<bool> is_closed_ = false;
  io::ForkMark fork_;
  std::stop_source closing_;
  // Last: they use the others.
  std::optional<std::stop_callback<std::function<void()>>> on_loop_failure_;
  std::optional<std::stop_callback<std::function<void()>>> on_agreement_failure_;
};

}  // namespace rollcall

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <map>
#include <memory>

#include <boost/asio/io_context.hpp>

#include "embedded/runtime/node/query_handlers.hpp"
#include "protocol/member/effects.hpp"
#include "system/io/process/post_gate.hpp"

namespace rollcall::runtime {

/// Calls the hooks of a member's queries, and the handlers that answer those of others.
///
/// Order:   they are called later, in the order of the effects, since they may do anything, even
///          close the member. None is called after close().
/// Threads: the io_context's; handlers() any.
class QueryRunner {
 public:
  using Submit = std::function<void(member::Command)>;

  QueryRunner(boost::asio::io_context& io, Submit submit)
      : gate_(std::make_shared<io::PostGate>(io)),
        submit_(std::move(submit)) {}
  ~QueryRunner() { close(); }
  QueryRunner(const QueryRunner&) = delete;
  QueryRunner& operator=(const QueryRunner&) = delete;

  [[nodiscard]] QueryHandlers& handlers() { return handlers_; }

  void begin(member::CommandId query, QueryHooks hooks);
  /// Calls QueryHooks::done.
  void end(member::CommandId query, const member::Outcome& outcome);
  void close();

  void perform(member::QueryAnswered& effect);
  void perform(member::QueryPart& effect);
  void perform(const member::QueryWaits& effect);
  void perform(member::CallHandler& effect);
  void perform(const member::MakePart& effect);
  void perform(const member::EndCall& effect);

 private:
  template <class Call>
  void with_hooks(member::CommandId query, Call call);
  /// Returns whether the query goes on.
  bool cancel_unless_wanted(member::CommandId query, const QueryHooks& hooks);
  bool call_handler(const member::CallHandler& effect);
  /// For any thread, also after the end of this.
  [[nodiscard]] Submit submitter();

  std::shared_ptr<io::PostGate> gate_;
  Submit submit_;
  QueryHandlers handlers_;
  std::map<member::CommandId, std::shared_ptr<const QueryHooks>> hooks_;
  std::map<gossip::StreamId, std::shared_ptr<AnswerSource>> sources_;
};

}  // namespace rollcall::runtime

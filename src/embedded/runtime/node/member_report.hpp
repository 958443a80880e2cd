// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <vector>

#include "embedded/runtime/node/notice_board.hpp"
#include "embedded/runtime/node/query_handlers.hpp"
#include "rollcall/subscription.hpp"

/// What a member has used and seen. Every member answers that as a query, so that `rollcall report`
/// measures a whole cluster through any one agent.
namespace rollcall::runtime {

/// Answers two queries for as long as the subscriptions live:
///   rollcall-report  with a member's account of itself; the payload says how many seconds of
///                    events it includes, 0 to 3600
///   rollcall-life    never, if the asker waits at most two minutes. The stream of the question
///   ends
///                    with the process, which tells the asker the moment of a crash.
///
/// Source: PROTOCOL.md, "Queries".
std::vector<Subscription> answer_reports(QueryHandlers& handlers,
                                         const std::shared_ptr<const NoticeBoard>& board);

}  // namespace rollcall::runtime

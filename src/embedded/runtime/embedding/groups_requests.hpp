// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "base/schema/errors.hpp"
#include "embedded/lease_server/answers.hpp"
#include "embedded/runtime/agreement/agreement_loop.hpp"
#include "embedded/runtime/agreement/groups_conversion.hpp"
#include "system/io/process/always_answered.hpp"

/// How a request gets to the agreement's thread, and what it waits for there.
namespace rollcall::runtime {

inline Error refusal_error(AgreementLoop::Refusal refusal) {
  switch (refusal) {
    case AgreementLoop::Refusal::closed:
      break;
    case AgreementLoop::Refusal::frozen:
      return {ErrorCode::frozen,
              "this member is frozen on purpose, and does nothing until that ends; set other "
              "faults, or none, to end it",
              {}};
    case AgreementLoop::Refusal::overloaded:
      return lease_server::to_error(consensus::RequestFailure::overloaded, {});
  }
  return closed_error();
}

/// The whole history is about a hundred pages, and each takes a round trip.
inline constexpr Duration recall_timeout = std::chrono::seconds(20);

inline std::unexpected<Error> overload_error(AgreementLoop& loop, const std::string& why) {
  loop.warn_of_overload(why);
  return std::unexpected(Error{ErrorCode::overloaded, why + "; try again later"});
}

inline std::unexpected<Error> too_many_replays(AgreementLoop& loop) {
  return overload_error(loop, "too many watches resume from old views at once");
}

inline Error failed_recall_error(AgreementLoop& loop, consensus::RequestFailure failure) {
  if (loop.is_stopped()) return closed_error();
  if (failure == consensus::RequestFailure::overloaded) return too_many_replays(loop).error();
  return {ErrorCode::no_quorum,
          "only the voters keep changes as old as these, and none has sent them in time; try "
          "again, or start from the group's current state"};
}

/// Runs work(loop, done) on the agreement's thread, or says at once or there why not.
template <class Done, class Work>
void run(const std::shared_ptr<AgreementLoop>& loop, Done done, Work work,
         Priority rank = Priority::ordinary) {
  auto answer = io::always_answered(std::move(done));
  const auto refusal = loop->post(
      [&loop = *loop, answer, work = std::move(work)](AgreementLoop::Standing standing) mutable {
        if (standing == AgreementLoop::Standing::closed) {
          return answer(std::unexpected(closed_error()));
        }
        work(loop, std::move(answer));
      },
      rank);
  if (refusal) answer(std::unexpected(refusal_error(*refusal)));
}

/// On the agreement's thread: runs work(loop, done) when what is here is up to date.
template <class Done, class Work>
void after_read(AgreementLoop& loop, Duration timeout, Done done, Work work) {
  loop.read(timeout, [&loop, done = std::move(done), work = std::move(work)](
                         std::expected<void, consensus::RequestFailure> result) {
    if (!result) {
      return done(std::unexpected(lease_server::failed_read_error(loop, result.error())));
    }
    work(loop, done);
  });
}

inline Error closed_gate_error(const AgreementLoop& loop) {
  if (loop.is_stopped()) return closed_error();
  const std::string trouble = to_text(loop.trouble());
  if (loop.read_gate().has_caught_up() && !trouble.empty()) return {ErrorCode::no_quorum, trouble};
  return {ErrorCode::no_quorum, "this member has not caught up with the replicated log yet" +
                                    (trouble.empty() ? "" : ": " + trouble)};
}

/// On the agreement's thread: runs work(loop, done) when the copy may be shown.
template <class Done, class Work>
void through_gate(AgreementLoop& loop, Duration timeout, Done done, Work work) {
  auto answer = [&loop, done = std::move(done), work = std::move(work)](const auto&...) {
    if (loop.is_stopped() || !loop.read_gate().is_open()) {
      return done(std::unexpected(closed_gate_error(loop)));
    }
    work(loop, done);
  };
  if (!loop.read_gate().should_wait(timeout)) return answer();
  loop.read(std::min(timeout, member::ReadGate::wait_max), std::move(answer));
}

/// Like run(), when this member has the writes to this topic that it has put off.
template <class Done, class Work>
void run_caught_up(const std::shared_ptr<AgreementLoop>& loop, consensus::Topic topic, Done done,
                   Work work) {
  run(loop, std::move(done),
      [topic, work = std::move(work)](AgreementLoop& here, auto answer) mutable {
        here.when_caught_up(topic, Priority::ordinary,
                            [&here, answer = std::move(answer), work = std::move(work)]() mutable {
                              if (here.is_stopped()) return answer(std::unexpected(closed_error()));
                              work(here, std::move(answer));
                            });
      });
}

/// The writes that a read must have. Even a member that takes writes in batches has the latest view
/// of the cluster, so a read of that waits for none.
using Subject = std::optional<consensus::Topic>;
inline constexpr Subject cluster_subject = std::nullopt;

inline Subject subject_of(std::string_view group) {
  return group == registry::cluster_group ? cluster_subject : consensus::topic_of(group);
}

inline void attend_soon(AgreementLoop& loop, consensus::Topic topic) {
  loop.post([&loop, topic](AgreementLoop::Standing standing) {
    if (standing == AgreementLoop::Standing::open) {
      loop.when_caught_up(topic, Priority::ordinary, [] {});
    }
  });
}

struct ReadTerms {
  Consistency consistency;
  Duration timeout;
  Subject subject = consensus::Topic::all;
};

/// Runs work(loop, done) when what is here is as new as was asked for.
template <class Done, class Work>
void run_read(const std::shared_ptr<AgreementLoop>& loop, const ReadTerms& terms, Done done,
              Work work) {
  auto read = [consistency = terms.consistency, timeout = terms.timeout, work = std::move(work)](
                  AgreementLoop& here, Done answer) mutable {
    switch (consistency) {
      case Consistency::local:
        return through_gate(here, timeout, std::move(answer), std::move(work));
      case Consistency::linearizable:
        return after_read(here, timeout, std::move(answer), std::move(work));
      case Consistency::stored:
        return work(here, std::move(answer));
    }
  };
  if (!terms.subject || terms.consistency == Consistency::linearizable) {
    return run(loop, std::move(done), std::move(read));
  }
  run_caught_up(loop, *terms.subject, std::move(done), std::move(read));
}

}  // namespace rollcall::runtime

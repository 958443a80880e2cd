// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/etcd/reads.hpp"

#include <algorithm>
#include <utility>

#include "protocol/consensus/timing.hpp"

namespace rollcall::runtime::etcd {
namespace {

using Clock = std::chrono::steady_clock;
using consensus::Timing;
using namespace std::chrono_literals;

/// For how long a slow answer makes later questions wait longer.
constexpr Duration slowness_memory = 10s;
/// So many pulses without an answer, and this member is called stale.
constexpr int pulses_missed_max = 3;

}  // namespace

EtcdReads::EtcdReads(boost::asio::io_context& io, EtcdClient& client, const Keys& keys,
                     Duration pulse, ReadsHost& host)
    : client_(client),
      keys_(keys),
      pulse_(pulse),
      host_(host),
      timer_(io),
      overlap_timer_(io) {}

void EtcdReads::start() {
  ask();
  timer_.after(pulse_, [this] { on_pulse(); });
}

void EtcdReads::stop() {
  scope_.reset();
  timer_.cancel();
  overlap_timer_.cancel();
  next_.clear();
  pending_.clear();
}

void EtcdReads::read(consensus::ReadToken token) {
  if (tokens_ >= tokens_max) {
    return host_.on_read(
        consensus::ReadFailed{.token = token, .why = consensus::LogRefusal::overloaded});
  }
  // The question in transit finds out when somebody answers again.
  if (!client_.trouble().empty()) {
    return host_.on_read(
        consensus::ReadFailed{.token = token, .why = consensus::LogRefusal::no_leader});
  }
  ++tokens_;
  next_.push_back(token);
  ask();
}

/// A silent server is left after a second. But if etcd's leader has a slow disk, all servers are
/// slow, and changing between them would only keep every question from being answered.
Patience EtcdReads::patience() const {
  const bool is_recent = Clock::now() - slowest_at_ < slowness_memory;
  const Duration attempt = std::clamp<Duration>(is_recent ? 2 * slowest_ : 0s, 1s, 3s);
  return {.attempt = attempt, .total = 2 * attempt};
}

bool EtcdReads::may_ask() const {
  if (next_.empty()) return reading_ == 0 && !is_pulsing_;
  return reading_ == 0 || (!overlap_timer_.is_set() && reading_ < Timing::reads_overlapping_max);
}

void EtcdReads::ask() {
  if (!may_ask()) return;
  if (next_.empty()) {
    is_pulsing_ = true;
  } else {
    ++reading_;
    overlap_timer_.after(Timing::read_overlap_after, [this] {
      if (!next_.empty()) ask();
    });
  }
  // The last entry is the one that is known, or after it.
  const ReadsHost::Followed followed = host_.followed();
  const Txn txn{.then = {RangeOp{.key = keys_.leader(), .is_keys_only = true},
                         RangeOp{.key = keys_.log(followed.last_entry),
                                 .end = keys_.log_end(),
                                 .limit = 1,
                                 .is_last_first = true,
                                 .is_keys_only = true},
                         RangeOp{.key = keys_.manifest()},
                         RangeOp{.key = keys_.meta(), .is_keys_only = true}}};
  const Question question{
      .asked = Clock::now(), .tokens = std::exchange(next_, {}), .followed = followed};
  client_.txn(txn, patience(),
              scope_.wrap([this, question](const std::expected<TxnResult, Failure>& answer) {
                if (question.tokens.empty()) {
                  is_pulsing_ = false;
                } else {
                  --reading_;
                }
                on_answer(question, answer);
                // Reads are refused until etcd answers again, so that must be noticed at once.
                const bool is_unanswered = !answer && !answer.error().is_refused;
                if (is_unanswered || !next_.empty()) ask();
              }));
}

void EtcdReads::on_answer(const Question& question,
                          const std::expected<TxnResult, Failure>& answer) {
  const Time now = Clock::now();
  if (now - question.asked >= slowest_ || now - slowest_at_ >= slowness_memory) {
    slowest_ = now - question.asked;
    slowest_at_ = now;
  }
  if (!answer) {
    fail(question.tokens);
    return fail(std::exchange(next_, {}));
  }
  answered_at_ = now;
  const std::vector<KeyValue>& leader = answer->results[0].found;
  const std::vector<KeyValue>& last = answer->results[1].found;
  const std::vector<KeyValue>& manifest = answer->results[2].found;
  host_.on_term_seen(
      leader.empty() ? 0 : static_cast<std::uint64_t>(leader.front().create_revision),
      static_cast<std::uint64_t>(answer->revision));
  // Entries are applied whole, so the first index of the last one is enough.
  std::uint64_t end = last.empty() ? 0 : keys_.log_index(last.front().key).value_or(0);
  if (const auto read = manifest.empty() ? std::nullopt : decode_manifest(manifest.front().value)) {
    end = std::max(end, read->index);
  }
  const std::vector<KeyValue>& meta = answer->results[3].found;
  const Revision begun_at = meta.empty() ? 0 : meta.front().create_revision;
  const bool is_other = begun_at != question.followed.begun_at;
  if (question.followed.begun_at != 0 && (is_other || end < question.followed.last_entry)) {
    fail(question.tokens);
    return host_.on_other_log();
  }
  host_.on_end_seen(end);
  pending_.push_back({.index = end, .asked = question.asked, .tokens = question.tokens});
  answer_pending();
}

void EtcdReads::on_applied(std::uint64_t applied) {
  applied_ = applied;
  answer_pending();
}

void EtcdReads::answer_pending() {
  // An answer that has overtaken another one holds it up no longer than its own reads.
  while (!pending_.empty() && pending_.front().index <= applied_) {
    const Pending done = std::move(pending_.front());
    pending_.pop_front();
    fresh_at_ = std::max(fresh_at_.value_or(done.asked), done.asked);
    tokens_ -= done.tokens.size();
    for (const consensus::ReadToken token : done.tokens) {
      host_.on_read(consensus::ReadReady{.token = token});
    }
  }
}

void EtcdReads::on_pulse() {
  timer_.after(pulse_, [this] { on_pulse(); });
  const Time now = Clock::now();
  while (!pending_.empty() && now - pending_.front().asked > answer_max) {
    const Pending late = std::move(pending_.front());
    pending_.pop_front();
    fail(late.tokens);
  }
  if (!pending_.empty() && now - pending_.front().asked > catch_up_max) host_.on_behind();
  ask();
}

void EtcdReads::fail(const Tokens& tokens) {
  tokens_ -= tokens.size();
  for (const consensus::ReadToken token : tokens) {
    host_.on_read(consensus::ReadFailed{.token = token, .why = consensus::LogRefusal::no_leader});
  }
}

Duration EtcdReads::stale_for() const {
  if (!fresh_at_) return Duration::max();
  const Duration since = Clock::now() - *fresh_at_;
  return since <= pulse_ * pulses_missed_max ? Duration{} : since;
}

bool EtcdReads::is_in_touch() const {
  return Clock::now() - answered_at_ <= pulse_ * 3 / 2;
}

}  // namespace rollcall::runtime::etcd

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/persister.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "base/text.hpp"
#include "protocol/member/mutants.hpp"

namespace rollcall::member {
namespace {

WriteResult not_stored(ErrorCode code, const std::string& why, const std::string& field) {
  return std::unexpected(Error{
      code, why + "; the change is in effect but not stored, so a restart may undo it", field});
}

}  // namespace

void Persister::put(Persist value) {
  if (!has_directory_ && !std::holds_alternative<PersistKeyFile>(value)) return;
  const std::size_t kind = value.index();
  dirty_.at(kind) = Dirty{.version = {std::move(value), ++versions_}, .write_at = {}};
}

void Persister::wait(std::size_t kind, Instant until, Waiter waiter) {
  std::optional<Dirty>& dirty = dirty_.at(kind);
  if (!dirty || is_mutant(Mutant::answers_before_writing)) return waiter({});
  dirty->write_at = {};  // its last write may have failed
  waiting_.insert(std::ranges::upper_bound(waiting_, until, {}, &Waiting::until),
                  {kind, dirty->version.number, until, std::move(waiter)});
}

std::optional<Persist> Persister::next_write(Instant now) {
  for (std::size_t step = 1; !writing_ && step <= dirty_.size(); ++step) {
    const std::size_t kind = (last_kind_ + step) % dirty_.size();
    const std::optional<Dirty>& dirty = dirty_.at(kind);
    if (!dirty || dirty->write_at > now) continue;
    last_kind_ = kind;
    writing_ = dirty->version;
    return writing_->value;
  }
  return std::nullopt;
}

void Persister::on_stored(const WriteResult& result, Instant now) {
  ROLLCALL_CHECK(writing_.has_value());
  const std::size_t kind = writing_->value.index();
  const std::uint64_t version = writing_->number;
  writing_.reset();
  if (std::optional<Dirty>& dirty = dirty_.at(kind); dirty && dirty->version.number == version) {
    dirty->write_at = now + retry_interval;
    if (result) dirty.reset();
  }
  answer([&](const Waiting& one) { return one.kind == kind && one.version <= version; },
         result ? result
                : not_stored(ErrorCode::storage, result.error().message, result.error().field));
}

/// A waiter may wait again, so they are taken out first.
template <class Which>
void Persister::answer(Which which, const WriteResult& result) {
  std::deque<Waiting> answered;
  for (Waiting& one : std::exchange(waiting_, {})) {
    (which(one) ? answered : waiting_).push_back(std::move(one));
  }
  for (const Waiting& one : answered) one.waiter(result);
}

void Persister::on_deadline(Instant now) {
  if (waiting_.empty() || waiting_.front().until > now) return;
  answer([now](const Waiting& one) { return one.until <= now; },
         not_stored(ErrorCode::timeout,
                    "the disk has not finished a write in " + duration_text(wait_max), "data-dir"));
}

Instant Persister::next_deadline() const {
  Instant deadline = waiting_.empty() ? never : waiting_.front().until;
  for (const std::optional<Dirty>& dirty : dirty_) {
    if (dirty && !writing_) deadline = std::min(deadline, dirty->write_at);
  }
  return deadline;
}

std::vector<Persist> Persister::stop() {
  answer([](const Waiting&) { return true; },
         std::unexpected(Error{ErrorCode::timeout, "the agent closed before the change was stored",
                               "data-dir"}));
  std::vector<Persist> values;
  for (std::optional<Dirty>& dirty : std::exchange(dirty_, {})) {
    if (dirty) values.push_back(std::move(dirty->version.value));
  }
  return values;
}

}  // namespace rollcall::member

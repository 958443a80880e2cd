// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/api/types/shards.hpp"
#include "embedded/capi/candidate.hpp"

namespace rollcall {

BOOST_DESCRIBE_ENUM(ShardEvent::Type, gained, asked, lost);
BOOST_DESCRIBE_STRUCT(ShardEvent, (), (type, shard, token));

}  // namespace rollcall

namespace rollcall::capi {
namespace {

/// A candidate must be closed before it is deleted, because its callbacks use it.
using OwnedCandidate = std::unique_ptr<rollcall_candidate, decltype(&rollcall_candidate_free)>;

OwnedCandidate after_turn(rollcall_handle* handle, const CandidateOptions& options,
                          std::int64_t timeout_ms) {
  OwnedCandidate candidate(new rollcall_candidate(handle, options), &rollcall_candidate_free);
  candidate->await_turn(timeout_ms);
  return candidate;
}

}  // namespace

extern "C" {

rollcall_error* rollcall_lock(rollcall_handle* handle, const char* name, const char* details,
                              int64_t timeout_ms, rollcall_candidate** out) {
  return produce(out, [&] {
    const CandidateOptions defaults{.group = given(name, "name"), .leads_once = true};
    return after_turn(handle, details_of(details, defaults), timeout_ms);
  });
}

rollcall_error* rollcall_member_of(rollcall_handle* handle, const char* group, const char* details,
                                   int64_t timeout_ms, rollcall_candidate** out) {
  return produce(out, [&] {
    const CandidateOptions defaults{.group = given(group, "group"), .needs_turn = false};
    return after_turn(handle, details_of(details, defaults), timeout_ms);
  });
}

// NOLINTNEXTLINE(readability-function-size): the arguments of rollcall_lock(), and the count
rollcall_error* rollcall_shards(rollcall_handle* handle, const char* group, uint32_t count,
                                const char* details, int64_t timeout_ms, rollcall_candidate** out) {
  return produce(out, [&] {
    if (auto error = lease::shard_count_error(count)) throw Refusal(*std::move(error));
    const CandidateOptions defaults{.group = given(group, "group"), .shards = count};
    return after_turn(handle, details_of(details, defaults), timeout_ms);
  });
}

rollcall_error* rollcall_shards_take(rollcall_candidate* worker, int64_t timeout_ms,
                                     rollcall_result** out) {
  return produce(out, [&] {
    const std::vector<ShardEvent> events = own(worker, "worker").take_shard_events(timeout_ms);
    return events.empty() ? Result()
                          : result_of(R"({"events":)" + api::to_json(events) + "}", "events");
  });
}

rollcall_error* rollcall_shards_held(rollcall_candidate* worker, rollcall_result** out) {
  return produce(out, [&] {
    std::vector<HeldShard> held;
    const auto list = [&held](election::ShardLedger& ledger, Instant now) {
      for (const auto& [shard, token] : ledger.show_held(now)) held.push_back({shard, token});
    };
    if (is_own(given(worker, "worker"))) worker->use_ledger(list);
    return result_of(R"({"shards":)" + api::to_json(held) + "}", "shards");
  });
}

uint64_t rollcall_shards_token(rollcall_candidate* worker, uint32_t shard) {
  std::uint64_t token = 0;
  rollcall_error_free(guarded([&] {
    own(worker, "worker").use_ledger([&](auto& ledger, Instant now) {
      token = ledger.show_token(shard, now);
    });
  }));
  return token;
}

int rollcall_shards_release(rollcall_candidate* worker, uint32_t shard, uint64_t token) {
  bool is_released = false;
  rollcall_error_free(guarded([&] {
    own(worker, "worker").use_ledger([&](auto& ledger, Instant now) {
      is_released = ledger.release(shard, token, now);
    });
  }));
  return is_released ? 1 : 0;
}

void rollcall_shards_drain(rollcall_candidate* worker) {
  rollcall_error_free(guarded(
      [&] { own(worker, "worker").use_ledger([](auto& ledger, Instant) { ledger.drain(); }); }));
}

void rollcall_shards_begin_work(rollcall_candidate* worker, uint32_t shard, uint64_t token) {
  rollcall_error_free(guarded([&] {
    own(worker, "worker").use_ledger([&](auto& ledger, Instant now) {
      ledger.begin_work(shard, token, now);
    });
  }));
}

int64_t rollcall_shards_end_work(rollcall_candidate* worker, uint32_t shard, int has_failed) {
  Duration backoff{};
  rollcall_error_free(guarded([&] {
    own(worker, "worker").use_ledger([&](auto& ledger, Instant now) {
      backoff = ledger.end_work(shard, now);
    });
  }));
  return has_failed == 0 ? 0 : std::chrono::ceil<std::chrono::milliseconds>(backoff).count();
}

uint32_t rollcall_shard_of(const void* key, size_t key_size, uint32_t count) {
  return shard_of({static_cast<const char*>(key), key == nullptr ? 0 : key_size}, count);
}

rollcall_error* rollcall_shard_map(rollcall_handle* handle, const char* group, int linearizable,
                                   rollcall_result** out) {
  const auto consistency = linearizable == 0 ? Consistency::local : Consistency::linearizable;
  return produce(out, [&] {
    return result_of(through(
        handle, [&](auto& it) { return it.shard_map(given(group, "group"), consistency); }));
  });
}

}  // extern "C"

}  // namespace rollcall::capi

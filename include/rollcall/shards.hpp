// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "rollcall/language.hpp"
#ifdef ROLLCALL_HAS_CXX23

#include <chrono>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "rollcall/candidate.hpp"

namespace rollcall {

struct ShardOptions {
  /// 1 to 4096. All workers of a group must give the same count.
  std::uint32_t count = 64;
  /// How long to wait for the join; for ever if empty.
  std::optional<std::chrono::nanoseconds> timeout = {};
  /// A worker that is asked for shards and releases none for this long loses its lease, and with it
  /// all its shards: 100 ms to 24 h. The worker that joined last sets this for the group.
  std::chrono::nanoseconds hand_over_time = std::chrono::seconds(30);
  /// Shares are evened out when no worker has joined or left for this long, so that a rolling
  /// update moves each shard once: 0 to 1 h. The worker that joined last sets this for the group.
  std::chrono::nanoseconds balance_after = std::chrono::seconds(10);
  /// Unless this is zero, the lease is not renewed once the program has called none of take(),
  /// held() and token() for this long. A program that hangs then loses its shards. 100 ms to 24 h.
  std::chrono::nanoseconds progress_timeout{0};
  /// These are as in CandidateOptions. Routers see the address and the meta.
  std::string id = {};
  std::string address = {};
  std::map<std::string, std::string, std::less<>> meta = {};
  std::chrono::nanoseconds ttl = std::chrono::seconds(10);
  bool ends_with_process = true;
};

struct ShardEvent {
  enum class Type : std::uint8_t {
    gained,  // load the shard's state, and begin
    asked,   // save its state, stop, and call release(); you own it until then
    lost     // stop, and do not write: another worker may own it by now
  };
  Type type = Type::gained;
  std::uint32_t shard = 0;
  std::uint64_t token = 0;

  bool operator==(const ShardEvent&) const = default;
};

namespace lease {
class ShardThreads;
}  // namespace lease

/// One ownership of one shard, as the function of Client::run_shards() gets it.
///
/// Threads: any, until that function returns.
class OwnedShard {
 public:
  [[nodiscard]] std::uint32_t number() const { return number_; }
  /// A fencing token: higher than that of every earlier owner of this shard.
  [[nodiscard]] std::uint64_t token() const { return token_; }
  /// Ask this before each write. It stays true after the function is asked to stop, so that the
  /// function can save its work. Once false, it stays so. It counts as progress, and does not wait.
  [[nodiscard]] bool is_held() const;
  /// Sleeps until the function should return, and says whether it should. It counts as progress.
  [[nodiscard]] bool wait_stop(std::chrono::nanoseconds timeout) const;

 private:
  friend class lease::ShardThreads;
  OwnedShard(lease::ShardThreads& threads, std::uint32_t number, std::uint64_t token)
      : threads_(&threads),
        number_(number),
        token_(token) {}

  lease::ShardThreads* threads_;
  std::uint32_t number_;
  std::uint64_t token_;
};

/// Works on one shard until wait_stop() is true. Its end releases the shard. An exception is
/// reported on standard error. If the shard then comes back, the function is called again after a
/// pause that doubles up to 30 s.
using ShardWork = std::function<void(const OwnedShard&)>;

/// One of the workers that divide a group's shards; see Client::shards(). The library renews its
/// lease. If the lease is lost, the worker joins again after the program has called take(), held()
/// or token(). The destructor leaves the group, which hands all shards to the others at once, so
/// stop the work first.
///
/// Threads: any.
class ShardWorker {
 public:
  /// From a candidate that Client::shards() or Agent::shards() has made.
  explicit ShardWorker(Candidate candidate) : candidate_(std::move(candidate)) {}

  [[nodiscard]] const std::string& id() const { return candidate_.id(); }
  /// The shards that this worker may work on now, with their fencing tokens. Does not wait.
  [[nodiscard]] std::map<std::uint32_t, std::uint64_t> held() const;
  /// The same for one shard; 0 if the worker must not work on it.
  [[nodiscard]] std::uint64_t token(std::uint32_t shard) const;

  /// What has changed since the last call; empty if nothing does within the timeout. Losses and
  /// asks come first. Gains come a few at a time, so that a program that loads them sees an ask in
  /// time. A shard that is asked for before the program has seen it is released, and not reported.
  ///
  /// Errors: closed; or why the worker cannot join again, if waiting will not help.
  [[nodiscard]] std::expected<std::vector<ShardEvent>, Error> take(
      std::chrono::nanoseconds timeout);
  /// Gives up a shard, and does not wait. Without a token, it means the one that take() has
  /// reported. Returns false if the worker does not own the shard with that token any more. If a
  /// shard that was not asked for comes back, the program gets it after a pause, as in ShardWork.
  bool release(std::uint32_t shard, std::uint64_t token = 0);
  /// Has the worker asked for all its shards, and gives it no more. Does not wait.
  void drain();
  /// See Candidate::set_meta().
  [[nodiscard]] std::expected<void, Error> set_meta(const Candidate::Meta& meta) const {
    return candidate_.set_meta(meta);
  }

 private:
  Candidate candidate_;
};

/// The shard that a key belongs to. It is the same in every language and version. `count` is not 0.
std::uint32_t shard_of(std::string_view key, std::uint32_t count);

/// Who owns each shard of a group, as of one view. An owner may have lost a shard since, so a
/// request that a worker refuses should be sent again with a later map.
struct ShardMap {
  enum class WorkerState : std::uint8_t {
    active,
    draining,  // gets no shards, and has been asked for all that it has
    condemned  // the same, and its lease is running out
  };
  struct Worker {
    std::string id = {};
    std::string address = {};
    std::map<std::string, std::string, std::less<>> meta = {};
    WorkerState state = WorkerState::active;
    /// How many shards it owns, and how many of those it has been asked for.
    std::uint32_t shards = 0;
    std::uint32_t asked = 0;
    /// For how long the agent has seen it asked without releasing a shard.
    std::chrono::nanoseconds stuck_for{0};
  };
  struct Shard {
    std::uint32_t shard = 0;
    /// A worker's id; empty if there is no active worker.
    std::string owner = {};
    std::uint64_t token = 0;
    bool is_asked = false;
  };

  std::string group = {};
  std::uint64_t view = 0;
  /// Sorted by id.
  std::vector<Worker> workers = {};
  /// By number. In a watch, this is empty while the group has never had shards.
  std::vector<Shard> shards = {};
  /// As in Group.
  std::optional<std::chrono::nanoseconds> stale_for = {};

  /// The owner of the key's shard; null if there is none.
  [[nodiscard]] const Worker* owner_of(std::string_view key) const;
};

/// Gets the present map, and the latest one after each change.
using OnShardMap = std::function<void(const ShardMap&)>;

}  // namespace rollcall

#endif

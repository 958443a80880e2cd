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

/// One of the workers that divide a group's shards; see Client::shards(). The library renews its
/// lease, and joins again if the lease is lost. The destructor leaves the group, which hands all
/// shards to the others at once, so stop the work first.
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

  /// What has changed since the last call; empty if nothing does within the timeout. A shard that
  /// came and went between two calls is not reported.
  ///
  /// Errors: closed; or why the worker cannot join again, if waiting will not help.
  [[nodiscard]] std::expected<std::vector<ShardEvent>, Error> take(
      std::chrono::nanoseconds timeout);
  /// Gives up a shard, and does not wait. Without a token, it means the one that take() has
  /// reported. Returns false if the worker does not own the shard with that token any more.
  bool release(std::uint32_t shard, std::uint64_t token = 0);
  /// Has the worker asked for all its shards, and gives it no more. Does not wait.
  void drain();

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

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/shared_bytes.hpp"
#include "base/time.hpp"
#include "base/wall_time.hpp"

/// The types of the replicated state: members, groups, views.
namespace rollcall::registry {

/// The group whose members are the cluster's own; only the leader changes it.
inline constexpr std::string_view cluster_group = "cluster";
/// A client that joins it is added to the smallest group; see Registry.
inline constexpr std::string_view auto_group = "auto";
/// Where `auto` puts a member while there is no group yet.
inline constexpr std::string_view default_group = "default";

struct MetaEntry {
  std::string key;
  std::string value;

  auto operator<=>(const MetaEntry&) const = default;
};
/// By key, each key once.
using Meta = std::vector<MetaEntry>;

enum class CheckKind : std::uint8_t { none, tcp, http };

/// How the responsible cluster member looks after a client. None: all other fields are empty.
struct Check {
  CheckKind kind = CheckKind::none;
  std::string target;        // HOST:PORT, or a URL
  Duration interval{};       // check_interval_min to check_interval_max
  Duration timeout{};        // above zero, at most the interval
  std::uint16_t misses = 0;  // in a row, after which the member is evicted; from 1

  auto operator<=>(const Check&) const = default;
};

/// What a member says of itself when it joins.
struct MemberSpec {
  std::string id;  // is_valid_name()
  /// `nobody` for clients that do not distinguish their lives; each join then counts for the
  /// existing life.
  Life life;
  std::string address;
  Duration ttl{};  // zero: no lease, it stays until it leaves or is evicted
  Meta meta;
  Check check;
  /// Only if a library or a hold renews the lease: a random text by which it recognises its own
  /// entry. It is empty if nobody else can have the id. A join with a claim only creates.
  std::optional<std::string> claim = {};
  /// The member of the cluster whose failure removes it, if there is one.
  std::string ends_with = {};
  /// See Origin. The registry sets the time.
  std::string agent = {};
  std::string token_name = {};
  std::optional<WallTime> joined_at = {};

  auto operator<=>(const MemberSpec&) const = default;
};

/// Who made a client's entry, where and when. The texts belong to the record.
struct Origin {
  /// By the agent's clock, in whole milliseconds. Like `agent`, it is only known of a lease.
  std::optional<WallTime> joined_at = {};
  std::string_view agent = {};
  /// Of the API token; empty if the agent asks for none, or is a part of the client's program.
  std::string_view token_name = {};

  bool operator==(const Origin&) const = default;
};

/// How the members of a group share it. The first member to join sets `limit` and `shards`, and
/// they last until the group is empty. The latest join sets the two times.
struct Terms {
  /// This many members hold the group at once, in the order of joining.
  std::uint32_t limit = 1;
  /// Unless this is 0, the members are workers that divide this many shards, and `limit` is 1.
  std::uint32_t shards = 0;
  /// A worker that is asked for shards and releases none for this long loses its lease.
  Duration hand_over_time{};
  /// Shares are evened out when no worker has joined or left for this long.
  Duration balance_after{};

  [[nodiscard]] bool is_plain() const { return limit == 1 && shards == 0; }

  auto operator<=>(const Terms&) const = default;
};

enum class WorkerState : std::uint8_t {
  active,
  draining,   // gets no shards, and has been asked for all that it has
  condemned,  // the same, and its lease is not renewed any more
};

/// One worker's ownership of one shard.
struct Grant {
  std::uint32_t shard = 0;
  /// The number of the view that granted the shard.
  std::uint64_t token = 0;

  auto operator<=>(const Grant&) const = default;
};

/// A MemberSpec as it is encoded in commands and snapshots. It never changes, so the registry, its
/// snapshots and its readers share the bytes. Texts that it returns live as long as any copy of it.
class Record {
 public:
  Record() = default;
  explicit Record(const MemberSpec& spec);
  /// The bytes must be a valid encoding.
  explicit Record(Bytes encoded) : bytes_(encoded) {}

  [[nodiscard]] std::string_view id() const;
  [[nodiscard]] Life life() const;
  [[nodiscard]] std::string_view address() const;
  [[nodiscard]] Duration ttl() const;
  [[nodiscard]] std::optional<std::string_view> meta(std::string_view key) const;
  [[nodiscard]] bool has_check() const;
  [[nodiscard]] Check check() const;
  [[nodiscard]] std::optional<std::string_view> claim() const;
  [[nodiscard]] std::string_view ends_with() const;
  [[nodiscard]] Origin origin() const;
  [[nodiscard]] MemberSpec decode() const;
  [[nodiscard]] Bytes bytes() const { return bytes_; }
  /// The same as content_bytes() of the spec that it was made from.
  [[nodiscard]] std::size_t content_bytes() const;

  bool operator==(const Record&) const = default;

 private:
  SharedBytes bytes_;
};

/// What the registry knows of a member beside its record. A change of it makes no view.
struct MemberState {
  /// It is a candidate, holds or awaits a lock or a semaphore, or works on shards. This is decided
  /// when it joins.
  bool takes_turns = false;
  /// It is asked to stop, and its lease is not renewed any more.
  bool is_drained = false;
  /// When it became a holder, if it had to wait for that.
  WallTime turn_began = {};
  /// When it last reported that it had to stop for want of a renewal.
  WallTime lapsed_at = {};

  bool operator==(const MemberState&) const = default;
};

/// A member of a group, since it joined.
struct Member {
  Record spec;
  std::uint64_t since = 0;     // the number of the view that it joined with
  std::uint64_t standing = 0;  // its place among the joins of its group; the lowest leads
  std::uint64_t granted = 0;   // the log index of its latest join: names this lease and no other
  MemberState state = {};      // not in a ViewDelta

  bool operator==(const Member&) const = default;
};

/// Why a view followed its predecessor, the gravest last: of a batch, the gravest is the view's.
enum class Cause : std::uint8_t {
  updated,       // a member's details changed, or only the leader, or only shards
  joined,        //
  rejoined,      // a new life took the place of an old one, at the end of the order
  left,          // by its own word
  expired,       // its lease ran out
  check_failed,  // its checks were missed
  failed,        // the failure detectors' verdict; of `cluster` alone
  removed,       // by an operator
  renumbered,    // nobody came or went: the numbers were lifted (commands.hpp, Renumber)
};

/// "updated", "check-failed": as views show it.
std::string_view to_text(Cause cause);

struct Departure {
  std::string id;
  Life life;
  std::uint64_t standing = 0;
  Cause cause = Cause::left;

  auto operator<=>(const Departure&) const = default;
};

/// How a view differs from the one before: what a watch tells.
struct ViewDelta {
  std::string group;
  std::uint64_t number = 0;  // grows by one a view, and never goes back: a fencing token
  Cause cause = Cause::joined;
  std::uint64_t term = 0;
  std::uint64_t index = 0;
  std::string leader;  // empty: nobody is left
  std::vector<Departure> left;
  std::vector<Member> joined;
  std::vector<Member> updated;
  /// Last of all, the member of this standing swapped places with the first; 0: none did.
  std::uint64_t promoted = 0;

  [[nodiscard]] bool is_empty() const {
    return left.empty() && joined.empty() && updated.empty() && promoted == 0;
  }

  bool operator==(const ViewDelta&) const = default;
};

/// An agreed membership: for a given group and number, all members see the same view.
struct View {
  std::string group;
  std::uint64_t number = 0;
  std::string leader;
  std::vector<std::string> members;  // the longest-standing first
  Cause cause = Cause::joined;
  std::uint64_t term = 0;
  std::uint64_t index = 0;

  auto operator<=>(const View&) const = default;
};

/// What counts towards content_bytes_max and the history's bounds. The same on every machine, so
/// not what the allocator took.
std::size_t content_bytes(const MemberSpec& spec);
std::size_t content_bytes(const ViewDelta& delta);

}  // namespace rollcall::registry

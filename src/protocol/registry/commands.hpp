// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/bytes.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"
#include "protocol/registry/types.hpp"

/// What can be proposed to the log, and its bytes.
///
/// Layout (big-endian): version (1 byte), kind (1), request (client 16, sequence 8, answered_below
/// 8), time (8), then the kind's fields. One command has one form: encode(decode(bytes)) == bytes.
namespace rollcall::registry {

/// The latest version of the layout, of the limits and of what the commands do. A replica that
/// meets a later one must not guess; see Registry::apply(). A member writes it only once its
/// registry has it; see SetVersion.
inline constexpr std::uint8_t command_version = 7;

/// Identifies one request of one client, so that a retry is answered without being executed again.
///
/// The client is the part that retries: an agent that forwards, or a library. Its sequence begins
/// at 1 and increases by one per request. `answered_below` says that the answers to all lower
/// sequences have arrived, so they can be forgotten; it is 1 at first.
struct RequestId {
  LifeId client;  // nobody: not a request of anyone who would retry; done as often as committed
  std::uint64_t sequence = 0;
  std::uint64_t answered_below = 0;

  auto operator<=>(const RequestId&) const = default;
};

/// A client joins a group. With a claim, this only creates its entry. Without one, it also renews
/// or changes the entry that has the id; see complete_join().
struct Join {
  std::string group;
  MemberSpec member;
  Terms terms = {};

  auto operator<=>(const Join&) const = default;
};

/// Takes out whoever has the id and the life, without the conditions of Dismiss.
struct Leave {
  std::string group;
  std::string id;
  Life life;  // nobody: whichever is there

  auto operator<=>(const Leave&) const = default;
};

/// A member of a group.
struct MemberName {
  std::string group;
  std::string id;
  /// Its Member::since, which no other member of that id has. 0: whichever has the id now.
  std::uint64_t incarnation = 0;

  auto operator<=>(const MemberName&) const = default;
};

/// One lease, by the join that granted it: a member that has joined again is another.
struct LeaseName {
  std::string group;
  std::string id;
  std::uint64_t granted = 0;

  auto operator<=>(const LeaseName&) const = default;
};

/// The leader's decision that leases have run out, or that checks were missed. Who has joined
/// again since is left alone.
struct Evict {
  Cause cause = Cause::expired;  // expired, check_failed or removed
  std::vector<LeaseName> leases;

  auto operator<=>(const Evict&) const = default;
};

struct ClusterRemoval {
  std::string id;
  Life life;                    // this life alone
  Cause cause = Cause::failed;  // left, failed or removed

  auto operator<=>(const ClusterRemoval&) const = default;
};

/// The leader's changes of the group `cluster`: all of them are one view.
struct ChangeCluster {
  std::vector<ClusterRemoval> removed;
  std::vector<MemberSpec> joined;  // each with a life, and without a lease or a check
  /// Since version 3. After the changes above, this member swaps places with the first, and leads.
  std::string leader = {};

  auto operator<=>(const ChangeCluster&) const = default;
};

/// Ensures that view numbers which were used elsewhere are not used again here: in another log that
/// was met, or in entries that were lost when an operator recovered or restored this log. All
/// groups continue at `floor`, or at renumber_step above their present number, whichever is higher.
/// All members count as newly joined, because holders of a fencing token need the new one. Each
/// other log causes this once, and once more when it gets a leader after having had none.
struct Renumber {
  std::uint64_t floor = 0;  // by the clock: seconds since 1970, times renumber_step
  LifeId log;               // that was lost
  bool is_led = false;      // it gives numbers now
  /// Since version 3. Members keep the view that they joined with, and so leaders their tokens.
  bool keeps_holders = false;

  auto operator<=>(const Renumber&) const = default;
};

/// By a clock that stands at this time since 1970.
std::uint64_t renumber_floor(Duration since_1970);
/// The encoded SetVersion with which a new log begins. Its fencing tokens start from that clock.
ByteVector first_command(Duration since_1970);

/// A worker has stopped working on these shards. Grants that it does not have are skipped, so a
/// release can be repeated.
struct ReleaseShards {
  std::string group;
  std::string id;
  std::vector<Grant> grants;

  auto operator<=>(const ReleaseShards&) const = default;
};

/// Drains a worker, or ends that. The leader condemns one with it, which has no effect if the
/// worker has released all that it was asked for meanwhile.
struct SetWorker {
  MemberName worker;
  WorkerState state = WorkerState::active;

  auto operator<=>(const SetWorker&) const = default;
};

/// The leader's decision that it is time to ask for ShardTable::next_asks().
struct Rebalance {
  std::string group;

  auto operator<=>(const Rebalance&) const = default;
};

/// Switches the registry to this version, for good. The leader proposes it once every member can
/// apply it, and a new log begins with it.
struct SetVersion {
  /// Groups that are created later start above this; see Renumber::floor.
  std::uint64_t floor = 0;

  auto operator<=>(const SetVersion&) const = default;
};

/// Ends a member's place in its group.
struct Dismiss {
  enum class Reason : std::uint8_t {
    released,       // by its holder
    lapsed,         // by its holder, which could not renew it in time
    process_ended,  // by a witness of its holder's end
    // A holder that may still work is only drained or condemned for the next two.
    leave,
    remove,
    remove_now  // by an operator who knows that its work has ended
  };

  MemberName member;
  Reason reason = Reason::remove;

  auto operator<=>(const Dismiss&) const = default;
};

/// Asks a worker for all its shards, or any other member with a lease to stop.
struct Drain {
  MemberName member;
  /// The waiter that gets the turn when this leader goes. If it is empty, that is the next in line.
  std::string successor = {};

  auto operator<=>(const Drain&) const = default;
};

/// Replaces the meta of one incarnation while its lease may be renewed. It creates and renews
/// nothing.
struct SetMeta {
  MemberName member;
  Meta meta;

  auto operator<=>(const SetMeta&) const = default;
};

/// A holder had to stop for want of a renewal, but has its lease again. Members count it as lost.
struct ReportLapse {
  MemberName member;

  auto operator<=>(const ReportLapse&) const = default;
};

using Action = std::variant<Join, Leave, Evict, ChangeCluster, Renumber, ReleaseShards, SetWorker,
                            Rebalance, SetVersion, Dismiss, Drain, SetMeta, ReportLapse>;

struct Command {
  RequestId request;
  Action action;
  /// By the proposer's clock, in whole milliseconds. It dates joins and turns for operators, and no
  /// decision depends on it.
  WallTime time = {};
  /// It has a version before 7, and so no time. Only such a command has the next two.
  bool is_old = false;
  /// A Join or ChangeCluster before version 4, which has the lower limits of limits.hpp.
  bool is_narrow = false;
  /// An action that frozen::wants_version_6(), but has version 5.
  bool keeps_old_placement = false;

  auto operator<=>(const Command&) const = default;
};

enum class CommandError : std::uint8_t {
  too_new,    // of a later version: this program is too old to judge it
  too_large,  // above command_bytes_max
  malformed,  // cut short, too long, or with a value that no rule allows
};
std::string_view to_text(CommandError error);

/// The decoder is total: any bytes yield either a valid command or an error. Bytes from other
/// members are decoded before they are proposed, so that only valid ones reach the log.
std::expected<Command, CommandError> decode_command(Bytes bytes);
/// Reuses the memory that `command` has.
std::expected<void, CommandError> decode_command(Bytes bytes, Command& command);

/// Whose request a command is, read from its head alone; nothing: it has no whole head of this
/// version. What decode_command() takes has the same request here.
std::optional<RequestId> peek_request(Bytes bytes);

/// Whether a member without users must act on this command: it changes the cluster or the
/// version, or may give the member a client to check.
bool concerns_all_members(Bytes command);

/// Visits the groups of clients that a command names, without decoding the rest of it.
void for_each_group(Bytes command, const std::function<void(std::string_view)>& visit);

/// Writes command_version. Checked: what is encoded keeps every rule but the size, which the caller
/// asks with is_small_enough() when it builds batches.
ByteVector encode(const Command& command);
/// Replaces `bytes`. This is for a caller that has checked the rules itself.
void encode(const Command& command, ByteVector& bytes);
bool is_small_enough(Bytes command);
/// The same command with another time, for a proposal that is repeated much later.
ByteVector with_time(Bytes command, WallTime time);

}  // namespace rollcall::registry

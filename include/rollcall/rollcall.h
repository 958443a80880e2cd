// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// The C interface (C99, and C++ of any version). Link with -lrollcall. See docs/python.md.
//
// Errors:  a function that returns rollcall_error* returns NULL on success, and sets *out to NULL
//          on failure. `out` itself must not be NULL.
// Memory:  inputs are copied; text is UTF-8. Each object has one _free function, which accepts
//          NULL. Objects can be freed in any order. Their strings live as long as they do.
// Threads: any, but nothing may use an object while it is freed. The library never calls back.
// Fork:    in a child, an inherited client works. Inherited members, watches, candidates and
//          pollers give ROLLCALL_CLOSED.
// Time:    a timeout of 0 does not wait, and a negative one waits for ever.
#ifndef ROLLCALL_ROLLCALL_H
#define ROLLCALL_ROLLCALL_H

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef struct rollcall_error rollcall_error;
typedef struct rollcall_result rollcall_result;
/// A member in this process, or a client of the local agent.
typedef struct rollcall_handle rollcall_handle;
typedef struct rollcall_watch rollcall_watch;
typedef struct rollcall_serving rollcall_serving;
typedef struct rollcall_candidate rollcall_candidate;
typedef struct rollcall_guard rollcall_guard;
typedef struct rollcall_poller rollcall_poller;

const char* rollcall_version(void);
/// The nanoseconds in a duration such as "1m30s"; -1 if the text is not one.
int64_t rollcall_parse_duration(const char* text);

// --- Errors ------------------------------------------------------------------------------------

/// As in error.hpp. After ROLLCALL_TIMEOUT a write may still take effect; after ROLLCALL_NO_QUORUM
/// and ROLLCALL_UNREACHABLE it has not.
enum {
  ROLLCALL_INVALID_OPTION = 1,
  ROLLCALL_ADDRESS_IN_USE = 2,
  ROLLCALL_CANNOT_BIND = 3,
  ROLLCALL_STORAGE = 4,
  ROLLCALL_NAME_IN_USE = 5,
  ROLLCALL_JOIN_FAILED = 6,
  ROLLCALL_TIMEOUT = 7,
  ROLLCALL_UNKNOWN_MEMBER = 8,
  ROLLCALL_NOT_ALLOWED = 9,
  ROLLCALL_VERSION_MISMATCH = 10,
  ROLLCALL_NO_QUORUM = 11,
  ROLLCALL_OVERLOADED = 12,
  ROLLCALL_GONE = 13,
  ROLLCALL_FROZEN = 14,
  ROLLCALL_CLOSED = 15,
  ROLLCALL_NOT_READY = 16,
  ROLLCALL_UNREACHABLE = 17,
  ROLLCALL_DENIED = 18
};

/// 0 for NULL.
int rollcall_error_code(const rollcall_error* error);
const char* rollcall_error_message(const rollcall_error* error);
/// The setting or argument at fault, or "".
const char* rollcall_error_field(const rollcall_error* error);
/// After ROLLCALL_TIMEOUT from rollcall_lock(): 1 if others hold the lock, and 0 if the cluster
/// could not be asked.
int rollcall_error_is_held(const rollcall_error* error);
void rollcall_error_free(rollcall_error* error);

// --- Results: lists of members, instances or events, with the fields of the HTTP API -----------

/// In place of an item's position: the result itself, as for the "leader" of a group.
#define ROLLCALL_WHOLE SIZE_MAX

size_t rollcall_result_size(const rollcall_result* result);
/// A field such as "name", "member.address" or "tags.0". NULL or 0 if there is none of that type.
/// True is 1.
const char* rollcall_result_text(const rollcall_result* result, size_t item, const char* field);
uint64_t rollcall_result_number(const rollcall_result* result, size_t item, const char* field);
const char* rollcall_result_json(const rollcall_result* result);
/// The reverse, for a lookup or a group that was stored or sent to another process.
rollcall_error* rollcall_result_parse(const char* json, rollcall_result** out);
/// The position of the instance or group member that owns the key; -1 if there is none. This is no
/// lock: programs with different lists name different owners.
int64_t rollcall_owner_of(const rollcall_result* result, const void* key, size_t key_size);
void rollcall_result_free(rollcall_result* result);

// --- Handles -----------------------------------------------------------------------------------

/// `settings` is NULL, or "NAME=VALUE" texts with NULL after the last. A member takes the settings
/// of `rollcall agent`, except those of the daemon itself, such as http. A duration without a unit
/// is in seconds.
rollcall_error* rollcall_agent_create(const char* const* settings, rollcall_handle** out);
/// Settings: http, token, ca-file, cert-file, cert-key-file and timeout, as in client.hpp.
rollcall_error* rollcall_client_create(const char* const* settings, rollcall_handle** out);
/// Only for a member. `seeds` is "HOST:PORT" texts with NULL after the last.
rollcall_error* rollcall_join(rollcall_handle* handle, const char* const* seeds);
rollcall_error* rollcall_leave(rollcall_handle* handle);
/// Ends all waits, watches and renewals. A member that has not left is seen as failed.
void rollcall_close(rollcall_handle* handle);
/// Also closes it.
void rollcall_free(rollcall_handle* handle);

/// Founds a new cluster. Call it once in a cluster's life, with a timeout of 100 ms to 1 min.
/// Returns ROLLCALL_NOT_ALLOWED where a Raft log is known.
rollcall_error* rollcall_bootstrap(rollcall_handle* handle, int64_t timeout_ms);
rollcall_error* rollcall_wait_until_ready(rollcall_handle* handle, int64_t timeout_ms);
/// The field "self" of the whole is the name of the member that answers.
rollcall_error* rollcall_members(rollcall_handle* handle, rollcall_result** out);
rollcall_error* rollcall_send_event(rollcall_handle* handle, const char* name, const char* payload);

// --- Services and groups. `details` is a JSON object as in the HTTP API, or NULL. --------------

rollcall_error* rollcall_lookup(rollcall_handle* handle, const char* service,
                                rollcall_result** out);
/// Only the instances that have all `tags`, a list with NULL after the last.
rollcall_error* rollcall_lookup_tagged(rollcall_handle* handle, const char* service,
                                       const char* const* tags, rollcall_result** out);
rollcall_error* rollcall_register_service(rollcall_handle* handle, const char* name,
                                          const char* details);
rollcall_error* rollcall_deregister_service(rollcall_handle* handle, const char* id);
/// `details` has "health", and may have "note".
rollcall_error* rollcall_report_service(rollcall_handle* handle, const char* id,
                                        const char* details);
/// Registers a service until *out is freed, the handle is closed or this process ends, as
/// serving() in client.hpp does. `details` is as for rollcall_register_service(), and may have
/// "check_port":false and "wait_for_agent":true. Several processes can share the service. It stays
/// with the parent of a fork.
rollcall_error* rollcall_serving_create(rollcall_handle* handle, const char* name,
                                        const char* details, rollcall_serving** out);
const char* rollcall_serving_id(const rollcall_serving* serving);
/// Waits until the agent has the change, but at most for a client's timeout.
void rollcall_serving_free(rollcall_serving* serving);

rollcall_error* rollcall_group(rollcall_handle* handle, const char* group, int linearizable,
                               rollcall_result** out);
/// Joining again renews the lease. A candidate does that by itself.
rollcall_error* rollcall_join_group(rollcall_handle* handle, const char* group, const char* id,
                                    const char* details, rollcall_result** out);
/// A candidate that holds its turn is only told to stop, and stays until its lease ends.
rollcall_error* rollcall_leave_group(rollcall_handle* handle, const char* group, const char* id);

// --- Watches -----------------------------------------------------------------------------------

/// The events after index `since`: 0 for all that are kept, -1 for new ones. Events that a slow
/// reader loses are replaced by a "protocol-warning".
rollcall_error* rollcall_watch_events(rollcall_handle* handle, int64_t since, rollcall_watch** out);
/// These two give the present state, and then the latest one after each change.
rollcall_error* rollcall_watch_service(rollcall_handle* handle, const char* service,
                                       rollcall_watch** out);
rollcall_error* rollcall_watch_group(rollcall_handle* handle, const char* group,
                                     rollcall_watch** out);
/// The next state, or up to 1,024 events; *out is NULL if none came in time. A client's watch
/// reports each outage once, and goes on after any error but ROLLCALL_CLOSED.
rollcall_error* rollcall_watch_take(rollcall_watch* watch, int64_t timeout_ms,
                                    rollcall_result** out);
/// Returns 1 once rollcall_watch_take() would not wait, or 0 after the timeout or a signal handler.
int rollcall_watch_wait(rollcall_watch* watch, int64_t timeout_ms);
/// For poll(): readable while rollcall_watch_take() would not wait. Do not read or close it.
/// The first call opens it, and returns -1 if no descriptor is free.
int rollcall_watch_fd(const rollcall_watch* watch);
void rollcall_watch_close(rollcall_watch* watch);
void rollcall_watch_free(rollcall_watch* watch);

// --- Leadership --------------------------------------------------------------------------------

/// Joins the group in the background, renews the lease, and joins again if it is lost. `details`
/// may have the fields of CandidateOptions in candidate.hpp, such as address, meta, ttl, limit and
/// check. If `id` is NULL, a unique one is made.
rollcall_error* rollcall_lead(rollcall_handle* handle, const char* group, const char* id,
                              const char* details, rollcall_candidate** out);
const char* rollcall_candidate_id(const rollcall_candidate* candidate);
/// The fencing token, or 0 if this process must not act as the leader now. Unless it is NULL,
/// `left_ns` gets the time for which it may act without asking again. This and
/// rollcall_candidate_wait() count as progress, for the option progress_timeout.
uint64_t rollcall_candidate_token(const rollcall_candidate* candidate, int64_t* left_ns);
/// Waits until the token differs from *token, and stores it there. If the time ends first, returns
/// why the candidate cannot join or renew, or NULL if nothing is wrong. It keeps trying either way.
rollcall_error* rollcall_candidate_wait(rollcall_candidate* candidate, int64_t timeout_ms,
                                        uint64_t* token);
/// For poll(): readable if the token may have changed since rollcall_candidate_wait(). The first
/// call opens it, and returns -1 if no descriptor is free.
int rollcall_candidate_fd(const rollcall_candidate* candidate);

/// The bits of a candidate's state.
enum {
  ROLLCALL_STATE_LEADING = 0x01,
  ROLLCALL_STATE_NOT_LEADING = 0x02,
  /// One whole attempt to lead is over.
  ROLLCALL_STATE_TRIED = 0x04,
  /// rollcall_candidate_wait() says why it cannot join or renew.
  ROLLCALL_STATE_FAILING = 0x08,
  /// If this process dies, a witness ends the lease at once.
  ROLLCALL_STATE_WATCHED = 0x10,
  /// A witness could be expected, but there is none.
  ROLLCALL_STATE_UNWATCHED = 0x20,
  /// The candidate has resigned, or it or its handle is closed.
  ROLLCALL_STATE_CLOSED = 0x40,
  /// It has left the group for good.
  ROLLCALL_STATE_LEFT = 0x80,
  /// With leads_once: its leadership is over, perhaps before you have asked for the token.
  ROLLCALL_STATE_SPENT = 0x100,
  /// For a worker with shards: rollcall_shards_take() would not wait.
  ROLLCALL_STATE_SHARD_NEWS = 0x200
};
/// Returns the state once it has a bit of `awaited`, or after the timeout or a signal handler.
uint32_t rollcall_candidate_state(rollcall_candidate* candidate, uint32_t awaited,
                                  int64_t timeout_ms);
/// The whole has "incarnation", "leader" and "why_unwatched", as in candidate.hpp.
rollcall_error* rollcall_candidate_status(const rollcall_candidate* candidate,
                                          rollcall_result** out);
/// After a wait of `timeout_ms` for a turn: how many milliseconds more to wait before you resign.
/// This short random time keeps an overloaded lock from going to waiters that have just given up.
int64_t rollcall_candidate_overtime(const rollcall_candidate* candidate, int64_t timeout_ms);

/// Replaces the meta that others see, and waits until that is committed. `details` is such as
/// {"meta": {"offset": "7"}}. It fails with ROLLCALL_UNKNOWN_MEMBER if the lease is lost.
rollcall_error* rollcall_candidate_set_meta(rollcall_candidate* candidate, const char* details);

/// Begins to leave the group, and does not wait. Stop the work first.
void rollcall_candidate_resign(rollcall_candidate* candidate);
/// Leaves the group, so stop the work first. Call it before closing a member. Waits for
/// guarded programs to stop, and then up to a quarter of the lease, at most 5 s.
void rollcall_candidate_close(rollcall_candidate* candidate);
/// Also closes it.
void rollcall_candidate_free(rollcall_candidate* candidate);

// --- Locks, membership and shards --------------------------------------------------------------

// A signal does not end the waits in this section.

/// Waits until this process holds the lock. Even a timeout of 0 allows one whole attempt, and the
/// message of ROLLCALL_TIMEOUT names the holder. `details` is as for rollcall_lead(), and may have
/// an id; "limit" makes a semaphore. rollcall_candidate_token() is 0 for good once the lock is
/// lost. rollcall_candidate_free() releases it.
rollcall_error* rollcall_lock(rollcall_handle* handle, const char* name, const char* details,
                              int64_t timeout_ms, rollcall_candidate** out);
/// Waits until this process is in the group. It stays there, and joins again if its lease is lost,
/// until the candidate is freed. rollcall_candidate_token() is 0 while it has no lease.
rollcall_error* rollcall_member_of(rollcall_handle* handle, const char* group, const char* details,
                                   int64_t timeout_ms, rollcall_candidate** out);
/// The same for a worker among those that divide `count` shards. `details` may also have
/// hand_over_time, balance_after and progress_timeout, as in shards.hpp. Stop the work before you
/// free the worker, because that hands all its shards to the others.
rollcall_error* rollcall_shards(rollcall_handle* handle, const char* group, uint32_t count,
                                const char* details, int64_t timeout_ms, rollcall_candidate** out);
/// Losses and asks, and then a few gains, as items with "type" (gained, asked or lost), "shard" and
/// "token"; *out is NULL if nothing did in time. rollcall_candidate_fd() is readable while this
/// would not wait.
rollcall_error* rollcall_shards_take(rollcall_candidate* worker, int64_t timeout_ms,
                                     rollcall_result** out);
/// The shards that the worker may work on now, as items with "shard" and "token".
rollcall_error* rollcall_shards_held(rollcall_candidate* worker, rollcall_result** out);
/// The fencing token of one shard, or 0 if the worker must not work on it now.
uint64_t rollcall_shards_token(rollcall_candidate* worker, uint32_t shard);
/// Gives up a shard, and does not wait. A token of 0 means the one that rollcall_shards_take() has
/// reported. Returns 0 if the worker does not own the shard with that token any more.
int rollcall_shards_release(rollcall_candidate* worker, uint32_t shard, uint64_t token);
/// Has the worker asked for all its shards, and gives it no more. Does not wait.
void rollcall_shards_drain(rollcall_candidate* worker);
/// For a program that works on each shard in a thread of its own. Call this for a gained shard,
/// before the next rollcall_shards_take(). Until rollcall_shards_end_work(), that shard is not
/// gained again. After a lost lease, the worker joins again once the work on any shard has ended.
void rollcall_shards_begin_work(rollcall_candidate* worker, uint32_t shard, uint64_t token);
/// The work has stopped. This releases the shard, unless it was reported as lost. If `has_failed`
/// is not 0, it returns the milliseconds for which this worker does not gain the shard again, and
/// otherwise 0.
int64_t rollcall_shards_end_work(rollcall_candidate* worker, uint32_t shard, int has_failed);

/// The shard that a key belongs to.
uint32_t rollcall_shard_of(const void* key, size_t key_size, uint32_t count);
/// For routers. Item N is shard N, with "owner" and "token". The whole has "view" and "workers".
/// rollcall_owner_of() gives the position in "workers" of a key's owner.
rollcall_error* rollcall_shard_map(rollcall_handle* handle, const char* group, int linearizable,
                                   rollcall_result** out);
/// Gives the present map, and then the latest one after each change.
rollcall_error* rollcall_watch_shards(rollcall_handle* handle, const char* group,
                                      rollcall_watch** out);

// --- Child processes ---------------------------------------------------------------------------

/// Runs a program under a guard, as Candidate::run() in candidate.hpp does. `command` has NULL
/// after the last word. ROLLCALL_NOT_ALLOWED means that the leadership did not last.
rollcall_error* rollcall_candidate_run(rollcall_candidate* candidate, const char* const* command,
                                       int* exit_code);
/// Call this before you start a child that closes its inherited descriptors, unless you start it
/// with fork(). The leases of this process then do not end early while the child may still work.
void rollcall_note_child_process(void);

/// The steps of rollcall_candidate_run(), for callers that set up the child themselves. Call fork()
/// next, on the same thread.
rollcall_error* rollcall_guard_create(rollcall_candidate* candidate, rollcall_guard** out);
/// A descriptor that the program should inherit.
int rollcall_guard_fd(const rollcall_guard* guard);
/// Call this in the child, before it closes descriptors. The child becomes the guard, and the call
/// returns in a new process, which should execute the program. It is async-signal-safe.
void rollcall_guard_enter(const rollcall_guard* guard);
/// Does not wait. The guard exits when the program and all its descendants have ended.
void rollcall_guard_stop(rollcall_guard* guard);
/// After you have reaped the guard: the program's status, as from waitpid().
rollcall_error* rollcall_guard_finish(rollcall_guard* guard, int* wait_status);
/// Also stops it.
void rollcall_guard_free(rollcall_guard* guard);

// --- Pollers: one descriptor for any number of watches and candidates --------------------------

rollcall_error* rollcall_poller_create(rollcall_poller** out);
/// Reports the watch once, as soon as rollcall_watch_take() would not wait.
rollcall_error* rollcall_poller_add_watch(rollcall_poller* poller, rollcall_watch* watch);
/// Reports the candidate once, as soon as its state has a bit of `awaited`.
rollcall_error* rollcall_poller_add_candidate(rollcall_poller* poller,
                                              rollcall_candidate* candidate, uint32_t awaited);
/// Reports a pointer of your own, for example to wake the loop from another thread.
rollcall_error* rollcall_poller_post(rollcall_poller* poller, const void* object);
/// For poll(): readable while there is a report. Do not read or close it.
int rollcall_poller_fd(const rollcall_poller* poller);
/// The address of a reported object, or NULL. Use it only as a key: the object may be freed by now.
const void* rollcall_poller_take(rollcall_poller* poller);
void rollcall_poller_free(rollcall_poller* poller);

#ifdef __cplusplus
}
#endif

#endif

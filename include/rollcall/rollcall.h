// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// The C interface (C99, and C++ of any version). Link with -lrollcall. See docs/programs.md.
//
// Errors:  a function that returns rollcall_error* returns NULL on success, and sets *out to NULL
//          on failure. `out` itself must not be NULL.
// Memory:  inputs are copied; text is UTF-8. Each object has one _free function, which accepts
//          NULL. Objects can be freed in any order. Their strings live as long as they do.
// Threads: any, but nothing may use an object while it is freed. The library never calls back.
// Fork:    in a child, inherited handles, watches and candidates give ROLLCALL_CLOSED.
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
typedef struct rollcall_candidate rollcall_candidate;

const char* rollcall_version(void);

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
/// of `rollcall agent`, except those of the daemon itself, such as http.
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

rollcall_error* rollcall_wait_until_ready(rollcall_handle* handle, int64_t timeout_ms);
/// The field "self" of the whole is the name of the member that answers.
rollcall_error* rollcall_members(rollcall_handle* handle, rollcall_result** out);
rollcall_error* rollcall_send_event(rollcall_handle* handle, const char* name, const char* payload);

// --- Services and groups. `details` is a JSON object as in the HTTP API, or NULL. --------------

rollcall_error* rollcall_lookup(rollcall_handle* handle, const char* service,
                                rollcall_result** out);
rollcall_error* rollcall_register_service(rollcall_handle* handle, const char* name,
                                          const char* details);
rollcall_error* rollcall_deregister_service(rollcall_handle* handle, const char* id);
/// `details` has "health", and may have "note".
rollcall_error* rollcall_report_service(rollcall_handle* handle, const char* id,
                                        const char* details);

rollcall_error* rollcall_group(rollcall_handle* handle, const char* group, int linearizable,
                               rollcall_result** out);
/// Joining again renews the lease. A candidate does that by itself.
rollcall_error* rollcall_join_group(rollcall_handle* handle, const char* group, const char* id,
                                    const char* details, rollcall_result** out);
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
/// For poll(): readable while rollcall_watch_take() would not wait. Do not read or close it.
int rollcall_watch_fd(const rollcall_watch* watch);
void rollcall_watch_close(rollcall_watch* watch);
void rollcall_watch_free(rollcall_watch* watch);

// --- Leadership --------------------------------------------------------------------------------

/// Joins the group in the background, renews the lease, and joins again if it is lost. `details`
/// may have address, meta, ttl, ends_with_process, ends_with_member and leads_once, as in
/// candidate.hpp.
rollcall_error* rollcall_lead(rollcall_handle* handle, const char* group, const char* id,
                              const char* details, rollcall_candidate** out);
/// The fencing token, or 0 if this process must not act as the leader now. Unless it is NULL,
/// `left_ns` gets the time for which it may act without asking again.
uint64_t rollcall_candidate_token(const rollcall_candidate* candidate, int64_t* left_ns);
/// Waits until the token differs from *token, and stores it there. If the time ends first, returns
/// why the candidate cannot join or renew, or NULL if nothing is wrong. It keeps trying either way.
rollcall_error* rollcall_candidate_wait(rollcall_candidate* candidate, int64_t timeout_ms,
                                        uint64_t* token);
/// For poll(): readable if the token may have changed since rollcall_candidate_wait().
int rollcall_candidate_fd(const rollcall_candidate* candidate);
/// Leaves the group, so stop the work first. Call it before closing a member.
void rollcall_candidate_close(rollcall_candidate* candidate);
/// Also closes it.
void rollcall_candidate_free(rollcall_candidate* candidate);

#ifdef __cplusplus
}
#endif

#endif

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "base/mutants.hpp"

/// Deliberately broken members (base/mutants.hpp).
namespace rollcall::member {

enum class Mutant : std::uint8_t {
  none,
  followers_hide_the_log,  // a member without a vote does not advertise that there is a log
  key_changes_forgotten,   // a restart forgets the latest change of the keys
  answers_before_writing,  // a command is acknowledged when its write is queued
  takes_no_detour,         // requests do not go round a cut path to the leader
  answers_from_replay,     // local reads are answered before the member has caught up
  stays_ready,             // a member that has caught up once is ready for ever
  never_stale,             // readers are told that the copy is up to date
};

/// Stale members that do not say so (tests/simulation/lasting_faults_test.hpp).
enum class StaleMutant : std::uint8_t {
  none,
  renews,   // it renews leases, and answers from its old copy
  streams,  // its streams stay open and silent
};

/// Witnesses that end a lease on weak evidence (tests/simulation/holders_test.hpp).
enum class WitnessMutant : std::uint8_t {
  none,
  ignores_host,       // watches the local process with the pid of a client on another host
  ignores_namespace,  // or of one in a container
  ignores_start,      // or one that got the pid later
  trusts_any_lock,    // a copy of a data directory ends the leases of the original
};

}  // namespace rollcall::member

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

namespace rollcall::consensus {

/// How far an operator's request to create the Raft log has come (`rollcall bootstrap`).
enum class Founding : std::uint8_t {
  // The request is under way.
  joining,        // this member is still trying its seeds, or they keep it out
  seeds_silent,   // half of its seeds or more are absent
  listening,      // it gives a running cluster time to find it
  asking,         // the other waiting members have not all agreed
  storing,        // the first entry is not on the disk yet
  adding_voters,  // the log exists, and the other voters are being added
  // The request is over.
  founded,
  log_known,    // this member or another one has a log, or had one
  cannot_vote,  // it has `vote: never`, or its store cannot be used
  has_no_disk,  // it has no data directory
  not_needed    // etcd keeps the log
};

inline bool is_over(Founding step) {
  return step >= Founding::founded;
}

}  // namespace rollcall::consensus

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>

#include "embedded/runtime/etcd/api.hpp"
#include "system/io/http/codec.hpp"

/// What etcd means by an answer other than the one that was asked for.
///
/// Source:  etcd 3.4, 3.5 and 3.6: "rpctypes/error.go" for refusals, "embed/serve.go" for what is
///          said in plain text.
namespace rollcall::runtime::etcd {

/// What helps against a refusal.
enum class Cure : std::uint8_t {
  none,          // etcd says no, and would say so again
  other_server,  // this server cannot do it, or not now
  new_token,     // the token is not valid, or there is none and users are on
};
Cure cure_of(const Refusal& refusal);

/// etcd has no users, or they are off.
bool says_users_are_off(const Refusal& refusal);
/// The answer is longer than this server's gateway passes on: 4 MiB before etcd 3.4.17.
bool says_answer_is_too_long(const Refusal& refusal);

/// Why a server is of no use now.
struct ServerFault {
  /// Half a sentence; what to do as well, where that is known.
  std::string why;
  /// It runs and answers, but an operator must set it up differently.
  bool is_setup = false;
};
ServerFault fault_in(const io::HttpResponse& answer);

}  // namespace rollcall::runtime::etcd

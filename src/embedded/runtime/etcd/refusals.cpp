// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/etcd/refusals.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

namespace rollcall::runtime::etcd {
namespace {

// gRPC's other codes, as etcd uses them.
constexpr int canceled_code = 1;
constexpr int deadline_code = 4;
constexpr int unavailable_code = 14;
constexpr int unauthenticated_code = 16;

/// Versions give these different codes, so the words decide.
constexpr std::array<std::string_view, 4> passing_words = {
    "not supported for learner", "not capable", "not leader", "too many requests"};
constexpr std::array<std::string_view, 3> token_words = {
    "invalid auth token", "revision of auth store is old", "user name is empty"};

struct SetupFault {
  std::string_view sign;
  std::string_view why;
};
constexpr std::string_view gateway_is_cut_off =
    "its gateway cannot connect to the server itself; if etcd demands certificates, the server's "
    "own must be valid for clients too";
constexpr std::array<SetupFault, 6> setup_faults = {{
    {.sign = "CommonName of client sending a request",
     .why = "with users on, it refuses certificates that have a CommonName; set registry-cert-file "
            "to one without"},
    {.sign = "404 page not found",
     .why = "its JSON gateway is off; set enable-grpc-gateway: true in its configuration file"},
    {.sign = "Host header was unrecognized",
     .why = "it does not accept the name that registry has for it; add that to its "
            "--host-whitelist"},
    {.sign = "connection closed", .why = gateway_is_cut_off},
    {.sign = "client preface", .why = gateway_is_cut_off},
    {.sign = "server preface", .why = gateway_is_cut_off},
}};

template <std::size_t Count>
bool has_any(const std::string& message, const std::array<std::string_view, Count>& words) {
  return std::ranges::any_of(
      words, [&](std::string_view some) { return message.find(some) != std::string::npos; });
}

}  // namespace

Cure cure_of(const Refusal& refusal) {
  if (refusal.code == unauthenticated_code || has_any(refusal.message, token_words)) {
    return Cure::new_token;
  }
  const bool is_passing = refusal.code == canceled_code || refusal.code == unknown_code ||
                          refusal.code == deadline_code || refusal.code == unavailable_code;
  return is_passing || has_any(refusal.message, passing_words) ? Cure::other_server : Cure::none;
}

bool says_users_are_off(const Refusal& refusal) {
  return refusal.message.find("authentication is not enabled") != std::string::npos;
}

bool says_answer_is_too_long(const Refusal& refusal) {
  return refusal.message.find("received message larger than max") != std::string::npos;
}

ServerFault fault_in(const io::HttpResponse& answer) {
  const std::optional<Refusal> refusal = read_refusal(answer.body);
  const std::string& said = refusal ? refusal->message : answer.body;
  const auto known = std::ranges::find_if(setup_faults, [&](const SetupFault& fault) {
    return said.find(fault.sign) != std::string::npos;
  });
  if (known != setup_faults.end()) return {.why = std::string(known->why), .is_setup = true};
  if (refusal) return {.why = "says: " + refusal->message};
  return {.why = "answers with HTTP status " + std::to_string(answer.status)};
}

}  // namespace rollcall::runtime::etcd

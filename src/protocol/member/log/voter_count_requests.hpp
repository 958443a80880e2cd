// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <optional>

#include "protocol/consensus/coordinator/agreement.hpp"

namespace rollcall::member {

/// Requests to change the number of voters. Each begins with a linearizable read, so that an old
/// copy cannot confirm it. Then it is repeated until the number is committed, because a change of
/// leader can lose it. Its answer is one consensus::ReadAnswered.
class VoterCountRequests {
 public:
  /// The caller starts the read, with the same token.
  void start(consensus::RequestToken token, std::uint8_t wanted, Instant until);
  /// Returns true if the answer was only for this class.
  bool consume(const consensus::ReadAnswered& answer, consensus::AgreementEffects& effects);
  /// Answers the requests that are over. Returns the number to ask the leader for, if any.
  std::optional<std::uint8_t> on_status(const consensus::LogStatus& status, Instant now,
                                        consensus::AgreementEffects& effects);

 private:
  struct Request {
    std::uint8_t wanted = 0;
    Instant until{};
    bool has_read = false;
  };

  std::map<consensus::RequestToken, Request> open_;
};

}  // namespace rollcall::member

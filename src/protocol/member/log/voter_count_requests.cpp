// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/voter_count_requests.hpp"

namespace rollcall::member {

void VoterCountRequests::start(consensus::RequestToken token, std::uint8_t wanted, Instant until) {
  open_.emplace(token, Request{wanted, until});
}

bool VoterCountRequests::consume(const consensus::ReadAnswered& answer,
                                 consensus::AgreementEffects& effects) {
  const auto found = open_.find(answer.token);
  if (found == open_.end()) return false;
  if (answer.result) {
    found->second.has_read = true;
    return true;
  }
  open_.erase(found);
  if (answer.result.error() != consensus::RequestFailure::timeout) return false;
  // The leader has not been asked, so the outcome is known.
  effects.emplace_back(
      consensus::ReadAnswered{answer.token, std::unexpected(consensus::RequestFailure::no_leader)});
  return true;
}

std::optional<std::uint8_t> VoterCountRequests::on_status(const consensus::LogStatus& status,
                                                          Instant now,
                                                          consensus::AgreementEffects& effects) {
  std::optional<std::uint8_t> oldest;
  std::erase_if(open_, [&](const auto& entry) {
    const auto& [token, request] = entry;
    if (!request.has_read) return false;
    if (status.voters_wanted == request.wanted && !status.is_voter_count_pending) {
      effects.emplace_back(consensus::ReadAnswered{token, {}});
      return true;
    }
    if (now >= request.until) {
      effects.emplace_back(
          consensus::ReadAnswered{token, std::unexpected(consensus::RequestFailure::timeout)});
      return true;
    }
    if (!oldest) oldest = request.wanted;
    return false;
  });
  return oldest;
}

}  // namespace rollcall::member

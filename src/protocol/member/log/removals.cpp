// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/removals.hpp"

namespace rollcall::member {

void Removals::start(consensus::RequestToken token, const Request& request, const Step& step) {
  const consensus::Removal& removal = request.removal;
  if (!request.has_caller && !without_caller_.insert(removal.member).second) return;
  open_.emplace(token, request);
  if (step.agreement.registry().find_member(removal.member) != nullptr) {
    step.agreement.submit_removal(token, removal, request.until, step.now, step.effects);
  } else {
    step.agreement.read(token, request.until, step.now, step.effects);
  }
}

bool Removals::consume(const consensus::ReadAnswered& answer, const Step& step) {
  const auto found = open_.find(answer.token);
  if (found == open_.end()) return false;
  const Request& request = found->second;
  if (answer.result) {
    step.agreement.submit_removal(answer.token, request.removal, request.until, step.now,
                                  step.effects);
  } else {
    step.effects.emplace_back(
        consensus::Answered{answer.token, std::unexpected(answer.result.error())});
  }
  return true;
}

bool Removals::consume(const consensus::Answered& answer, const Step& step) {
  const auto found = open_.find(answer.token);
  if (found == open_.end()) return false;
  const Request& request = found->second;
  const bool was_renewed =
      answer.result && answer.result->status == registry::Status::lease_renewed;
  if (was_renewed && step.now < request.until) {
    step.agreement.submit_removal(answer.token, request.removal, request.until, step.now,
                                  step.effects);
    return true;
  }
  const bool has_caller = request.has_caller;
  if (!has_caller) without_caller_.erase(request.removal.member);
  open_.erase(found);
  return !has_caller;
}

}  // namespace rollcall::member

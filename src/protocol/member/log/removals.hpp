// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <set>

#include "protocol/consensus/coordinator/agreement.hpp"

namespace rollcall::member {

/// Takes members out of their groups. A removal names a lease as this member knows it, so it reads
/// first where the copy may be behind, and tries again if the lease was renewed meanwhile. All its
/// steps use the token of the request.
class Removals {
 public:
  struct Request {
    consensus::Removal removal;
    Instant until{};
    bool has_caller = true;  // if not, the answer is dropped
  };
  /// One input of the agreement.
  struct Step {
    consensus::Agreement& agreement;
    Instant now{};
    consensus::AgreementEffects& effects;
  };

  /// A request without a caller is dropped if one for the same member is under way.
  void start(consensus::RequestToken token, const Request& request, const Step& step);
  /// Each returns true if the answer was only for this class.
  bool consume(const consensus::ReadAnswered& answer, const Step& step);
  bool consume(const consensus::Answered& answer, const Step& step);
  [[nodiscard]] std::size_t count_without_caller() const { return without_caller_.size(); }

 private:
  std::map<consensus::RequestToken, Request> open_;
  std::set<registry::MemberName> without_caller_;
};

}  // namespace rollcall::member

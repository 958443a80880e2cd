// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "rollcall/language.hpp"
#ifdef ROLLCALL_HAS_CXX23

#include <chrono>
#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "rollcall/candidate.hpp"

namespace rollcall {

struct MembershipOptions {
  /// How long to wait for the join; for ever if empty.
  std::optional<std::chrono::nanoseconds> timeout = {};
  /// These are as in CandidateOptions.
  std::string id = {};
  std::string address = {};
  std::map<std::string, std::string, std::less<>> meta = {};
  std::chrono::nanoseconds ttl = std::chrono::seconds(10);
  bool ends_with_process = true;
  bool ends_with_member = false;
};

/// This process's place in a group; see Client::member_of(). The library renews its lease, and
/// joins again if the lease is lost. The destructor leaves the group, and waits as ~Candidate()
/// does.
///
/// Threads: any.
class GroupMembership {
 public:
  explicit GroupMembership(Candidate candidate) : candidate_(std::move(candidate)) {}

  [[nodiscard]] const std::string& id() const { return candidate_.id(); }
  /// False while others may see the group without this process. Does not wait.
  [[nodiscard]] bool is_held() const { return candidate_.leadership().has_value(); }
  /// See Candidate::set_meta().
  [[nodiscard]] std::expected<void, Error> set_meta(const Candidate::Meta& meta) const {
    return candidate_.set_meta(meta);
  }
  /// Leaves the group for good, and does not wait.
  void leave() { candidate_.resign(); }

 private:
  Candidate candidate_;
};

}  // namespace rollcall

#endif

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "protocol/registry/group.hpp"
#include "protocol/registry/local_check.hpp"

namespace rollcall::registry {

/// Determines which live member of the cluster checks a client: the one whose name, hashed together
/// with the client, gives the highest value. When a member goes, its clients spread over the
/// others, and no other client moves; when one comes, it only takes its own share.
///
/// It uses names, not lives, so a quick restart moves nothing.
///
/// Limits: O(cluster members) per lookup, about 2 ns each.
/// Source: Thaler, Ravishankar, "A name-based mapping scheme for rendezvous", 1996.
class Responsibility {
 public:
  void set_members(const Group& cluster) {
    candidates_.clear();
    candidates_.reserve(cluster.size());
    for (const auto& [standing, member] : cluster.members()) {
      candidates_.push_back({hash_bytes(member.spec.id()), member.spec});
    }
  }

  [[nodiscard]] static std::uint64_t client_hash(std::string_view group, std::string_view id) {
    return hash_combine(hash_bytes(group), hash_bytes(id));
  }
  /// Who scores highest looks after the client.
  [[nodiscard]] static std::uint64_t score(std::uint64_t name_hash, std::uint64_t client_hash) {
    return hash_combine(name_hash, client_hash);
  }

  /// Empty: the cluster has no members.
  [[nodiscard]] std::string_view of(std::string_view group, std::string_view id) const {
    return best_of(client_hash(group, id), [](const Candidate&) { return true; });
  }
  /// The member that took the join. Without it, another on its host; without one, any.
  [[nodiscard]] std::string_view of(std::string_view group, std::string_view id,
                                    const LocalCheck& local) const {
    const std::uint64_t client = client_hash(group, id);
    std::string_view name =
        best_of(client, [&local](const Candidate& one) { return one.spec.id() == local.member; });
    if (name.empty()) {
      name = best_of(client,
                     [&local](const Candidate& one) { return local.is_at(one.spec.address()); });
    }
    return name.empty() ? of(group, id) : name;
  }

 private:
  struct Candidate {
    std::uint64_t name_hash = 0;
    Record spec;
  };

  template <class Filter>
  [[nodiscard]] std::string_view best_of(std::uint64_t client, Filter is_eligible) const {
    const Candidate* best = nullptr;
    std::uint64_t best_score = 0;
    for (const Candidate& one : candidates_) {
      if (!is_eligible(one)) continue;
      const std::uint64_t its = score(one.name_hash, client);
      // Of equal scores the lower name, so that the order of joining has no say.
      if (best == nullptr || its > best_score ||
          (its == best_score && one.spec.id() < best->spec.id())) {
        best = &one;
        best_score = its;
      }
    }
    return best == nullptr ? std::string_view() : best->spec.id();
  }

  std::vector<Candidate> candidates_;
};

}  // namespace rollcall::registry

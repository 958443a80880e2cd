// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/lease_server/position_news.hpp"

#include <gtest/gtest.h>

#include "base/prng.hpp"
#include "base/samples.hpp"
#include "embedded/lease_server/position.hpp"

namespace rollcall::lease_server {
namespace {

using namespace std::chrono_literals;

TEST(ConcernedIds, AreFewAndIncludeEveryIdWithNews) {
  constexpr std::size_t candidates = 20;
  Prng prng(1);
  for (const std::uint32_t limit : {1U, 3U, 15U}) {
    registry::Registry copy{LifeId{1, 2}};
    std::vector<Position> seen(candidates);
    for (std::uint64_t index = 1; index < 300; ++index) {
      registry::Evict evict;
      for (int tries = 0; tries < 2; ++tries) {
        const std::string id = sample::client_id(prng.below(candidates));
        const registry::Member* const member = copy.find_member({"backup", id});
        evict.leases.push_back({"backup", id, member == nullptr ? 1 : member->granted});
      }
      registry::Action action = evict;
      if (prng.chance(0.8)) {
        action = registry::Join{"backup",
                                {.id = evict.leases[0].id, .ttl = std::chrono::seconds(10)},
                                {.limit = limit}};
      }
      const auto applied = copy.apply({1, index, registry::encode({{}, action})}).value();
      if (applied.changes.empty()) continue;

      const auto ids = concerned_ids(applied.changes[0], copy.find("backup"));

      ASSERT_LE(ids ? ids->size() : copy.find("backup")->size(), 4U);
      for (std::size_t one = 0; one < candidates; ++one) {
        const std::string id = sample::client_id(one);
        const Position now = position_in(copy, {"backup", id});
        const bool is_told = !ids || std::ranges::count(*ids, id) > 0;
        ASSERT_TRUE(is_told || !is_news(seen[one], now)) << limit << " at " << index;
        seen[one] = now;
      }
    }
  }
}

}  // namespace
}  // namespace rollcall::lease_server

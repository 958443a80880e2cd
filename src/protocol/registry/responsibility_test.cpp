// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/responsibility.hpp"

#include <map>
#include <string>

#include <gtest/gtest.h>

#include "base/samples.hpp"
#include "protocol/registry/test_commands.hpp"

namespace rollcall::registry {
namespace {

constexpr int clients = 20'000;

class ResponsibilityTest : public testing::Test {
 protected:
  ResponsibilityTest() {
    for (int i = 0; i < 10; ++i) add(sample::host_name(static_cast<std::size_t>(i)));
  }
  void add(const std::string& id) {
    cluster_.add(Record(server(id, 1)), 1, draft_);
    responsibility_.set_members(cluster_);
  }
  void remove(const std::string& id) {
    cluster_.remove(*cluster_.find(id), Cause::failed, draft_);
    responsibility_.set_members(cluster_);
  }
  [[nodiscard]] std::map<int, std::string> duties() const {
    std::map<int, std::string> duties;
    for (int i = 0; i < clients; ++i) {
      duties[i] = responsibility_.of("jobs", "client-" + std::to_string(i));
    }
    return duties;
  }

  Group cluster_{"cluster", 0};
  ViewDelta draft_;
  Responsibility responsibility_;
};

TEST_F(ResponsibilityTest, SharesClientsEvenly) {
  std::map<std::string, int> shares;
  for (const auto& [client, member] : duties()) ++shares[member];
  ASSERT_EQ(shares.size(), 10U);
  for (const auto& [member, share] : shares) {
    EXPECT_NEAR(share, clients / 10.0, clients / 100.0) << member;
  }
}

TEST_F(ResponsibilityTest, MovesOnlyTheClientsOfAMemberThatGoes) {
  const auto before = duties();
  remove(sample::host_name(3));
  const auto after = duties();
  std::map<std::string, int> heirs;
  for (const auto& [client, member] : before) {
    if (member == sample::host_name(3)) {
      ++heirs[after.at(client)];
    } else {
      EXPECT_EQ(after.at(client), member);
    }
  }
  EXPECT_EQ(heirs.size(), 9U);
  EXPECT_FALSE(heirs.contains(sample::host_name(3)));
}

TEST_F(ResponsibilityTest, GivesANewMemberItsShareAndMovesNothingElse) {
  const auto before = duties();
  add("another");
  int moved = 0;
  for (const auto& [client, member] : duties()) {
    if (member == before.at(client)) continue;
    EXPECT_EQ(member, "another");
    ++moved;
  }
  EXPECT_NEAR(moved, clients / 11.0, clients / 100.0);
}

TEST_F(ResponsibilityTest, DependsOnNamesAlone) {
  const auto before = duties();
  remove(sample::host_name(0));
  cluster_.add(Record(server(sample::host_name(0), 2)), 2, draft_);
  responsibility_.set_members(cluster_);
  EXPECT_EQ(duties(), before);
}

TEST_F(ResponsibilityTest, IsNobodysWithoutMembers) {
  EXPECT_EQ(Responsibility().of("jobs", "a"), "");
  EXPECT_NE(responsibility_.of("jobs", "a"), "");
}

}  // namespace
}  // namespace rollcall::registry

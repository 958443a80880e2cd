// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "registry/registry.hpp"
#include "registry/test_commands.hpp"

namespace rollcall::registry {
namespace {

class ClaimsTest : public testing::Test {
 protected:
  Status apply(const Command& command) {
    const ByteVector bytes = encode(command);
    return registry_.apply({.term = 1, .index = registry_.index() + 1, .command = bytes})
        ->result.status;
  }
  Status join(const MemberSpec& spec) { return apply({.action = Join{"jobs", spec}}); }
  Status join_with_version_6(const MemberSpec& spec) {
    return apply({.action = Join{"jobs", spec}, .begins_version_6 = true});
  }
  [[nodiscard]] Member holder() const { return *registry_.find("jobs")->leader(); }

  Registry registry_{LifeId{7, 7}};
};

TEST_F(ClaimsTest, OverwriteEachOtherBeforeVersion6) {
  join(candidate("primary", "first", 30s));

  EXPECT_EQ(join(candidate("primary", "second", 2s)), Status::done);

  EXPECT_EQ(holder().spec.ttl(), 2s);
  EXPECT_EQ(registry_.needed_version(), 1);
}

TEST_F(ClaimsTest, OnlyCreateFromTheFirstCommandOfVersion6) {
  join(candidate("primary", "first", 30s));
  const Member before = holder();

  EXPECT_EQ(join_with_version_6(candidate("primary", "second", 2s)), Status::id_in_use);
  EXPECT_EQ(join(candidate("primary", "third", 2s)), Status::id_in_use);

  EXPECT_EQ(holder(), before);
}

TEST_F(ClaimsTest, OnlyCreateAfterASnapshotToo) {
  join_with_version_6(candidate("primary", "first"));

  registry_ = Registry::restore(registry_.snapshot(), registry_.cluster_id()).value();

  EXPECT_EQ(join(candidate("primary", "second")), Status::id_in_use);
  EXPECT_EQ(registry_.needed_version(), 6);
}

TEST_F(ClaimsTest, DoNotStopTheirOwnRepeatOrAPlainJoin) {
  join_with_version_6(candidate("primary", "first"));

  EXPECT_EQ(join(candidate("primary", "first")), Status::unchanged);
  EXPECT_EQ(join(client("primary", 5s)), Status::done);
  EXPECT_EQ(join(candidate("primary", "first")), Status::id_in_use);
}

TEST_F(ClaimsTest, AreTheOnlyJoinsOfVersion6WithoutShards) {
  const Command claim{.action = Join{"jobs", candidate("a", "first")}, .begins_version_6 = true};
  EXPECT_EQ(decode_command(encode(claim)).value(), claim);

  ByteVector bytes;
  encode({.action = Join{"jobs", candidate("a", "")}, .begins_version_6 = true}, bytes);
  EXPECT_EQ(decode_command(bytes).error(), CommandError::malformed);
}

}  // namespace
}  // namespace rollcall::registry

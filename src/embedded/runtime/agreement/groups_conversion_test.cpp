// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/groups_conversion.hpp"

#include <string>

#include <gtest/gtest.h>

#include "base/sample_names_test.hpp"
#include "embedded/lease_server/answers.hpp"
#include "embedded/lease_server/checked_values.hpp"
#include "protocol/member/services/client_target.hpp"

namespace rollcall::runtime {
namespace {

using namespace std::chrono_literals;

GroupMemberSpec client(const std::string& id) {
  GroupMemberSpec spec;
  spec.id = id;
  spec.address = "10.0.0.1:80";
  return spec;
}

class GroupsConversionTest : public testing::Test {
 protected:
  registry::Applied apply(const std::string& group, const GroupMemberSpec& member) {
    registry::Command command;
    command.action = *lease_server::checked_join(group, member);
    const ByteVector bytes = registry::encode(command);
    auto applied = registry_.apply({.term = 1, .index = ++index_, .command = bytes});
    EXPECT_TRUE(applied);
    return std::move(*applied);
  }

  registry::Registry registry_{LifeId{1, 2}};
  std::uint64_t index_ = 0;
};

TEST_F(GroupsConversionTest, AMemberComesOutAsItWentIn) {
  GroupMemberSpec member = client("w1"_id);
  member.ttl = 10s;
  member.meta = {{"b", "2"}, {"a", "1"}};
  member.check = {.type = CheckType::http, .interval = 1s, .timeout = 500ms, .misses = 4};

  apply("workers", member);

  const GroupMember shown =
      to_public(*registry_.find("workers")->find("w1"_id), "workers", registry_);
  EXPECT_EQ(shown.spec.id, "w1"_id);
  EXPECT_EQ(shown.spec.address, "10.0.0.1:80");
  EXPECT_EQ(shown.spec.ttl, 10s);
  EXPECT_EQ(shown.spec.meta, member.meta);
  EXPECT_EQ(shown.spec.check.type, CheckType::http);
  EXPECT_EQ(shown.spec.check.target, "http://10.0.0.1:80/") << "of the address";
  EXPECT_EQ(shown.spec.check.interval, 1s);
  EXPECT_EQ(shown.spec.check.timeout, 500ms);
  EXPECT_EQ(shown.spec.check.misses, 4);
  EXPECT_EQ(shown.since, 1U);
}

TEST_F(GroupsConversionTest, ALoopbackCheckIsTiedToItsHostAndShownAsItWasGiven) {
  for (const GroupCheck& given :
       {GroupCheck{.type = CheckType::tcp, .target = "127.0.0.1:9021"},
        GroupCheck{.type = CheckType::tcp, .target = "[::1]:9021"},
        GroupCheck{.type = CheckType::http, .target = "https://localhost/up?as=a@b"},
        GroupCheck{.type = CheckType::grpc, .target = "grpc://127.1.2.3:9021/api"}}) {
    registry::MemberSpec spec =
        lease_server::checked_join("a", {.id = "c1", .check = given})->member;

    ASSERT_TRUE(lease_server::tie_to_host(spec.check, "db1", "10.0.0.1:7420"));

    EXPECT_EQ(spec.check.target, "local://db1@10.0.0.1/" + given.target);
    EXPECT_FALSE(member::parse_target(spec.check)) << "so no earlier release checks it";
    const registry::Member member{.spec = registry::Record(spec)};
    const GroupCheck shown = to_public(member, "a", registry_).spec.check;
    EXPECT_EQ(shown.type, given.type);
    EXPECT_EQ(shown.target, given.target);
  }
}

TEST_F(GroupsConversionTest, ACheckThatAnyMemberCanRunIsNotTied) {
  for (const auto& [target, address] :
       {std::pair("10.0.0.9:80", "10.0.0.1:7420"), {"127.0.0.1:80", "127.0.0.2:7420"}}) {
    registry::Check check{.kind = registry::CheckKind::tcp, .target = target};

    ASSERT_TRUE(lease_server::tie_to_host(check, "db1", address));

    EXPECT_EQ(check.target, target);
  }
}

TEST_F(GroupsConversionTest, ALoopbackCheckWithoutRoomForItsHostIsRefused) {
  registry::Check check{.kind = registry::CheckKind::http,
                        .target = "http://localhost/" + std::string(480, 'a')};

  const auto tied = lease_server::tie_to_host(check, "db1", "10.0.0.1:7420");

  ASSERT_FALSE(tied);
  EXPECT_TRUE(tied.error().message.ends_with("at most 491")) << tied.error().message;
}

TEST_F(GroupsConversionTest, AHeartbeatWithoutALeaseIsNotOfAStranger) {
  apply("workers", client("w1"_id));
  const auto answer = [this](const std::string& id) {
    return lease_server::to_heartbeat_answer(registry::Heartbeat::no_such_lease, registry_,
                                             {"workers", id})
        .error();
  };

  EXPECT_EQ(answer("w1"_id).code, ErrorCode::not_allowed);
  EXPECT_EQ(answer("w1"_id).message,
            "'<#w1>' is in the group 'workers' without a lease, so there is nothing to renew: it "
            "stays until it leaves"_named);
  EXPECT_EQ(answer("w2"_id).code, ErrorCode::unknown_member);
}

TEST_F(GroupsConversionTest, AChangeTellsTheMembersOfSmallGroupsOnly) {
  registry::Applied last;
  for (std::size_t i = 0; i < ViewChange::members_told_max; ++i) {
    last = apply("workers", client(id_named("w" + std::to_string(i))));
  }
  const auto small = to_public(last.changes.front(), registry_);
  const auto old = to_public(last.changes.front(), registry_, MembersTold::no);
  last = apply("workers", client("one-more"));
  const auto large = to_public(last.changes.front(), registry_);

  EXPECT_EQ(small->view.members.size(), ViewChange::members_told_max);
  EXPECT_TRUE(old->view.members.empty());
  EXPECT_TRUE(large->view.members.empty());
  EXPECT_EQ(large->view.leader, "w0"_id);
  ASSERT_EQ(large->joined.size(), 1U);
  EXPECT_EQ(large->joined.front().spec.id, "one-more");
}

TEST_F(GroupsConversionTest, SaysWhatWasFoundAndWhatIsAllowed) {
  GroupMemberSpec hasty = client("w1"_id);
  hasty.ttl = 5ms;

  const auto join = lease_server::checked_join("workers", hasty);

  ASSERT_FALSE(join);
  EXPECT_EQ(join.error().field, "ttl");
  EXPECT_EQ(join.error().message, "5ms is not allowed; allowed: 0 (no lease), or 100ms to 24h");
}

TEST_F(GroupsConversionTest, WhatOnlyServicesHaveIsRefused) {
  const GroupCheck check{.type = CheckType::tcp, .target = "h:1", .successes = 2};
  const auto join = lease_server::checked_join("workers", {.id = "w1"_id, .check = check});
  ASSERT_FALSE(join.has_value());
  EXPECT_EQ(join.error().field, "check.successes");
}

TEST_F(GroupsConversionTest, AnOutcomeSaysWhatBecameOfTheRequest) {
  const auto outcome = [](registry::Status status) {
    registry::Result result;
    result.status = status;
    result.number = 7;
    return lease_server::to_outcome(result, "workers", "w1"_id, registry::Registry({7, 7}));
  };
  using registry::Status;

  EXPECT_TRUE(outcome(Status::done)->changed);
  EXPECT_FALSE(outcome(Status::unchanged)->changed);
  EXPECT_EQ(outcome(Status::done)->view, 7U);
  EXPECT_EQ(outcome(Status::no_such_group).error().field, "group");
  EXPECT_EQ(outcome(Status::no_such_member).error().code, ErrorCode::unknown_member);
  EXPECT_EQ(outcome(Status::group_full).error().code, ErrorCode::not_allowed);
  EXPECT_EQ(outcome(Status::too_many_requests).error().code, ErrorCode::overloaded);
  EXPECT_EQ(outcome(Status::unknown_session).error().code, ErrorCode::timeout)
      << "it may have been done";
}

TEST_F(GroupsConversionTest, WhereItCannotBeDoneTheReasonIsGiven) {
  using consensus::RequestFailure;

  const Error refused = lease_server::to_error(
      RequestFailure::no_leader,
      {consensus::Reason::Kind::engine_error, "two of three voters are missing"});

  EXPECT_EQ(refused.code, ErrorCode::no_quorum);
  EXPECT_NE(refused.message.find("two of three voters are missing"), std::string::npos);
  EXPECT_EQ(lease_server::to_error(RequestFailure::timeout, {}).code, ErrorCode::timeout);
  EXPECT_EQ(lease_server::to_error(RequestFailure::overloaded, {}).code, ErrorCode::overloaded);
  EXPECT_EQ(lease_server::to_error(RequestFailure::too_large, {}).code, ErrorCode::invalid_option);
}

TEST_F(GroupsConversionTest, ARefusalOfEtcdDoesNotBlameTheVoters) {
  const std::string refusal = "etcd refuses: etcdserver: user name is empty";

  const Error error = lease_server::to_error(consensus::RequestFailure::no_leader,
                                             {consensus::Reason::Kind::engine_error, refusal});

  EXPECT_EQ(error.message, "not saved: " + refusal);
}

TEST_F(GroupsConversionTest, ATimeoutSaysThatTheOutcomeIsUnknownAndThenWhy) {
  const std::string disk = "no space left on the disk for /data/raft.db; free some space there";
  const std::string unknown =
      "the outcome is unknown: this was not committed in time, but may still be; retry, or read "
      "the current state";

  EXPECT_EQ(lease_server::to_error(consensus::RequestFailure::timeout, {}).message, unknown);
  EXPECT_EQ(lease_server::to_error(consensus::RequestFailure::timeout,
                                   {consensus::Reason::Kind::disk_error, disk})
                .message,
            unknown + ". Cause: " + disk);
}

}  // namespace
}  // namespace rollcall::runtime

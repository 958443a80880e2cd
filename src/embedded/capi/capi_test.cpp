// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <string>
#include <thread>

#include <gtest/gtest.h>
#include <poll.h>

#include "rollcall/rollcall.h"

namespace rollcall::capi {
namespace {

int code_of(rollcall_error* error) {
  const int code = rollcall_error_code(error);
  rollcall_error_free(error);
  return code;
}

bool is_readable(int fd) {
  pollfd one{.fd = fd, .events = POLLIN};
  return ::poll(&one, 1, 0) == 1;
}

/// What the Python package does not use, and what sanitizers should see.
class CInterfaceTest : public testing::Test {
 protected:
  void SetUp() override {
    const std::array<const char*, 6> settings = {
        "name=ip-172-31-20-101.ec2.internal", "bind=127.0.0.1:0", "is-introducer=true",
        "begin-after=0s", "tag=app.kubernetes.io/name=shop"};
    ASSERT_EQ(code_of(rollcall_agent_create(settings.data(), &handle_)), 0);
    ASSERT_EQ(code_of(rollcall_wait_until_ready(handle_, -1)), 0);
  }
  void TearDown() override {
    rollcall_free(handle_);
    rollcall_result_free(result_);
    rollcall_watch_free(watch_);
    rollcall_candidate_free(candidate_);
  }

  rollcall_handle* handle_ = nullptr;
  rollcall_result* result_ = nullptr;
  rollcall_watch* watch_ = nullptr;
  rollcall_candidate* candidate_ = nullptr;
};

TEST_F(CInterfaceTest, GivesFieldsByName) {
  ASSERT_EQ(code_of(rollcall_members(handle_, &result_)), 0);

  EXPECT_EQ(rollcall_result_size(result_), 1U);
  EXPECT_STREQ(rollcall_result_text(result_, 0, "tags.app.kubernetes.io/name"), "shop");
  EXPECT_STREQ(rollcall_result_text(result_, ROLLCALL_WHOLE, "self"),
               "ip-172-31-20-101.ec2.internal");
  EXPECT_EQ(rollcall_result_text(result_, 1, "name"), nullptr);
  EXPECT_EQ(rollcall_result_text(result_, 0, "incarnation"), nullptr);
  EXPECT_EQ(rollcall_owner_of(result_, "key", 3), -1);
}

TEST_F(CInterfaceTest, ALockNamesItsHolderAfterATimeout) {
  ASSERT_EQ(
      code_of(rollcall_lock(handle_, "user:7", R"({"id":"first","ttl":"1h"})", -1, &candidate_)),
      0);
  rollcall_candidate* second = nullptr;

  rollcall_error* const error = rollcall_lock(handle_, "user:7", nullptr, 0, &second);

  EXPECT_STREQ(rollcall_error_message(error),
               "did not get the lock user:7 in time: first holds it");
  EXPECT_EQ(code_of(error), ROLLCALL_TIMEOUT);
  EXPECT_EQ(code_of(rollcall_member_of(handle_, "user:7", R"({"ttl":"1h"})", -1, &second)),
            ROLLCALL_NOT_ALLOWED);
  ASSERT_EQ(code_of(rollcall_member_of(handle_, "users", R"({"ttl":"1h"})", -1, &second)), 0);
  EXPECT_NE(rollcall_candidate_token(second, nullptr), 0U);
  rollcall_candidate_free(second);
}

TEST_F(CInterfaceTest, AWorkerIsReadableWhileItHasEvents) {
  ASSERT_EQ(code_of(rollcall_shards(handle_, "billing", 3, R"({"ttl":"1h"})", -1, &candidate_)), 0);
  pollfd news{.fd = rollcall_candidate_fd(candidate_), .events = POLLIN};
  ASSERT_EQ(::poll(&news, 1, 60'000), 1);
  ASSERT_EQ(code_of(rollcall_shards_take(candidate_, 0, &result_)), 0);
  EXPECT_EQ(rollcall_result_size(result_), 3U);
  EXPECT_EQ(rollcall_shards_token(candidate_, 2), rollcall_result_number(result_, 2, "token"));
  rollcall_result_free(result_);

  rollcall_shards_drain(candidate_);

  ASSERT_EQ(code_of(rollcall_shards_take(candidate_, -1, &result_)), 0);
  EXPECT_STREQ(rollcall_result_text(result_, 0, "type"), "asked");
  rollcall_result_free(result_);
  ASSERT_EQ(code_of(rollcall_shard_map(handle_, "billing", 1, &result_)), 0);
  EXPECT_EQ(rollcall_owner_of(result_, "key", 3), 0);
  EXPECT_STREQ(rollcall_result_text(result_, ROLLCALL_WHOLE, "workers.0.state"), "draining");
  EXPECT_EQ(rollcall_shards_release(candidate_, 0, 0), 1);
  EXPECT_EQ(rollcall_shards_release(candidate_, 0, 0), 0);
}

TEST_F(CInterfaceTest, AWatchIsReadableWhileItHasNews) {
  ASSERT_EQ(code_of(rollcall_register_service(handle_, "web", R"({"port":443,"tags":["eu"]})")), 0);
  ASSERT_EQ(code_of(rollcall_watch_service(handle_, "web", &watch_)), 0);
  ASSERT_EQ(code_of(rollcall_watch_take(watch_, -1, &result_)), 0);

  EXPECT_EQ(rollcall_result_number(result_, 0, "port"), 443U);
  EXPECT_STREQ(rollcall_result_text(result_, 0, "tags.0"), "eu");
  EXPECT_FALSE(is_readable(rollcall_watch_fd(watch_)));
  rollcall_watch_close(watch_);
  EXPECT_TRUE(is_readable(rollcall_watch_fd(watch_)));
}

TEST_F(CInterfaceTest, AReaderThatFallsBehindIsToldWhatItLost) {
  ASSERT_EQ(code_of(rollcall_watch_events(handle_, 0, &watch_)), 0);
  for (int port = 1; port <= 6000; ++port) {
    const std::string details = R"({"port":)" + std::to_string(port) + "}";
    ASSERT_EQ(code_of(rollcall_register_service(handle_, "web", details.c_str())), 0);
  }

  while (!std::string_view(rollcall_result_json(result_)).contains("were dropped")) {
    rollcall_result_free(result_);
    ASSERT_EQ(code_of(rollcall_watch_take(watch_, 60'000, &result_)), 0);
    ASSERT_NE(result_, nullptr);
    EXPECT_LE(rollcall_result_size(result_), 1024U);
  }
}

TEST_F(CInterfaceTest, ClosingWakesALeaderAndTakesItsToken) {
  std::uint64_t token = 0;
  ASSERT_EQ(code_of(rollcall_lead(handle_, "jobs", "scheduler-7c9d8f6b5d", nullptr, &candidate_)),
            0);
  ASSERT_EQ(code_of(rollcall_candidate_wait(candidate_, -1, &token)), 0);
  EXPECT_EQ(token, 1U);

  const std::jthread closer([this] { rollcall_close(handle_); });

  EXPECT_EQ(code_of(rollcall_candidate_wait(candidate_, -1, &token)), ROLLCALL_CLOSED);
  EXPECT_EQ(token, 0U);
  EXPECT_EQ(rollcall_candidate_token(candidate_, nullptr), 0U);
}

TEST_F(CInterfaceTest, APollerReportsEachAwaitedStateOnce) {
  rollcall_poller* poller = nullptr;
  ASSERT_EQ(code_of(rollcall_poller_create(&poller)), 0);
  ASSERT_EQ(code_of(rollcall_lead(handle_, "jobs", nullptr, nullptr, &candidate_)), 0);
  rollcall_candidate_state(candidate_, ROLLCALL_STATE_LEADING, -1);
  ASSERT_EQ(code_of(rollcall_poller_add_candidate(poller, candidate_, ROLLCALL_STATE_NOT_LEADING)),
            0);
  EXPECT_FALSE(is_readable(rollcall_poller_fd(poller)));

  rollcall_candidate_resign(candidate_);

  EXPECT_TRUE(is_readable(rollcall_poller_fd(poller)));
  EXPECT_EQ(rollcall_poller_take(poller), candidate_);
  rollcall_candidate_state(candidate_, ROLLCALL_STATE_LEFT, -1);
  EXPECT_FALSE(is_readable(rollcall_poller_fd(poller)));
  rollcall_poller_free(poller);
}

TEST_F(CInterfaceTest, ALeaderRunsAProgramWithItsToken) {
  const std::array<const char*, 4> job = {"sh", "-c", "sleep 600 & exit 4$ROLLCALL_VIEW"};
  const std::array<const char*, 2> missing = {"/nowhere/backup"};
  int exit_code = 0;
  ASSERT_EQ(code_of(rollcall_lead(handle_, "jobs", nullptr, nullptr, &candidate_)), 0);
  rollcall_candidate_state(candidate_, ROLLCALL_STATE_LEADING, -1);

  EXPECT_EQ(code_of(rollcall_candidate_run(candidate_, job.data(), &exit_code)), 0);
  EXPECT_EQ(exit_code, 41);
  EXPECT_EQ(code_of(rollcall_candidate_run(candidate_, missing.data(), &exit_code)),
            ROLLCALL_INVALID_OPTION);
}

TEST_F(CInterfaceTest, RefusesDetailsThatAreWrong) {
  for (const std::string& details : {std::string(100'000, '['), {}, {"[]"}, {"{\"prot\":1}"}}) {
    EXPECT_EQ(code_of(rollcall_register_service(handle_, "web", details.c_str())),
              ROLLCALL_INVALID_OPTION);
  }
}

TEST_F(CInterfaceTest, AClientWithoutAnAgentSaysSo) {
  const std::array<const char*, 2> settings = {"http=127.0.0.1:1"};
  rollcall_free(handle_);
  ASSERT_EQ(code_of(rollcall_client_create(settings.data(), &handle_)), 0);
  ASSERT_EQ(code_of(rollcall_lead(handle_, "jobs", "scheduler-7c9d8f6b5d", nullptr, &candidate_)),
            0);
  ASSERT_EQ(code_of(rollcall_watch_group(handle_, "jobs", &watch_)), 0);

  EXPECT_EQ(code_of(rollcall_watch_take(watch_, -1, &result_)), ROLLCALL_UNREACHABLE);
  EXPECT_EQ(code_of(rollcall_lookup(handle_, "web", &result_)), ROLLCALL_UNREACHABLE);
  EXPECT_EQ(code_of(rollcall_leave(handle_)), ROLLCALL_NOT_ALLOWED);
}

}  // namespace
}  // namespace rollcall::capi

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/leases/witness_pipes.hpp"

#include <fstream>
#include <iterator>
#include <optional>

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/stat.h>

#include "system/io/process/unix_socket.hpp"
#include "tests/support/process.hpp"

namespace rollcall::agent {
namespace {

namespace fs = std::filesystem;
using io::UniqueFd;
using testing::HasSubstr;

class WitnessPipesTest : public testing::Test {
 protected:
  fs::path make(const std::string& offer) { return directory_ / pipes_->make(offer, now_).value(); }

  static UniqueFd open_and_write(const fs::path& path, std::string_view bytes) {
    UniqueFd fd(::open(path.c_str(), O_RDWR | O_CLOEXEC));
    EXPECT_EQ(::write(fd.get(), bytes.data(), bytes.size()), std::ssize(bytes));
    return fd;
  }

  static int events_of(const UniqueFd& fd) {
    pollfd polled{.fd = fd.get(), .events = POLLIN, .revents = 0};
    return ::poll(&polled, 1, 0) > 0 ? polled.revents : 0;
  }

  [[nodiscard]] std::size_t files_beside_socket() const {
    return static_cast<std::size_t>(std::distance(fs::directory_iterator(directory_), {})) - 1;
  }

  test::TempDirectory temporary_;
  fs::path directory_ = temporary_.path();
  fs::path socket_ = directory_ / "http.sock";
  UniqueFd listener_ = io::listen_unix(socket_.string(), 0660).value();
  std::optional<WitnessPipes> pipes_{socket_};
  Instant now_{};
};

TEST_F(WitnessPipesTest, GivesATetherThatHangsUpWhenTheProcessClosesIt) {
  const fs::path path = make("1llgox50lp7yy13tdeq10rk0u1");
  EXPECT_EQ(make("1llgox50lp7yy13tdeq10rk0u1"), path);
  EXPECT_EQ(fs::status(path).permissions(), fs::status(socket_).permissions());
  UniqueFd writing_end = open_and_write(path, "1");

  const UniqueFd tether = pipes_->take("1llgox50lp7yy13tdeq10rk0u1").value();

  EXPECT_EQ(files_beside_socket(), 0U);
  EXPECT_EQ(events_of(tether), 0);
  writing_end.reset();
  EXPECT_EQ(events_of(tether), POLLHUP);
}

// A client gives up a request that is delayed, and marks the pipe before it closes it.
TEST_F(WitnessPipesTest, LeavesAMarkInThePipe) {
  const UniqueFd writing_end = open_and_write(make("offer"), "11");
  EXPECT_EQ(events_of(pipes_->take("offer").value()), POLLIN);
}

TEST_F(WitnessPipesTest, RefusesAPipeWithoutTheByte) {
  const UniqueFd silent = open_and_write(make("silent"), "");
  open_and_write(make("closed"), "1");
  for (const char* offer : {"silent", "closed"}) {
    EXPECT_THAT(pipes_->take(offer).error().message, HasSubstr("cannot read a byte"));
    EXPECT_THAT(pipes_->take(offer).error().message, HasSubstr("no pipe was asked for"));
  }
  EXPECT_EQ(files_beside_socket(), 0U);
}

TEST_F(WitnessPipesTest, ReadsNothingThatHasReplacedThePipe) {
  const fs::path linked = make("linked");
  const fs::path plain = make("plain");
  const fs::path other = make("other");
  const UniqueFd others_end = open_and_write(other, "1");
  fs::remove(linked);
  fs::create_symlink(other, linked);
  fs::remove(plain);
  std::ofstream(plain) << "1";

  EXPECT_FALSE(pipes_->take("linked"));
  EXPECT_FALSE(pipes_->take("plain"));
  EXPECT_TRUE(pipes_->take("other"));
}

TEST_F(WitnessPipesTest, KeepsFewPipesThatNobodyTakes) {
  for (std::size_t offer = 0; offer <= WitnessPipes::count_max; ++offer) {
    make(std::to_string(offer));
  }
  EXPECT_EQ(files_beside_socket(), WitnessPipes::count_max);
  now_ += WitnessPipes::wait_max;
  make("late");
  EXPECT_EQ(files_beside_socket(), 1U);
  pipes_.reset();
  EXPECT_EQ(files_beside_socket(), 0U);
}

TEST_F(WitnessPipesTest, RemovesOnlyItsOwnPipesAfterACrash) {
  const fs::path left = make("offer");
  ASSERT_EQ(::mkfifo((directory_ / "other.sock.pipe-1").c_str(), 0600), 0);
  std::ofstream(directory_ / "http.sock.pipe-notes") << "1";

  const WitnessPipes restarted(socket_);

  EXPECT_FALSE(fs::exists(left));
  EXPECT_EQ(files_beside_socket(), 2U);
}

TEST_F(WitnessPipesTest, SaysWhyItCannotMakeAPipe) {
  fs::remove(socket_);
  EXPECT_THAT(pipes_->make("offer", now_).error().message,
              HasSubstr("beside " + socket_.string() + ": No such file"));
}

}  // namespace
}  // namespace rollcall::agent

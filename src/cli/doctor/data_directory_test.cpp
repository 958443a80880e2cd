// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/doctor/data_directory.hpp"

#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

namespace rollcall::cli::doctor {
namespace {

/// A volume as Kubernetes mounts it with `fsGroup`: the agent does not own it, but is in its group.
class DataDirectoryTest : public testing::Test {
 protected:
  DataDirectoryTest() {
    EXPECT_NE(::mkdtemp(path_.data()), nullptr);
    ::chmod(path_.c_str(), 02775);
    ::mkdir((path_ + "/lost+found").c_str(), 0700);
    std::ofstream(database()).flush();
    ::chmod(database().c_str(), 0660);
  }
  ~DataDirectoryTest() override { std::filesystem::remove_all(path_); }
  [[nodiscard]] std::string database() const { return path_ + "/rollcall.db"; }

  std::string path_ = testing::TempDir() + "rollcall-doctor-XXXXXX";
  Credentials agent_{.user = 74'200, .groups = {74'200, ::getegid()}};
};

TEST_F(DataDirectoryTest, IsHealthyIfTheAgentsGroupMayWrite) {
  const DirectoryFacts facts = look_at_directory(path_, agent_);

  EXPECT_EQ(facts.trouble, "");
  EXPECT_EQ(facts.denied, "");
  EXPECT_EQ(facts.user, "74200");
}

TEST_F(DataDirectoryTest, NamesADamagedDatabaseUntilItIsMovedAway) {
  std::ofstream(database() + ".damaged").flush();
  EXPECT_EQ(look_at_directory(path_, agent_).damaged, database());

  std::filesystem::remove(database());
  EXPECT_EQ(look_at_directory(path_, agent_).damaged, "");
}

TEST_F(DataDirectoryTest, IsDeniedToAUserOutsideItsGroup) {
  agent_.groups.pop_back();

  EXPECT_EQ(look_at_directory(path_, agent_).denied, path_);
}

TEST_F(DataDirectoryTest, NamesAFileThatTheAgentMayNotWrite) {
  ::chmod(database().c_str(), 0640);

  EXPECT_EQ(look_at_directory(path_, agent_).denied, database());
}

TEST_F(DataDirectoryTest, TakesTheDatabasesOwnerForTheAgentWhereRootOwnsTheVolume) {
  if (::geteuid() != 0) GTEST_SKIP() << "only root can give a file away";
  ASSERT_EQ(::chown(path_.c_str(), 0, 7420), 0);
  ASSERT_EQ(::chown(database().c_str(), 7420, 7420), 0);

  const Credentials agent = agent_credentials(path_, AgentRuns::yes);

  EXPECT_EQ(agent.user, 7420U);
  EXPECT_EQ(look_at_directory(path_, agent).denied, "");
}

}  // namespace
}  // namespace rollcall::cli::doctor

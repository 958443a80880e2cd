// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/config/foreign_names.hpp"

#include <fstream>
#include <iterator>
#include <sstream>

#include <gmock/gmock.h>

#include "daemon/agent/config/config.hpp"
#include "daemon/agent/config/founding.hpp"
#include "embedded/runtime/embedding/checked_options.hpp"
#include "embedded/runtime/test_support.hpp"

namespace rollcall::agent {
namespace {

Config config_of_line(const std::string& line) {
  std::istringstream words(line);
  const ParsedFlags flags = parse_flags({std::istream_iterator<std::string>(words), {}});
  return load_config(flags, [](const std::string&) { return std::nullopt; }, {}).value();
}

TEST(ForeignPortTest, TellsMembersOnOneMachineApart) {
  EXPECT_EQ(config_of_line("-port 8081").settings.name, runtime::host_name() + "-8081");
}

TEST(ForeignPortTest, LeavesANameThatOthersMayKnow) {
  EXPECT_EQ(config_of_line("-port 8081 --name db1").settings.name, "db1");
  for (const char* line : {"-port 8080", "-port 8081 --data-dir /data", "--bind 0.0.0.0:8081"}) {
    EXPECT_EQ(config_of_line(line).settings.name, "") << line;
  }
}

TEST(ForeignPortTest, OfDgmComesWithTheLineThatOpensIt) {
  EXPECT_THAT(
      config_of_line("-introducer=db1:6000").warnings,
      testing::ElementsAre(testing::EndsWith(
          ": rollcall agent -introducer=db1:6000 -bind :6000 -admin 0.0.0.0:8080 --insecure")));
  for (const char* line : {"--is-introducer", "-is-introducer -port 8080", "--join db1:6000"}) {
    EXPECT_THAT(config_of_line(line).warnings, testing::IsEmpty()) << line;
  }
}

class OrderedHostsTest : public testing::Test {
 protected:
  [[nodiscard]] bool introduces(const std::string& first, const std::string& flags,
                                const std::string& flag = "-h") const {
    const std::string file = scratch_.path() / "hosts";
    std::ofstream(file) << "# the leader\n" << first << "\n127.0.0.2\n";
    Config config = config_of_line(flags + " " + flag + " " + file);
    appoint_introducer(config);
    return config.settings.agreement.is_introducer;
  }

  runtime::ScratchDirectory scratch_;
};

TEST_F(OrderedHostsTest, MakeTheFirstHostTheIntroducer) {
  EXPECT_TRUE(introduces("127.0.0.1", "--bind 127.0.0.1:7420"));
  EXPECT_TRUE(introduces("One", "--name one --bind 127.0.0.1:7420 --insecure"));
  EXPECT_TRUE(introduces("127.0.1.1", "--advertise 127.0.0.1:7420 --insecure"));
}

TEST_F(OrderedHostsTest, MakeNoOtherMemberTheIntroducer) {
  EXPECT_FALSE(introduces("127.0.0.1", "--bind 127.0.0.2:7420"));
  EXPECT_FALSE(introduces("127.0.0.1", "--bind 127.0.0.1:7421"));
}

TEST_F(OrderedHostsTest, YieldToAnyOtherRule) {
  for (const std::string rule : {"--is-introducer=false", "--bootstrap-expect 3", "--vote never",
                                 "--agreement off", "--registry etcd://127.0.0.1:1"}) {
    EXPECT_FALSE(introduces("127.0.0.1", "--bind 127.0.0.1:7420 " + rule)) << rule;
  }
  EXPECT_FALSE(introduces("127.0.0.1", "--bind 127.0.0.1:7420", "--hosts"));
}

}  // namespace
}  // namespace rollcall::agent

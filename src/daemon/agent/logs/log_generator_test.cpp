// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/log_generator.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>
#include <unistd.h>

namespace rollcall::agent {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

class NoSink final : public PartSink {
 public:
  bool put(std::string) override { return true; }
  [[nodiscard]] bool is_wanted() const override { return true; }
  void rest(std::chrono::nanoseconds) override {}
};

class LogGeneratorTest : public testing::Test {
 protected:
  LogGeneratorTest() {
    std::string name = (fs::temp_directory_path() / "rollcall-logs-XXXXXX").string();
    directory_ = ::mkdtemp(name.data());
  }
  ~LogGeneratorTest() override { fs::remove_all(directory_); }

  static LogOrder order() {
    return {.recipe = {.bytes = 100'000,
                       .texts = {{"ERROR", 17}, {"timeout=5s", 500}},
                       .seed = 1,
                       .begin = LogTime(default_begin),
                       .member = "db1"}};
  }
  std::expected<std::string, std::string> generate(const LogOrder& order) {
    return generate_log(directory_, order, sink_);
  }
  [[nodiscard]] fs::path file() const { return generated_log_path(directory_, "db1"); }
  [[nodiscard]] std::string text() const {
    std::ostringstream text;
    text << std::ifstream(file()).rdbuf();
    return std::move(text).str();
  }

  fs::path directory_;
  NoSink sink_;
};

std::size_t lines_with(const std::string& log, const std::string& text) {
  std::istringstream in(log);
  std::size_t count = 0;
  for (std::string line; std::getline(in, line);) count += line.contains(text) ? 1U : 0U;
  return count;
}

TEST_F(LogGeneratorTest, PutsEachTextIntoItsNumberOfLines) {
  const auto account = generate(order());
  ASSERT_TRUE(account) << account.error();
  const auto json = nlohmann::json::parse(*account);
  const std::string log = text();

  EXPECT_EQ(lines_with(log, "ERROR"), 17U);
  EXPECT_EQ(lines_with(log, "timeout=5s"), 500U);
  EXPECT_EQ(json["texts"].dump(),
            R"([{"count":17,"text":"ERROR"},{"count":500,"text":"timeout=5s"}])");
  EXPECT_EQ(json["bytes"], log.size());
  EXPECT_EQ(json["lines"], std::ranges::count(log, '\n'));
  EXPECT_GE(log.size(), 100'000U);
  EXPECT_LT(log.size(), 101'000U);
}

TEST_F(LogGeneratorTest, TellsOfTextsThatOrdinaryLinesHaveToo) {
  LogOrder common = order();
  common.recipe.texts = {{"id=", 1}};
  const auto json = nlohmann::json::parse(generate(common).value());
  EXPECT_EQ(json["texts"][0]["count"], lines_with(text(), "id="));
  EXPECT_GT(json["texts"][0]["count"], 1);
}

TEST_F(LogGeneratorTest, WritesTheSameForTheSameSeedAlone) {
  LogOrder one = order();
  ASSERT_TRUE(generate(one));
  const std::string first = text();
  ASSERT_TRUE(generate(one));
  EXPECT_EQ(text(), first);
  one.recipe.seed = 2;
  ASSERT_TRUE(generate(one));
  EXPECT_NE(text(), first);
}

TEST_F(LogGeneratorTest, LeavesOtherFilesAsTheyAre) {
  std::ofstream(file()) << "mine\n";
  EXPECT_THAT(generate(order()).error(), HasSubstr("was not generated"));
  EXPECT_EQ(text(), "mine\n");

  fs::resize_file(file(), 0);
  EXPECT_TRUE(generate(order())) << "an empty file has nothing to lose";
  std::ofstream(file()) << "mine\n";

  fs::rename(file(), directory_ / "other");
  fs::create_symlink("other", file());
  EXPECT_FALSE(generate(order()));
  EXPECT_EQ(text(), "mine\n");
  EXPECT_THAT(generate_log("", order(), sink_).error(), HasSubstr("set generated-logs"));
}

TEST(LogOrderTest, ComesThroughAPayloadAndIsChecked) {
  LogOrder order{.recipe = {.bytes = 5000, .texts = {{"x", 25}}, .seed = 7}, .bytes_per_second = 9};
  const auto read = parse_log_order(to_payload(order));
  ASSERT_TRUE(read) << read.error();
  EXPECT_EQ(to_payload(*read), to_payload(order));

  order.recipe.texts = {{"x", 26}};
  EXPECT_EQ(parse_log_order(to_payload(order)).error(),
            "text: found 'x' 26 times; allowed in a log of this size: at most 25");
  order.recipe.texts = {{"a\nb", 1}};
  EXPECT_THAT(parse_log_order(to_payload(order)).error(), HasSubstr("in one line"));
  order.recipe.bytes = 1;
  EXPECT_EQ(parse_log_order(to_payload(order)).error(),
            "size: found 1 bytes; allowed: 1 kB to 10 GB");
  EXPECT_THAT(parse_log_order("{").error(), HasSubstr("not understood"));
}

}  // namespace
}  // namespace rollcall::agent

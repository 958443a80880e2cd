// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "support/process.hpp"

namespace rollcall {
namespace {

using test::ChildPlan;

/// Programs that have rollcall inside, as others write them.
class EmbeddingTest : public testing::TestWithParam<std::string> {};

TEST_P(EmbeddingTest, CompilesWithTheWarningsThatPeopleUse) {
  const std::filesystem::path root = ROLLCALL_SOURCE_DIR;
  std::vector<std::string> sources = {root / "tests/cpp_consumers/every_struct.cpp"};
  for (const auto& entry : std::filesystem::directory_iterator(root / "examples")) {
    if (entry.path().extension() == ".cpp") sources.push_back(entry.path());
  }
  for (const std::string& source : sources) {
    const auto compiled = test::run({GetParam(), "-std=c++23", "-O2", "-Wall", "-Wextra",
                                     "-Wpedantic", "-Wshadow", "-Wconversion", "-Werror", "-I",
                                     root / "include", "-c", source, "-o", "/dev/null"});
    EXPECT_EQ(compiled.status, 0) << source << '\n' << compiled.err;
  }
}

TEST_P(EmbeddingTest, GivesOneErrorBelowCxx23) {
  const std::filesystem::path root = ROLLCALL_SOURCE_DIR;
  for (const std::string standard : {"-std=c++17", "-std=c++20"}) {
    const auto compiled = test::run({GetParam(), standard, "-fsyntax-only", "-I", root / "include",
                                     "-include", "rollcall/rollcall.hpp", "-xc++", "/dev/null"});
    EXPECT_THAT(compiled.err, testing::HasSubstr("need -std=c++23"));
    EXPECT_EQ(compiled.err.find("error: "), compiled.err.rfind("error: ")) << compiled.err;
  }
}

INSTANTIATE_TEST_SUITE_P(Compilers, EmbeddingTest, testing::Values("g++", "clang++-22"),
                         [](const auto& instance) {
                           return instance.param == "g++" ? "gcc" : "clang";
                         });

TEST(HelloExampleTest, SaysTheSameEachTimeOnABusyMachine) {
  constexpr int rounds = 6;
  constexpr int at_once = 10;
  const auto program =
      std::filesystem::path(ROLLCALL_BINARY).parent_path() / "rollcall_example_hello";
  for (int round = 0; round < rounds; ++round) {
    const test::TempDirectory directory;
    const auto file = [&](int i) { return directory.path() / std::to_string(i); };
    std::vector<std::unique_ptr<test::Child>> runs;
    for (int i = 0; i < at_once; ++i) {
      runs.push_back(std::make_unique<test::Child>(
          ChildPlan{.command = {program}, .out = file(i), .err = file(i)}));
    }
    for (int i = 0; i < at_once; ++i) {
      EXPECT_EQ(runs[static_cast<std::size_t>(i)]->wait(), 0);
      EXPECT_THAT(test::read_file(file(i)),
                  testing::MatchesRegex("member-join second\n"
                                        "member-leave second\n"
                                        "first at 127.0.0.1:[0-9]+ is alive\n"
                                        "second at 127.0.0.1:[0-9]+ is left\n"));
    }
  }
}

}  // namespace
}  // namespace rollcall

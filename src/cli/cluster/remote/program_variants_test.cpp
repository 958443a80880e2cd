// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/remote/program_variants.hpp"

#include <cstdlib>
#include <fstream>
#include <utility>

#include <gtest/gtest.h>

namespace rollcall::cli {
namespace {

class ProgramVariantsTest : public testing::Test {
 protected:
  void SetUp() override { ASSERT_NE(::mkdtemp(directory_.data()), nullptr); }
  void TearDown() override { std::filesystem::remove_all(directory_); }

  [[nodiscard]] std::filesystem::path create(const std::string& name) const {
    std::filesystem::path file = directory_ + "/" + name;
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << "a program";
    return file;
  }

 private:
  std::string directory_ = testing::TempDir() + "rollcall-variants-XXXXXX";
};

TEST_F(ProgramVariantsTest, FindEachOtherInTheTarballThePackageAndABuild) {
  for (const auto& [static_name, quic_name] :
       {std::pair{"usr/local/bin/rollcall", "usr/local/bin/rollcall-quic"},
        {"usr/libexec/rollcall/rollcall-static", "usr/bin/rollcall"},
        {"build/release/static/rollcall", "build/release/rollcall"}}) {
    const auto without_quic = create(static_name);
    const auto with_quic = create(quic_name);

    for (const auto& program : {without_quic, with_quic}) {
      EXPECT_EQ(static_variant(program), without_quic) << program;
      EXPECT_EQ(quic_variant(program), with_quic) << program;
    }
  }
}

TEST_F(ProgramVariantsTest, AProgramThatIsAloneStandsForBoth) {
  const auto program = create("usr/bin/rollcall");

  EXPECT_EQ(static_variant(program), program);
  EXPECT_EQ(quic_variant(program), program);
}

TEST(ChoosesQuicTest, ReadsTheSettingAndNothingElse) {
  EXPECT_TRUE(chooses_quic("name: db1\ntransport: 'quic'  # over the WAN\n"));
  EXPECT_TRUE(chooses_quic(R"({"transport": "quic"})"));
  for (const char* const config : {"", "quic", "transport: tcp", "# transport: quic", "[", "[1]"}) {
    EXPECT_FALSE(chooses_quic(config)) << config;
  }
}

}  // namespace
}  // namespace rollcall::cli

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/flags.hpp"

#include <gmock/gmock.h>

namespace rollcall {
namespace {

using testing::ElementsAre;

auto normalized(const std::vector<std::string>& words) {
  return normalize_flags(words, [](const std::string& name) -> std::optional<KnownFlag> {
    if (name != "token" && name != "json") return std::nullopt;
    return KnownFlag{.name = name, .takes_value = name == "token"};
  });
}

TEST(FlagsTest, OneDashCountsAsTwo) {
  EXPECT_THAT(normalized({"-json", "-token", "a", "-token=b=", "-json=false"}).value(),
              ElementsAre("--json", "--token", "a", "--token=b=", "--json=false"));
}

TEST(FlagsTest, ValuesAndUnknownWordsStay) {
  const std::vector<std::string> words = {
      "json", "", "-", "--", "-=", "-in", "---json", "--token", "-1s", "--token=-json", "--token"};

  EXPECT_EQ(normalized(words).value(), words);
}

TEST(FlagsTest, AnEmptyValueIsAWordOfItsOwn) {
  EXPECT_THAT(normalized({"leave", "--token=", "--json", "x="}).value(),
              ElementsAre("leave", "--token", "", "--json", "x="));
}

TEST(FlagsTest, RefusesWhatAnUnsetVariableLeavesBehind) {
  EXPECT_EQ(normalized({"--token", "-json"}),
            std::unexpected("--token needs a value, but the flag --json follows; if that is the "
                            "value, write --token=VALUE"));
  EXPECT_EQ(normalized({"--json="}),
            std::unexpected("--json has nothing after '='; allowed: true or false"));
}

}  // namespace
}  // namespace rollcall

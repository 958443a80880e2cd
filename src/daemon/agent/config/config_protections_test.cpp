// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/config/config_protections.hpp"

#include <gmock/gmock.h>

namespace rollcall::agent {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::StartsWith;

class ProtectionsTest : public testing::Test {
 protected:
  using Words = std::vector<std::string>;

  static std::string refusal(const std::string& yaml, const Words& flags = {}) {
    const auto config = resolve({parse_config_text(yaml, "f"), parse_flags(flags).raw});
    return config ? "" : to_text(config.error().front());
  }

  static Words warnings(const Words& flags, const Words& empty_variables) {
    const auto nothing = [](const std::string&) { return std::optional<std::string>(); };
    return load_config(parse_flags(flags), nothing, empty_variables).value().warnings;
  }

  static bool starts_unprotected(const std::string& yaml) {
    const auto config = resolve({parse_config_text(yaml, "f")});
    return config && (config->settings.key_file.empty() || config->settings.token_file.empty() ||
                      config->settings.allow.empty());
  }
};

TEST_F(ProtectionsTest, SurviveEverySingleTypingMistake) {
  const std::string yaml =
      "tag:\n  role: \"db\"\nkey-file: /etc/k\n"
      "handler:\n  all: 'logger -t r'\ntoken-file: /etc/t\n"
      "service:\n- name: web\n  meta:\n    v: a\nallow: [10.0.0.0/8]\nlog-file: \"/l\"\n";
  ASSERT_EQ(refusal(yaml), "");

  for (std::size_t at = 0; at < yaml.size(); ++at) {
    Words mistakes = {std::string(yaml).erase(at, 1)};
    for (const char* typed : {"\"", "'", " ", "  ", "    ", "\t", "\n", "\\", "|", ">", "{",
                              "}",  "[", "]", "&",  "*",    "!",  "%",  "?",  "-", ":", ","}) {
      mistakes.push_back(std::string(yaml).insert(at, typed));
    }
    for (const std::string& mistake : mistakes) {
      EXPECT_FALSE(starts_unprotected(mistake)) << mistake;
    }
  }
}

TEST_F(ProtectionsTest, AreRefusedInsideAnotherSetting) {
  EXPECT_THAT(refusal("tag:\n  role: db\n  key-file: k\n"),
              StartsWith("f:3:3: key-file: found inside"));
  EXPECT_THAT(refusal("tag:\n  allow: fd00::/64\n"), StartsWith("f:2:3: allow: found inside"));
  EXPECT_THAT(refusal("handler:\n  all: |\n    logger\n    token_file: t\n"),
              StartsWith("f:4:5: token-file: found inside"));
  EXPECT_THAT(refusal("{\"tag\": {\"role\": \"db\",\n\"key-file\": \"k\"}}"),
              StartsWith("f:2:1: key-file: found inside"));
}

TEST_F(ProtectionsTest, LeaveTheirNamesFreeForOtherUses) {
  EXPECT_EQ(refusal("tag:\n  allow: reads\n# key-file: k\n"), "");
  EXPECT_EQ(refusal("tag: {key-file: k}\n"), "");
  EXPECT_EQ(refusal("tag:\n  key-file: k\nkey-file: k\n"), "");
  EXPECT_EQ(refusal("http:\n  cert-file: c\n  key-file: k\n"), "");
}

TEST_F(ProtectionsTest, AreNotSwitchedOffByAnEmptyValue) {
  EXPECT_THAT(refusal("key-file: {}\n"), StartsWith("f:1:1: key-file: found a map"));
  EXPECT_THAT(refusal("allow: 10.0.0.0/8\n", {"--allow="}),
              StartsWith("flag --allow: is empty, which would switch off the protection of f:1:1"));
}

TEST_F(ProtectionsTest, WarnWhenTheyAreNamedButEmpty) {
  EXPECT_THAT(warnings({"--allow", ""}, {}),
              ElementsAre("flag --allow: allow is empty, so this protection is off"));
  EXPECT_THAT(
      warnings({}, {"ROLLCALL_TOKEN_FILE"}),
      ElementsAre(StartsWith("environment variable ROLLCALL_TOKEN_FILE: token-file is empty")));
  EXPECT_THAT(warnings({}, {"ROLLCALL_CONFIG"}), ElementsAre(StartsWith("no configuration file")));
  EXPECT_THAT(warnings({"--token-file", "t"}, {"ROLLCALL_TOKEN_FILE"}), IsEmpty());
  EXPECT_THAT(warnings({}, {}), IsEmpty());
}

}  // namespace
}  // namespace rollcall::agent

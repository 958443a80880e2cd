// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/routing/json_body.hpp"

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "daemon/agent/api/routing/api_json.hpp"

namespace rollcall::agent {
namespace {

std::string refusal_of(const std::string& text) {
  const auto tree = json_in(text, "send JSON");
  return tree ? "" : tree.error().message;
}

TEST(JsonBody, AgreesWithAnotherParserWhicheverByteIsChanged) {
  const std::string usual =
      R"({"a":"10.11.12.13:14150","b":[10,18446744073709551615,-7,0.1,2e-3,true,null,{}],)"
      R"("c\n":{"é":"€😀","d":"x\"\u00e9\ud83d\ude00y"},"":10})";
  ASSERT_EQ(refusal_of(usual), "");

  for (std::size_t at = 0; at < usual.size(); ++at) {
    EXPECT_NE(refusal_of(usual.substr(0, at)), "");
    for (int byte = 1; byte < 256; ++byte) {
      std::string text = usual;
      text[at] = static_cast<char>(byte);
      const auto ours = json_in(text, "");
      if (!ours && ours.error().code == "invalid-value") continue;  // a name is there twice
      const auto other = nlohmann::ordered_json::parse(text, nullptr, /*allow_exceptions=*/false);
      ASSERT_EQ(ours.has_value(), !other.is_discarded()) << text;
      ASSERT_TRUE(!ours || *ours == other) << text;
    }
  }
}

TEST(JsonBody, KeepsALongStringWithManyEscapes) {
  nlohmann::ordered_json tree;
  std::string text;
  for (int line = 0; line < 3000; ++line) text += "é \"" + std::to_string(line) + "\"\n";
  tree[text] = {text, "plain"};

  EXPECT_EQ(json_in(tree.dump(-1, ' ', /*ensure_ascii=*/true), "").value(), tree);
}

TEST(JsonBody, SkipsAByteOrderMark) {
  EXPECT_EQ(json_in("\xEF\xBB\xBF[1]\r\n", "").value(), nlohmann::ordered_json::array({1}));
}

TEST(JsonBody, SaysWhatIsWrongAndWhere) {
  using testing::HasSubstr;
  EXPECT_THAT(refusal_of(" \n"), HasSubstr("it is empty"));
  EXPECT_THAT(refusal_of(R"({"a":)"), HasSubstr("it ends too early"));
  EXPECT_THAT(refusal_of("[1,\n ]"), HasSubstr("a trailing comma at line 2, column 2"));
  EXPECT_THAT(refusal_of("{'a':1}"), HasSubstr("a single quote at line 1, column 2"));
  EXPECT_THAT(refusal_of("{} {}"), HasSubstr("a syntax error at line 1, column 4"));
  EXPECT_THAT(refusal_of(std::string("[1]  \0", 6)), HasSubstr("line 1, column 6"));
  EXPECT_THAT(refusal_of("[1e999]"), HasSubstr("a number is too large"));
  EXPECT_THAT(refusal_of(R"([{"a":1,"\u0061":1}])"), HasSubstr("given twice"));
  EXPECT_THAT(refusal_of(std::string(17, '[') + std::string(17, ']')), HasSubstr("deeper than 16"));
  EXPECT_EQ(refusal_of(std::string(16, '[') + std::string(16, ']')), "");
}

}  // namespace
}  // namespace rollcall::agent

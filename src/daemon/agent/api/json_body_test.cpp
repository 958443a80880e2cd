// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/json_body.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "daemon/agent/api/api_json.hpp"

namespace rollcall::agent {
namespace {

TEST(JsonBody, ParsesInPlaceOnlyWhatTheOtherParserReadsTheSameWay) {
  const std::string usual =
      R"({"a":"10.11.12.13:14150","b":[10,18446744073709551615,true,null,{}],"c":{"é":"€😀"},"":10})";
  JsonBody body;
  ASSERT_TRUE(body.parse_in_place(usual));

  for (std::size_t at = 0; at < usual.size(); ++at) {
    EXPECT_FALSE(body.parse_in_place(usual.substr(0, at)));
    for (int byte = 0; byte < 256; ++byte) {
      std::string text = usual;
      text[at] = static_cast<char>(byte);
      const auto view = body.parse_in_place(text);
      if (!view) continue;
      const auto tree = json_in(text, "");
      ASSERT_TRUE(tree) << text;
      ASSERT_EQ(view->dump(), tree->dump());
    }
  }
}

TEST(JsonBody, LeavesTheRestToTheOtherParser) {
  for (const char* const text : {"[-0]", "[-1]", "[0.1]", "[1e999]", R"(["\n"])", "{} {}", "[1,]",
                                 R"([{"a":1,"a":1}])", "[[[[[[[[[]]]]]]]]]"}) {
    EXPECT_FALSE(JsonBody().parse_in_place(text)) << text;
  }
}

TEST(JsonBody, ShowsATreeAsItIs) {
  const std::string text = R"({"b":[-1,0.1,"\n",[],false],"a":{"\"":null}})";

  EXPECT_EQ(JsonBody().adopt(nlohmann::ordered_json::parse(text)).dump(), text);
}

}  // namespace
}  // namespace rollcall::agent

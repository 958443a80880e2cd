// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/documents/yaml.hpp"

#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>

namespace rollcall::documents {
namespace {

using testing::EndsWith;
using testing::StartsWith;
using TextPairs = std::vector<std::pair<std::string, std::string>>;

std::string refusal_of(const std::string& text) {
  const auto root = parse_yaml(text);
  return root ? "" : to_text(root.error(), "f");
}

TEST(ParseYamlTest, NamesWhereAnUnclosedQuoteOpens) {
  const TextPairs places = {
      {"tag:\n  role: \"db\nkey-file: k\ntoken-file: t\n", "2:9"},
      {"tag:\r\n  role: 'db\r\nkey-file: k\r\n", "2:9"},
      {"role: \"db", "1:7"},
      {"role: \"db\n\n  ", "1:7"},
      {"role: \"db'\nkey-file: k\n", "1:7"},
      {"role: 'db''\nkey-file: k\n", "1:7"},
      {"role: \"db\\\"\nkey-file: k\n", "1:7"},
      {"\uFEFFcity: Zürich\nrole: \"db\nkey-file: k\n", "2:7"},
      {"role: &a !!str # why\n  \"db\nkey-file: k\n", "2:3"},
      {"name: web\n\"role: db\nkey-file: k\n", "2:1"},
      {"role: \"db\nkey-file: k\n---\n", "1:7"},
      {"tag: {role: \"db}\nkey-file: k\n", "1:13"},
      // A later quote seems to close it.
      {"role: \"db\nkey-file: k\nzone: eu\"\n", "1:7"},
      {"role: \"db\nkey-file: k\nzone: \"eu\"\n", "1:7"},
      {"role: \"db\nkey-file: k\nchannel: \"#ops\"\n", "1:7"},
      {"role: 'db\nkey-file: k\n# the operators'\n", "1:7"},
      {"# it's: 'fine\nrole: 'db\n# the cluster's key\nkey-file: k\n", "2:7"},
      {"hosts:\n  - \"db1\n  - db2\"\n", "2:5"},
      {"- name: \"db1\n  ssh: admin@db1\"\n", "1:9"},
      {"{\n\t\"role\": \"db,\n\t\"key-file\": \"k\"\n}\n", "2:10"},
  };
  for (const auto& [text, place] : places) {
    EXPECT_THAT(refusal_of(text), StartsWith("f:" + place + ": the quote that opens here is not"))
        << text;
  }
}

TEST(ParseYamlTest, AcceptsQuotesThatAreClosedOrAreText) {
  const TextPairs values = {
      {"a: it's 19\" wide # or 'so\n", "it's 19\" wide"},
      {"a: 'it''s'\n", "it's"},
      {"a: ''\n", ""},
      {"a: 'C:\\'\n", "C:\\"},
      {"a: \"C:\\\\\"\n", "C:\\"},
      {"a: \"curl -H\n  Accept: text\" # why\n", "curl -H Accept: text"},
      {"a:\n  \"curl -H\n  Accept: text\"\n", "curl -H Accept: text"},
      {"a: \"not\nindented\"\n", "not indented"},
      {"a: |\n  \"open\n  b: 'open\nc: d\n", "\"open\nb: 'open\n"},
      {"a: the\n  '90s\n", "the '90s"},
      {"{\"a\":\"b\",\n\"c\":\"d\"}", "b"},
  };
  for (const auto& [text, value] : values) {
    const auto root = parse_yaml(text);
    ASSERT_TRUE(root.has_value()) << text << refusal_of(text);
    EXPECT_EQ((*root)["a"].Scalar(), value);
  }
}

TEST(ParseYamlTest, BlamesNoQuoteInABlockForALaterError) {
  const std::string script = "handler:\n  view: |- # why\n    echo \"one\n\n    \"two\n";

  EXPECT_THAT(refusal_of(script + "cluster: a: b\n"), StartsWith("f:6:11: this is not YAML"));
  EXPECT_THAT(refusal_of(script + "  all: \"true\ncluster: \"eu\"\n"),
              StartsWith("f:6:8: the quote that opens here is not closed"));
}

TEST(ParseYamlTest, SaysThatAnIpv6AddressNeedsQuotes) {
  for (const std::string text : {"bind: [::]:7420\n", "join:\n  - [fd00::1]:7420\n"}) {
    EXPECT_THAT(refusal_of(text), testing::HasSubstr("put an IPv6 address in quotes")) << text;
  }
}

TEST(ParseYamlTest, RefusesCharactersThatWouldEndTheText) {
  for (const char control : {'\0', '\4'}) {
    EXPECT_THAT(refusal_of(std::string("name: web\n") + control + "key-file: k\n"),
                StartsWith("f:2:1: this is not YAML: found a control character"));
  }
}

TEST(ParseYamlTest, RefusesAValueThatWouldBeReadAsAType) {
  EXPECT_THAT(refusal_of("allow: !10.0.0.0/8\nname: web\n"),
              StartsWith("f:1:8: YAML reads a word"));
  for (const char* const text :
       {"a: ! test -e '/run/drain'", "a: !env HOST", "a: &drain ! test -e /run/drain",
        "a: !\n  test -e /run/drain", "a: ! [ -e /run/drain ]", "a: !merge {b: c}",
        "a: !vault |\n  6162"}) {
    EXPECT_THAT(refusal_of(text), StartsWith("f:1:4: YAML reads a word")) << text;
  }
  EXPECT_EQ(refusal_of("a: ! 'b'\nc: !<!> d\ne: |\n  ! test -e /run/drain\n"), "");
  EXPECT_EQ(refusal_of("a: '!b'\nc: !!str ''\n"), "");
}

TEST(ParseYamlTest, RefusesASecondDocument) {
  EXPECT_EQ(refusal_of("a: 1\n"), "");
  EXPECT_EQ(refusal_of(""), "");
  EXPECT_EQ(refusal_of("a: 1\n---\nb: 2\n"), "f:2:1: found a second document; allowed: one");
  EXPECT_EQ(refusal_of("{},"), "f:1:3: found a second document; allowed: one");
}

TEST(ParseYamlTest, NamesSlipsThatPeopleDoNotSee) {
  EXPECT_THAT(refusal_of("a:\n\tb: 1\n"),
              EndsWith("this is not YAML: line 2 begins with a tab; allowed: spaces"));
  EXPECT_THAT(refusal_of("a: 1\nb:\u00A0x\nc: 2\n"),
              EndsWith("this is not YAML: line 2 has a no-break space, as text copied from web "
                       "pages does; allowed: spaces"));
  EXPECT_THAT(
      refusal_of("```yaml\na: 1\n```\n"),
      EndsWith("this is not YAML: line 1 is the fence of a Markdown code block; leave it out"));
  EXPECT_THAT(refusal_of("a: [1\n"), testing::HasSubstr("this is not YAML: "));
}

TEST(ParseYamlTest, ResolvesMergeKeys) {
  const auto root = parse_yaml(
      "- &web {name: web, port: 80, tags: [eu]}\n"
      "- &tls {<<: *web, port: 443}\n"
      "- {name: api, <<: [*tls, *web]}\n");

  ASSERT_TRUE(root.has_value());
  EXPECT_EQ(YAML::Dump((*root)[0]), "{name: web, port: 80, tags: [eu]}");
  EXPECT_EQ(YAML::Dump((*root)[2]), "{name: api, port: 443, tags: [eu]}");
  EXPECT_EQ((*root)[2]["port"].Mark().line, 1);
  EXPECT_THAT(refusal_of("<<: web"), StartsWith("f:1:1: found no map after '<<'"));
  EXPECT_EQ(refusal_of("'<<': web"), "");
}

TEST(ParseYamlTest, RefusesEndlessAndOversizedTrees) {
  std::string doubling = "- &0 web\n";
  for (int i = 0; i < 40; ++i) {
    doubling += "- &" + std::to_string(i + 1) + " [*" + std::to_string(i) + ", *" +
                std::to_string(i) + "]\n";
  }
  std::string wide;
  for (int i = 0; i < 20'000; ++i) wide += "rack" + std::to_string(i) + ": eu\n";

  EXPECT_THAT(refusal_of("&a {tag: *a}"), StartsWith("f:1:10: this alias refers to a value that"));
  EXPECT_THAT(refusal_of(doubling), EndsWith("repeat too much; allowed: 8 MiB in all"));
  EXPECT_THAT(refusal_of(wide), EndsWith("20000 keys; allowed: at most 4096"));
  EXPECT_THAT(refusal_of(std::string(100'000, '[')), EndsWith("too deeply; allowed: 64 levels"));
}

TEST(ParseYamlTest, ReadsSurrogatePairsOnlyInDoubleQuotes) {
  const auto root = parse_yaml(R"(["to \ud83d\ude80\uD83C\uDF19", '"\ud83d\ude80"'])");

  ASSERT_TRUE(root.has_value());
  EXPECT_EQ((*root)[0].Scalar(), "to 🚀🌙");
  EXPECT_EQ((*root)[1].Scalar(), R"("\ud83d\ude80")");
}

TEST(ParseYamlTest, AcceptsADocumentMarkerAtTheEnd) {
  EXPECT_EQ(refusal_of("---\nname: web\n---\n# end\n"), "");
  EXPECT_NE(refusal_of("name: web\n---\n---\nkey-file: k\n"), "");
}

TEST(ParseYamlTest, NamesMistakesInJson) {
  EXPECT_THAT(refusal_of("{\n\t\"name\": \"web\"\n\t\"cluster\": \"eu\"\n}"),
              EndsWith("a ',' or '}' is missing before this"));
  EXPECT_THAT(refusal_of("{\n  // ours\n  \"name\": \"web\"\n}"),
              testing::HasSubstr("line 2 has a comment"));
}

TEST(ParseYamlTest, ReadsTheEscapeOfANoBreakSpaceAsUtf8) {
  const YAML::Node root = parse_yaml(R"(["rack\_7\N", 'a\_b', "c\\_d"])").value();
  EXPECT_EQ(root[0].Scalar(), "rack\u00A07\xC2\x85");
  EXPECT_EQ(root[1].Scalar(), R"(a\_b)");
  EXPECT_EQ(root[2].Scalar(), R"(c\_d)");
}

}  // namespace
}  // namespace rollcall::documents

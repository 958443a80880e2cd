// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/service_rules.hpp"

#include <gmock/gmock.h>

#include "protocol/wire/tags.hpp"

namespace rollcall::runtime {
namespace {

using member::decode_service;
using member::encode_service;
using member::Reader;
using testing::HasSubstr;

std::string problem(const Service& service) {
  const auto checked = checked_service(service);
  return checked ? "" : checked.error().field + ": " + checked.error().message;
}

TEST(ServiceFacts, SayWhatTheServiceWas) {
  const Service service = checked_service({.id = "web-1",
                                           .name = "web",
                                           .address = "10.0.0.9",
                                           .port = 80,
                                           .tags = {"eu", "blue", "eu"},
                                           .meta = {{"version", "1.2"}, {"empty", ""}},
                                           .health = Health::warning})
                              .value();
  EXPECT_EQ(service.tags, (std::vector<std::string>{"blue", "eu"}));
  EXPECT_EQ(decode_service("web-1", encode_service(service)), service);

  const Service least = checked_service({.name = "web"}).value();
  EXPECT_EQ(least.id, "web");
  EXPECT_EQ(decode_service("web", encode_service(least)), least);
}

TEST(ServiceFacts, TellOnlyTheOwnDiskHowItIsChecked) {
  const Service service = checked_service({.name = "web",
                                           .port = 80,
                                           .check = {.type = CheckType::http,
                                                     .target = "http://10.0.0.7/up",
                                                     .successes = 2,
                                                     .status = 204}})
                              .value();
  EXPECT_EQ(decode_service("web", encode_service(service, Reader::own_disk)), service);
  EXPECT_EQ(decode_service("web", encode_service(service))->check.type, CheckType::none);

  const Service reporting =
      checked_service({.name = "job", .ttl = std::chrono::seconds(30)}).value();
  EXPECT_EQ(decode_service("job", encode_service(reporting, Reader::own_disk)), reporting);
  EXPECT_EQ(decode_service("job", encode_service(reporting))->ttl, Duration::zero());
}

TEST(ServiceFacts, HaveNotesThatFit) {
  EXPECT_EQ(fitting_note("fine\nreally"), "fine really");
  EXPECT_EQ(fitting_note("Ger\xe4t fehlt seit heute"), "Ger?t fehlt seit heute");
  const std::string umlauts = "\xc3\xa4";
  std::string text = "x";
  while (text.size() < 400) text += umlauts;
  EXPECT_EQ(fitting_note(text), text.substr(0, 255)) << "no half a letter";
}

TEST(ServiceFacts, PassOverWhatALaterVersionSays) {
  const auto encoded = wire::encode_tags({{"name", "web"}, {"health", "asleep"}, {"new", "x"}});
  const auto service = decode_service("web", as_text(*encoded));
  ASSERT_TRUE(service.has_value());
  EXPECT_EQ(service->health, Health::critical) << "what is not understood is not offered";
  EXPECT_FALSE(decode_service("web", "no tags").has_value());
  EXPECT_FALSE(decode_service("web", "").has_value()) << "without a name";
}

TEST(ServiceFacts, RefuseWhatIsNoService) {
  EXPECT_EQ(problem({.name = "helloworld.Greeter"}), "");
  for (const std::string name : {"a..b", "a.", ".a", "a b", "a._b"}) {
    EXPECT_THAT(problem({.name = name}),
                HasSubstr("service: found '" + name + "'; allowed: 1 to 63"));
  }
  EXPECT_THAT(problem({.id = "a\nb", .name = "web"}), HasSubstr("id: found 'a"));
  EXPECT_THAT(problem({.id = "rollcall.id", .name = "web"}),
              HasSubstr("not starting with 'rollcall.'"));
  for (const char* const address : {"a b", "10.0.0.1:80", "http://a", "999.0.0.1", "0.0.0.0"}) {
    EXPECT_THAT(problem({.name = "web", .address = address}),
                HasSubstr("address: found '" + std::string(address) + "'; allowed: a host"));
  }
  for (const char* const address : {"10.0.0.1", "fd00::1", "db1.example", "a_b-c"}) {
    EXPECT_EQ(problem({.name = "web", .address = address}), "");
  }
  EXPECT_THAT(problem({.name = "web", .tags = {"a\tb"}}), HasSubstr("symbols and spaces"));
  EXPECT_EQ(problem({.name = "web", .tags = {"urlprefix-/css strip=/css"}}), "");
  EXPECT_THAT(problem({.name = "web", .tags = {""}}), HasSubstr("tags: found ''"));
  EXPECT_THAT(problem({.name = "web", .meta = {{"", "x"}}}), HasSubstr("meta: found ''"));
  EXPECT_THAT(problem({.name = "web", .check = {.type = CheckType::tcp}}),
              HasSubstr("check.target: there is nothing to check"));
  EXPECT_THAT(problem({.name = "web", .port = 80, .check = {.type = CheckType::tcp, .misses = 0}}),
              HasSubstr("check.misses: 0 is not allowed"));
  const GroupCheck slow{.type = CheckType::tcp, .successes = 101};
  EXPECT_THAT(problem({.name = "web", .port = 80, .check = slow}), HasSubstr("check.successes"));
  const GroupCheck strange{.type = CheckType::tcp, .status = 204};
  EXPECT_THAT(problem({.name = "web", .port = 80, .check = strange}),
              HasSubstr("check.status: only a check by HTTP has a status"));
  EXPECT_THAT(problem({.name = "web", .ttl = std::chrono::nanoseconds(1)}), HasSubstr("ttl: "));
  EXPECT_EQ(problem({.name = "web",
                     .port = 80,
                     .check = {.type = CheckType::tcp},
                     .ttl = std::chrono::seconds(1)}),
            "ttl: it cannot be combined with a check; give only one of them");
  EXPECT_EQ(problem({.name = "web", .meta = {{"k", std::string(5'000, 'x')}}}),
            "meta: the service 'web' is too long; allowed: 3800 bytes with its tags and meta");
}

}  // namespace
}  // namespace rollcall::runtime

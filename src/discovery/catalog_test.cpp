// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "discovery/catalog.hpp"

#include <map>

#include <gmock/gmock.h>

#include "base/prng.hpp"
#include "discovery/members_test.hpp"

namespace rollcall::discovery {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class CatalogTest : public testing::Test {
 protected:
  void set(Member member) {
    members_.set(std::move(member));
    catalog_.update(members_.list());
  }
  /// "a/web-1" for each.
  static std::vector<std::string> texts(const std::vector<Instance>& instances) {
    std::vector<std::string> list;
    list.reserve(instances.size());
    for (const Instance& one : instances) list.push_back(one.member->name + "/" + one.service->id);
    return list;
  }

  MembersForTest members_;
  Catalog catalog_{100};
};

TEST_F(CatalogTest, ShowsWhoOffersWhat) {
  set({.name = "b", .address = "10.0.0.2:7420", .services = {{.id = "web", .name = "web"}}});
  set({.name = "a",
       .address = "10.0.0.1:7420",
       .services = {{.id = "db", .name = "db", .address = "db.example"},
                    {.id = "web-1", .name = "web"},
                    {.id = "web-2", .name = "web"}}});
  EXPECT_THAT(texts(catalog_.instances_of("web")), ElementsAre("a/web-1", "a/web-2", "b/web"));
  EXPECT_EQ(host_of(catalog_.instances_of("web").back()), "10.0.0.2");
  EXPECT_EQ(host_of(catalog_.instances_of("db").front()), "db.example");
  EXPECT_THAT(catalog_.instances_of("cache"), IsEmpty());
}

TEST_F(CatalogTest, CountsTheChangesOfEachNameAlone) {
  const Service web{.id = "web", .name = "web"};
  const Service db{.id = "db", .name = "db"};
  set({.name = "a", .services = {db, web}});
  const std::uint64_t db_index = catalog_.index_of("db");
  const std::uint64_t web_index = catalog_.index_of("web");
  const std::uint64_t names_index = catalog_.names_index();

  set({.name = "a", .rtt = std::chrono::nanoseconds(5), .services = {db, web}});
  EXPECT_EQ(catalog_.index_of("web"), web_index) << "a round trip is no change";

  set({.name = "a", .services = {db, {.id = "web", .name = "web", .health = Health::warning}}});
  EXPECT_GT(catalog_.index_of("web"), web_index);
  EXPECT_EQ(catalog_.index_of("db"), db_index);
  EXPECT_EQ(catalog_.names_index(), names_index) << "the names and tags are as they were";

  set({.name = "a", .state = MemberState::suspect, .services = {db}});
  EXPECT_GT(catalog_.index_of("db"), db_index) << "look-ups show that its member is suspected";
  EXPECT_GT(catalog_.names_index(), names_index);
}

TEST_F(CatalogTest, GrowsItsNumbersAlsoWhenAServiceGoesAndComesBack) {
  set({.name = "a", .services = {{.id = "web", .name = "web"}}});
  const std::uint64_t there = catalog_.index_of("web");
  set({.name = "a", .state = MemberState::failed, .services = {{.id = "web", .name = "web"}}});
  EXPECT_THAT(catalog_.instances_of("web"), IsEmpty()) << "it is gone with its owner";
  const std::uint64_t gone = catalog_.index_of("web");
  EXPECT_GT(gone, there);
  set({.name = "a", .services = {{.id = "web", .name = "web"}}});
  EXPECT_GT(catalog_.index_of("web"), gone);
}

TEST_F(CatalogTest, FindsNamesWhateverTheirCase) {
  set({.name = "a", .services = {{.id = "1", .name = "Web"}, {.id = "2", .name = "web"}}});
  set({.name = "b", .services = {{.id = "3", .name = "webb"}}});
  EXPECT_THAT(texts(catalog_.instances_of("WEB")), ElementsAre("a/1", "a/2"));
  const std::uint64_t before = catalog_.index_of("web");

  set({.name = "a", .services = {{.id = "2", .name = "web"}}});

  EXPECT_THAT(texts(catalog_.instances_of("Web")), ElementsAre("a/2"));
  EXPECT_GT(catalog_.index_of("web"), before) << "its watchers are woken";
}

/// After any changes, it shows what one that never saw them would.
TEST_F(CatalogTest, IsAlwaysAsIfItWereNew) {
  Prng prng(7);
  const std::vector<std::string> names = {"a", "b", "c", "d"};
  set({.name = "0"});
  for (int i = 0; i < 2000; ++i) {
    Member member{.name = names[prng.below(names.size())], .state = MemberState::alive};
    if (prng.chance(0.2)) member.state = MemberState::failed;
    for (const char* const id : {"1", "2", "3"}) {
      if (prng.chance(0.5)) {
        member.services.push_back({.id = id, .name = prng.chance(0.5) ? "web" : "db"});
      }
    }
    prng.chance(0.2) ? members_.remove(member.name) : members_.set(member);
    if (prng.chance(0.5)) continue;  // several changes at once
    catalog_.update(members_.list());

    Catalog fresh(1);
    fresh.update(members_.list());
    ASSERT_EQ(catalog_.offers().size(), fresh.offers().size()) << "step " << i;
    for (const auto& [name, offer] : fresh.offers()) {
      ASSERT_EQ(texts(catalog_.instances_of(name)), texts(offer.instances)) << "step " << i;
    }
  }
}

}  // namespace
}  // namespace rollcall::discovery

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/discovery/catalog.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <gmock/gmock.h>

#include "base/prng.hpp"
#include "base/sample_names_test.hpp"
#include "base/samples.hpp"
#include "daemon/discovery/members_test.hpp"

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
  set({.name = "b"_host, .address = "10.0.0.2:7420", .services = {{.id = "web", .name = "web"}}});
  set({.name = "a"_host,
       .address = "10.0.0.1:7420",
       .services = {{.id = "db", .name = "db", .address = "db.example"},
                    {.id = "web-1", .name = "web"},
                    {.id = "web-2", .name = "web"}}});
  EXPECT_THAT(texts(catalog_.instances_of("web")),
              ElementsAre("<a>/web-1"_named, "<a>/web-2"_named, "<b>/web"_named));
  EXPECT_EQ(host_of(catalog_.instances_of("web").back()), "10.0.0.2");
  EXPECT_EQ(host_of(catalog_.instances_of("db").front()), "db.example");
  EXPECT_THAT(catalog_.instances_of("cache"), IsEmpty());
}

TEST_F(CatalogTest, CountsTheChangesOfEachNameAlone) {
  const Service web{.id = "web", .name = "web"};
  const Service db{.id = "db", .name = "db"};
  set({.name = "a"_host, .services = {db, web}});
  const std::uint64_t db_index = catalog_.index_of("db");
  const std::uint64_t web_index = catalog_.index_of("web");
  const std::uint64_t names_index = catalog_.names_index();

  set({.name = "a"_host, .rtt = std::chrono::nanoseconds(5), .services = {db, web}});
  EXPECT_EQ(catalog_.index_of("web"), web_index) << "a round trip is no change";

  set({.name = "a"_host,
       .services = {db, {.id = "web", .name = "web", .health = Health::warning}}});
  EXPECT_GT(catalog_.index_of("web"), web_index);
  EXPECT_EQ(catalog_.index_of("db"), db_index);
  EXPECT_EQ(catalog_.names_index(), names_index) << "the names and tags are as they were";

  set({.name = "a"_host, .state = MemberState::suspect, .services = {db}});
  EXPECT_GT(catalog_.index_of("db"), db_index) << "look-ups show that its member is suspected";
  EXPECT_GT(catalog_.names_index(), names_index);
}

TEST_F(CatalogTest, GrowsItsNumbersAlsoWhenAServiceGoesAndComesBack) {
  set({.name = "a"_host, .services = {{.id = "web", .name = "web"}}});
  const std::uint64_t there = catalog_.index_of("web");
  set({.name = "a"_host, .state = MemberState::failed, .services = {{.id = "web", .name = "web"}}});
  EXPECT_THAT(catalog_.instances_of("web"), IsEmpty()) << "it is gone with its owner";
  const std::uint64_t gone = catalog_.index_of("web");
  EXPECT_GT(gone, there);
  set({.name = "a"_host, .services = {{.id = "web", .name = "web"}}});
  EXPECT_GT(catalog_.index_of("web"), gone);
}

TEST_F(CatalogTest, FindsNamesWhateverTheirCase) {
  set({.name = "a"_host, .services = {{.id = "1", .name = "Web"}, {.id = "2", .name = "web"}}});
  set({.name = "b"_host, .services = {{.id = "3", .name = "webb"}}});
  EXPECT_THAT(texts(catalog_.instances_of("WEB")), ElementsAre("<a>/1"_named, "<a>/2"_named));
  const std::uint64_t before = catalog_.index_of("web");

  set({.name = "a"_host, .services = {{.id = "2", .name = "web"}}});

  EXPECT_THAT(texts(catalog_.instances_of("Web")), ElementsAre("<a>/2"_named));
  EXPECT_GT(catalog_.index_of("web"), before) << "its watchers are woken";
}

/// A member in any state, with some of three services.
Member any_member(Prng& prng) {
  const std::vector<std::string> names = {"orders-api-internal", "Orders-API-Internal", "db"};
  Member member{.name = sample::host_name(1 + prng.below(9)),
                .state = prng.chance(0.2) ? MemberState::failed : MemberState::alive};
  for (std::size_t id = 0; id < 3; ++id) {
    if (prng.chance(0.5)) continue;
    member.services.push_back({.id = sample::client_id(id), .name = names[prng.below(3)]});
  }
  std::ranges::sort(member.services, {}, &Service::id);
  return member;
}

/// "member/id" of all that living members offer under one of the names.
std::vector<std::string> offered_in(const std::map<std::string, Member>& members,
                                    const std::set<std::string>& names) {
  std::vector<std::string> found;
  for (const auto& [name, member] : members) {
    for (const Service& service : member.services) {
      if (member.state != MemberState::alive || !names.contains(service.name)) continue;
      found.push_back(name + "/" + service.id);
    }
  }
  return found;
}

TEST_F(CatalogTest, FindsWhatAPlainMapHasAndWakesReadersOfEachChange) {
  const std::map<std::string, std::set<std::string>> spellings = {
      {"ORDERS-api-internal", {"orders-api-internal", "Orders-API-Internal"}}, {"db", {"db"}}};
  Prng prng(7);
  std::map<std::string, Member> model;
  std::map<std::string, std::pair<std::vector<std::string>, std::uint64_t>> last_read;
  set({.name = sample::host_name(0)});
  for (int step = 0; step < 2000 && !HasFailure(); ++step) {
    const Member member = any_member(prng);
    if (prng.chance(0.2)) {
      members_.remove(member.name);
      model.erase(member.name);
    } else {
      members_.set(member);
      model[member.name] = member;
    }
    if (prng.chance(0.5)) continue;  // several changes at once
    catalog_.update(members_.list());

    for (const auto& [name, offer] : catalog_.offers()) {
      EXPECT_THAT(offered_in(model, {name}), testing::Not(IsEmpty())) << name << ", step " << step;
    }
    for (const auto& [asked, names] : spellings) {
      const std::vector<std::string> found = texts(catalog_.instances_of(asked));
      auto& [before, index] = last_read[asked];
      EXPECT_EQ(found, offered_in(model, names)) << "step " << step;
      EXPECT_GE(catalog_.index_of(asked), index + (found == before ? 0 : 1)) << "step " << step;
      before = found;
      index = catalog_.index_of(asked);
    }
  }
}

}  // namespace
}  // namespace rollcall::discovery

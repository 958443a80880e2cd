// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/member_services.hpp"

#include <deque>

#include <gtest/gtest.h>

#include "base/prng.hpp"
#include "base/sample_names_test.hpp"

namespace rollcall::runtime {
namespace {

class MemberServicesTest : public testing::Test {
 protected:
  void put(std::size_t number, Health health, const std::string& note) {
    const Service service{
        .id = sample::client_id(number), .name = "checkout-api", .health = health, .note = note};
    facts_.change({{service.id, member::encode_service(service)}});
    model_[service.id] = service;
  }
  void follow() { services_.follow({.facts = &facts_}); }

  gossip::FactList facts_{3, true};
  member::Services model_;
  MemberServices services_;
};

TEST_F(MemberServicesTest, SnapshotsAndVersionsStayWhatTheyWere) {
  struct Held {
    std::shared_ptr<const Member> snapshot;
    std::shared_ptr<const ServiceVersion> version;
    std::vector<Service> expected = {};
  };
  Prng prng(31);
  std::deque<Held> held;
  put(60, Health::passing, "");
  for (int step = 0; step < 1500; ++step) {
    for (auto left = prng.below(50) == 0 ? 200 : prng.below(3); left > 0; --left) {
      const std::size_t number = prng.below(60);
      put(number, Health::passing, std::to_string(step) + " jobs");
      if (prng.below(3) > 0) continue;
      facts_.change({{sample::client_id(number), std::nullopt}});
      model_.erase(sample::client_id(number));
    }
    follow();
    held.push_back({services_.snapshot({}), services_.version()});
    for (const auto& [id, service] : model_) held.back().expected.push_back(service);
    for (; held.size() > prng.below(6); held.pop_front()) {
      std::vector<Service> late;
      held.front().version->update(late);
      ASSERT_EQ(late, held.front().expected) << step;
      ASSERT_EQ(held.front().snapshot->services, held.front().expected) << step;
    }
  }
}

TEST_F(MemberServicesTest, AChangeKeepsAndCopiesOneServiceOfAThousand) {
  for (std::size_t i = 0; i < 1000; ++i) put(i, Health::passing, "");
  follow();
  put(7, Health::passing, "41 jobs");
  follow();
  const void* const untouched = services_.snapshot({})->services.back().id.data();
  static_cast<void>(services_.take_news());

  put(7, Health::critical, "status 503");
  follow();

  const MemberServices::News news = services_.take_news();
  EXPECT_EQ(summary_of(news.events),
            "service " + sample::client_id(7) + " is critical: status 503");
  EXPECT_LT(news.bytes, 1000U);
  EXPECT_EQ(services_.version()->changes.size(), 1U);
  EXPECT_EQ(services_.snapshot({})->services.back().id.data(), untouched);
}

}  // namespace
}  // namespace rollcall::runtime

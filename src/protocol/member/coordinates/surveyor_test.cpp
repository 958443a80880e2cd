// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/coordinates/surveyor.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <limits>
#include <utility>
#include <vector>

#include <gmock/gmock.h>

namespace rollcall::member {
namespace {

using Milliseconds = std::chrono::duration<double, std::milli>;

/// Members in a few places of the world that probe one another as agents do: a random one every
/// five seconds, and the same neighbour each second. All start together, and news takes a second.
class World {
 public:
  World(std::size_t members, std::size_t places, double noise_ms, std::uint64_t seed)
      : prng_(seed),
        noise_ms_(noise_ms) {
    std::vector<std::pair<double, double>> map;
    map.reserve(places);
    for (std::size_t i = 0; i < places; ++i) {
      map.emplace_back(100 * prng_.unit(), 100 * prng_.unit());
    }
    for (std::size_t i = 0; i < members; ++i) {
      members_.push_back({.place = map[prng_.below(places)],
                          .access = 0.05 + 0.25 * prng_.unit(),
                          .surveyor = Surveyor(prng_.next()),
                          .told = {},
                          .rtt = std::vector<float>(members)});
    }
  }

  void run(int seconds) {
    for (const int end = second_ + seconds; second_ < end; ++second_) {
      for (Member& member : members_) member.heard = member.told;
      for (std::size_t i = 0; i < members_.size(); ++i) {
        measure(i, (i + 1) % members_.size());
        const int turn = second_ + static_cast<int>(i);
        if (turn % 5 == 0) measure(i, prng_.below(members_.size()));
        if (std::chrono::seconds(second_) >= members_[i].due) survey(members_[i]);
      }
    }
  }

  /// Of the estimates between all, the share of them that are wrong by at most as much.
  [[nodiscard]] double error_ms(double share) const {
    std::vector<double> errors;
    for (std::size_t i = 0; i < members_.size(); ++i) {
      for (std::size_t j = 0; j < i; ++j) {
        const auto estimate = estimated_rtt(*members_[i].told, *members_[j].told);
        errors.push_back(std::abs(Milliseconds(estimate).count() - real_ms(i, j)));
      }
    }
    std::ranges::sort(errors);
    return errors[static_cast<std::size_t>(share * static_cast<double>(errors.size() - 1))];
  }
  [[nodiscard]] int news() const { return news_; }

 private:
  struct Member {
    std::pair<double, double> place;
    double access = 0;
    Surveyor surveyor;
    std::optional<Coordinates> told;
    std::vector<float> rtt;
    std::optional<Coordinates> heard = {};
    Duration due = Surveyor::rest_min;
  };

  [[nodiscard]] double real_ms(std::size_t i, std::size_t j) const {
    const Member& a = members_[i];
    const Member& b = members_[j];
    return std::hypot(a.place.first - b.place.first, a.place.second - b.place.second) + a.access +
           b.access;
  }
  void measure(std::size_t i, std::size_t j) {
    if (i == j) return;
    members_[i].rtt[j] = static_cast<float>(real_ms(i, j) - noise_ms_ * std::log(1 - prng_.unit()));
  }
  void survey(Member& member) {
    member.due += member.surveyor.draw_rest(members_.size());
    std::vector<Sighting> seen;
    for (std::size_t j = 0; j < members_.size(); ++j) {
      if (member.rtt[j] == 0) continue;
      seen.push_back(sighting_of(members_[j].heard, member.rtt[j]));
    }
    const auto news = member.surveyor.survey(seen);
    if (!news) return;
    member.told = decode_coordinates(encode_coordinates(*news));
    ASSERT_TRUE(member.told);
    ++news_;
  }

  Prng prng_;
  double noise_ms_;
  std::vector<Member> members_;
  int second_ = 0;
  int news_ = 0;
};

TEST(SurveyorTest, KnowsDistancesInTwoMinutes) {
  for (const std::uint64_t seed : {1U, 2U, 3U}) {
    World world(50, 4, 0.2, seed);
    world.run(120);
    EXPECT_LT(world.error_ms(0.5), 3) << seed;
    EXPECT_LT(world.error_ms(0.9), 12) << seed;
    world.run(180);
    EXPECT_LT(world.error_ms(0.5), 2) << seed;
    EXPECT_LT(world.error_ms(0.9), 5) << seed;
  }
}

TEST(SurveyorTest, TwoSitesThatStartTogetherDoNotSwing) {
  constexpr std::uint64_t seeds = 40;
  double sum_ms = 0;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    World world(50, 2, 0.2, seed);
    world.run(120);
    sum_ms += world.error_ms(0.5);
    world.run(180);
    EXPECT_LT(world.error_ms(0.5), 5) << seed;
  }
  EXPECT_LT(sum_ms / seeds, 3);
}

TEST(SurveyorTest, SaysLittleWhereNothingChanges) {
  World world(50, 4, 0.2, 1);
  world.run(300);
  const int before = world.news();
  EXPECT_LT(before, 50 * 10);
  world.run(600);
  EXPECT_LT(world.news() - before, 50 / 5);
}

TEST(SurveyorTest, SaysLittleWhereRoundTripsVary) {
  World world(50, 1, 3, 1);
  world.run(600);
  EXPECT_LT(world.news(), 50 * 15);
}

TEST(SurveyorTest, FirstEstimatesOnALanAreGoodEnoughToKeep) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    World world(50, 1, 0.3, seed);
    world.run(11);
    EXPECT_LT(world.error_ms(0.9), 0.6) << seed;
    world.run(60);
    EXPECT_LT(world.news(), 60) << seed;
  }
}

TEST(SurveyorTest, IsQuietOnALanAfterHalfAMinute) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    World world(50, 1, 0.3, seed);
    world.run(30);
    const int before = world.news();
    world.run(300);
    EXPECT_LT(world.news() - before, 50 / 2) << seed;
    EXPECT_LT(world.error_ms(0.9), 1) << seed;
  }
}

TEST(SurveyorTest, TellsThatItsRoundTripsHaveGrownByAMillisecond) {
  Surveyor surveyor(1);
  std::vector<Sighting> seen(49, {.there = {}, .rtt_ms = 0.3F});
  surveyor.survey(seen);
  for (Sighting& one : seen) one.rtt_ms = 1.3F;
  const auto moved = surveyor.survey(seen).value_or(Coordinates{});
  EXPECT_NEAR(Milliseconds(estimated_rtt(moved, {})).count(), 1.3, 0.05);
}

TEST(SurveyorTest, TellsWhatItFirstFinds) {
  Surveyor surveyor(1);
  EXPECT_EQ(surveyor.survey({}), std::nullopt);
  const std::vector<Sighting> near = {{.there = {}, .rtt_ms = 0.1F}};
  const auto found = surveyor.survey(near);
  ASSERT_TRUE(found);
  EXPECT_NEAR(Milliseconds(estimated_rtt(*found, {})).count(), 0.1, 0.01);
  EXPECT_EQ(surveyor.survey(near), std::nullopt);
}

TEST(SurveyorTest, OneWhoSaysThatItIsElsewhereChangesLittle) {
  Surveyor surveyor(1);
  surveyor.survey({});
  std::vector<Sighting> seen(9, {.there = {.at = {5, 0, 0}}, .rtt_ms = 5});
  surveyor.survey(seen);
  seen.push_back({.there = {.at = {-30'000, 30'000, 0}, .access = 30'000}, .rtt_ms = 1});
  const auto moved = surveyor.survey(seen).value_or(Coordinates{});
  EXPECT_LT(Milliseconds(estimated_rtt(moved, {})).count(), 15);
}

TEST(SurveyorTest, TwoMembersAreAsFarApartAsTheyMeasure) {
  World world(2, 2, 0, 5);
  world.run(60);
  EXPECT_LT(world.error_ms(1), 0.6);
}

TEST(CoordinatesTest, AreToldWhole) {
  const Coordinates there{.at = {-12.5F, 0.001F, 29'999}, .access = 0.25F};
  EXPECT_EQ(encode_coordinates(there), "-12500,1,29999000,250");
  EXPECT_EQ(decode_coordinates(encode_coordinates(there)), there);
  const Coordinates far{.at = {std::numeric_limits<float>::max(), 0, 0}};
  EXPECT_TRUE(decode_coordinates(encode_coordinates(far)));
}

TEST(CoordinatesTest, OfNoMeaningAreNone) {
  for (const char* const text : {"", "1,2,3", "1,2,3,4,5", "1,2,3,-4", "1,,3,4", "a,2,3,4",
                                 "1,2,3,4 ", "1,2,3,30000001", "1,2,3,99999999999999999999"}) {
    EXPECT_FALSE(decode_coordinates(text)) << text;
  }
}

}  // namespace
}  // namespace rollcall::member

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/coordinates/surveyor.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <vector>

#include "protocol/gossip/facts/topics.hpp"

namespace rollcall {
namespace {

using Place = std::array<float, 3>;

Place difference(const Place& one, const Place& other) {
  return {one[0] - other[0], one[1] - other[1], one[2] - other[2]};
}

float length(const Place& place) {
  return std::sqrt(place[0] * place[0] + place[1] * place[1] + place[2] * place[2]);
}

float distance_ms(const Coordinates& one, const Coordinates& other) {
  return length(difference(one.at, other.at)) + one.access + other.access;
}

}  // namespace

std::chrono::nanoseconds estimated_rtt(const Coordinates& one, const Coordinates& other) {
  using Milliseconds = std::chrono::duration<float, std::milli>;
  return std::chrono::duration_cast<std::chrono::nanoseconds>(
      Milliseconds(distance_ms(one, other)));
}

namespace member {
namespace {

constexpr int steps = 30;
/// How much of what is wrong on average a step mends, by moving and by the connection's share.
constexpr float move_share = 0.9F;
constexpr float access_share = 0.3F;
/// One member counts for no more than so many usual round trips, wherever it says that it is.
constexpr float error_share = 3;
/// A change is told that is more than this, and than this share of the usual round trip.
constexpr float news_ms_min = 0.5F;
constexpr float news_share = 0.1F;
/// It must also make the estimates better by this much on average. Many places fit a few round
/// trips equally well, and jitter alone moves a member among them.
constexpr float gain_ms_min = 0.25F;
/// Beyond this, a round trip is distance rather than the members' connections.
constexpr float assumed_access_ms_max = 1;
/// No network is larger: half a minute.
constexpr std::int64_t microseconds_max = 30'000'000;

float median(std::vector<float> values) {
  const auto middle = values.begin() + static_cast<std::ptrdiff_t>(values.size() / 2);
  std::ranges::nth_element(values, middle);
  return *middle;
}

/// What a change must exceed to be news: twice the usual error, too, for the next survey may find
/// as much again.
float news_ms(const Coordinates& own, std::span<const Sighting> seen) {
  std::vector<float> rtts;
  std::vector<float> errors;
  for (const Sighting& one : seen) {
    rtts.push_back(one.rtt_ms);
    errors.push_back(std::abs(distance_ms(own, one.there) - one.rtt_ms));
  }
  return std::max(
      {news_ms_min, news_share * median(std::move(rtts)), 2 * median(std::move(errors))});
}

float mean_error_ms(const Coordinates& own, std::span<const Sighting> seen) {
  float sum = 0;
  for (const Sighting& one : seen) sum += std::abs(distance_ms(own, one.there) - one.rtt_ms);
  return sum / static_cast<float>(seen.size());
}

}  // namespace

Sighting sighting_of(const std::optional<Coordinates>& there, float rtt_ms) {
  const Coordinates assumed{.access = std::min(rtt_ms / 2, assumed_access_ms_max)};
  return {.there = there.value_or(assumed), .rtt_ms = rtt_ms};
}

std::optional<Coordinates> Surveyor::survey(std::span<const Sighting> seen) {
  if (seen.empty()) return std::nullopt;
  std::vector<float> rtts;
  for (const Sighting& one : seen) rtts.push_back(one.rtt_ms);
  const float error_max = error_share * median(std::move(rtts));
  for (int i = 0; i < steps; ++i) step(seen, error_max);
  if (!told_) return told_ = own_;
  const float moved =
      length(difference(own_.at, told_->at)) + std::abs(own_.access - told_->access);
  if (moved <= news_ms(own_, seen)) return std::nullopt;
  if (mean_error_ms(*told_, seen) - mean_error_ms(own_, seen) <= gain_ms_min) return std::nullopt;
  return told_ = own_;
}

/// Moves by the average of what is wrong: towards those that are nearer than it seems, and away
/// from the others. Near and far ones weigh the same; if near ones weighed more, members would
/// gather in groups that are in wrong places to one another.
void Surveyor::step(std::span<const Sighting> seen, float error_max) {
  Place move = {};
  float wrong = 0;
  const float share = 1 / static_cast<float>(seen.size());
  for (const Sighting& one : seen) {
    Place away = difference(own_.at, one.there.at);
    const float wrong_by = one.rtt_ms - distance_ms(own_, one.there);
    const float error = std::clamp(wrong_by, -error_max, error_max) * share;
    if (length(away) < 1e-3F) {
      // At the same place: any direction will do.
      for (float& axis : away) axis = static_cast<float>(prng_.unit()) - 0.5F;
    }
    const float far = std::max(length(away), 1e-3F);
    for (std::size_t i = 0; i < move.size(); ++i) move[i] += error * away[i] / far;
    wrong += error;
  }
  for (std::size_t i = 0; i < move.size(); ++i) own_.at[i] += move_share * move[i];
  own_.access = std::max(0.0F, own_.access + access_share * wrong);
}

std::string encode_coordinates(const Coordinates& coordinates) {
  const auto text = [](float milliseconds) {
    return std::to_string(std::clamp(std::llround(milliseconds * 1000),
                                     static_cast<long long>(-microseconds_max),
                                     static_cast<long long>(microseconds_max)));
  };
  return text(coordinates.at[0]) + "," + text(coordinates.at[1]) + "," + text(coordinates.at[2]) +
         "," + text(coordinates.access);
}

std::optional<Coordinates> decode_coordinates(std::string_view encoded) {
  std::array<float, 4> numbers = {};
  const char* at = encoded.data();
  const char* const end = at + encoded.size();
  for (float& number : numbers) {
    if (&number != numbers.data()) {
      if (at == end || *at != ',') return std::nullopt;
      ++at;
    }
    std::int64_t microseconds = 0;
    const auto [rest, error] = std::from_chars(at, end, microseconds);
    if (error != std::errc{} || std::abs(microseconds) > microseconds_max) return std::nullopt;
    number = static_cast<float>(microseconds) / 1000;
    at = rest;
  }
  if (at != end || numbers[3] < 0) return std::nullopt;
  return Coordinates{.at = {numbers[0], numbers[1], numbers[2]}, .access = numbers[3]};
}

std::optional<Coordinates> coordinates_of(const gossip::MemberTable& members, gossip::Slot slot) {
  const gossip::FactList* const told =
      members.facts().find(slot, static_cast<std::uint8_t>(gossip::Topic::coordinates));
  if (told == nullptr) return std::nullopt;
  const gossip::FactMap facts = told->map();
  const auto fact = facts.find(coordinates_key);
  return fact == facts.end() ? std::nullopt : decode_coordinates(fact->second);
}

}  // namespace member
}  // namespace rollcall

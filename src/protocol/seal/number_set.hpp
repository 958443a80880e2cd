// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace rollcall::seal {

/// A set of hashes that grows and is emptied as a whole. Adding one allocates only when it grows.
class NumberSet {
 public:
  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] bool contains(std::uint64_t number) const {
    return !places_.empty() && places_[place_of(places_, number)] != 0;
  }
  /// False if it was there.
  bool insert(std::uint64_t number) {
    if (2 * (size_ + 1) > places_.size()) grow();
    std::uint64_t& place = places_[place_of(places_, number)];
    if (place != 0) return false;
    place = number | one_if_zero(number);
    ++size_;
    return true;
  }

 private:
  static constexpr std::size_t places_min = 64;

  /// 0 marks a free place, so that number stands as 1.
  static std::uint64_t one_if_zero(std::uint64_t number) { return number == 0 ? 1 : 0; }
  /// Where it is, or would be. At least half of the places are free.
  static std::size_t place_of(const std::vector<std::uint64_t>& places, std::uint64_t number) {
    const std::uint64_t wanted = number | one_if_zero(number);
    std::size_t place = wanted & (places.size() - 1);
    while (places[place] != 0 && places[place] != wanted) place = (place + 1) & (places.size() - 1);
    return place;
  }
  void grow() {
    std::vector<std::uint64_t> wider(places_.empty() ? places_min : 2 * places_.size());
    for (const std::uint64_t number : places_) {
      if (number != 0) wider[place_of(wider, number)] = number;
    }
    places_ = std::move(wider);
  }

  std::vector<std::uint64_t> places_;  // a power of two
  std::size_t size_ = 0;
};

}  // namespace rollcall::seal

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <thread>
#include <vector>

namespace rollcall::cli {

/// sshd refuses some of more than ten connections that begin at once (MaxStartups), and a jump host
/// gets them all.
constexpr std::size_t side_by_side_max = 8;

/// Calls the function with each number below `count`, each call in one of a few threads, and
/// returns when all are done.
template <class Function>
void side_by_side(std::size_t count, const Function& function) {
  std::atomic<std::size_t> next = 0;
  std::vector<std::jthread> threads;
  threads.reserve(side_by_side_max);
  for (std::size_t i = 0; i < std::min(count, side_by_side_max); ++i) {
    threads.emplace_back([&] {
      for (std::size_t one = next++; one < count; one = next++) function(one);
    });
  }
}

}  // namespace rollcall::cli

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/// The standard headers that nearly every file includes, parsed once. A file still includes what
/// it uses: builds without precompiled headers must pass too.
#pragma once

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cmath>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <ranges>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

#ifdef __clang__
/// Never called. clang keeps what this instantiates in the precompiled header; g++ would repeat it.
inline void rollcall_instantiate_standard(std::vector<std::string>& list,
                                          std::set<std::string>& set,
                                          std::map<std::string, std::string>& map,
                                          std::vector<std::byte>& bytes) {
  std::string text = std::to_string(1) + "" + list.front().substr(1) + ' ';
  text.append(1, ' ').insert(0, text).replace(0, 1, "").erase(0, 1);
  list.push_back(text);
  list.emplace_back(std::string_view());
  list.insert(list.end(), list.begin(), list.end());
  std::ranges::sort(list);
  list = auto(list);
  set.insert(text);
  set = auto(set);
  map[text] = map.find(text)->second;
  map = auto(map);
  bytes.resize(1);
  bytes.insert(bytes.end(), bytes.begin(), bytes.end());
  bytes = auto(bytes);
}
#endif

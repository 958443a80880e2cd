// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/samples.hpp"

/// Full host names for tests that tell their members apart by a short label.
namespace rollcall::consensus {

/// These names sort as labels of one length do.
inline std::string host_named(std::string_view label) {
  return std::string(label) + "." + sample::host_name(0);
}

/// Of the labels a, b, c, …
inline std::string host_lettered(std::size_t index) {
  return host_named(std::string(1, static_cast<char>('a' + index)));
}

inline std::string operator""_host(const char* label, std::size_t size) {
  return host_named({label, size});
}

inline std::string label_of(const std::string& host) {
  return host.substr(0, host.find('.'));
}

}  // namespace rollcall::consensus

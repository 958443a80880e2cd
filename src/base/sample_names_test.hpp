// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include "base/samples.hpp"

/// Full host names and UUIDs for tests that tell members and clients apart by a short label.
namespace rollcall {

/// These names sort as labels of one length do.
inline std::string host_named(std::string_view label) {
  return std::string(label) + "." + sample::host_name(0);
}

/// Of the labels a, b, c, …
inline std::string host_lettered(std::size_t index) {
  return host_named(std::string(1, static_cast<char>('a' + index)));
}

inline std::string label_of(const std::string& host) {
  return host.substr(0, host.find('.'));
}

/// A UUID that begins with the label in hexadecimal, so these ids sort as their labels do. A
/// label has at most six bytes.
inline std::string id_named(std::string_view label) {
  constexpr std::array<std::size_t, 6> places = {0, 2, 4, 6, 9, 11};
  constexpr std::string_view digits = "0123456789abcdef";
  std::string id = "00000000-0000" + sample::client_id(0).substr(13);
  for (std::size_t i = 0; i < label.size(); ++i) {
    const auto byte = static_cast<unsigned char>(label[i]);
    id[places.at(i)] = digits[byte / 16];
    id[places.at(i) + 1] = digits[byte % 16];
  }
  return id;
}

inline std::string operator""_host(const char* label, std::size_t size) {
  return host_named({label, size});
}

inline std::string operator""_id(const char* label, std::size_t size) {
  return id_named({label, size});
}

/// The text with "a"_host for each <a>, and "w1"_id for each <#w1>.
inline std::string operator""_named(const char* pattern, std::size_t size) {
  std::string text(pattern, size);
  for (std::size_t at = text.find('<'); at != std::string::npos; at = text.find('<', at)) {
    const std::string label = text.substr(at + 1, text.find('>', at) - at - 1);
    text.replace(at, label.size() + 2,
                 label.starts_with('#') ? id_named(label.substr(1)) : host_named(label));
  }
  return text;
}

}  // namespace rollcall

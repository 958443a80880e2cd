// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/api/writer.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <iterator>

#include <nlohmann/json.hpp>

namespace rollcall::api {
namespace {

/// The bytes that a JSON string takes as they are.
constexpr auto plain_bytes = [] {
  std::array<bool, 256> table{};
  for (std::size_t byte = ' '; byte <= '~'; ++byte) table[byte] = byte != '"' && byte != '\\';
  return table;
}();

}  // namespace

void append_string(std::string& out, std::string_view text) {
  const auto is_plain = [](char c) { return plain_bytes[static_cast<unsigned char>(c)]; };
  if (!std::ranges::all_of(text, is_plain)) {
    using Json = nlohmann::ordered_json;
    out += Json(text).dump(-1, ' ', false, Json::error_handler_t::replace);
    return;
  }
  out += '"';
  out += text;
  out += '"';
}

void append_number(std::string& out, std::uint64_t number) {
  out += std::to_string(number);
}

void append_number(std::string& out, std::int64_t number) {
  out += std::to_string(number);
}

void append_number(std::string& out, double number) {
  out += nlohmann::ordered_json(number).dump();
}

void append_milliseconds(std::string& out, std::chrono::nanoseconds time) {
  const auto micros = std::chrono::round<std::chrono::microseconds>(time).count();
  if (micros < 0) out += '-';
  out.append(std::to_string(std::abs(micros) / 1000)).append(".");
  out.append(std::to_string(1000 + std::abs(micros) % 1000), 1);  // with leading zeros
}

}  // namespace rollcall::api

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/charts/plot.hpp"

#include <array>
#include <cmath>
#include <cstdio>

namespace rollcall::charts {

std::string printed(const char* format, double value) {
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), format, value);
  return text.data();
}

std::string figure_text(double value) {
  if (value == 0) return "0";
  const double size = std::abs(value);
  const bool is_whole = std::round(value) == value && size < 1e7;
  const char* format = is_whole ? "%.0f" : "%.3g";
  if (!is_whole && size >= 999.5 && size < 1e7) format = "%.0f";
  return printed(format, value);
}

std::string tick_text(double value) {
  std::string text = figure_text(value);
  const bool is_plain = text.find_first_not_of("0123456789") == std::string::npos;
  if (!is_plain) return text;
  for (std::size_t place = text.size(); place > 3; place -= 3) text.insert(place - 3, ",");
  return text;
}

}  // namespace rollcall::charts

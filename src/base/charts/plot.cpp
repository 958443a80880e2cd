// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/charts/plot.hpp"

#include <cmath>
#include <format>

namespace rollcall::charts {

std::string figure_text(double value) {
  if (value == 0) return "0";
  const double size = std::abs(value);
  const bool is_whole = std::round(value) == value && size < 1e7;
  const bool is_large = size >= 999.5 && size < 1e7;
  return is_whole || is_large ? std::format("{:.0f}", value) : std::format("{:.3g}", value);
}

std::string tick_text(double value) {
  std::string text = figure_text(value);
  const bool is_plain = text.find_first_not_of("0123456789") == std::string::npos;
  if (!is_plain) return text;
  for (std::size_t place = text.size(); place > 3; place -= 3) text.insert(place - 3, ",");
  return text;
}

}  // namespace rollcall::charts

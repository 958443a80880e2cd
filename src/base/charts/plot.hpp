// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace rollcall::charts {

/// One place of a plot: the median of what was measured there, and the band around it.
struct Point {
  double x = 0;
  double median = 0;
  double low = 0;
  double high = 0;
};

enum class Scale : std::uint8_t { linear, logarithmic };
enum class Mark : std::uint8_t {
  line,      // points joined, with their bands
  reference  // a published figure: dashed, no band
};

struct Series {
  std::string name;
  std::vector<Point> points;
  Mark mark = Mark::line;
};

struct Axis {
  std::string label;  // with its unit
  Scale scale = Scale::linear;
  /// The least distance of two ticks of a linear axis: 1 for what is counted; 0 for any.
  double step_min = 0;
};

struct Plot {
  std::string id;  // of a file name: letters, digits, '-'
  std::string title;
  std::string caption;
  Axis x;
  Axis y;
  std::vector<Series> series;
};

/// About three significant digits: "0.00124", "12.7", "1830".
std::string figure_text(double value);
/// The same with commas: "10,000", "0.05", "1e-06".
std::string tick_text(double value);

}  // namespace rollcall::charts

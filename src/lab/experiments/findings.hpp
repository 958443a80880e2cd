// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/charts/plot.hpp"
#include "lab/experiments/statistics.hpp"

namespace rollcall::lab {

using charts::Axis;
using charts::figure_text;
using charts::Mark;
using charts::Plot;
using charts::Point;
using charts::Scale;
using charts::Series;

/// How a measured value is held against a figure.
enum class Rule : std::uint8_t {
  about,     // within a share of it, either way
  at_most,   //
  at_least,  //
  shown      // put beside it, not judged: the figure's own conditions are not known
};

/// A figure to hold a measurement against, with where it comes from.
struct Anchor {
  double value = 0;
  Rule rule = Rule::about;
  /// For about: the share of the value that is allowed either way.
  double tolerance = 0;
  std::string source;
};

/// A published figure, to be met within a share of it.
Anchor published(double value, double tolerance, std::string source);
/// A published figure whose own conditions are not known well enough to be judged by.
Anchor beside(double value, std::string source);
/// One of rollcall's own goals.
Anchor at_most(double value);
Anchor at_least(double value);

/// One measured figure.
struct Row {
  std::string configuration;
  std::size_t members = 0;
  std::string metric;
  std::string unit;
  double value = 0;
  std::optional<Anchor> anchor = {};

  /// Nothing where there is nothing to judge by.
  [[nodiscard]] std::optional<bool> is_within() const;
};

/// What an experiment found.
struct Findings {
  std::vector<Row> rows;
  std::vector<Plot> plots;
  /// What one sees, in two or three sentences made of what was measured.
  std::string seen;
  /// What could not be reproduced and why; what a reader must know besides.
  std::vector<std::string> notes;

  void add(Row row) { rows.push_back(std::move(row)); }
  /// Brings the rows of each configuration together, in the order in which they came.
  void group();
  [[nodiscard]] std::size_t judged() const;
  [[nodiscard]] std::size_t met() const;
  /// A measured value with its unit, for a sentence; "?" if there is none. The members may be 0:
  /// the last row that fits.
  [[nodiscard]] std::string told(const std::string& configuration, const std::string& metric,
                                 std::size_t members = 0) const;
};

/// Adds the rows of one configuration at one size.
struct Rows {
  Findings& findings;
  std::string configuration;
  std::size_t members = 0;

  void add(std::string metric, std::string unit, double value,
           std::optional<Anchor> anchor = {}) const {
    findings.add(
        {configuration, members, std::move(metric), std::move(unit), value, std::move(anchor)});
  }
  void count(std::string metric, std::string unit, std::size_t value,
             std::optional<Anchor> anchor = {}) const {
    add(std::move(metric), std::move(unit), static_cast<double>(value), std::move(anchor));
  }
};

/// Adds to the series of that name, which is begun if the plot has none.
void add_point(Plot& plot, const std::string& series, const Point& point);

/// One value, without a band.
Point point_of(double x, double value);
/// Median, with the band from the tenth to the ninetieth percentile.
Point point_of(double x, const Summary& summary);

/// The distribution of a sample as a line: at x the share, in percent, of the values up to x.
std::vector<Point> distribution_of(std::vector<double> values);

/// "≤ 3 s", "1.58 ± 6 %", "(12)".
std::string anchor_text(const Anchor& anchor);
/// "about", "at most", "at least" or "not judged".
std::string_view rule_word(Rule rule);

}  // namespace rollcall::lab

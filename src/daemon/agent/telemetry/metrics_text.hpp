// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include "rollcall/duration_histogram.hpp"

namespace rollcall::agent {

/// Writes metrics as Prometheus reads them.
///
/// Not by a library: Debian's prometheus-cpp is a shared one, and would load a second C++ runtime
/// into every agent, for what are these few lines.
///
/// Order:   family() begins a metric; its samples follow.
/// Source:  prometheus.io, "Exposition formats", text format 0.0.4.
class MetricsText {
 public:
  static constexpr std::string_view content_type = "text/plain; version=0.0.4; charset=utf-8";

  enum class Type { counter, gauge, histogram };
  using Labels = std::initializer_list<std::pair<std::string_view, std::string_view>>;

  /// The name begins with "rollcall_" here.
  MetricsText& family(std::string_view name, Type type, std::string_view help);
  MetricsText& sample(double value, Labels labels = {});
  MetricsText& sample(const DurationHistogram& histogram, Labels labels = {});

  /// A family of one sample.
  void counter(std::string_view name, std::string_view help, double value) {
    family(name, Type::counter, help).sample(value);
  }
  void gauge(std::string_view name, std::string_view help, double value) {
    family(name, Type::gauge, help).sample(value);
  }

  [[nodiscard]] std::string take() { return std::move(text_); }

 private:
  void line(std::string_view suffix, Labels labels, std::string_view bound, double value);

  std::string text_;
  std::string name_;
};

}  // namespace rollcall::agent

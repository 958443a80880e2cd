// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/telemetry/metrics_text.hpp"

#include <array>
#include <charconv>
#include <chrono>
#include <cstdint>

namespace rollcall::agent {
namespace {

using Seconds = std::chrono::duration<double>;

std::string_view to_text(MetricsText::Type type) {
  switch (type) {
    case MetricsText::Type::counter:
      return "counter";
    case MetricsText::Type::gauge:
      return "gauge";
    case MetricsText::Type::histogram:
      return "histogram";
  }
  return "untyped";
}

void append_number(std::string& text, double value) {
  std::array<char, 64> digits{};
  char* const last = digits.data() + digits.size();
  const auto end = std::to_chars(digits.data(), last, value, std::chars_format::fixed).ptr;
  text.append(digits.data(), end);
}

void append_value(std::string& text, std::string_view value) {
  for (const char c : value) {
    if (c == '\n') {
      text += "\\n";
      continue;
    }
    if (c == '"' || c == '\\') text += '\\';
    text += c;
  }
}

}  // namespace

MetricsText& MetricsText::family(std::string_view name, Type type, std::string_view help) {
  name_ = "rollcall_" + std::string(name);
  text_.append("# HELP ").append(name_).append(" ").append(help).append("\n# TYPE ");
  text_.append(name_).append(" ").append(to_text(type)).append("\n");
  return *this;
}

MetricsText& MetricsText::sample(double value, Labels labels) {
  line("", labels, {}, value);
  return *this;
}

MetricsText& MetricsText::sample(const DurationHistogram& histogram, Labels labels) {
  std::uint64_t count = 0;
  for (std::size_t i = 0; i < histogram.counts.size(); ++i) {
    count += histogram.counts.at(i);
    std::string bound = "+Inf";
    if (i < DurationHistogram::bounds.size()) {
      bound.clear();
      append_number(bound, Seconds(DurationHistogram::bounds.at(i)).count());
    }
    line("_bucket", labels, bound, static_cast<double>(count));
  }
  line("_sum", labels, {}, Seconds(histogram.sum).count());
  line("_count", labels, {}, static_cast<double>(count));
  return *this;
}

void MetricsText::line(std::string_view suffix, Labels labels, std::string_view bound,
                       double value) {
  text_.append(name_).append(suffix);
  char before = '{';
  const auto add = [&](std::string_view name, std::string_view label) {
    text_ += std::exchange(before, ',');
    text_.append(name).append("=\"");
    append_value(text_, label);
    text_ += '"';
  };
  for (const auto& [name, label] : labels) add(name, label);
  if (!bound.empty()) add("le", bound);
  if (before == ',') text_ += '}';
  text_ += ' ';
  append_number(text_, value);
  text_ += '\n';
}

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/log_scan.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

#include "daemon/agent/logs/literal.hpp"

namespace rollcall::agent {
namespace {

/// A piece that the processor's cache holds while it is searched.
constexpr std::size_t piece_bytes = std::size_t{256} << 10U;

std::size_t begin_of_line(std::string_view lines, std::size_t at) {
  return at == 0 ? 0 : lines.rfind('\n', at - 1) + 1;
}

}  // namespace

LogScan::LogScan(const LineMatcher& matcher, const Options& options)
    : matcher_(matcher),
      options_(options),
      buffer_(buffer_bytes) {}

void LogScan::begin() {
  result_ = {};
  number_ = 1;
  time_ = {};
}

std::expected<LogScan::Result, std::string> LogScan::run(LogReader& log, const OnLine& on_line,
                                                         const std::function<bool()>& is_wanted) {
  begin();
  std::size_t kept = 0;  // the beginning of a line whose end has not come
  bool is_rest = false;  // what comes belongs to a line that was cut
  while (is_wanted()) {
    const std::size_t room = std::min(piece_bytes, buffer_.size() - kept);
    const auto bytes = log.read(std::span(buffer_).subspan(kept, room));
    if (!bytes) return std::unexpected(bytes.error());
    result_.bytes += *bytes;
    const std::string_view text(buffer_.data(), kept + *bytes);
    const std::size_t last_break = text.substr(kept).rfind('\n');
    std::size_t end = last_break == std::string_view::npos ? 0 : kept + last_break + 1;
    const bool is_cut = end == 0 && text.size() == buffer_.size();
    if (*bytes == 0 || is_cut) end = text.size();
    std::size_t from = 0;
    if (is_rest && end > 0) {
      from = std::min(text.find('\n'), end - 1) + 1;
      is_rest = text[from - 1] != '\n';
      if (!is_rest) ++number_;
    }
    if (search(text.substr(from, end - from), on_line) == Flow::stop || *bytes == 0) break;
    if (is_cut && !std::exchange(is_rest, true)) ++result_.long_lines;
    kept = text.size() - end;
    std::memmove(buffer_.data(), buffer_.data() + end, kept);
  }
  return result_;
}

LogScan::Flow LogScan::search(std::string_view lines, const OnLine& on_line) {
  counted_ = timed_ = 0;
  for (std::size_t at = 0; (at = matcher_.find(lines, at)) != std::string_view::npos;) {
    const std::size_t begin = begin_of_line(lines, at);
    const std::size_t end = std::min(lines.find('\n', at), lines.size());
    std::string_view text = lines.substr(begin, end - begin);
    if (text.ends_with('\r')) text.remove_suffix(1);
    if (on_match(lines, begin, text, on_line) == Flow::stop) return Flow::stop;
    at = end + 1;
  }
  if (options_.counts_lines) count_up_to(lines, lines.size());
  if (has_period()) look_for_time(lines, lines.size());
  return Flow::go_on;
}

LogScan::Flow LogScan::on_match(std::string_view lines, std::size_t begin, std::string_view text,
                                const OnLine& on_line) {
  if (has_period()) {
    look_for_time(lines, begin + text.size());
    if (!time_) ++result_.untimed_lines;
    const bool is_meant = time_ && (!options_.since || *time_ >= *options_.since) &&
                          (!options_.until || *time_ < *options_.until);
    if (!is_meant) return Flow::go_on;
  }
  if (options_.counts_lines) count_up_to(lines, begin);
  const Line line{.number = options_.counts_lines ? number_ : 0, .text = text};
  return on_line(line) ? Flow::go_on : Flow::stop;
}

void LogScan::count_up_to(std::string_view lines, std::size_t place) {
  const std::string_view more = lines.substr(counted_, place - counted_);
  number_ += count_letter(more, '\n');
  counted_ = place;
}

/// A line without a time was logged with the last one before it that has one: looks back from `end`
/// as far as that is not known.
void LogScan::look_for_time(std::string_view lines, std::size_t end) {
  for (std::size_t line_end = end; line_end > timed_;) {
    const std::size_t begin = std::max(begin_of_line(lines, line_end), timed_);
    if (const auto time = line_time(lines.substr(begin, line_end - begin), options_.now)) {
      time_ = time;
      break;
    }
    line_end = begin == 0 ? 0 : begin - 1;
  }
  timed_ = end;
}

}  // namespace rollcall::agent

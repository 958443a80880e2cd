// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/found_lines.hpp"

#include <utility>

#include "client/api/types/queries.hpp"

namespace rollcall::agent {
namespace {

/// Of an entry, so that a part with one more is never too long for an answer.
constexpr std::size_t entry_bytes_max = FoundLines::part_bytes - 64;
/// Of a text or a path: even if each byte becomes six, both fit into an entry.
constexpr std::size_t always_fits = 1000;

std::string line_entry(const std::string& file, const LogScan::Line& line, std::size_t bytes_max) {
  return api::to_json(api::FoundLine{.file = file,
                                     .line = line.number,
                                     .text = std::string(line.text.substr(0, bytes_max)),
                                     .cut = line.text.size() > bytes_max});
}

}  // namespace

bool FoundLines::add_line(const std::string& file, const LogScan::Line& line) {
  std::string entry = line_entry(file, line, text_bytes_max);
  if (entry.size() > entry_bytes_max) {
    entry = line_entry(file.substr(0, always_fits), line, always_fits);
  }
  return add("lines", entry);
}

bool FoundLines::add_count(const std::string& file, std::uint64_t count) {
  return add("counts", api::to_json(api::FoundCount{file, count}));
}

bool FoundLines::add(std::string_view kind, const std::string& entry) {
  if (part_.empty()) {
    begun_ = std::chrono::steady_clock::now();
    part_.append("{\"").append(kind).append("\":[");
  } else {
    part_ += ',';
  }
  part_ += entry;
  return part_.size() < part_bytes || flush();
}

bool FoundLines::flush_old() {
  const bool is_old = !part_.empty() && std::chrono::steady_clock::now() - begun_ >= part_time_max;
  return !is_old || flush();
}

bool FoundLines::flush() {
  return part_.empty() || sink_.put(std::exchange(part_, {}) + "]}");
}

}  // namespace rollcall::agent

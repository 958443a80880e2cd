// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/log_search.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <utility>

#include <nlohmann/json.hpp>
#include <sys/stat.h>

#include "base/text.hpp"
#include "daemon/agent/api/routing/api_json.hpp"
#include "daemon/agent/logs/allowed_logs.hpp"
#include "daemon/agent/logs/found_lines.hpp"
#include "daemon/agent/logs/log_generator.hpp"
#include "daemon/agent/logs/log_reader.hpp"
#include "daemon/agent/logs/log_scan.hpp"

namespace rollcall::agent {
namespace {

constexpr std::size_t notes_max = 10;
constexpr std::size_t note_bytes_max = 400;

std::optional<FileId> file_at(const std::string& path) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) return std::nullopt;
  return FileId{status.st_dev, status.st_ino};
}

/// One search, and what has come of it.
class Search {
 public:
  Search(const AllowedLogs& allowed, const LogQuestion& question, const LineMatcher& matcher,
         PartSink& sink)
      : allowed_(allowed),
        question_(question),
        sink_(sink),
        lines_(sink),
        scan_(matcher, {.counts_lines = question.counts_lines,
                        .since = question.since,
                        .until = question.until,
                        .now = std::chrono::floor<std::chrono::milliseconds>(
                            std::chrono::system_clock::now())}) {}

  std::string run() {
    const AllowedLogs::Files files =
        allowed_.list(question_.files, [this] { return sink_.is_wanted(); });
    if (files.is_cut) {
      note("only the first " + std::to_string(AllowedLogs::files_max) + " files were searched");
    }
    for (const std::string& text : files.notes) note(text);
    if (files.paths.empty()) {
      note(question_.files.empty() ? "no file matches searchable-logs"
                                   : "no file that searchable-logs allows has this name");
    }
    std::vector<std::optional<FileId>> listed;
    listed.reserve(files.paths.size());
    for (const std::string& path : files.paths) listed.push_back(file_at(path));
    for (std::size_t i = 0; i < files.paths.size(); ++i) {
      if (is_limited_ || !sink_.is_wanted()) break;
      search(files.paths[i], listed[i]);
    }
    lines_.flush();
    if (!is_limited_) note_rotated();
    return account();
  }

 private:
  void search(const std::string& path, const std::optional<FileId>& listed) {
    auto log = allowed_.open(path);
    if (!log) return note(path, log.error());
    if (listed && *listed != log->file) rotated_.emplace_back(path, *listed);
    if (!searched_.insert(log->file).second) return;  // by another of its names
    // All of it is older. Lines of generated logs have any time.
    const bool is_old = question_.since && log->changed < *question_.since;
    if (is_old && !is_generated_log(log->fd.get())) return;
    auto reader = LogReader::create(std::move(*log));
    if (!reader) return note(path, reader.error());
    ++files_;
    const std::uint64_t before = found_;
    const auto result = scan_.run(
        *reader, [&](const LogScan::Line& line) { return on_line(path, line); },
        [this] { return sink_.is_wanted() && lines_.flush_old(); });
    if (question_.gives == LogQuestion::Gives::counts) lines_.add_count(path, found_ - before);
    if (!result) return note(path, result.error());
    bytes_ += result->bytes;
    note_gaps(path, *result);
  }

  bool on_line(const std::string& path, const LogScan::Line& line) {
    ++found_;
    is_limited_ = question_.lines_max > 0 && found_ >= question_.lines_max;
    const bool is_wanted =
        question_.gives == LogQuestion::Gives::counts || lines_.add_line(path, line);
    return is_wanted && !is_limited_;
  }

  void note_gaps(const std::string& path, const LogScan::Result& result) {
    if (result.long_lines > 0) {
      note(path, "only the first MiB was searched of lines that are longer: " +
                     std::to_string(result.long_lines));
    }
    if (result.untimed_lines > 0) {
      note(path, "lines that match were left out because they have no timestamp: " +
                     std::to_string(result.untimed_lines));
    }
  }

  /// Files that had another name when their turn came, and were not found by that.
  void note_rotated() {
    for (const auto& [path, file] : rotated_) {
      if (searched_.contains(file)) continue;
      note(path, "was rotated before its turn came; lines may be missing");
    }
  }

  void note(const std::string& path, const std::string& what) { note(path + ": " + what); }
  void note(std::string text) {
    if (text.size() > note_bytes_max) text.resize(note_bytes_max);
    if (notes_.size() < notes_max) return notes_.push_back(std::move(text));
    ++notes_left_out_;
  }

  std::string account() {
    if (notes_left_out_ > 0) {
      notes_.push_back("and " + std::to_string(notes_left_out_) + " more notes");
    }
    const nlohmann::ordered_json json = {{"found", found_},
                                         {"files", files_},
                                         {"bytes", bytes_},
                                         {"limited", is_limited_},
                                         {"notes", notes_}};
    return whole_json(json);
  }

  const AllowedLogs& allowed_;
  const LogQuestion& question_;
  PartSink& sink_;
  FoundLines lines_;
  LogScan scan_;
  std::set<FileId> searched_;
  std::vector<std::pair<std::string, FileId>> rotated_;
  std::uint64_t found_ = 0;
  std::uint64_t files_ = 0;
  std::uint64_t bytes_ = 0;
  bool is_limited_ = false;
  std::vector<std::string> notes_;
  std::size_t notes_left_out_ = 0;
};

}  // namespace

std::expected<std::string, std::string> search_logs(const std::vector<std::string>& allowed,
                                                    const LogQuestion& question, PartSink& sink) {
  if (allowed.empty()) {
    return std::unexpected(
        "no log may be searched there; set searchable-logs in its configuration, such as "
        "/var/log/*.log");
  }
  const auto matcher = LineMatcher::create(question.pattern);
  if (!matcher) return std::unexpected("the pattern is not understood: " + matcher.error());
  const AllowedLogs files(allowed);
  return Search(files, question, *matcher, sink).run();
}

}  // namespace rollcall::agent

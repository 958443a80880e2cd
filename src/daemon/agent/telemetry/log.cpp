// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/telemetry/log.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <climits>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <format>
#include <mutex>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/unicode_controls.hpp"
#include "daemon/agent/api/routing/api_json.hpp"
#include "system/io/process/os_error.hpp"
#include "system/io/process/unique_fd.hpp"

namespace rollcall::agent {
namespace {

/// "error" and a space.
constexpr std::size_t level_columns = 6;

std::string_view level_name(LogLevel level) {
  constexpr std::array names = {"trace", "debug", "info", "warn", "error"};
  return names.at(std::to_underlying(level));
}

/// See sd-daemon(3).
const char* journal_priority(LogLevel level) {
  constexpr std::array prefixes = {"<7>", "<7>", "<6>", "<4>", "<3>"};
  return prefixes.at(std::to_underlying(level));
}

bool is_bare(const std::string& text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) {
    return c > ' ' && c <= '~' && c != '"' && c != '=' && c != '\\';
  });
}

/// One line whatever the text is.
std::string one_line(std::string_view text) {
  std::string line(text);
  std::ranges::replace_if(line, [](char c) { return static_cast<unsigned char>(c) < ' '; }, ' ');
  return escape_unicode_controls(line);
}

/// "2027-01-10T05:03:14.159+01:00". The C library knows the zone without loading all of them.
std::string local_time_text() {
  const auto now = std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now());
  const std::time_t second = std::chrono::system_clock::to_time_t(now);
  std::tm local{};
  ::localtime_r(&second, &local);
  const std::chrono::seconds offset(local.tm_gmtoff);
  return std::format("{:%FT%T}{}{:%R}", now + offset, local.tm_gmtoff < 0 ? '-' : '+',
                     std::chrono::abs(offset));
}

std::string text_line(LogLevel level, std::string_view message, const LogFields& fields) {
  std::string line(level_name(level));
  line.resize(level_columns, ' ');
  line += one_line(message);
  if (!fields.empty()) line += " " + fields_text(fields);
  return line;
}

std::string json_line(LogLevel level, std::string_view message, const LogFields& fields) {
  LogFields line = {{"time", time_text(std::chrono::system_clock::now())},
                    {"level", level_name(level)},
                    {"message", message}};
  if (fields.is_object()) line.update(fields);
  return whole_json(line);
}

}  // namespace

/// Child processes inherit JOURNAL_STREAM, so it counts only if it names standard error.
bool is_stderr_the_journal() {
  const char* const stream = std::getenv("JOURNAL_STREAM");  // NOLINT(concurrency-mt-unsafe)
  struct stat file{};
  return stream != nullptr && ::fstat(STDERR_FILENO, &file) == 0 &&
         stream == std::to_string(file.st_dev) + ":" + std::to_string(file.st_ino);
}

std::string fields_text(const LogFields& fields) {
  std::string text;
  for (const auto& [name, value] : fields.items()) {
    if (!text.empty()) text += ' ';
    text.append(name).append("=");
    const bool is_word = value.is_string() && is_bare(value.get_ref<const std::string&>());
    if (is_word) {
      text += value.get_ref<const std::string&>();
    } else {
      text += value.is_number_unsigned() ? std::to_string(value.get<std::uint64_t>())
                                         : whole_json(value);
    }
  }
  return text;
}

struct Log::Impl {
  explicit Impl(const schema::Settings& settings)
      : file(settings.log_file),
        is_json(settings.log_format == schema::LogFormat::json),
        least(settings.log_level) {}

  [[nodiscard]] const char* priority(LogLevel level) const {
    return is_journal ? journal_priority(level) : "";
  }

  [[nodiscard]] std::string line(LogLevel level, std::string_view message,
                                 const LogFields& fields) const {
    if (is_json) return priority(level) + json_line(level, message, fields);
    const std::string text = text_line(level, message, fields);
    if (is_journal) return priority(level) + text;  // the journal adds the time itself
    return local_time_text() + ' ' + text;
  }

  void write(LogLevel level, std::string_view message, const LogFields& fields) {
    put(line(level, message, fields));
  }

  /// Lines that cannot be written are counted, and the log says so when it works again.
  void put(std::string text) {
    text += '\n';
    const std::scoped_lock lock(mutex);
    if (lost_lines > 0) {
      const std::string notice = line(LogLevel::warn, "lines of this log were lost",
                                      {{"lines", lost_lines}, {"reason", io::os_text(last_error)}});
      if (write_out((is_line_torn ? "\n" : "") + notice + '\n').empty()) lost_lines = 0;
    }
    const std::string_view unwritten = lost_lines == 0 ? write_out(text) : std::string_view(text);
    lost_lines += static_cast<std::size_t>(std::ranges::count(unwritten, '\n'));
  }

  /// Returns the part that it could not write.
  std::string_view write_out(std::string_view text) {
    while (!text.empty()) {
      const ssize_t written =
          ::write(file.empty() ? STDERR_FILENO : opened.get(), text.data(), text.size());
      if (written < 0 && errno == EINTR) continue;
      if (written <= 0) {
        last_error = errno;
        break;
      }
      is_line_torn = text[static_cast<std::size_t>(written) - 1] != '\n';
      text.remove_prefix(static_cast<std::size_t>(written));
    }
    return text;
  }

  std::string file;
  bool is_json;
  bool is_journal = file.empty() && is_stderr_the_journal();
  std::atomic<LogLevel> least;
  std::mutex mutex;  // for the rest
  io::UniqueFd opened;
  std::size_t lost_lines = 0;
  int last_error = 0;
  bool is_line_torn = false;
};

Log::Log(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Log::Log(Log&&) noexcept = default;
Log& Log::operator=(Log&&) noexcept = default;
Log::~Log() = default;

std::expected<Log, std::string> Log::open(const schema::Settings& settings) {
  Log log(std::make_unique<Impl>(settings));
  if (auto opened = log.reopen(); !opened) return std::unexpected(std::move(opened).error());
  return log;
}

void Log::write(LogLevel level, std::string_view message, const LogFields& fields) const {
  if (level >= impl_->least) impl_->write(level, message, fields);
}

void Log::collect(std::string& lines, LogLevel level, std::string_view message,
                  const LogFields& fields) const {
  if (level < impl_->least) return;
  const std::string line = impl_->line(level, message, fields);
  // Up to this size, a pipe does not mix a write with those of other processes.
  if (lines.size() + line.size() >= PIPE_BUF) flush(lines);
  lines.append(lines.empty() ? "" : "\n").append(line);
}

void Log::flush(std::string& lines) const {
  if (!lines.empty()) impl_->put(lines);
  lines.clear();
}

void Log::warn_always(std::string_view message, const LogFields& fields) const {
  impl_->write(LogLevel::warn, message, fields);
}

void Log::record(LogLevel level, LogFields fields) const {
  if (level < impl_->least) return;
  fields["time"] = time_text(std::chrono::system_clock::now());
  impl_->put(impl_->priority(level) + whole_json(fields));
}

std::expected<void, std::string> Log::reopen() {
  if (impl_->file.empty()) return {};
  std::error_code no_directory;
  std::filesystem::create_directories(std::filesystem::path(impl_->file).parent_path(),
                                      no_directory);
  constexpr mode_t readable = 0666;
  io::UniqueFd opened(
      ::open(impl_->file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, readable));
  if (opened.get() < 0) {
    const std::string why =
        io::os_text(errno == ENOENT && no_directory ? no_directory.value() : errno);
    return std::unexpected("cannot open " + impl_->file + " for writing: " + why);
  }
  const std::scoped_lock lock(impl_->mutex);
  impl_->opened = std::move(opened);
  return {};
}

void Log::set_level(LogLevel level) {
  impl_->least = level;
}

}  // namespace rollcall::agent

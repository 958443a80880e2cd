// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/log_reader.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <string_view>
#include <utility>

#include <fcntl.h>
#include <unistd.h>
#include <zlib.h>

#include "system/io/process/os_error.hpp"

namespace rollcall::agent {
namespace {

constexpr unsigned gzip_buffer_bytes = 128U << 10U;

struct Format {
  std::string_view first_bytes;
  std::string_view name;
};
constexpr std::string_view gzip_bytes = "\x1f\x8b";
constexpr std::array<Format, 3> foreign_formats = {{{"\xfd"
                                                     "7zXZ",
                                                     "xz"},
                                                    {"\x28\xb5\x2f\xfd", "zstd"},
                                                    {"BZh", "bzip2"}}};

}  // namespace

struct LogReader::Gzip {
  explicit Gzip(int fd) : file(::gzdopen(fd, "rb")) {}
  ~Gzip() {
    if (file != nullptr) ::gzclose(file);
  }
  Gzip(const Gzip&) = delete;
  Gzip& operator=(const Gzip&) = delete;

  gzFile file;
};

LogReader::LogReader(io::UniqueFd fd, std::uint64_t bytes) : fd_(std::move(fd)), left_(bytes) {}
LogReader::LogReader(LogReader&&) noexcept = default;
LogReader::~LogReader() = default;

std::expected<LogReader, std::string> LogReader::create(OpenLog log) {
  static_cast<void>(::posix_fadvise(log.fd.get(), 0, 0, POSIX_FADV_SEQUENTIAL));
  std::array<char, 8> head{};
  const auto bytes = ::pread(log.fd.get(), head.data(), head.size(), 0);
  if (bytes < 0) return std::unexpected(io::os_text(errno));
  const std::string_view begin(head.data(), static_cast<std::size_t>(bytes));
  for (const Format& format : foreign_formats) {
    if (!begin.starts_with(format.first_bytes)) continue;
    return std::unexpected("is compressed with " + std::string(format.name) +
                           "; only gzip can be read");
  }
  LogReader reader(std::move(log.fd), log.bytes);
  if (!begin.starts_with(gzip_bytes)) return reader;
  reader.gzip_ = std::make_unique<Gzip>(reader.fd_.get());
  if (reader.gzip_->file == nullptr) return std::unexpected("there is no memory to read it");
  static_cast<void>(reader.fd_.release());  // closed with the gzFile
  ::gzbuffer(reader.gzip_->file, gzip_buffer_bytes);
  return reader;
}

std::expected<std::size_t, std::string> LogReader::read(std::span<char> into) {
  if (gzip_) {
    const int bytes = ::gzread(gzip_->file, into.data(), static_cast<unsigned>(into.size()));
    int error = Z_OK;
    const char* const text = ::gzerror(gzip_->file, &error);
    // The last file of a rotation may still be being written.
    const bool has_text = error == Z_OK || (error == Z_BUF_ERROR && bytes > 0);
    if (has_text) return static_cast<std::size_t>(bytes);
    return std::unexpected(error == Z_BUF_ERROR ? "ends in the middle of its compressed text"
                                                : "cannot be decompressed: " + std::string(text));
  }
  const auto wanted = std::min<std::uint64_t>(left_, into.size());
  const auto bytes = ::read(fd_.get(), into.data(), wanted);
  if (bytes < 0 && errno == EINTR) return read(into);
  if (bytes < 0) return std::unexpected(io::os_text(errno));
  if (bytes == 0 && left_ > 0) {
    return std::unexpected("was truncated while it was searched, so its last lines are missing");
  }
  left_ -= static_cast<std::uint64_t>(bytes);
  return static_cast<std::size_t>(bytes);
}

}  // namespace rollcall::agent

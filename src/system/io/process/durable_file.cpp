// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/durable_file.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <string>
#include <system_error>

#include <fcntl.h>
#include <unistd.h>

#include "base/schema/errors.hpp"
#include "system/io/process/os_error.hpp"
#include "system/io/process/unique_fd.hpp"
#include "system/os/durable.hpp"

namespace rollcall::io {
namespace {

std::unexpected<Error> file_error(const std::string& what, const std::filesystem::path& path) {
  return std::unexpected(Error{
      ErrorCode::storage, "cannot " + what + " " + path.string() + ": " + os_text(errno), {}});
}

}  // namespace

std::expected<void, Error> write_durably(const std::filesystem::path& wanted, Bytes bytes,
                                         Readers readers) {
  // The file that a link names is replaced, and a device, which a new file would take the place of,
  // is not.
  std::error_code error;
  const auto found = std::filesystem::status(wanted, error);
  if (std::filesystem::exists(found) && !std::filesystem::is_regular_file(found)) {
    return std::unexpected(Error{
        ErrorCode::storage, "cannot write " + wanted.string() + ": it is not a regular file", {}});
  }
  const auto real = std::filesystem::canonical(wanted, error);
  const std::filesystem::path path = error ? wanted : real;
  error = os::write_durably(path, as_text(bytes), static_cast<mode_t>(readers));
  if (!error) return {};
  errno = error.value();
  return file_error("write", path);
}

std::expected<ByteVector, Error> read_file(const std::filesystem::path& path,
                                           std::size_t bytes_max) {
  const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.is_open()) return file_error("read", path);
  ByteVector bytes;
  std::array<std::byte, std::size_t{64} << 10U> piece{};
  for (;;) {
    const ssize_t size = ::read(file.get(), piece.data(), piece.size());
    if (size < 0 && errno == EINTR) continue;
    if (size < 0) return file_error("read", path);
    if (size == 0) return bytes;
    bytes.insert(bytes.end(), piece.begin(), piece.begin() + size);
    if (bytes.size() > bytes_max) {
      errno = EFBIG;
      return file_error("read", path);
    }
  }
}

}  // namespace rollcall::io

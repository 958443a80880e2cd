// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/key_file.hpp"

#include <array>
#include <cerrno>
#include <memory>
#include <utility>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/schema/errors.hpp"
#include "base/written_text.hpp"
#include "system/io/process/os_error.hpp"
#include "system/io/process/unique_fd.hpp"

namespace rollcall::runtime {
namespace {

/// More than all keys and a page of comments.
constexpr std::size_t key_file_bytes_max = std::size_t{64} << 10U;

Error key_error(const std::string& what) {
  return invalid_option("key-file", what);
}

/// The text of a file that not everybody may read. Errors name the option that it was given by.
std::expected<std::string, Error> read_secret_file(const std::string& path, const char* option,
                                                   const std::string& how_to_make) {
  const auto refusal = [option, &path](const std::string& what) {
    return std::unexpected(invalid_option(option, path + what));
  };
  // What is no file could keep its reader waiting.
  const io::UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  struct stat status{};
  if (!file.is_open() || ::fstat(file.get(), &status) != 0) {
    const int error = errno;
    std::string why = " cannot be read: " + io::os_text(error);
    // To make a new one would destroy a file that exists.
    if (error == ENOENT) why += "; " + how_to_make;
    if (error == EACCES) {
      why += "; check its directory, or run chown " + std::to_string(::geteuid()) + " " + path;
    }
    return refusal(why);
  }
  if (!S_ISREG(status.st_mode)) return refusal(" is not a regular file");
  if ((status.st_mode & S_IROTH) != 0) {
    return refusal(" can be read by every user of this host; run chmod 600 " + path);
  }
  std::string text;
  std::array<char, 4096> piece{};
  for (;;) {
    const ssize_t size = ::read(file.get(), piece.data(), piece.size());
    if (size < 0) return refusal(" cannot be read: " + io::os_text(errno));
    if (size == 0) break;
    text.append(piece.data(), static_cast<std::size_t>(size));
    if (text.size() > key_file_bytes_max) {
      return refusal(" is longer than " + std::to_string(key_file_bytes_max) + " bytes");
    }
  }
  text = written_text(std::move(text));
  if (!text.contains('\0')) return text;
  return refusal(std::string(" ") + nul_bytes_problem);
}

}  // namespace

std::expected<std::string, Error> read_key_file(const std::string& path) {
  return read_secret_file(path, "key-file", "`rollcall keygen > FILE` makes one");
}

std::expected<seal::SharedIdentity, Error> read_identity(const std::string& path,
                                                         const std::string& cluster,
                                                         const std::string& name) {
  if (path.empty()) return nullptr;
  auto text = read_secret_file(path, "identity-file",
                               "`rollcall identity create " + name + " > FILE` makes one");
  if (!text) return std::unexpected(std::move(text).error());
  auto identity = seal::Identity::parse(*text, cluster, name);
  seal::wipe(*text);
  if (identity) return std::move(*identity);
  return std::unexpected(invalid_option("identity-file", path + ": " + identity.error()));
}

std::expected<seal::SharedKeys, Error> read_keys(const KeySource& source,
                                                 const std::string& cluster) {
  if (source.file.empty() && source.text.empty()) return nullptr;
  std::string text = source.text;
  if (!source.file.empty()) {
    auto read = read_key_file(source.file);
    if (!read) return std::unexpected(read.error());
    text = std::move(*read);
  }
  auto keys = seal::KeyRing::parse(text, cluster);
  seal::wipe(text);
  if (!keys) {
    const std::string where = source.file.empty() ? "the key given as text" : source.file;
    return std::unexpected(key_error(where + ": " + keys.error()));
  }
  return std::make_shared<const seal::KeyRing>(std::move(*keys));
}

}  // namespace rollcall::runtime

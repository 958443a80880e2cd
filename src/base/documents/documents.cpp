// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/documents/documents.hpp"

#include <cerrno>
#include <cstddef>
#include <cstring>
#include <fstream>
#include <utility>

#include "base/written_text.hpp"

namespace rollcall::documents {
namespace {

std::unexpected<std::string> cannot_be_read() {
  return std::unexpected(std::string("cannot be read: ") + std::strerror(errno));
}

}  // namespace

std::expected<std::string, std::string> read_text(const std::filesystem::path& file,
                                                  std::size_t bytes_max) {
  errno = 0;
  std::ifstream stream(file, std::ios::binary);
  return read_text(stream, bytes_max);
}

std::expected<std::string, std::string> read_text(std::istream& stream, std::size_t bytes_max) {
  if (!stream) return cannot_be_read();
  std::string text(bytes_max + 1, '\0');
  stream.read(text.data(), static_cast<std::streamsize>(text.size()));
  if (stream.bad()) return cannot_be_read();
  text.resize(static_cast<std::size_t>(stream.gcount()));
  if (text.size() > bytes_max) {
    return std::unexpected("is longer than " + std::to_string(bytes_max) + " bytes");
  }
  text = written_text(std::move(text));
  if (!text.contains('\0')) return text;
  return std::unexpected(nul_bytes_problem);
}

}  // namespace rollcall::documents

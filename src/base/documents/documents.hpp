// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <expected>
#include <filesystem>
#include <iosfwd>
#include <string>

/// Files that people write, read before anybody looks at what they mean.
namespace rollcall::documents {

/// Reads a whole file of limited size, converted by written_text(), or returns the reason why not:
/// "cannot be read: …", "is longer than …", "has NUL bytes, …".
std::expected<std::string, std::string> read_text(const std::filesystem::path& file,
                                                  std::size_t bytes_max);
/// The same for a stream, such as standard input.
std::expected<std::string, std::string> read_text(std::istream& stream, std::size_t bytes_max);

}  // namespace rollcall::documents

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <map>
#include <string>
#include <string_view>

#include "embedded/runtime/storage/database.hpp"

namespace rollcall::runtime {

/// A table of keys and values in which every row has a checksum.
///
/// Older releases do not know the checksum's column. They replace whole rows, so what they write
/// has no checksum and is trusted.
struct CheckedTable {
  struct Content {
    std::map<std::string, std::string, std::less<>> rows;
    bool is_damaged = false;
  };

  [[nodiscard]] std::expected<Content, Error> read(Database& database) const;
  /// Adds the column and the checksums that are missing. Writes nothing if all are there.
  [[nodiscard]] Database::Done add_checksums(Database& database) const;
  /// Needs the column.
  [[nodiscard]] Database::Done put(Database& database, std::string_view key,
                                   std::string_view value) const;

  const char* name;
  const char* key_column;
  const char* value_type;  // TEXT or BLOB
};

}  // namespace rollcall::runtime

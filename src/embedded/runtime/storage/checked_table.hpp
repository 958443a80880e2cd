// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <string>
#include <string_view>

#include "embedded/runtime/storage/database.hpp"

namespace rollcall::runtime {

/// A table of keys and values in which every row has a checksum.
struct CheckedTable {
  struct Content {
    std::map<std::string, std::string, std::less<>> rows;
    bool is_damaged = false;  // a checksum is wrong or missing
  };

  static std::uint64_t checksum(std::string_view key, std::string_view value);

  [[nodiscard]] Database::Done create(Database& database) const;
  [[nodiscard]] std::expected<Content, Error> read(Database& database) const;
  [[nodiscard]] Database::Done put(Database& database, std::string_view key,
                                   std::string_view value) const;

  const char* name;
  const char* key_column;
  const char* value_type;  // TEXT or BLOB
};

}  // namespace rollcall::runtime

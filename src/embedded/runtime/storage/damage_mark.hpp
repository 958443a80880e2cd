// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

namespace rollcall::runtime {

/// A file beside a database, such as `raft.db.damaged`, which says that the database was found
/// damaged. The evidence itself does not last: any program that opens the database with SQLite cuts
/// a damaged write-ahead log short, and what remains looks whole.
///
/// The mark holds for as long as the database stays in its place.
class DamageMark {
 public:
  explicit DamageMark(std::filesystem::path database) : database_(std::move(database)) {}

  /// What was found, if the mark holds. Removes a mark whose database has been moved away, so it
  /// must be called before a new database is created.
  [[nodiscard]] std::expected<std::optional<std::string>, std::error_code> check() const;
  /// An existing mark keeps its text. On a full disk, the mark is an empty file.
  [[nodiscard]] std::error_code set(std::string_view what) const;

  [[nodiscard]] std::filesystem::path path() const { return database_.string() + ".damaged"; }

 private:
  std::filesystem::path database_;
};

}  // namespace rollcall::runtime

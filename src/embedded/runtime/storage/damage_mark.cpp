// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/damage_mark.hpp"

#include <fstream>

#include "base/text.hpp"
#include "system/os/durable.hpp"

namespace rollcall::runtime {

std::expected<std::optional<std::string>, std::error_code> DamageMark::check() const {
  std::error_code error;
  const bool is_set = std::filesystem::exists(path(), error);
  const bool holds = is_set && std::filesystem::exists(database_, error);
  if (is_set && !holds && !error && std::filesystem::remove(path(), error)) {
    // After a power cut, it would otherwise come back and condemn the new database.
    error = os::sync_path(path().has_parent_path() ? path().parent_path() : ".");
  }
  if (error) return std::unexpected(error);
  if (!holds) return std::nullopt;

  constexpr std::streamsize text_bytes_max = 256;
  std::string what(text_bytes_max, '\0');
  std::ifstream(path()).getline(what.data(), text_bytes_max);
  what.resize(what.find('\0'));
  return printable(what);
}

std::error_code DamageMark::set(std::string_view what) const {
  std::error_code error;
  if (!std::filesystem::exists(database_, error)) return error;  // it is in memory
  for (const std::string& text : {std::string(what) + "\n", std::string()}) {
    error = os::write_durably(path(), text, 0644, os::IfPresent::fail);
    if (!error || error == std::errc::file_exists) return {};
  }
  return error;
}

}  // namespace rollcall::runtime

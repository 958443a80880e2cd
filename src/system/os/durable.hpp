// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <filesystem>
#include <string_view>
#include <system_error>

#include <sys/types.h>

/// Changes to files that survive a power cut. Each call returns when its change is on the disk.
namespace rollcall::os {

enum class IfPresent : std::uint8_t { replace, fail };

/// The path has all of the content, or is as it was before. The umask applies to the mode.
[[nodiscard]] std::error_code write_durably(const std::filesystem::path& path,
                                            std::string_view content, mode_t mode,
                                            IfPresent if_present = IfPresent::replace);

/// Like write_durably(), with the content and mode of another file.
[[nodiscard]] std::error_code copy_durably(const std::filesystem::path& from,
                                           const std::filesystem::path& to);

[[nodiscard]] std::error_code rename_durably(const std::filesystem::path& from,
                                             const std::filesystem::path& to);

/// Also creates missing parents. The mode applies only to the last directory, and only if it is
/// new.
[[nodiscard]] std::error_code create_directories_durably(const std::filesystem::path& path,
                                                         mode_t mode = 0777);

/// Persists the content, mode and owner of a file, or of a directory with the names in it.
[[nodiscard]] std::error_code sync_path(const std::filesystem::path& path);

}  // namespace rollcall::os

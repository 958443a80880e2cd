// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "base/schema/settings.hpp"
#include "system/terminal/failure.hpp"

namespace rollcall::cli {

/// Where a machine has what its agent is started with.
struct MachinePaths {
  explicit MachinePaths(const std::filesystem::path& directory)
      : config(directory / "rollcall.yaml"),
        key(directory / "cluster.key"),
        tokens(directory / "tokens"),
        operator_token(directory / "operator.token"),
        unit(directory / "rollcall.service") {}

  std::filesystem::path config;
  std::filesystem::path key;
  std::filesystem::path tokens;
  std::filesystem::path operator_token;
  std::filesystem::path unit;
};

/// The configuration, with a word on each key. Only keys that a new machine needs are in it.
std::string config_text(const schema::Settings& settings);

struct NewFile {
  std::filesystem::path path;
  std::string text;
  /// Whether nobody but its owner may read it.
  bool is_secret = false;
};

/// Refuses where one of them is there already.
terminal::Outcome<void> check_free(const std::vector<NewFile>& files);
/// Writes all of them, or none. Never writes over a file that is there.
terminal::Outcome<void> write_new_files(const std::vector<NewFile>& files);

}  // namespace rollcall::cli

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <expected>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/seal/key_source.hpp"
#include "rollcall/error.hpp"

/// What an operator does with backups, and with data directories of agents that do not run. For
/// the command line.
///
/// Errors:  say what to do; nothing is changed then.
/// Threads: all of it waits for the disk.
namespace rollcall::agent {

/// It leaves room below 2^53, up to which JSON has exact numbers.
inline constexpr std::uint64_t token_floor_max = 9'000'000'000'000'000;

/// What a log has agreed.
struct AgreedFacts {
  std::string cluster;
  std::string log;
  std::chrono::system_clock::time_point taken;  // of a backup
  std::size_t groups = 0;                       // of clients
  std::size_t clients = 0;
  bool is_possibly_old = false;
};

/// Checks what an agent answered, and keeps it in a file, whole or not at all.
std::expected<AgreedFacts, Error> save_backup(const std::filesystem::path& file,
                                              std::string_view bytes);
/// {"cluster","log","taken","groups":[…]}: each group as GET /v1/groups/{group} gives it.
std::expected<std::string, Error> backup_json(const std::filesystem::path& file);
/// Begins a log with it in a data directory that has none. An empty cluster name: the backup's.
/// New tokens are above `token_floor`, whatever the clock says.
std::expected<AgreedFacts, Error> restore_backup(const std::filesystem::path& file,
                                                 const std::filesystem::path& directory,
                                                 const std::string& cluster,
                                                 const seal::KeySource& keys,
                                                 std::uint64_t token_floor);

/// A voter whose agent does not run. The directory stays locked for as long as this lives.
class Survivor {
 public:
  static std::expected<Survivor, Error> open(const std::filesystem::path& directory);
  Survivor(Survivor&&) noexcept;
  Survivor& operator=(Survivor&&) noexcept;
  ~Survivor();

  [[nodiscard]] AgreedFacts facts() const;
  [[nodiscard]] std::string member() const;
  [[nodiscard]] std::uint64_t last_entry() const;
  [[nodiscard]] bool votes() const;
  [[nodiscard]] bool has_forked() const;

  struct OtherVoter {
    std::string name;
    bool answers = false;
  };
  /// Asks the log's other voters, for a few seconds; by name.
  [[nodiscard]] std::expected<std::vector<OtherVoter>, Error> find_others(
      const seal::KeySource& keys) const;
  /// Makes this member the only voter. Gives the copy of the file as it was.
  std::expected<std::filesystem::path, Error> go_on_alone(std::uint64_t token_floor);

 private:
  struct Impl;
  explicit Survivor(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace rollcall::agent

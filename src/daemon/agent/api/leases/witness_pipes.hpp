// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <expected>
#include <filesystem>
#include <string>

#include "base/time.hpp"
#include "rollcall/error.hpp"
#include "system/io/process/unique_fd.hpp"

namespace rollcall::agent {

/// Named pipes beside http-socket, which are the tethers of processes that cannot send descriptors.
/// A process opens its pipe and writes one byte. The agent can read that byte only if both have the
/// same kernel, which a shared directory alone does not prove.
///
/// Limits:  a pipe that waits for its process takes no descriptor. A new one replaces those that
///          have waited for `wait_max`, or the oldest of `count_max`.
/// Threads: one that may wait for files.
class WitnessPipes {
 public:
  static constexpr std::size_t count_max = 256;
  static constexpr Duration wait_max = std::chrono::seconds(10);

  /// Removes the pipes that an earlier agent has left beside this socket. The path may be empty.
  explicit WitnessPipes(std::filesystem::path socket);
  ~WitnessPipes();
  WitnessPipes(const WitnessPipes&) = delete;
  WitnessPipes& operator=(const WitnessPipes&) = delete;

  /// Returns the file's name, which others can see. So it does not reveal the offer's id.
  std::expected<std::string, Error> make(const std::string& offer, Instant now);
  /// Removes the file. Returns the reading end, from which the byte has been read.
  std::expected<io::UniqueFd, Error> take(const std::string& offer);

 private:
  struct Pipe {
    std::string offer;
    std::filesystem::path path;
    Instant made_at;
  };

  [[nodiscard]] std::string name_prefix() const;
  void remove_oldest();

  std::filesystem::path socket_;
  std::deque<Pipe> waiting_;  // the oldest first
};

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "embedded/runtime/storage/store.hpp"
#include "protocol/member/effects.hpp"
#include "system/io/process/worker.hpp"

namespace rollcall::runtime {

/// Performs a member's Persist effects on the disk thread, in order.
///
/// Limits:  the member asks for one write at a time, and for one of each kind when it stops.
/// Threads: any; callbacks run on the disk thread.
class StoreWriter {
 public:
  /// The store is missing without a data directory, and the path is empty without a key file.
  StoreWriter(std::optional<Store> store, std::string key_file, io::Worker& disk);

  void write(member::Persist value, std::function<void(const member::WriteResult&)> done);
  /// Gives the directory back after the last write.
  void close(std::function<void()> done);

 private:
  struct Files {
    std::optional<Store> store;
    std::string key_file;
  };

  io::Worker& disk_;
  std::shared_ptr<Files> files_;  // the disk thread only
  bool has_files_;
};

}  // namespace rollcall::runtime

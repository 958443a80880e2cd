// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

namespace rollcall::agent {

/// Bounds the calls that one lease has open at this agent. A short call can list thousands of
/// shards, so a few connections that repeat it could otherwise hold up all other renewals.
///
/// Threads: any, but one at a time for each Claims.
class OpenLeaseCalls {
 public:
  /// The calls of one request. They are open until release(), or until this is destroyed.
  class Claims {
   public:
    explicit Claims(std::shared_ptr<OpenLeaseCalls> all) : all_(std::move(all)) {}
    ~Claims() { release(); }
    Claims(const Claims&) = delete;
    Claims& operator=(const Claims&) = delete;

    /// False if the hold has a call open, in this request or another.
    bool add_hold(const std::string& group, const std::string& id);
    /// For the other actions, which candidates with one id may repeat freely. False only if the
    /// lease is that of a large worker, and has as many calls open as a library ever sends.
    bool add_plain(const std::string& group, const std::string& id);
    /// An answer lists this many shards. Any thread may call this.
    void note_shards(const std::string& group, const std::string& id, std::size_t count) const;
    void release();

   private:
    bool add(std::string name, std::size_t open_max);

    std::shared_ptr<OpenLeaseCalls> all_;
    std::vector<std::string> own_;
  };

 private:
  std::mutex mutex_;
  std::unordered_map<std::string, std::size_t> open_;
  std::unordered_set<std::string> large_workers_;
};

}  // namespace rollcall::agent

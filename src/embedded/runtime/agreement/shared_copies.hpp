// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "embedded/runtime/agreement/shared_group.hpp"

namespace rollcall::runtime {

/// Lets the readers of a large group share one copy for each view. At most one copy of a group is
/// in progress for each consistency; readers that need a later view share the next one.
///
/// Threads: the agreement's.
class SharedCopies {
 public:
  /// A copy that nobody has asked for is dropped after this time.
  static constexpr Duration unused_max = std::chrono::seconds(5);

  using Key = std::pair<std::string, Consistency>;
  /// Copies with the same version are equal.
  struct Version {
    std::uint64_t view = 0;
    std::uint64_t cluster_view = 0;  // decides who is responsible for a member
    std::optional<Duration> stale_for;
    std::size_t drained = 0;  // a drain makes no view

    bool operator==(const Version&) const = default;
  };
  /// Copies the group as it is now, and calls back once.
  using Copy = std::function<void(Groups::Callback<SharedGroup::Ptr>)>;

  void read(const Key& key, const Version& version, Instant now, Copy copy,
            Groups::Callback<SharedGroup::Ptr> done);
  void drop_unused(Instant now);
  /// The versions of another log say nothing about these copies.
  void outdate_all();

 private:
  using Readers = std::vector<Groups::Callback<SharedGroup::Ptr>>;
  struct Entry {
    std::optional<Version> version;  // of `result`, or of the copy in progress
    SharedGroup::Ptr result;
    Readers readers;  // of the copy in progress
    Readers next_readers;
    std::optional<Version> next_version;
    Copy copy;
    Instant used_at{};
  };

  static void start_next(Entry& entry);

  std::map<Key, Entry> entries_;
};

}  // namespace rollcall::runtime

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/shared_copies.hpp"

namespace rollcall::runtime {

void SharedCopies::read(const Key& key, const Version& version, Instant now, Copy copy,
                        Groups::Callback<SharedGroup::Ptr> done) {
  Entry& entry = entries_[key];
  entry.used_at = now;
  if (entry.version == version) {
    return entry.result ? done(entry.result) : entry.readers.push_back(std::move(done));
  }
  entry.next_readers.push_back(std::move(done));
  entry.next_version = version;
  entry.copy = std::move(copy);
  if (entry.readers.empty()) start_next(entry);
}

/// The copy may be newer than its version, which only means that no later reader gets it.
void SharedCopies::start_next(Entry& entry) {
  entry.readers = std::exchange(entry.next_readers, {});
  entry.version = entry.next_version;
  entry.result.reset();
  std::exchange(entry.copy, nullptr)([&entry](const std::expected<SharedGroup::Ptr, Error>& group) {
    if (group) {
      entry.result = *group;
    } else {
      entry.version.reset();
    }
    for (const auto& done : std::exchange(entry.readers, {})) {
      done(group);
    }
    if (!entry.next_readers.empty()) start_next(entry);
  });
}

void SharedCopies::drop_unused(Instant now) {
  std::erase_if(entries_, [now](const auto& one) {
    return one.second.readers.empty() && now - one.second.used_at > unused_max;
  });
}

void SharedCopies::outdate_all() {
  for (auto& [key, entry] : entries_) entry.version = entry.next_version = std::nullopt;
}

}  // namespace rollcall::runtime

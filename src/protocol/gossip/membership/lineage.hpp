// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "protocol/wire/messages.hpp"

namespace rollcall::gossip {

/// Tells apart clusters that have the same name, so that a reused address does not merge them.
///
/// A cluster gets an id with its first client's write. A member without one takes the first that it
/// sees. Members with different ids refuse each other, unless the clusters have had a member's name
/// in common or an operator joins them. Then the lower id holds for both.
///
/// It guards against accidents; only a key keeps out an attacker.
///
/// Limits: the latest names_max names.
/// Source: PROTOCOL.md, "Clusters with the same name".
class Lineage {
 public:
  static constexpr std::string_view tag = "rollcall.lineage";
  static constexpr std::size_t names_max = 1024;

  /// What a member advertises; 0 means none.
  struct Ids {
    std::uint32_t own = 0;
    std::uint32_t absorbed = 0;  // tells members that still have it to change over
    bool operator==(const Ids&) const = default;
  };

  /// `saved` is an earlier encoded(), or empty.
  Lineage(std::string_view self, std::string_view saved);

  /// Does nothing if there is an id already. All members of one log arrive at the same.
  void establish(const LifeId& log);
  /// Whether the record has an id, and not this one.
  [[nodiscard]] bool differs(const wire::Update& record) const;
  /// For a record that differs: whether its cluster is this one all the same.
  [[nodiscard]] bool is_related(const wire::Update& record) const;
  /// Whether the record has this id, and is the first news that it has absorbed another.
  [[nodiscard]] bool tells_of_merge(const wire::Update& record) const;
  /// For a record that differs or tells of a merge: its cluster is this one from now on.
  void merge(const wire::Update& record);
  /// Notes a listed member, if it has shown that it belongs here; true if the name is new.
  bool remember(std::string_view name, Bytes tags);
  /// For a member that has left for good, and may join another cluster; true if it was known.
  bool forget(std::string_view name);

  [[nodiscard]] bool is_established() const { return ids_.own != 0; }
  [[nodiscard]] Ids ids() const { return ids_; }
  [[nodiscard]] std::string tag_text() const;
  /// The tag's text, and the hashes of the names in hexadecimal, each after a space.
  [[nodiscard]] std::string encoded() const;

 private:
  [[nodiscard]] bool knows(std::string_view name) const;

  std::uint64_t self_;
  Ids ids_;
  std::vector<std::uint64_t> names_;  // hashes, the oldest first
};

/// For operators; it follows the member's name or address.
std::string foreign_cluster_text(const std::string& cluster);

}  // namespace rollcall::gossip

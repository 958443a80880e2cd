// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/address.hpp"
#include "base/bytes.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"
#include "protocol/wire/messages.hpp"

namespace rollcall::gossip {

class MemberTable;

/// What a member's record says about its cluster.
struct ClusterClaim {
  /// Nobody: it has none yet, or it runs release 0.4 and stores no log.
  LifeId id = {};
  /// The 32 bits by which release 0.4 tells clusters apart; 0: none.
  std::uint32_t short_id = 0;
  /// The member is alone in a log that nobody has used, and gives that up for any cluster.
  bool is_tentative = false;

  bool operator==(const ClusterClaim&) const = default;
  [[nodiscard]] bool is_empty() const { return id.is_nobody() && short_id == 0; }
  /// Clusters come before tentative logs, which all give way to the lowest of them.
  [[nodiscard]] bool outweighs(const ClusterClaim& other) const;
  [[nodiscard]] bool contradicts(const ClusterClaim& other) const;
};

/// How another cluster was met, from the weakest to the strongest sign that the two belong
/// together.
enum class Contact : std::uint8_t {
  chance,
  asks,    // it asks to join this member, or looks for a member with this one's name
  answers  // this member has asked to join it
};

/// Another cluster with the same name and key, and the member of it that was heard last.
struct OtherCluster {
  ClusterClaim claim;
  std::string member;
  Address address;
  Instant first_heard{};
  Instant last_heard{};
  Contact contact = Contact::chance;
};

/// Which cluster this member belongs to, and which others it has met. Members with different ids
/// refuse each other, by whatever path they meet.
///
/// It guards against accidents; only a key keeps out an attacker.
///
/// Limits: the latest others_max other clusters.
/// Source: PROTOCOL.md, "The cluster's id".
class Lineage {
 public:
  static constexpr std::string_view tag = "rollcall.lineage";
  static constexpr std::size_t others_max = 8;
  /// Another cluster is forgotten when it has not been heard for this long.
  static constexpr Duration other_memory = std::chrono::minutes(1);

  /// Gives the log that a member stores, from its tags; nobody if it stores none.
  using LogOf = LifeId (*)(Bytes tags);

  /// `saved` is an earlier text(), or empty. `log` is the log in the data directory, or nobody.
  Lineage(std::string_view saved, const LifeId& log, LogOf log_of);

  [[nodiscard]] ClusterClaim claim_of(const wire::Update& record) const;
  /// For a claim that does not contradict this member's: takes over what that lacks.
  void complete(const ClusterClaim& claim);
  /// This member follows that log, so it belongs to that log's cluster.
  void follow(const LifeId& log, bool is_tentative);
  /// This member is a new machine again.
  void clear() { own_ = {}; }

  void note_other(const wire::Update& record, Contact contact, Instant now);
  /// Forgets the clusters that are silent, this member's own, and those whose member has come over.
  void forget_others(const MemberTable& members, Instant now);

  [[nodiscard]] const ClusterClaim& own() const { return own_; }
  [[nodiscard]] std::span<const OtherCluster> others() const { return others_; }
  /// For the tag, and for the data directory.
  [[nodiscard]] std::string text() const;

 private:
  LogOf log_of_;
  ClusterClaim own_;
  std::vector<OtherCluster> others_;  // the one that was heard last is at the end
};

/// For operators; it follows the member's name or address.
std::string foreign_cluster_text(const ClusterClaim& own, const ClusterClaim& other,
                                 const std::string& name);

}  // namespace rollcall::gossip

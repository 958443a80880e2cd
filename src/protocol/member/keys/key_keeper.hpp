// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <compare>
#include <cstdint>
#include <expected>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/gossip/facts/fact_list.hpp"
#include "protocol/gossip/membership/member_table.hpp"
#include "protocol/seal/key_parcel.hpp"
#include "rollcall/error.hpp"
#include "rollcall/keys.hpp"

namespace rollcall::member {

/// Changes the cluster's keys on one member, and follows changes made on others.
///
/// Every member announces the ids of its keys (gossip::Topic::keys). The member on which a change
/// was made also publishes all keys, in a parcel that only members with one of them can open. Once
/// a member was expelled, a separate parcel is sealed for each of the others with its identity
/// instead.
///
/// Order:   changes by (number, name of their maker); each member follows the latest.
/// Errors:  a step that would cut off a member is refused, and the message names it.
/// Threads: none.
/// Source:  PROTOCOL.md, "Changing keys".
class KeyKeeper {
 public:
  /// Name and identity are this member's.
  KeyKeeper(seal::SharedKeys keys, std::string cluster, std::string name,
            seal::SharedIdentity identity = nullptr)
      : keys_(std::move(keys)),
        cluster_(std::move(cluster)),
        name_(std::move(name)),
        identity_(std::move(identity)) {}

  /// From now on `open` cannot be added here, and is left out of the changes that are followed.
  void refuse_open() { refuses_open_ = true; }

  /// Makes the change here. The facts to tell are others then.
  std::expected<void, Error> change(const KeyChange& wanted, const gossip::MemberTable& members,
                                    std::uint64_t unix_milliseconds);
  /// Looks at what that member tells. Returns whether its keys were taken over.
  [[nodiscard]] bool follow(const gossip::MemberTable& members, std::string_view name);
  /// The keys in force, and where they were changed: what readers are told.
  [[nodiscard]] std::string text() const;

  /// Whether the keys in force are in the file that they are read from at the start.
  void set_saved(bool is_saved) { is_saved_ = is_saved; }
  [[nodiscard]] bool is_saved() const { return is_saved_; }
  /// The number of the latest change that was made or followed.
  [[nodiscard]] std::uint64_t latest() const { return latest_.number; }

  /// What a restarted member must still know, for its data directory. It is worth keeping once the
  /// keys are in their file.
  [[nodiscard]] std::string kept() const;
  /// What was kept in an earlier life. Keys that were given by hand since then stay, and a file
  /// from a backup is corrected, as far as that can be told. Returns whether the keys in force are
  /// others then than those in the file.
  [[nodiscard]] bool restore(std::string_view kept);

  [[nodiscard]] const seal::SharedKeys& keys() const { return keys_; }
  /// What this member tells.
  [[nodiscard]] gossip::FactMap facts() const;
  [[nodiscard]] KeyReport report(const gossip::MemberTable& members) const;

 private:
  struct Change {
    std::uint64_t number = 0;
    std::string maker;  // not its life, which a restart changes
    auto operator<=>(const Change&) const = default;
  };

  [[nodiscard]] std::expected<seal::KeyRing, Error> after(const KeyChange& wanted,
                                                          const gossip::MemberTable& members) const;
  [[nodiscard]] std::expected<seal::KeyRing, Error> with(const std::string& text) const;
  [[nodiscard]] std::expected<std::uint32_t, Error> find(const std::string& id) const;
  [[nodiscard]] std::uint64_t latest_number(const gossip::MemberTable& members) const;
  [[nodiscard]] std::vector<std::string> ids_at(const gossip::MemberTable& members,
                                                gossip::Slot slot) const;
  [[nodiscard]] std::optional<Error> objection(const KeyChange& wanted,
                                               const gossip::MemberTable& members) const;
  [[nodiscard]] std::optional<Error> objection_to_use(const KeyChange& wanted,
                                                      const gossip::MemberTable& members) const;
  [[nodiscard]] std::optional<Error> objection_to_removal(const KeyChange& wanted,
                                                          const gossip::MemberTable& members) const;
  [[nodiscard]] bool is_kept(const seal::KeyRing& told) const;
  [[nodiscard]] bool was_removed(const std::string& id,
                                 const std::vector<std::string>& in_force) const;
  void note_removal(const KeyChange& wanted, const seal::KeyRing& changed);
  [[nodiscard]] bool is_expelled(const gossip::Record& record) const;
  /// With the public keys of the members that the change expels.
  [[nodiscard]] std::expected<std::set<seal::PublicKey>, Error> expelled_by(
      const KeyChange& wanted, const gossip::MemberTable& members) const;
  [[nodiscard]] std::expected<std::vector<seal::Lid>, Error> lids_for_members(
      const KeyChange& wanted, const gossip::MemberTable& members) const;

  seal::SharedKeys keys_;
  std::string cluster_;
  std::string name_;
  seal::SharedIdentity identity_;
  Change latest_;
  /// Their keys: a machine that takes the name of one of them has another.
  std::set<seal::PublicKey> expelled_;
  /// Ids of keys that a change removed. A member that still has one did not get it by hand.
  std::set<std::string, std::less<>> removed_;
  std::string parcel_;  // empty unless the latest change was made here
  bool is_saved_ = true;
  bool refuses_open_ = false;
};

}  // namespace rollcall::member

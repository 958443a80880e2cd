// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <optional>
#include <string>

#include "protocol/member/extension.hpp"
#include "protocol/member/keys/key_keeper.hpp"

namespace rollcall::member {

struct KeySetup {
  /// Null: the cluster is not encrypted.
  seal::SharedKeys keys = nullptr;
  /// False if the keys were given as text, so that a restart begins with the same ones.
  bool has_file = false;
  /// PersistKeyChanges of an earlier process.
  std::string changes = {};
  /// True if other hosts reach this member and it is not `insecure`: see KeyKeeper::refuse_open().
  bool refuses_open = false;
};

/// Puts the keys that KeyKeeper decides on into use, into their file and into this member's facts.
///
/// Order: the key file is written before the record of the change, which means nothing without it.
///        A KeyChange is answered after both.
class KeyRotation final : public Extension {
 public:
  KeyRotation(Context& context, const KeySetup& setup, const seal::SharedIdentity& identity);

  void start() override;
  bool on_command(CommandId id, const Command& command) override;
  void on_facts(gossip::Topic topic, const std::string& member) override;
  void on_stored(const Persist& value, const WriteResult& result) override;

  /// Errors: not_allowed, without keys.
  [[nodiscard]] std::expected<KeyReport, Error> report() const;

 private:
  [[nodiscard]] std::expected<void, Error> change(const KeyChange& wanted);
  void answer_when_stored(CommandId id);
  void use_new_keys();
  void publish();

  std::optional<KeyKeeper> keeper_;
  bool has_file_;
  /// The file is from a backup, and the keys in use differ from it.
  bool is_file_outdated_ = false;
  /// The key that it encrypted with at its start.
  std::uint32_t first_key_ = 0;
  /// Why the last write of the file failed; empty if it did not.
  std::string file_error_;
};

}  // namespace rollcall::member

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace rollcall {

/// The keys that one member has, by id: 8 hexadecimal digits, or "open" if it also accepts or sends
/// unsealed traffic. The member seals with the first one.
struct MemberKeys {
  std::string member = {};
  /// False if it failed or left; it may come back with the keys that it had.
  bool running = true;
  /// Empty if not known, for example because the member is not running or has just joined.
  std::vector<std::string> keys = {};
  /// False if the keys are not in its key file, or it has none: it then loses them when it
  /// restarts.
  bool saved = true;
  /// True if it no longer receives new keys (KeyChange::expel).
  bool expelled = false;
  /// As in Member.
  bool is_short_lived = false;
};

/// Which keys the cluster's members have.
struct KeyReport {
  /// The keys of the member that was asked.
  std::vector<std::string> keys = {};
  /// Increases with every change made by change_keys(); 0 if there was none since this member
  /// started.
  std::uint64_t change = 0;
  /// All listed members, sorted by name.
  std::vector<MemberKeys> members = {};
};

enum class KeyStep : std::uint8_t {
  add,    // members can also open with it
  use,    // members seal with it
  remove  // members forget it
};

/// One step of changing the cluster's key, for all members: add, use, remove.
struct KeyChange {
  KeyStep step{};
  /// For add, the key in base64; if empty, a new one is created. For use and remove, its id. Or
  /// "open".
  std::string key = {};
  /// The names of members that this step may cut off. If it would cut off any others, it is
  /// refused. "@absent" stands for all members that are not running, and "@short-lived" for the
  /// short-lived ones among them.
  std::vector<std::string> cut_off = {};
  /// The names of members that get no new keys from now on, for example after a theft. This key and
  /// all later ones are then sent to the other members individually, so all of those need an
  /// identity (Options::identity_file).
  std::vector<std::string> expel = {};
};

}  // namespace rollcall

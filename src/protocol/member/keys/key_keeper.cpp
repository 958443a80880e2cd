// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/keys/key_keeper.hpp"

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "base/numbers.hpp"
#include "base/phrases.hpp"
#include "base/schema/cut_off.hpp"
#include "base/schema/errors.hpp"
#include "protocol/gossip/facts/topics.hpp"
#include "protocol/gossip/membership/own_word.hpp"
#include "protocol/member/log/system_tags.hpp"
#include "protocol/wire/tags.hpp"

namespace rollcall::member {
namespace {

using seal::Key;
using seal::KeyRing;
using seal::SharedKeys;

// The facts that each member tells under gossip::Topic::keys.
constexpr std::string_view has_fact = "has";  // ids, with commas between; seals with the first
constexpr std::string_view change_fact = "change";  // the number of the latest change it followed
constexpr std::string_view parcel_fact = "parcel";  // that change, if it was made there
constexpr std::string_view unsaved_fact = "unsaved";
constexpr std::string_view expelled_fact = "expelled";  // their public keys, one after the other
constexpr std::string_view removed_fact = "removed";    // ids, with commas between
// Only in the data directory: the name of its maker.
constexpr std::string_view maker_fact = "maker";

/// What a member may tell, and the name of the maker.
constexpr std::size_t keyring_bytes_max = std::size_t{80} << 10U;

constexpr std::size_t names_shown_max = 5;
/// Each takes 52 bytes of the parcel, which must fit the facts of one member.
constexpr std::size_t lids_max = 1'000;
constexpr std::size_t expelled_max = 256;
constexpr std::size_t removed_max = 64;

std::vector<std::string> ids_of(const KeyRing& keys) {
  std::vector<std::string> ids;
  for (const Key& key : keys.keys()) ids.push_back(seal::key_id_text(key.id));
  return ids;
}

std::vector<std::string> ids_in(std::string_view text) {
  std::vector<std::string> ids;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find(','), text.size());
    ids.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return ids;
}

std::set<std::string, std::less<>> id_set(std::string_view text) {
  const auto ids = ids_in(text);
  return {ids.begin(), ids.end()};
}

std::uint64_t number_in(std::string_view text) {
  return leading_number<std::uint64_t>(text).value_or(0);
}

std::optional<std::string_view> fact(const gossip::MemberTable& members, gossip::Slot slot,
                                     std::string_view key) {
  const auto topic = static_cast<std::uint8_t>(gossip::Topic::keys);
  const gossip::FactList* const list = members.facts().find(slot, topic);
  return list == nullptr ? std::nullopt : list->find(key);
}

std::uint64_t change_number(const gossip::MemberTable& members, gossip::Slot slot) {
  return number_in(fact(members, slot, change_fact).value_or(""));
}

/// That of its identity.
std::optional<seal::PublicKey> public_key_of(const gossip::Record& record) {
  const auto proof = gossip::proof_of(record);
  return proof ? seal::Identity::key_in(*proof) : std::nullopt;
}

std::string text_of(const std::set<seal::PublicKey>& keys) {
  std::string text;
  for (const seal::PublicKey& key : keys) text.append(key.begin(), key.end());
  return text;
}

std::set<seal::PublicKey> keys_in(std::string_view text) {
  std::set<seal::PublicKey> keys;
  for (; text.size() >= sizeof(seal::PublicKey); text.remove_prefix(sizeof(seal::PublicKey))) {
    seal::PublicKey key{};
    std::ranges::copy(text.substr(0, key.size()), key.begin());
    keys.insert(key);
  }
  return keys;
}

bool is_running(const gossip::Record& record) {
  return record.state == wire::State::alive || record.state == wire::State::suspect;
}

/// "n1, n2 and 3 more".
std::string names_text(const std::vector<std::string>& names) {
  const std::size_t shown = std::min(names.size(), names_shown_max);
  std::string text = joined(std::span(names).first(shown));
  if (names.size() > shown) text += " and " + std::to_string(names.size() - shown) + " more";
  return text;
}

Error refusal(std::string message) {
  return {ErrorCode::not_allowed, std::move(message), "key"};
}

bool is_given_up(const KeyChange& wanted, const gossip::Record& record) {
  return may_cut_off(wanted.cut_off, {.member = record.name,
                                      .running = is_running(record),
                                      .is_short_lived = is_short_lived(record.tags)});
}

/// The members for which a rule does not hold, but for those that may be cut off.
template <class Rule>
std::vector<std::string> unfit(const gossip::MemberTable& members, const KeyChange& wanted,
                               Rule rule) {
  std::vector<std::string> names;
  for (const gossip::Slot slot : members.slots()) {
    const gossip::Record& record = members.at(slot);
    if (!is_given_up(wanted, record) && !rule(slot, record)) names.push_back(record.name);
  }
  std::ranges::sort(names);
  return names;
}

}  // namespace

// --- Making a change -------------------------------------------------------------------------

std::expected<KeyRing, Error> KeyKeeper::with(const std::string& text) const {
  const SharedKeys now = keys_;
  std::string made = text.empty() ? seal::new_key() : text;
  auto added = KeyRing::parse(made, cluster_);
  seal::wipe(made);
  if (!added || added->keys().size() != 1) {
    return std::unexpected(
        invalid_option("key", added ? "more than one key was given; give one" : added.error()));
  }
  if (added->first().is_open() && identity_) {
    return std::unexpected(
        refusal("identities need encryption, so it cannot be turned off; restart the members "
                "without --identity-file first"));
  }
  if (added->first().is_open() && refuses_open_) {
    return std::unexpected(
        refusal("this member is reached beyond loopback, where any host could then join; restart "
                "the members with --insecure first"));
  }
  std::vector<Key> keys = now->keys();
  if (now->find(added->first().id) == nullptr) keys.push_back(added->first());
  if (keys.size() > KeyRing::keys_max) {
    return std::unexpected(refusal("there are " + std::to_string(KeyRing::keys_max) +
                                   " keys already; remove one first (`rollcall keys remove`)"));
  }
  return KeyRing(std::move(keys));
}

std::expected<std::uint32_t, Error> KeyKeeper::find(const std::string& id) const {
  const SharedKeys now = keys_;
  const auto number = seal::parse_key_id(id);
  if (number && now->find(*number) != nullptr) return *number;
  // What was sent is not shown: it may be the key itself.
  return std::unexpected(invalid_option(
      "key", (number ? "no key has the id " + id : "give the key's id, 8 hexadecimal digits") +
                 "; allowed: " + joined(ids_of(*now))));
}

/// A member that tells of no keys has none, if this one can hear such members at all.
std::vector<std::string> KeyKeeper::ids_at(const gossip::MemberTable& members,
                                           gossip::Slot slot) const {
  return ids_in(fact(members, slot, has_fact).value_or(keys_->accepts_open() ? "open" : ""));
}

/// A member that has joined just now does not know yet what the others have.
std::optional<Error> KeyKeeper::objection(const KeyChange& wanted,
                                          const gossip::MemberTable& members) const {
  const auto unknown = unfit(members, wanted, [&](gossip::Slot slot, const gossip::Record& record) {
    return !is_running(record) || !ids_at(members, slot).empty();
  });
  if (!unknown.empty()) {
    return refusal("the keys of " + names_text(unknown) +
                   " are not known here yet; try again in a moment");
  }
  if (wanted.step == KeyStep::use) return objection_to_use(wanted, members);
  if (wanted.step == KeyStep::remove) return objection_to_removal(wanted, members);
  return std::nullopt;
}

/// Members that are down keep their file: they can come back as long as one of its keys is known.
std::optional<Error> KeyKeeper::objection_to_use(const KeyChange& wanted,
                                                 const gossip::MemberTable& members) const {
  const auto lacking = unfit(members, wanted, [&](gossip::Slot slot, const gossip::Record& record) {
    const auto ids = ids_at(members, slot);
    return !is_running(record) || std::ranges::find(ids, wanted.key) != ids.end();
  });
  if (lacking.empty()) return std::nullopt;
  return refusal(names_text(lacking) + " would be cut off: missing key " + wanted.key +
                 "; add it to all members first (`rollcall keys add`)" +
                 (wanted.key == "open" ? "; beyond loopback, they need --insecure for that" : ""));
}

std::optional<Error> KeyKeeper::objection_to_removal(const KeyChange& wanted,
                                                     const gossip::MemberTable& members) const {
  const std::string first = seal::key_id_text(keys_->first().id);
  if (first == wanted.key) {
    return refusal("members encrypt with key " + wanted.key +
                   "; have them use another one first (`rollcall keys use`)");
  }
  const auto sealing = unfit(members, wanted, [&](gossip::Slot slot, const gossip::Record& record) {
    const auto ids = ids_at(members, slot);
    return !is_running(record) ||
           (ids.front() != wanted.key && std::ranges::find(ids, first) != ids.end());
  });
  if (!sealing.empty()) {
    return refusal(names_text(sealing) + " would be cut off: key " + wanted.key +
                   " is still in use there; `rollcall keys use " + first + "` changes that");
  }
  const auto unsaved = unfit(members, wanted, [&](gossip::Slot slot, const gossip::Record& record) {
    return !is_running(record) || !fact(members, slot, unsaved_fact);
  });
  if (!unsaved.empty()) {
    return refusal(names_text(unsaved) + " would be cut off by a restart: key " + first +
                   " is not in the key file there yet; its log says why. If the key was given in "
                   "ROLLCALL_KEY, set the new one and restart");
  }
  // Also one that left: a machine that is restarted leaves first.
  const auto down = unfit(members, wanted, [](gossip::Slot, const gossip::Record& record) {
    return is_running(record);
  });
  if (down.empty()) return std::nullopt;
  return refusal("not running, and may come back with key " + wanted.key +
                 " only: " + names_text(down) +
                 "; start them first; or, for members that are gone or will get a new key file, "
                 "add --cut-off with their names, @short-lived or @absent");
}

std::expected<KeyRing, Error> KeyKeeper::after(const KeyChange& wanted,
                                               const gossip::MemberTable& members) const {
  const auto id = wanted.step == KeyStep::add ? 0 : find(wanted.key);
  if (!id) return std::unexpected(id.error());
  if (auto why = objection(wanted, members)) return std::unexpected(std::move(*why));
  if (wanted.step == KeyStep::add) return with(wanted.key);
  const SharedKeys now = keys_;
  if (wanted.step == KeyStep::use) return now->led_by(*id);
  std::vector<Key> keys = now->keys();
  std::erase_if(keys, [&](const Key& key) { return key.id == *id; });
  return KeyRing(std::move(keys));
}

// --- Expelling -------------------------------------------------------------------------------

bool KeyKeeper::is_expelled(const gossip::Record& record) const {
  if (expelled_.empty()) return false;
  const auto key = public_key_of(record);
  return key && expelled_.contains(*key);
}

std::expected<std::set<seal::PublicKey>, Error> KeyKeeper::expelled_by(
    const KeyChange& wanted, const gossip::MemberTable& members) const {
  std::set<seal::PublicKey> expelled = expelled_;
  const auto refuse = [](const std::string& why) {
    return std::unexpected(invalid_option("expel", why));
  };
  for (const std::string& name : wanted.expel) {
    if (!identity_) {
      return refuse(
          "members have no identities (--identity-file), so anyone who has the old key would learn "
          "the new one too; change the key by hand (SECURITY.md, \"Changing the key\")");
    }
    const auto slot = members.find(name);
    const auto key = slot ? public_key_of(members.at(*slot)) : std::nullopt;
    if (name == name_) return refuse("a member cannot expel itself; send this to another member");
    if (!key) {
      return refuse("no member '" + name +
                    "' with an identity is known here; if it was reaped, change the key by hand "
                    "(SECURITY.md, \"Changing the key\"): `rollcall keys rotate` alone would not "
                    "shut it out");
    }
    expelled.insert(*key);
  }
  if (expelled.size() > expelled_max) {
    return refuse("more than " + std::to_string(expelled_max) +
                  " were expelled; change the key by hand");
  }
  return expelled;
}

std::expected<std::vector<seal::Lid>, Error> KeyKeeper::lids_for_members(
    const KeyChange& wanted, const gossip::MemberTable& members) const {
  std::vector<seal::Lid> lids;
  std::vector<std::string> lacking;
  for (const gossip::Slot slot : members.slots()) {
    const gossip::Record& record = members.at(slot);
    if (is_expelled(record) || (!is_running(record) && is_given_up(wanted, record))) continue;
    const auto key = public_key_of(record);
    const auto lid = key ? seal::lid_between(*identity_, *key, *key) : std::nullopt;
    if (lid) {
      lids.push_back(*lid);
    } else if (!is_given_up(wanted, record)) {
      lacking.push_back(record.name);
    }
  }
  if (!lacking.empty()) {
    std::ranges::sort(lacking);
    return std::unexpected(refusal(
        "these members have no identity, so the key cannot be sent to them individually: " +
        names_text(lacking) +
        "; restart them with --identity-file, or name those that are gone (--cut-off NAME)"));
  }
  if (lids.size() > lids_max) {
    return std::unexpected(refusal("a key can be sent to " + std::to_string(lids_max) +
                                   " members individually, not to " + std::to_string(lids.size()) +
                                   "; change it by hand (SECURITY.md, \"Changing the key\")"));
  }
  return lids;
}

std::uint64_t KeyKeeper::latest_number(const gossip::MemberTable& members) const {
  std::uint64_t number = latest_.number;
  for (const gossip::Slot slot : members.slots()) {
    number = std::max(number, change_number(members, slot));
  }
  return number;
}

std::expected<void, Error> KeyKeeper::change(const KeyChange& wanted,
                                             const gossip::MemberTable& members,
                                             std::uint64_t unix_milliseconds) {
  const SharedKeys before = keys_;
  const bool has_key = before->keys().size() > 1 || !before->accepts_open();
  if (!has_key) {
    return std::unexpected(
        refusal("traffic is not encrypted, so a new key could be read in transit; write it into "
                "the key file "
                "of each machine, below the word open, and restart the agents one by one"));
  }
  auto expelled = expelled_by(wanted, members);
  if (!expelled) return std::unexpected(std::move(expelled).error());
  std::swap(expelled_, *expelled);
  const auto refuse = [&](Error why) {
    std::swap(expelled_, *expelled);
    return std::unexpected(std::move(why));
  };
  KeyChange step = wanted;
  for (const gossip::Slot slot : members.slots()) {
    if (is_expelled(members.at(slot))) step.cut_off.push_back(members.at(slot).name);
  }
  auto changed = after(step, members);
  if (!changed) return refuse(std::move(changed).error());
  std::expected<std::vector<seal::Lid>, Error> lids = seal::lids_between(*changed, *before);
  if (!expelled_.empty()) lids = lids_for_members(wanted, members);
  if (!lids) return refuse(lids.error());
  // By the clock, so that it is later than a change of which this member has not heard yet.
  latest_ = {.number = std::max(latest_number(members) + 1, unix_milliseconds), .maker = name_};
  parcel_ = seal::pack_keys(latest_.number, *changed, *lids);
  note_removal(wanted, *changed);
  keys_ = std::make_shared<const KeyRing>(std::move(*changed));
  return {};
}

void KeyKeeper::note_removal(const KeyChange& wanted, const KeyRing& changed) {
  if (wanted.step == KeyStep::remove) removed_.insert(wanted.key);
  for (const std::string& id : ids_of(changed)) removed_.erase(id);
  while (removed_.size() > removed_max) removed_.erase(removed_.begin());
}

// --- Following others ------------------------------------------------------------------------

/// Whether a member with that key has an old file. A cluster that speaks in the open may be sealed
/// again with a key that it had before.
bool KeyKeeper::was_removed(const std::string& id, const std::vector<std::string>& in_force) const {
  const bool is_open = in_force.size() == 1 && in_force.front() == "open";
  return !is_open && removed_.contains(id);
}

/// Whether this member, which followed no change since its start, keeps the keys of its file: one
/// that knows the cluster's key, and more, has been given the others by hand.
bool KeyKeeper::is_kept(const KeyRing& told) const {
  const SharedKeys own = keys_;
  const bool has_more = std::ranges::any_of(own->keys(), [&](const Key& key) {
    return told.find(key.id) == nullptr && !was_removed(seal::key_id_text(key.id), ids_of(told));
  });
  return latest_.number == 0 && has_more && own->find(told.first().id) != nullptr &&
         told.find(own->first().id) != nullptr;
}

bool KeyKeeper::follow(const gossip::MemberTable& members, std::string_view name) {
  const auto slot = members.find(name);
  if (!slot) return false;
  const auto parcel = fact(members, *slot, parcel_fact);
  const Change told{.number = change_number(members, *slot), .maker = std::string(name)};
  if (!parcel || told <= latest_ || is_expelled(members.at(*slot))) return false;
  const SharedKeys own = keys_;
  std::vector<seal::Lid> lids = seal::lids_of(*own);
  const auto maker = identity_ ? public_key_of(members.at(*slot)) : std::nullopt;
  const auto lid = maker ? seal::lid_between(*identity_, *maker, identity_->key()) : std::nullopt;
  if (lid) lids.push_back(*lid);
  auto keys = seal::unpack_keys(*parcel, told.number, lids, cluster_);
  if (!keys) return false;
  if (refuses_open_ && keys->accepts_open()) {
    std::vector<Key> secret = keys->keys();
    std::erase_if(secret, [](const Key& key) { return key.is_open(); });
    if (secret.empty()) return false;
    keys = KeyRing(std::move(secret));
  }
  auto removed = id_set(fact(members, *slot, removed_fact).value_or(""));
  // An outdated change may be older than the key in use, which this member could never get back.
  const std::uint32_t in_use = own->first().id;
  const bool ignores_key =
      keys->find(in_use) == nullptr && !removed.contains(seal::key_id_text(in_use));
  if (latest_.number == 0 && ignores_key && told.number < latest_number(members)) return false;
  std::set<seal::PublicKey> expelled = keys_in(fact(members, *slot, expelled_fact).value_or(""));
  expelled.insert(expelled_.begin(), expelled_.end());
  if (expelled.size() <= expelled_max) expelled_ = std::move(expelled);
  removed_ = std::move(removed);
  const bool is_kept_here = is_kept(*keys);
  latest_ = told;
  parcel_.clear();
  if (is_kept_here || ids_of(*keys) == ids_of(*own)) return false;
  keys_ = std::make_shared<const KeyRing>(std::move(*keys));
  return true;
}

std::string KeyKeeper::text() const {
  return "the cluster's keys were changed at " + latest_.maker + ": " + joined(ids_of(*keys_)) +
         "; members encrypt with the first";
}

// --- What is told ----------------------------------------------------------------------------

gossip::FactMap KeyKeeper::facts() const {
  gossip::FactMap facts;
  facts.emplace(has_fact, joined(ids_of(*keys_), ","));
  if (latest_.number > 0) facts.emplace(change_fact, std::to_string(latest_.number));
  if (!parcel_.empty()) facts.emplace(parcel_fact, parcel_);
  if (!is_saved_) facts.emplace(unsaved_fact, "");
  if (!expelled_.empty()) facts.emplace(expelled_fact, text_of(expelled_));
  if (!removed_.empty()) {
    facts.emplace(removed_fact, joined(removed_, ","));
  }
  return facts;
}

// --- Over a restart --------------------------------------------------------------------------

std::string KeyKeeper::kept() const {
  gossip::FactMap facts = this->facts();
  facts.erase(std::string(unsaved_fact));
  facts.emplace(maker_fact, latest_.maker);
  const auto encoded = wire::encode_tags(facts, keyring_bytes_max);
  return encoded ? std::string(as_text(*encoded)) : std::string();
}

bool KeyKeeper::restore(std::string_view kept) {
  const auto facts = wire::decode_tags(as_bytes(kept), keyring_bytes_max);
  if (!facts) return false;
  const auto fact = [&](std::string_view key) {
    const auto found = facts->find(key);
    return found == facts->end() ? std::string_view() : std::string_view(found->second);
  };
  const auto has = [](const std::vector<std::string>& ids, const std::string& id) {
    return std::ranges::find(ids, id) != ids.end();
  };
  const auto now = ids_of(*keys_);
  const auto before = ids_in(fact(has_fact));
  const auto left = std::ranges::count_if(before, [&](const auto& id) { return has(now, id); });
  // With other keys altogether, a new order has begun.
  if (left == 0) return false;
  if (identity_) expelled_ = keys_in(fact(expelled_fact));
  removed_ = id_set(fact(removed_fact));
  const auto is_by_hand = [&](const std::string& id) {
    return !has(before, id) && !was_removed(id, before);
  };
  const bool has_all = std::cmp_equal(left, before.size());
  if (std::ranges::none_of(now, is_by_hand)) {
    // From a backup, before the key that members seal with: the change is yet to be followed.
    if (!has(now, before.front())) return false;
    // From a backup, with keys that were removed since.
    if (has_all && now.size() > before.size()) {
      std::vector<Key> keys = keys_->keys();
      std::erase_if(keys, [&](const Key& key) { return !has(before, seal::key_id_text(key.id)); });
      keys_ = std::make_shared<const KeyRing>(
          KeyRing(std::move(keys)).led_by(*seal::parse_key_id(before.front())));
    }
  }
  latest_ = {.number = number_in(fact(change_fact)), .maker = std::string(fact(maker_fact))};
  const auto in_force = ids_of(*keys_);
  if (in_force == before) parcel_ = fact(parcel_fact);
  return in_force != now;
}

KeyReport KeyKeeper::report(const gossip::MemberTable& members) const {
  KeyReport report{.keys = ids_of(*keys_), .change = latest_.number};
  for (const gossip::Slot slot : members.slots()) {
    const gossip::Record& record = members.at(slot);
    report.members.push_back(
        {.member = record.name,
         .running = is_running(record),
         .keys = is_running(record) ? ids_at(members, slot) : std::vector<std::string>(),
         .saved = !fact(members, slot, unsaved_fact),
         .expelled = is_expelled(record),
         .is_short_lived = is_short_lived(record.tags)});
  }
  std::ranges::sort(report.members, {}, &MemberKeys::member);
  return report;
}

}  // namespace rollcall::member

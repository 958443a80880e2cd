// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/keys_in_force.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace rollcall::runtime {

SharedKeys KeysInForce::all() const {
  const std::lock_guard lock(mutex_);
  return keys_;
}

SharedKeys KeysInForce::for_peer(const Address& peer) const {
  const std::lock_guard lock(mutex_);
  const auto other = others_.find(peer);
  if (other == others_.end()) return keys_;
  return std::make_shared<const seal::KeyRing>(keys_->led_by(other->second));
}

void KeysInForce::set(SharedKeys keys) {
  const std::lock_guard lock(mutex_);
  keys_ = std::move(keys);
  first_ = keys_->first().id;
  std::erase_if(others_, [this](const auto& one) {
    return one.second == first_ || keys_->find(one.second) == nullptr;
  });
  has_others_ = !others_.empty();
  ++version_;
}

/// Nearly always all members use the first key, and that costs no lock.
void KeysInForce::note_key(const Address& peer, std::uint32_t key) {
  if (key == first_ && !has_others_) return;
  const std::lock_guard lock(mutex_);
  remember(peer, key);
}

void KeysInForce::note_refusal(const Address& peer) {
  const std::lock_guard lock(mutex_);
  const auto& keys = keys_->keys();
  const auto other = others_.find(peer);
  const std::uint32_t tried = other == others_.end() ? keys.front().id : other->second;
  const auto at = std::ranges::find(keys, tried, &seal::Key::id);
  const auto next = at == keys.end() ? at : std::next(at);
  remember(peer, next == keys.end() ? keys.front().id : next->id);
}

void KeysInForce::remember(const Address& peer, std::uint32_t key) {
  if (key == first_) {
    others_.erase(peer);
  } else if (keys_->find(key) != nullptr) {
    if (others_.size() >= peers_max) others_.clear();
    others_.insert_or_assign(peer, key);
  }
  has_others_ = !others_.empty();
}

bool HeldKey::is_in_force() {
  if (!keys_ || keys_->version() == seen_) return true;
  const std::uint64_t version = keys_->version();
  if (keys_->all()->find(id_) == nullptr) return false;
  seen_ = version;
  return true;
}

}  // namespace rollcall::runtime

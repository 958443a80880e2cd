// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/sealed_datagrams.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <ranges>
#include <utility>
#include <variant>

#include "protocol/wire/datagram.hpp"

namespace rollcall::runtime {
namespace {

/// Above every number of an earlier process, and of this one before its machine was set back to a
/// snapshot, should one ever have had the same lives.
std::uint64_t number_by_the_clock() {
  const auto since = std::chrono::system_clock::now().time_since_epoch();
  return static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::nanoseconds>(since).count());
}

}  // namespace

SealedDatagrams::SealedDatagrams(std::shared_ptr<KeysInForce> keys, const gossip::Node& node)
    : node_(node),
      keys_(std::move(keys)),
      known_(keys_->all()),
      seal_(known_, number_by_the_clock()),
      // Left as it is: what is never written needs no memory.
      sealed_(std::make_unique_for_overwrite<std::array<Buffer, datagrams_kept>>()) {}

void SealedDatagrams::on_keys_changed() {
  known_ = keys_->all();
  seal_.set_keys(known_);
}

LifeId SealedDatagrams::life_at(const Address& address) const {
  for (const auto& [from, life] : heard_ | std::views::reverse) {
    if (from == address) return life;
  }
  // It is told of no restarts, and could seal for a life that has ended.
  if (node_.phase() == gossip::Phase::aside) return {};
  const gossip::MemberTable& table = node_.members();
  const auto slot = table.find_live_at(address);
  return slot ? table.at(*slot).life.id : LifeId{};
}

Bytes SealedDatagrams::seal(const Address& to, Bytes datagram) {
  if (keys_->are_shared()) return seal_for(life_at(to), known_->first(), datagram);
  return seal_for(life_at(to), keys_->for_peer(to)->first(), datagram);
}

std::optional<Bytes> SealedDatagrams::ping_for_next_life(const Address& to, Bytes datagram) {
  if (!node_.is_repeating_ping(to) || life_at(to).is_nobody()) return std::nullopt;
  auto reader = wire::DatagramReader::create(datagram, wire::cluster_hash(node_.config().cluster));
  if (!reader || reader->at_end()) return std::nullopt;
  const auto first = reader->next();
  const auto* const ping = first ? std::get_if<wire::Ping>(&*first) : nullptr;
  wire::DatagramWriter alone(reader->envelope());
  if (ping == nullptr || !alone.add(*ping)) return std::nullopt;
  return seal_for({}, keys_->for_peer(to)->first(), alone.bytes());
}

Bytes SealedDatagrams::seal_for_all(Bytes datagram) {
  return seal_for({}, known_->first(), datagram);
}

Bytes SealedDatagrams::seal_for(const LifeId& receiver, const seal::Key& key, Bytes datagram) {
  if (std::exchange(is_batch_new_, false)) seal_.skip_to(number_by_the_clock());
  Buffer& buffer = (*sealed_)[next_];
  next_ = (next_ + 1) % datagrams_kept;
  return Bytes(buffer).first(seal_.seal(key, datagram, receiver, buffer));
}

void SealedDatagrams::note_own_life() {
  const LifeId newest = node_.life().id;
  if (own_.front() == newest) return;
  std::ranges::rotate(own_, std::prev(own_.end()));
  own_.front() = newest;
}

std::optional<Bytes> SealedDatagrams::open(const Address& from, Bytes sealed, Instant now) {
  note_own_life();
  const auto lives = std::ranges::find(own_, LifeId{});
  const auto opened = seal_.open(sealed, {own_.begin(), lives}, now);
  if (!opened) {
    ++refused_;
    return std::nullopt;
  }
  keys_->note_key(from, opened->key);
  heard_.emplace_back(from, seal::DatagramSeal::sender_of(opened->datagram));
  return opened->datagram;
}

}  // namespace rollcall::runtime

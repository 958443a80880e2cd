// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/membership/own_word.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "base/check.hpp"
#include "protocol/wire/signed_text.hpp"
#include "protocol/wire/tags.hpp"

namespace rollcall::gossip {
namespace {

constexpr std::string_view no_identity = "no identity proves it (--identity-file)";
constexpr std::string_view not_its_word =
    "the identity does not prove it: it comes from an unknown CA, or belongs to another "
    "member";

/// The proof in a record's tags, and the incarnation at which the member said so.
struct Proof {
  std::uint32_t incarnation = 0;
  std::string_view proof;
};

std::optional<Proof> proof_in(Bytes tags) {
  const auto value = wire::find_tag(tags, wire::proof_key);
  if (!value || value->size() < sizeof(std::uint32_t)) return std::nullopt;
  Proof read{.proof = value->substr(sizeof(std::uint32_t))};
  for (std::size_t i = 0; i < sizeof read.incarnation; ++i) {
    read.incarnation |= std::uint32_t{static_cast<std::uint8_t>((*value)[i])} << (8 * i);
  }
  return read;
}

std::string proof_text(std::uint32_t incarnation, std::string_view proof) {
  std::string text;
  for (std::size_t i = 0; i < sizeof incarnation; ++i) {
    text.push_back(static_cast<char>(incarnation >> (8 * i) & 0xFFU));
  }
  return text.append(proof);
}

bool is_proven(const wire::Update& update, const Proof& proof, const Notary& notary) {
  return notary.is_proven(OwnWord::record, update.name,
                          wire::signed_text(update, proof.incarnation), proof.proof);
}

/// What others found out about a life that is known here: they cannot change what it said.
wire::Update as_found_out(const wire::Update& update, const Record& known, const Notary& notary) {
  const auto before = proof_in(known.tags);
  const auto proof = update.has_tags ? proof_in(update.tags) : std::nullopt;
  if (!before && !proof) return update;
  const bool is_later = proof && (!before || proof->incarnation > before->incarnation);
  if (is_later && is_proven(update, *proof, notary)) return update;
  wire::Update state_alone = update;
  state_alone.has_tags = false;
  state_alone.address = known.address;
  return state_alone;
}

}  // namespace

ByteVector signed_tags(const Record& own, const Notary& notary) {
  auto tags = wire::decode_tags(wire::without_tag(own.tags, wire::proof_key));
  ROLLCALL_CHECK(tags.has_value());
  const ByteVector said = wire::signed_text(to_update(own), own.incarnation);
  tags->emplace(wire::proof_key, proof_text(own.incarnation, notary.prove(OwnWord::record, said)));
  auto encoded = wire::encode_tags(*tags);
  ROLLCALL_CHECK(encoded.has_value());
  return std::move(*encoded);
}

Sifted sift(const wire::Update& update, const Record* known, const Config& config) {
  const Notary& notary = *config.notary;
  const bool is_known_life = known != nullptr && known->life == update.life;
  const bool is_repeated = is_known_life && update.has_tags && update.address == known->address &&
                           std::ranges::equal(update.tags, known->tags);
  if (is_known_life && update.state != State::alive) {
    return {is_repeated ? update : as_found_out(update, *known, notary), {}};
  }
  const auto proof = update.has_tags ? proof_in(update.tags) : std::nullopt;
  if (!proof) {
    const bool has_signed = is_known_life && proof_in(known->tags);
    if (config.accepts_unsigned && !has_signed) return {update, {}};
    return {std::nullopt, update.has_tags ? no_identity : std::string_view()};
  }
  const bool is_of_now = update.state != State::alive || proof->incarnation == update.incarnation;
  if (is_of_now && (is_repeated || is_proven(update, *proof, notary))) return {update, {}};
  return {std::nullopt, not_its_word};
}

std::optional<std::string_view> proof_of(const Record& record) {
  const auto proof = proof_in(record.tags);
  return proof ? std::optional(proof->proof) : std::nullopt;
}

// --- Facts -----------------------------------------------------------------------------------

void sign(FactList& list, const LifeId& owner, const Notary& notary) {
  ByteVector buffer;
  wire::Facts whole = list.changes(owner, 0, buffer);
  ++whole.upto;  // the proof is a change, too
  FactMap facts = list.map();
  facts[std::string(wire::proof_key)] = notary.prove(OwnWord::facts, wire::signed_text(whole));
  list.set(facts);
}

std::string_view objection(const FactList& list, const Record& owner, const Config& config) {
  if (config.notary == nullptr) return {};
  const auto proof = list.find(wire::proof_key);
  if (!proof) {
    const bool is_accepted = config.accepts_unsigned && !proof_in(owner.tags);
    return is_accepted ? std::string_view() : no_identity;
  }
  ByteVector buffer;
  const wire::Facts whole = list.changes(owner.life.id, 0, buffer);
  const bool is_its_word =
      config.notary->is_proven(OwnWord::facts, owner.name, wire::signed_text(whole), *proof);
  return is_its_word ? std::string_view() : not_its_word;
}

}  // namespace rollcall::gossip

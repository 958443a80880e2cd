// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/// Every parser of src/protocol/seal; the first byte of the input says which. No fuzzer guesses a
/// tag or a signature, so the input is also encrypted with the right key, to reach the code behind
/// them.
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "base/check.hpp"
#include "base/trim.hpp"
#include "protocol/seal/datagram_seal.hpp"
#include "protocol/seal/key_parcel.hpp"
#include "protocol/seal/keys_test.hpp"
#include "protocol/seal/stream_seal.hpp"
#include "protocol/seal/text_lines.hpp"

namespace rollcall::seal {
namespace {

// As in tests/data/seal/vectors.py, whose vectors are in the corpus.
constexpr std::string_view cluster = "payments-eu-west";
constexpr std::string_view member = "db-01.fra.example.net";
constexpr std::uint64_t change = 1'798'300'000'123;

const SharedKeys& keys() {
  static const SharedKeys own = std::make_shared<const KeyRing>(
      KeyRing::parse("TNH29hjkWsR4rOnngxcXmxDZHw+jPrPhy7z7qWJ4nCo=\nopen\n", cluster).value());
  return own;
}

/// A key has one spelling, so a damaged one is never taken for another.
void key_file(Bytes bytes) {
  std::string_view text = as_text(bytes);
  if (const auto id = parse_key_id(text)) ROLLCALL_CHECK(parse_key_id(key_id_text(*id)) == id);
  const auto parsed = KeyRing::parse(text, cluster);
  if (!parsed) return;
  const std::string written = parsed->file_text(text);
  ROLLCALL_CHECK(KeyRing::parse(written, cluster).value().file_text(written) == written);
  std::string lines;
  while (!text.empty()) {
    const std::string_view line = trim(take_line(text));
    if (!is_comment(line)) lines.append(line).append("\n");
  }
  ROLLCALL_CHECK(parsed->file_text({}) == lines);
}

void identity_file(Bytes bytes) {
  const auto made = new_identity(as_text(bytes), cluster, member);
  const auto identity = Identity::parse(made ? *made : as_text(bytes), cluster, member);
  ROLLCALL_CHECK(identity || !made);
  if (!identity) return;
  const Identity& own = **identity;
  ROLLCALL_CHECK(own.is_proven("hello", member, bytes, own.prove("hello", bytes)));
}

void proof(Bytes bytes) {
  static const SharedIdentity own = identity_of("db1", new_authority());
  ROLLCALL_CHECK(!own->is_proven("hello", "db1", {}, as_text(bytes)));
  if (const auto key = Identity::key_in(as_text(bytes))) (void)lid_between(*own, *key, *key);
}

void datagram(Bytes bytes) {
  constexpr std::size_t envelope_bytes = 29;
  const std::array<LifeId, 2> lives{{{.high = 1, .low = 2}, {.high = 3, .low = 4}}};
  (void)DatagramSeal(keys(), 1).open(bytes, lives, {});
  std::array<std::byte, DatagramSeal::sealed_bytes_max> out{};
  if (bytes.size() < envelope_bytes || bytes.size() + DatagramSeal::overhead > out.size()) return;
  DatagramSeal seal(keys(), 1);
  // The second datagram goes by AES if the first came from the life that it is for.
  for (const LifeId& to : {lives[1], DatagramSeal::sender_of(bytes)}) {
    const Bytes sealed = Bytes(out).first(seal.seal(keys()->first(), bytes, to, out));
    const std::array own{lives[0], to};
    const Bytes opened = seal.open(sealed, own, {}).value().datagram;
    ROLLCALL_CHECK(
        std::ranges::equal(opened.subspan(envelope_bytes), bytes.subspan(envelope_bytes)));
    ROLLCALL_CHECK(seal.open(sealed, own, {}).error() == DatagramSeal::Refusal::repeated);
  }
}

/// Each stream has new keys, so no input can be a right answer or record.
void stream(Bytes bytes) {
  StreamSeal opener;
  StreamSeal acceptor;
  StreamSeal::Greeting greeting{};
  std::ranges::copy(bytes.first(std::min(bytes.size(), greeting.size())), greeting.begin());
  const bool may_be_greeting = StreamSeal::is_greeting(bytes);
  ROLLCALL_CHECK(!StreamSeal().answer(greeting, *keys()) || may_be_greeting);
  const auto answer = acceptor.answer(opener.greet(keys()->first()), *keys());
  ROLLCALL_CHECK(!opener.take_answer(greeting, *keys()));
  ROLLCALL_CHECK(opener.take_answer(answer.value(), *keys()));

  if (bytes.size() < StreamSeal::length_bytes || bytes.size() > StreamSeal::text_bytes_max) return;
  ByteVector record;
  opener.seal(bytes, record);
  const auto text = acceptor.open(std::span(record).subspan(StreamSeal::length_bytes));
  ROLLCALL_CHECK(std::ranges::equal(text.value(), bytes));
  const auto length = StreamSeal::length_of(bytes.first<StreamSeal::length_bytes>());
  record.assign(bytes.begin() + StreamSeal::length_bytes, bytes.end());
  if (!length || *length > record.size()) return;
  ROLLCALL_CHECK(!acceptor.open(std::span(record).first(*length)));
}

/// Also as the keys in a parcel, each from one byte: none, too many, or one of them twice.
void parcel(Bytes bytes) {
  const std::vector<Lid> lids = lids_of(*keys());
  (void)unpack_keys(as_text(bytes), change, lids, cluster);
  if (bytes.size() > 2 * KeyRing::keys_max) return;
  std::vector<Key> inside;
  bool is_valid = !bytes.empty() && bytes.size() <= KeyRing::keys_max;
  for (const std::byte byte : bytes) {
    const Secret secret{std::to_integer<unsigned char>(byte)};
    inside.push_back(byte == std::byte{0} ? Key() : Key(secret, cluster));
    is_valid = is_valid && std::ranges::count(bytes, byte) == 1;
  }
  const KeyRing packed(inside);
  const auto unpacked = unpack_keys(pack_keys(change, packed, lids), change, lids, cluster);
  ROLLCALL_CHECK(unpacked.has_value() == is_valid);
  ROLLCALL_CHECK(!unpacked || unpacked->file_text({}) == packed.file_text({}));
}

void fuzz(Bytes bytes) {
  constexpr std::array parsers{key_file, identity_file, proof, datagram, stream, parcel};
  if (bytes.empty()) return;
  parsers.at(std::to_integer<std::size_t>(bytes.front()) % parsers.size())(bytes.subspan(1));
}

}  // namespace
}  // namespace rollcall::seal

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  rollcall::seal::fuzz(std::as_bytes(std::span(data, size)));
  return 0;
}

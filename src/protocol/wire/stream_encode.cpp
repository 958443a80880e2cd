// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <bit>
#include <functional>
#include <span>
#include <variant>

#include "base/check.hpp"
#include "protocol/wire/envelope_codec.hpp"
#include "protocol/wire/facts_codec.hpp"
#include "protocol/wire/layout.hpp"
#include "protocol/wire/record_codec.hpp"
#include "protocol/wire/settings_codec.hpp"
#include "protocol/wire/stream.hpp"

namespace rollcall::wire {
namespace {

/// The longest beginning of the records that takes no more bytes than the room.
std::span<const Update> fitting(std::span<const Update> records, std::size_t room) {
  std::size_t count = 0;
  for (const Update& record : records) {
    const std::size_t bytes = record_bytes(record);
    if (bytes > room) break;
    room -= bytes;
    ++count;
  }
  return records.first(count);
}

/// The longest beginning of a list of fixed-size entries that takes no more bytes than the room.
template <class Entry>
std::span<const Entry> fitting(std::span<const Entry> entries, std::size_t room,
                               std::size_t entry_bytes) {
  return entries.first(std::min(entries.size(), room / entry_bytes));
}

template <class Writer>
void put_kind(Writer& out, Kind kind) {
  out.u8(static_cast<std::uint8_t>(kind));
}

template <class Writer>
void put_name(Writer& out, std::string_view name) {
  ROLLCALL_CHECK(name.size() <= name_bytes_max);
  out.u8(static_cast<std::uint8_t>(name.size()));
  out.bytes(as_bytes(name));
}

template <class Writer>
void put_records(Writer& out, std::span<const Update> records) {
  out.u32(static_cast<std::uint32_t>(records.size()));
  for (const Update& record : records) write_record(out, record);
}

/// Whether settings follow, and they.
template <class Writer>
void put_settings(Writer& out, const std::optional<Settings>& settings) {
  if (!settings) return out.u8(no_settings);
  out.u8(has_more_values(*settings) ? sized_settings : plain_settings);
  if (has_more_values(*settings)) out.u16(static_cast<std::uint16_t>(encoded_bytes(*settings)));
  write_settings(out, *settings);
}

/// A digest for each bucket.
template <class Writer>
void put_digests(Writer& out, const std::vector<std::uint64_t>& digests) {
  ROLLCALL_CHECK(std::has_single_bit(digests.size()) && digests.size() <= sync_buckets_max);
  out.u16(static_cast<std::uint16_t>(digests.size()));
  for (const std::uint64_t digest : digests) out.u64(digest);
}

/// Numbers of buckets, which rise.
template <class Writer>
void put_buckets(Writer& out, const std::vector<std::uint16_t>& buckets) {
  ROLLCALL_CHECK(buckets.size() <= sync_buckets_max);
  ROLLCALL_CHECK(std::ranges::adjacent_find(buckets, std::greater_equal()) == buckets.end());
  ROLLCALL_CHECK(buckets.empty() || buckets.back() < sync_buckets_max);
  out.u16(static_cast<std::uint16_t>(buckets.size()));
  for (const std::uint16_t bucket : buckets) out.u16(bucket);
}

/// As many as the room holds.
template <class Writer>
void put_marks(Writer& out, std::span<const FactsMark> all, std::size_t room) {
  const auto marks = fitting(all, room, facts_mark_bytes);
  out.u32(static_cast<std::uint32_t>(marks.size()));
  for (const FactsMark& mark : marks) {
    out.life_id(mark.owner);
    out.u8(mark.topic);
    out.u64(mark.upto);
  }
}

/// The longest beginning that takes no more bytes than the room.
std::span<const Facts> fitting(std::span<const Facts> facts, std::size_t room) {
  std::size_t count = 0;
  for (const Facts& one : facts) {
    const std::size_t bytes = 4 + encoded_bytes(one);
    if (bytes > room) break;
    room -= bytes;
    ++count;
  }
  return facts.first(count);
}

/// As many as the room holds.
template <class Writer>
void put_facts(Writer& out, std::span<const Facts> all, std::size_t room) {
  const auto facts = fitting(all, room);
  out.u32(static_cast<std::uint32_t>(facts.size()));
  for (const Facts& one : facts) {
    out.u32(static_cast<std::uint32_t>(encoded_bytes(one)));
    write_facts(out, one);
  }
}

std::size_t settings_size(const std::optional<Settings>& settings) {
  if (!settings) return 1;
  return 1 + (has_more_values(*settings) ? 2 : 0) + encoded_bytes(*settings);
}

// One put() a message. It runs twice, over a FieldCounter and over a FieldWriter, so that the
// size cannot disagree with the bytes.

template <class Writer>
void put(Writer& out, const JoinRequest& request) {
  put_kind(out, Kind::join_request);
  out.life_id(request.looked_for);
  put_name(out, request.cluster_name);
  write_record(out, request.self);
}

template <class Writer>
void put(Writer& out, const JoinReply& reply) {
  put_kind(out, Kind::join_reply);
  out.u8(static_cast<std::uint8_t>(reply.status));
  put_name(out, reply.cluster_name);
  put_settings(out, reply.settings);
  const std::size_t head =
      1 + 1 + 1 + reply.cluster_name.size() + settings_size(reply.settings) + 4 + 1 + 2;
  put_records(out, fitting(reply.records, frame_bytes_max - head));
  if (reply.batch_ms == 0) return;
  put_kind(out, Kind::batch);
  out.u16(reply.batch_ms);
}

template <class Writer>
void put(Writer& out, const SyncOpen& open) {
  put_kind(out, Kind::sync_open);
  put_settings(out, open.settings);
  put_digests(out, open.buckets);
}

template <class Writer>
void put(Writer& out, const SyncEntries& sync) {
  put_kind(out, Kind::sync_entries);
  put_settings(out, sync.settings);
  put_buckets(out, sync.buckets);
  const std::size_t facts = sync.facts ? 1 + 8 : 0;
  const std::size_t head =
      1 + settings_size(sync.settings) + 2 + 2 * sync.buckets.size() + 4 + facts;
  const auto entries =
      fitting(std::span<const SyncEntry>(sync.entries), frame_bytes_max - head, sync_entry_bytes);
  out.u32(static_cast<std::uint32_t>(entries.size()));
  for (const SyncEntry& entry : entries) {
    out.u64(entry.name_hash);
    out.u64(entry.record_hash);
  }
  if (!sync.facts) return;
  out.u8(facts_digest);
  out.u64(*sync.facts);
}

template <class Writer>
void put(Writer& out, const SyncRecords& sync) {
  put_kind(out, Kind::sync_records);
  const std::size_t head = 1 + 4 + 4;
  const auto wanted =
      fitting(std::span<const std::uint64_t>(sync.wanted), frame_bytes_max - head, 8);
  out.u32(static_cast<std::uint32_t>(wanted.size()));
  for (const std::uint64_t name_hash : wanted) out.u64(name_hash);
  put_records(out, fitting(sync.records, frame_bytes_max - head - 8 * wanted.size()));
}

template <class Writer>
void put(Writer& out, const FactsOpen& open) {
  put_kind(out, Kind::facts_open);
  put_digests(out, open.buckets);
}

template <class Writer>
void put(Writer& out, const FactsMarks& marks) {
  put_kind(out, Kind::facts_marks);
  put_buckets(out, marks.buckets);
  put_marks(out, marks.marks, frame_bytes_max - 1 - 2 - 2 * marks.buckets.size() - 4);
}

template <class Writer>
void put(Writer& out, const FactsExchange& exchange) {
  put_kind(out, Kind::facts_exchange);
  // What is wanted leaves room for what is told, and what is told has the rest.
  const std::size_t head = 1 + 4 + 4;
  const std::size_t for_marks = (frame_bytes_max - head) / 2;
  put_marks(out, exchange.wanted, for_marks);
  const std::size_t marks = std::min(exchange.wanted.size(), for_marks / facts_mark_bytes);
  put_facts(out, exchange.facts, frame_bytes_max - head - marks * facts_mark_bytes);
}

template <class Writer>
void put(Writer& out, const Batch& batch) {
  constexpr std::size_t half = (frame_bytes_max - 1 - 2 - 4 - 4) / 2;
  put_kind(out, Kind::batch);
  out.u16(batch.wait_ms);
  put_records(out, fitting(batch.records, half));
  put_facts(out, batch.facts, half);
}

template <class Writer>
void put(Writer& out, const StreamPing& ping) {
  put_kind(out, Kind::stream_ping);
  out.life_id(ping.target);
}

template <class Writer>
void put(Writer& out, const StreamAck& ack) {
  put_kind(out, Kind::stream_ack);
  out.u64(ack.digest);
}

template <class Writer>
void put(Writer& out, const Watch& watch) {
  put_kind(out, Kind::watch);
  out.life_id(watch.target);
}

template <class Writer>
void put(Writer& out, const WatchAck&) {
  put_kind(out, Kind::watch_ack);
}

template <class Writer>
void put(Writer& out, const Refused& refused) {
  const std::string_view detail = refused.detail.substr(0, refusal_detail_bytes_max);
  put_kind(out, Kind::refused);
  out.u8(static_cast<std::uint8_t>(refused.code));
  out.u8(static_cast<std::uint8_t>(detail.size()));
  for (const char c : detail) out.u8(static_cast<std::uint8_t>(is_printable(c) ? c : '?'));
}

/// Left out by members without an identity.
template <class Writer>
void put_proof(Writer& out, std::string_view proof) {
  if (proof.empty()) return;
  out.u8(static_cast<std::uint8_t>(proof.size()));
  out.bytes(as_bytes(proof));
}

template <class Writer>
void put(Writer& out, const AgreementHello& hello) {
  put_kind(out, Kind::agreement_hello);
  put_name(out, hello.name);
  out.u8(hello.version);
  out.u8(hello.oldest);
  put_proof(out, hello.proof);
}

template <class Writer>
void put(Writer& out, const AgreementWelcome& welcome) {
  put_kind(out, Kind::agreement_welcome);
  put_name(out, welcome.name);
  out.u8(welcome.version);
  put_proof(out, welcome.proof);
}

template <class Writer>
void put(Writer& out, const Question& question) {
  put_kind(out, Kind::question);
  put_name(out, question.asker);
  out.u8(static_cast<std::uint8_t>(question.name.size()));
  out.bytes(as_bytes(question.name));
  out.u32(question.patience_ms);
  out.u16(static_cast<std::uint16_t>(question.payload.size()));
  out.bytes(as_bytes(question.payload));
  put_proof(out, question.proof);
}

template <class Writer>
void put(Writer& out, const LinkHello& hello) {
  put_kind(out, Kind::link_hello);
  out.u8(static_cast<std::uint8_t>(hello.address.size()));
  out.bytes(as_bytes(hello.address));
}

template <class Writer>
void put(Writer& out, const LinkData& data) {
  put_kind(out, Kind::link_data);
  out.u16(static_cast<std::uint16_t>(data.datagram.size()));
  out.bytes(as_bytes(data.datagram));
}

template <class Writer>
void put(Writer& out, const AnswerWanted&) {
  put_kind(out, Kind::answer_wanted);
}

template <class Writer>
void put(Writer& out, const Answer& answer) {
  put_kind(out, Kind::answer);
  out.u8(static_cast<std::uint8_t>(answer.state));
  out.u16(static_cast<std::uint16_t>(answer.text.size()));
  out.bytes(as_bytes(answer.text));
  put_proof(out, answer.proof);
}

}  // namespace

void encode_frame(const Envelope& envelope, const StreamMessage& message, ByteVector& out) {
  FieldCounter body;
  std::visit([&body](const auto& alternative) { put(body, alternative); }, message);
  ROLLCALL_CHECK(body.count() <= frame_bytes_max);

  const std::size_t start = out.size();
  out.resize(start + frame_head_bytes + body.count());
  FieldWriter writer(out.data() + start);
  write_envelope(writer, envelope);
  writer.u32(static_cast<std::uint32_t>(body.count()));
  for (std::size_t i = 0; i < frame_reserved_bytes; ++i) writer.u8(0);
  std::visit([&writer](const auto& alternative) { put(writer, alternative); }, message);
  ROLLCALL_CHECK(writer.at() == out.data() + out.size());
}

}  // namespace rollcall::wire

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include <rapidcheck.h>

#include "base/address.hpp"
#include "protocol/wire/datagram.hpp"
#include "protocol/wire/facts.hpp"
#include "protocol/wire/stream.hpp"
#include "protocol/wire/tags.hpp"

/// What the tests of this room share: messages of every kind drawn at random, and whole
/// datagrams written and read at once.
namespace rollcall::wire {

/// A message with the texts and bytes that its views point into.
template <class T>
struct Kept {
  T value;
  std::vector<std::shared_ptr<const std::string>> texts;

  std::string_view keep(std::string text) {
    texts.push_back(std::make_shared<const std::string>(std::move(text)));
    return *texts.back();
  }
  /// Takes over another's texts, and gives its value.
  template <class U>
  U adopt(Kept<U> other) {
    texts.insert(texts.end(), other.texts.begin(), other.texts.end());
    return std::move(other.value);
  }
};

inline std::string any_name() {
  static const std::string first = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
  const auto size = *rc::gen::inRange<std::size_t>(1, name_bytes_max + 1);
  auto name = *rc::gen::container<std::string>(size, rc::gen::elementOf(first + "._-"));
  name[0] = *rc::gen::elementOf(first);
  return name;
}

inline LifeId any_life_id() {
  LifeId id{*rc::gen::arbitrary<std::uint64_t>(), *rc::gen::arbitrary<std::uint64_t>()};
  if (id.is_nobody()) id.low = 1;
  return id;
}

inline Address any_address() {
  Address address;
  const auto ip =
      *rc::gen::container<std::vector<std::uint8_t>>(16, rc::gen::arbitrary<std::uint8_t>());
  std::ranges::copy(ip, address.ip.begin());
  if (*rc::gen::arbitrary<bool>()) {
    address = Address::v4(ip[0], ip[1], ip[2], ip[3], 0);
  }
  address.port = *rc::gen::inRange<std::uint16_t>(1, 65535);
  if (address.is_unspecified()) address.ip[15] = 1;
  return address;
}

inline Tags any_tags() {
  Tags tags;
  const auto count = *rc::gen::inRange<std::size_t>(0, 6);
  for (std::size_t i = 0; i < count; ++i) {
    const auto text = [](std::size_t least, std::size_t most) {
      return *rc::gen::container<std::string>(*rc::gen::inRange(least, most + 1),
                                              rc::gen::arbitrary<char>());
    };
    tags.emplace(text(1, 40), text(0, 100));
  }
  return tags;
}

inline Kept<Update> any_update() {
  Kept<Update> kept;
  Update& update = kept.value;
  update.name = kept.keep(any_name());
  update.life = {*rc::gen::arbitrary<std::uint64_t>(), any_life_id()};
  update.incarnation = *rc::gen::arbitrary<std::uint32_t>();
  update.state = *rc::gen::element(State::alive, State::suspect, State::failed, State::left);
  update.age = *rc::gen::element(Age::news, Age::history);
  update.unfit = update.state == State::failed && *rc::gen::arbitrary<bool>();
  update.address = any_address();
  if (*rc::gen::arbitrary<bool>()) update.witness = any_life_id();
  update.has_tags = *rc::gen::arbitrary<bool>();
  if (update.has_tags) {
    const ByteVector tags = encode_tags(any_tags()).value();
    update.tags = as_bytes(kept.keep(std::string(as_text(tags))));
  }
  return kept;
}

inline Kept<Heartbeats> any_heartbeats() {
  Kept<Heartbeats> kept;
  kept.value.own = *rc::gen::inRange<std::uint32_t>(0, heartbeat_count_mask);
  kept.value.is_cast = *rc::gen::arbitrary<bool>();
  ByteVector others;
  const auto count = *rc::gen::inRange<std::size_t>(0, 12);
  for (std::size_t i = 0; i < count; ++i) {
    append_heartbeat({heartbeat_key(any_life_id()), *rc::gen::arbitrary<std::uint32_t>()}, others);
  }
  kept.value.others = as_bytes(kept.keep(std::string(as_text(others))));
  return kept;
}

inline std::vector<std::uint64_t> any_words(std::size_t size) {
  return *rc::gen::container<std::vector<std::uint64_t>>(size, rc::gen::arbitrary<std::uint64_t>());
}

inline Kept<Settings> any_settings() {
  Kept<Settings> kept;
  kept.value.number = *rc::gen::inRange<std::uint64_t>(1, 1'000'000);
  kept.value.origin = any_life_id();
  kept.value.by = kept.keep(any_name());
  SettingValues values{};
  for (std::uint64_t& value : values) value = *rc::gen::arbitrary<std::uint64_t>();
  ByteVector encoded;
  append_values(values, encoded);
  // Of a later version.
  append_values(any_words(*rc::gen::element<std::size_t>(0, 0, 1, 20)), encoded);
  kept.value.values = as_bytes(kept.keep(std::string(as_text(encoded))));
  return kept;
}

/// Half of the time none.
template <class T>
std::optional<Settings> maybe_settings(Kept<T>& kept) {
  if (*rc::gen::arbitrary<bool>()) return std::nullopt;
  return kept.adopt(any_settings());
}

/// Changes of a member's facts, or all that there are.
inline Kept<Facts> any_facts() {
  Kept<Facts> kept;
  Facts& facts = kept.value;
  facts.owner = any_life_id();
  facts.topic = *rc::gen::arbitrary<std::uint8_t>();
  facts.is_urgent = *rc::gen::arbitrary<bool>();
  facts.since = *rc::gen::element<std::uint64_t>(0, 0, 1, 1'000'000);
  facts.upto = facts.since + *rc::gen::inRange<std::uint64_t>(1, 100);
  ByteVector list;
  for (const auto& [key, value] : any_tags()) {
    const std::uint64_t number = *rc::gen::inRange(facts.since + 1, facts.upto + 1);
    const bool is_taken_back = facts.since > 0 && *rc::gen::arbitrary<bool>();
    append_fact(
        {number, key, is_taken_back ? std::nullopt : std::optional<std::string_view>(value)}, list);
  }
  facts.list = as_bytes(kept.keep(std::string(as_text(list))));
  return kept;
}

inline Kept<Message> any_message() {
  Kept<Message> kept;
  switch (*rc::gen::inRange(0, 12)) {
    case 0:
      kept.value = Ping{*rc::gen::arbitrary<std::uint32_t>(), any_life_id(),
                        *rc::gen::arbitrary<std::uint64_t>()};
      break;
    case 1:
      kept.value = Ack{*rc::gen::arbitrary<std::uint32_t>(), *rc::gen::arbitrary<std::uint64_t>(),
                       *rc::gen::arbitrary<bool>(), *rc::gen::arbitrary<std::uint8_t>()};
      break;
    case 2:
      kept.value = PingRequest{*rc::gen::arbitrary<std::uint32_t>(), any_life_id(), any_address(),
                               *rc::gen::arbitrary<std::uint16_t>()};
      break;
    case 3:
      kept.value = Report{*rc::gen::arbitrary<std::uint32_t>(),
                          *rc::gen::element(Finding::answered, Finding::silent, Finding::refused,
                                            Finding::other_life)};
      break;
    case 4:
      kept.value = kept.adopt(any_heartbeats());
      break;
    case 5:
      kept.value = kept.adopt(any_settings());
      break;
    case 6:
      kept.value = Seek{};
      break;
    case 7:
      kept.value = Here{};
      break;
    case 8:
      kept.value = Later{.kind = *rc::gen::inRange<std::uint8_t>(34, 255),
                         .body = as_bytes(kept.keep(*rc::gen::string<std::string>()))};
      break;
    case 9:
      kept.value = kept.adopt(any_facts());
      break;
    default:
      kept.value = kept.adopt(any_update());
  }
  return kept;
}

inline Envelope any_envelope() {
  return {.cluster = *rc::gen::arbitrary<std::uint32_t>(),
          .sender = any_life_id(),
          .health = *rc::gen::arbitrary<std::uint8_t>()};
}

inline bool add_message(DatagramWriter& writer, const Message& message) {
  return std::visit([&](const auto& alternative) { return writer.add(alternative); }, message);
}

/// A datagram of up to ten random messages, as many as fit, with what is in it.
struct SampleDatagram {
  Envelope envelope;
  std::vector<Kept<Message>> messages;
  ByteVector bytes;
};

inline SampleDatagram any_datagram() {
  SampleDatagram sample;
  sample.envelope = any_envelope();
  DatagramWriter writer(sample.envelope);
  const auto count = *rc::gen::inRange(0, 11);
  for (int i = 0; i < count; ++i) {
    auto message = any_message();
    if (!add_message(writer, message.value)) break;
    sample.messages.push_back(std::move(message));
  }
  sample.bytes.assign(writer.bytes().begin(), writer.bytes().end());
  return sample;
}

/// All that a reader gives for some bytes; the messages point into these.
struct Reading {
  std::optional<Envelope> envelope;
  std::vector<Message> messages;
  std::optional<DecodeError> error;
};

inline Reading read_all(Bytes datagram, std::uint32_t cluster) {
  Reading reading;
  auto reader = DatagramReader::create(datagram, cluster);
  if (!reader) {
    reading.error = reader.error();
    return reading;
  }
  reading.envelope = reader->envelope();
  while (!reader->at_end()) {
    auto message = reader->next();
    if (!message) {
      reading.error = message.error();
    } else {
      reading.messages.push_back(*message);
    }
  }
  return reading;
}

/// What was read, written again.
inline ByteVector write_again(const Reading& reading) {
  DatagramWriter writer(reading.envelope.value());
  for (const Message& message : reading.messages) RC_ASSERT(add_message(writer, message));
  return {writer.bytes().begin(), writer.bytes().end()};
}

// --- Streams -----------------------------------------------------------------------------------

template <class T>
std::vector<Update> any_records(Kept<T>& kept) {
  std::vector<Update> records;
  const auto count = *rc::gen::inRange(0, 8);
  records.reserve(static_cast<std::size_t>(count));
  for (int i = 0; i < count; ++i) records.push_back(kept.adopt(any_update()));
  return records;
}

inline std::vector<std::uint16_t> any_buckets() {
  auto buckets = *rc::gen::container<std::vector<std::uint16_t>>(
      rc::gen::inRange<std::uint16_t>(0, sync_buckets_max));
  std::ranges::sort(buckets);
  const auto repeated = std::ranges::unique(buckets);
  buckets.erase(repeated.begin(), repeated.end());
  return buckets;
}

inline SyncEntries any_sync_entries(std::optional<Settings> settings) {
  SyncEntries sync;
  sync.settings = settings;
  sync.buckets = any_buckets();
  const auto count = *rc::gen::inRange(0, 20);
  for (int i = 0; i < count; ++i) {
    sync.entries.push_back(
        {*rc::gen::arbitrary<std::uint64_t>(), *rc::gen::arbitrary<std::uint64_t>()});
  }
  if (*rc::gen::arbitrary<bool>()) sync.facts = *rc::gen::arbitrary<std::uint64_t>();
  return sync;
}

inline std::vector<FactsMark> any_marks() {
  std::vector<FactsMark> marks;
  const auto count = *rc::gen::inRange<std::size_t>(0, 8);
  marks.reserve(count);
  for (std::size_t i = 0; i < count; ++i) {
    marks.push_back(
        {any_life_id(), *rc::gen::arbitrary<std::uint8_t>(), *rc::gen::arbitrary<std::uint64_t>()});
  }
  return marks;
}

inline Kept<StreamMessage> any_facts_exchange() {
  Kept<StreamMessage> kept;
  FactsExchange exchange{.wanted = any_marks(), .facts = {}};
  const auto count = *rc::gen::inRange(0, 5);
  for (int i = 0; i < count; ++i) exchange.facts.push_back(kept.adopt(any_facts()));
  kept.value = std::move(exchange);
  return kept;
}

inline Question any_question(Kept<StreamMessage>& kept) {
  return {.asker = kept.keep(any_name()),
          .name = kept.keep(any_name()),
          .payload = kept.keep(*rc::gen::arbitrary<std::string>()),
          .patience_ms = *rc::gen::arbitrary<std::uint32_t>()};
}
inline Answer any_answer(Kept<StreamMessage>& kept) {
  return {*rc::gen::element(AnswerState::heard, AnswerState::answered, AnswerState::failed,
                            AnswerState::unknown, AnswerState::part),
          kept.keep(*rc::gen::arbitrary<std::string>())};
}

inline Refused any_refused(Kept<StreamMessage>& kept) {
  const auto code =
      *rc::gen::element(RefusalCode::wrong_cluster, RefusalCode::wrong_version,
                        RefusalCode::malformed, RefusalCode::overloaded, RefusalCode::not_joined,
                        RefusalCode::no_agreement, RefusalCode::sealed, RefusalCode::unproven);
  return {code, kept.keep(*rc::gen::container<std::string>(*rc::gen::inRange<std::size_t>(0, 256),
                                                           rc::gen::inRange<char>(' ', '~')))};
}

inline Kept<StreamMessage> any_stream_message() {
  Kept<StreamMessage> kept;
  switch (*rc::gen::inRange(0, 19)) {
    case 0:
      kept.value = JoinRequest{kept.keep(any_name()), kept.adopt(any_update()),
                               *rc::gen::element(LifeId(), any_life_id())};
      break;
    case 1: {
      const auto status = *rc::gen::element(JoinStatus::welcome, JoinStatus::raise_boot,
                                            JoinStatus::name_in_use, JoinStatus::wrong_cluster);
      const std::string_view name = *rc::gen::arbitrary<bool>() ? kept.keep(any_name()) : "";
      kept.value = JoinReply{status, name, any_records(kept), maybe_settings(kept),
                             *rc::gen::element<std::uint16_t>(0, 50, 2000)};
      break;
    }
    case 2:
      kept.value =
          SyncOpen{any_words(std::size_t{1} << *rc::gen::inRange(0U, 10U)), maybe_settings(kept)};
      break;
    case 3:
      kept.value = any_sync_entries(maybe_settings(kept));
      break;
    case 4:
      kept.value = SyncRecords{any_words(*rc::gen::inRange<std::size_t>(0, 20)), any_records(kept)};
      break;
    case 5:
      kept.value = StreamPing{any_life_id()};
      break;
    case 6:
      kept.value = StreamAck{*rc::gen::arbitrary<std::uint64_t>()};
      break;
    case 7:
      kept.value = Watch{any_life_id()};
      break;
    case 8:
      kept.value = WatchAck{};
      break;
    case 9:
      kept.value = AgreementHello{.name = kept.keep(any_name()),
                                  .version = *rc::gen::inRange<std::uint8_t>(3, 6)};
      break;
    case 10:
      kept.value = AgreementWelcome{kept.keep(any_name())};
      break;
    case 11:
      kept.value = FactsOpen{any_words(std::size_t{1} << *rc::gen::inRange(0U, 10U))};
      break;
    case 12:
      kept.value = FactsMarks{any_buckets(), any_marks()};
      break;
    case 13:
      kept.value = kept.adopt(any_facts_exchange());
      break;
    case 14:
      kept.value = any_question(kept);
      break;
    case 15:
      kept.value = AnswerWanted{};
      break;
    case 16:
      kept.value = any_answer(kept);
      break;
    case 17:
      kept.value =
          Batch{*rc::gen::arbitrary<std::uint16_t>(), any_records(kept), {kept.adopt(any_facts())}};
      break;
    default:
      kept.value = any_refused(kept);
  }
  return kept;
}

inline ByteVector frame_of(const Envelope& envelope, const StreamMessage& message) {
  ByteVector frame;
  encode_frame(envelope, message, frame);
  return frame;
}

inline Bytes body_of(const ByteVector& frame) {
  return Bytes(frame).subspan(frame_head_bytes);
}

}  // namespace rollcall::wire

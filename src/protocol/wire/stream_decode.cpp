// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <bit>
#include <functional>
#include <optional>

#include "base/text.hpp"
#include "protocol/wire/envelope_codec.hpp"
#include "protocol/wire/facts_codec.hpp"
#include "protocol/wire/layout.hpp"
#include "protocol/wire/record_codec.hpp"
#include "protocol/wire/settings_codec.hpp"
#include "protocol/wire/stream.hpp"

namespace rollcall::wire {
namespace {

/// Reads fields of a body, each checked by itself. The first thing wrong is kept; from then on
/// every field reads as zero, so that a parser may go on to its end and ask once.
class BodyReader {
 public:
  explicit BodyReader(Bytes body) : in_(body) {}

  std::uint8_t u8() { return has(1) ? in_.u8() : std::uint8_t{0}; }
  std::uint16_t u16() { return has(2) ? in_.u16() : std::uint16_t{0}; }
  std::uint32_t u32() { return has(4) ? in_.u32() : 0; }
  std::uint64_t u64() { return has(8) ? in_.u64() : 0; }
  LifeId life_id() { return has(life_id_bytes) ? in_.life_id() : LifeId(); }
  std::string_view text(std::size_t size) { return has(size) ? in_.text(size) : ""; }

  /// How many items follow: what the sender claims, but refused at once when the bytes left
  /// cannot hold so many. Room may be reserved for the answer.
  std::size_t checked_count(std::size_t claimed, std::size_t item_bytes_min) {
    return has(claimed * item_bytes_min) ? claimed : 0;
  }

  void record(Update& update) {
    if (error_) return;
    const auto read = read_record<Update>(in_);
    if (!read) return fail(read.error());
    update = *read;
  }

  /// Whether settings follow, and they.
  void settings(std::optional<Settings>& settings) {
    const std::uint8_t follows = u8();
    require(follows <= sized_settings);
    if (error_ || follows == no_settings) return;
    const std::size_t size = follows == sized_settings ? u16() : in_.left();
    if (!has(size)) return;
    FieldReader sized(in_.rest().first(size));
    const auto read =
        follows == sized_settings ? read_settings(sized, Values::all_left) : read_settings(in_);
    if (!read) return fail(read.error());
    if (follows == sized_settings) in_.skip(size);
    settings = *read;
  }

  void facts(Facts& facts) {
    const std::size_t size = u32();
    if (!has(size)) return;
    const auto read = read_facts(FieldReader(in_.bytes(size)));
    if (!read) return fail(read.error());
    facts = *read;
  }
  FactsMark facts_mark() {
    FactsMark mark;
    mark.owner = life_id();
    mark.topic = u8();
    mark.upto = u64();
    require(!mark.owner.is_nobody());
    return mark;
  }
  /// Numbers of buckets, which rise.
  void buckets(std::vector<std::uint16_t>& buckets) {
    const std::size_t count = u16();
    if (count > sync_buckets_max) fail(DecodeError::too_long);
    buckets.resize(checked_count(count, 2));
    for (std::uint16_t& bucket : buckets) bucket = u16();
    require(std::ranges::adjacent_find(buckets, std::greater_equal()) == buckets.end());
    require(buckets.empty() || buckets.back() < sync_buckets_max);
  }
  /// A digest for each bucket; their number is a power of two.
  void digests(std::vector<std::uint64_t>& digests) {
    const std::size_t claimed = u16();
    if (claimed > sync_buckets_max) fail(DecodeError::too_long);
    require(std::has_single_bit(claimed));
    digests.resize(checked_count(claimed, 8));
    for (std::uint64_t& digest : digests) digest = u64();
  }

  template <class Enum>
  Enum one_of(Enum last) {
    const std::uint8_t value = u8();
    require(value <= static_cast<std::uint8_t>(last));
    return error_ ? last : static_cast<Enum>(value);
  }

  void require(bool holds) {
    if (!holds) fail(DecodeError::bad_field);
  }
  void fail(DecodeError error) {
    if (!error_) error_ = error;
  }
  [[nodiscard]] bool has_failed() const { return error_.has_value(); }
  [[nodiscard]] std::size_t left() const { return in_.left(); }

  /// What went wrong. What follows the fields that are known here is a later version's.
  [[nodiscard]] std::optional<DecodeError> finish() const { return error_; }

 private:
  bool has(std::size_t bytes) {
    if (in_.left() < bytes) fail(DecodeError::too_short);
    return !error_;
  }

  FieldReader in_;
  std::optional<DecodeError> error_;
};

/// A cluster's name obeys the rule for names, or is not told.
std::string_view get_cluster_name(BodyReader& in) {
  const std::size_t size = in.u8();
  if (size > name_bytes_max) in.fail(DecodeError::too_long);
  const std::string_view name = in.text(size);
  in.require(name.empty() || is_valid_name(name));
  return name;
}

std::string_view get_member_name(BodyReader& in) {
  const std::size_t size = in.u8();
  if (size > name_bytes_max) in.fail(DecodeError::too_long);
  const std::string_view name = in.text(size);
  in.require(is_valid_name(name));
  return name;
}

void get_records(BodyReader& in, std::vector<Update>& records) {
  const std::size_t count = in.checked_count(in.u32(), record_bytes_min);
  records.reserve(count);
  for (std::size_t i = 0; i < count && !in.has_failed(); ++i) in.record(records.emplace_back());
}

void get(BodyReader& in, JoinRequest& request) {
  request.looked_for = in.life_id();
  request.cluster_name = get_cluster_name(in);
  in.record(request.self);
}

void get(BodyReader& in, JoinReply& reply) {
  reply.status = in.one_of(JoinStatus::wrong_cluster);
  reply.cluster_name = get_cluster_name(in);
  in.settings(reply.settings);
  get_records(in, reply.records);
  if (in.left() > 0 && Kind{in.u8()} == Kind::batch) reply.batch_ms = in.u16();
}

void get(BodyReader& in, SyncOpen& open) {
  in.settings(open.settings);
  in.digests(open.buckets);
}

void get(BodyReader& in, SyncEntries& sync) {
  in.settings(sync.settings);
  in.buckets(sync.buckets);
  sync.entries.resize(in.checked_count(in.u32(), sync_entry_bytes));
  for (SyncEntry& entry : sync.entries) {
    entry.name_hash = in.u64();
    entry.record_hash = in.u64();
  }
  // Version 1 ends here.
  const std::uint8_t follows = in.left() == 0 ? std::uint8_t{0} : in.u8();
  if (follows == facts_digest) sync.facts = in.u64();
}

void get(BodyReader& in, SyncRecords& sync) {
  sync.wanted.resize(in.checked_count(in.u32(), 8));
  for (std::uint64_t& name_hash : sync.wanted) name_hash = in.u64();
  get_records(in, sync.records);
}

void get(BodyReader& in, FactsOpen& open) {
  in.digests(open.buckets);
}

void get_marks(BodyReader& in, std::vector<FactsMark>& marks) {
  marks.resize(in.checked_count(in.u32(), facts_mark_bytes));
  for (FactsMark& mark : marks) mark = in.facts_mark();
}

void get(BodyReader& in, FactsMarks& marks) {
  in.buckets(marks.buckets);
  get_marks(in, marks.marks);
}

void get_facts(BodyReader& in, std::vector<Facts>& facts) {
  const std::size_t count = in.checked_count(in.u32(), 4 + facts_fixed_bytes);
  facts.reserve(count);
  for (std::size_t i = 0; i < count && !in.has_failed(); ++i) in.facts(facts.emplace_back());
}

void get(BodyReader& in, FactsExchange& exchange) {
  get_marks(in, exchange.wanted);
  get_facts(in, exchange.facts);
}

void get(BodyReader& in, Batch& batch) {
  batch.wait_ms = in.u16();
  get_records(in, batch.records);
  get_facts(in, batch.facts);
}

void get(BodyReader& in, StreamPing& ping) {
  ping.target = in.life_id();
}
void get(BodyReader& in, StreamAck& ack) {
  ack.digest = in.u64();
}
void get(BodyReader& in, Watch& watch) {
  watch.target = in.life_id();
}
void get(BodyReader&, WatchAck&) {}

void get(BodyReader& in, Refused& refused) {
  refused.code = in.one_of(RefusalCode::unproven);
  refused.detail = in.text(in.u8());
  in.require(std::ranges::all_of(refused.detail, is_printable));
}

std::string_view get_proof(BodyReader& in) {
  return in.left() == 0 ? std::string_view() : in.text(in.u8());
}

void get(BodyReader& in, AgreementHello& hello) {
  hello.name = get_member_name(in);
  hello.version = in.u8();
  hello.oldest = in.u8();
  in.require(hello.oldest > 0 && hello.oldest <= hello.version);
  hello.proof = get_proof(in);
}
void get(BodyReader& in, AgreementWelcome& welcome) {
  welcome.name = get_member_name(in);
  welcome.version = in.u8();
  in.require(welcome.version > 0);
  welcome.proof = get_proof(in);
}

void get(BodyReader& in, LinkHello& hello) {
  hello.address = in.text(in.u8());
}
void get(BodyReader& in, LinkData& data) {
  data.datagram = in.text(in.u16());
}

void get(BodyReader& in, Question& question) {
  question.asker = get_member_name(in);
  question.name = in.text(in.u8());
  question.patience_ms = in.u32();
  question.payload = in.text(in.u16());
  question.proof = get_proof(in);
}
void get(BodyReader&, AnswerWanted&) {}
void get(BodyReader& in, Answer& answer) {
  answer.state = in.one_of(AnswerState::part);
  answer.text = in.text(in.u16());
  answer.proof = get_proof(in);
}

template <class Alternative>
std::expected<StreamMessage, DecodeError> read(BodyReader& in) {
  std::expected<StreamMessage, DecodeError> decoded(std::in_place, std::in_place_type<Alternative>);
  get(in, *std::get_if<Alternative>(&*decoded));
  if (const auto error = in.finish()) decoded = std::unexpected(*error);
  return decoded;
}

}  // namespace

std::expected<FrameHead, DecodeError> decode_frame_head(Bytes head) {
  FieldReader in(head);
  const auto envelope = read_envelope(in);
  if (!envelope) return std::unexpected(envelope.error());
  if (head.size() < frame_head_bytes) return std::unexpected(DecodeError::too_short);
  const std::uint32_t body_bytes = in.u32();
  for (std::size_t i = 0; i < frame_reserved_bytes; ++i) {
    if (in.u8() != 0) return std::unexpected(DecodeError::unknown_flag);
  }
  if (body_bytes > frame_bytes_max) return std::unexpected(DecodeError::too_long);
  return FrameHead{*envelope, body_bytes};
}

bool is_batch(Bytes frame) {
  return frame.size() > frame_head_bytes &&
         static_cast<Kind>(frame[frame_head_bytes]) == Kind::batch;
}

bool is_question(Bytes frame) {
  if (frame.size() <= frame_head_bytes) return false;
  const auto kind = static_cast<Kind>(frame[frame_head_bytes]);
  return kind == Kind::question || kind == Kind::answer_wanted;
}

std::expected<StreamMessage, DecodeError> decode_frame_body(Bytes body) {
  if (body.size() > frame_bytes_max) return std::unexpected(DecodeError::too_long);
  if (body.empty()) return std::unexpected(DecodeError::too_short);
  BodyReader in(body);
  switch (static_cast<Kind>(in.u8())) {
    case Kind::join_request:
      return read<JoinRequest>(in);
    case Kind::join_reply:
      return read<JoinReply>(in);
    case Kind::sync_open:
      return read<SyncOpen>(in);
    case Kind::sync_entries:
      return read<SyncEntries>(in);
    case Kind::sync_records:
      return read<SyncRecords>(in);
    case Kind::stream_ping:
      return read<StreamPing>(in);
    case Kind::stream_ack:
      return read<StreamAck>(in);
    case Kind::watch:
      return read<Watch>(in);
    case Kind::watch_ack:
      return read<WatchAck>(in);
    case Kind::refused:
      return read<Refused>(in);
    case Kind::agreement_hello:
      return read<AgreementHello>(in);
    case Kind::agreement_welcome:
      return read<AgreementWelcome>(in);
    case Kind::facts_open:
      return read<FactsOpen>(in);
    case Kind::facts_marks:
      return read<FactsMarks>(in);
    case Kind::facts_exchange:
      return read<FactsExchange>(in);
    case Kind::batch:
      return read<Batch>(in);
    case Kind::question:
      return read<Question>(in);
    case Kind::answer_wanted:
      return read<AnswerWanted>(in);
    case Kind::answer:
      return read<Answer>(in);
    case Kind::link_hello:
      return read<LinkHello>(in);
    case Kind::link_data:
      return read<LinkData>(in);
    default:
      return std::unexpected(DecodeError::unknown_kind);
  }
}

}  // namespace rollcall::wire

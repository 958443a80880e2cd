// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/frozen/meta_keys.hpp"
#include "protocol/registry/member_codec.hpp"
#include "protocol/registry/types.hpp"

namespace rollcall::registry {
namespace {

/// What a member and an entry of its meta count beside their text.
constexpr std::size_t member_bytes = 256;
constexpr std::size_t meta_entry_bytes = 64;

/// In the order of their encoding.
enum class RecordField : std::uint8_t { id, life, address, ttl, meta };

std::string_view next_text(Reader& in) {
  return in.text(UINT16_MAX);
}

Reader reader_at(Bytes record, RecordField field) {
  Reader in(record);
  if (field > RecordField::id) next_text(in);
  if (field > RecordField::life) in.life();
  if (field > RecordField::address) next_text(in);
  if (field > RecordField::ttl) in.word<std::uint64_t>();
  return in;
}

std::uint32_t next_meta_size(Reader& in) {
  return in.word<std::uint32_t>() & ~fields_bit;
}

/// What follows the meta.
struct RecordTail {
  bool has_fields = false;
  std::optional<std::string_view> claim = {};
  std::string_view ends_with = {};
  Origin origin = {};
  Reader check;
};

RecordTail tail_of(Bytes record) {
  Reader in = reader_at(record, RecordField::meta);
  const auto size = in.word<std::uint32_t>();
  for (auto texts = 2 * (size & ~fields_bit); texts > 0; --texts) next_text(in);
  RecordTail tail{.has_fields = (size & fields_bit) != 0, .check = in};
  if (!tail.has_fields) return tail;
  if (in.flag()) tail.claim = next_text(in);
  tail.ends_with = next_text(in);
  tail.origin.agent = next_text(in);
  tail.origin.token_name = next_text(in);
  if (in.flag()) tail.origin.joined_at = read_time(in);
  tail.check = in;
  return tail;
}

}  // namespace

Record::Record(const MemberSpec& spec) {
  ByteVector encoded;
  Writer out(encoded);
  write(out, spec);
  bytes_ = encoded;
}

std::string_view Record::id() const {
  return Reader(bytes_).text(UINT16_MAX);
}

Life Record::life() const {
  return reader_at(bytes_, RecordField::life).life();
}

std::string_view Record::address() const {
  return reader_at(bytes_, RecordField::address).text(UINT16_MAX);
}

Duration Record::ttl() const {
  return Duration(reader_at(bytes_, RecordField::ttl).word<std::uint64_t>());
}

std::optional<std::string_view> Record::meta(std::string_view key) const {
  Reader in = reader_at(bytes_, RecordField::meta);
  for (auto left = next_meta_size(in); left > 0; --left) {
    const bool is_wanted = next_text(in) == key;
    const std::string_view value = next_text(in);
    if (is_wanted) return value;
  }
  return std::nullopt;
}

bool Record::has_check() const {
  return ends_with_check(bytes_);
}

Check Record::check() const {
  Reader in = tail_of(bytes_).check;
  return read_check(in);
}

std::optional<std::string_view> Record::claim() const {
  const RecordTail tail = tail_of(bytes_);
  return tail.has_fields ? tail.claim : meta(frozen::claim_key);
}

std::string_view Record::ends_with() const {
  const RecordTail tail = tail_of(bytes_);
  return tail.has_fields ? tail.ends_with : meta(frozen::ends_with_key).value_or("");
}

Origin Record::origin() const {
  const RecordTail tail = tail_of(bytes_);
  return tail.has_fields ? tail.origin
                         : frozen::parse_origin(meta(frozen::origin_key).value_or(""));
}

MemberSpec Record::decode() const {
  Reader in(bytes_);
  MemberSpec spec = read_spec(in);
  if (!has_fields(spec)) frozen::move_keys_to_fields(spec);
  return spec;
}

std::size_t Record::content_bytes() const {
  std::size_t bytes = member_bytes + id().size() + address().size();
  Reader in = reader_at(bytes_, RecordField::meta);
  for (auto left = next_meta_size(in); left > 0; --left) {
    bytes += meta_entry_bytes + next_text(in).size();
    bytes += next_text(in).size();
  }
  RecordTail tail = tail_of(bytes_);
  bytes += tail.claim.value_or("").size() + tail.ends_with.size() + tail.origin.agent.size() +
           tail.origin.token_name.size();
  const bool has_target = tail.check.choice(CheckKind::http) != CheckKind::none;
  return has_target ? bytes + next_text(tail.check).size() : bytes;
}

std::size_t content_bytes(const MemberSpec& spec) {
  std::size_t bytes =
      member_bytes + spec.id.size() + spec.address.size() + spec.check.target.size();
  bytes += (spec.claim ? spec.claim->size() : 0) + spec.ends_with.size() + spec.agent.size() +
           spec.token_name.size();
  for (const MetaEntry& entry : spec.meta) {
    bytes += meta_entry_bytes + entry.key.size() + entry.value.size();
  }
  return bytes;
}

}  // namespace rollcall::registry

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/member_codec.hpp"
#include "protocol/registry/types.hpp"

namespace rollcall::registry {
namespace {

/// What a member and an entry of its meta count beside their text.
constexpr std::size_t member_bytes = 256;
constexpr std::size_t meta_entry_bytes = 64;

/// In the order of their encoding.
enum class RecordField : std::uint8_t { id, life, address, ttl, meta, check };

std::string_view next_text(Reader& in) {
  return in.text(UINT16_MAX);
}

Reader reader_at(Bytes record, RecordField field) {
  Reader in(record);
  if (field > RecordField::id) next_text(in);
  if (field > RecordField::life) in.life();
  if (field > RecordField::address) next_text(in);
  if (field > RecordField::ttl) in.word<std::uint64_t>();
  if (field > RecordField::meta) {
    for (auto texts = 2 * in.word<std::uint32_t>(); texts > 0; --texts) next_text(in);
  }
  return in;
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
  for (auto left = in.word<std::uint32_t>(); left > 0; --left) {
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
  Reader in = reader_at(bytes_, RecordField::check);
  return read_check(in);
}

MemberSpec Record::decode() const {
  Reader in(bytes_);
  return read_spec(in);
}

std::size_t Record::content_bytes() const {
  std::size_t bytes = member_bytes + id().size() + address().size();
  Reader in = reader_at(bytes_, RecordField::meta);
  for (auto left = in.word<std::uint32_t>(); left > 0; --left) {
    bytes += meta_entry_bytes + next_text(in).size();
    bytes += next_text(in).size();
  }
  return in.choice(CheckKind::http) == CheckKind::none ? bytes : bytes + next_text(in).size();
}

std::size_t content_bytes(const MemberSpec& spec) {
  std::size_t bytes =
      member_bytes + spec.id.size() + spec.address.size() + spec.check.target.size();
  for (const MetaEntry& entry : spec.meta) {
    bytes += meta_entry_bytes + entry.key.size() + entry.value.size();
  }
  return bytes;
}

}  // namespace rollcall::registry

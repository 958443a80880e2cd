// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/etcd/layout.hpp"

#include <bit>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/byte_cursor.hpp"
#include "base/ids.hpp"
#include "base/numbers.hpp"
#include "protocol/registry/limits.hpp"

namespace rollcall::runtime::etcd {
namespace {

using Json = nlohmann::json;

constexpr std::uint8_t entry_format = 1;
constexpr std::size_t proposal_head_bytes = 1 + 8;
constexpr std::size_t proposal_length_bytes = 4;
constexpr std::size_t index_digits = 16;
constexpr std::size_t piece_digits = 8;

static_assert(registry::command_bytes_max + proposal_length_bytes + proposal_head_bytes <=
              entry_bytes_max);

std::optional<std::uint64_t> from_hex(std::string_view text) {
  return parse_number<std::uint64_t>(text, 16);
}

void put(std::string& out, std::uint64_t value, std::size_t bytes) {
  for (std::size_t i = bytes; i > 0; --i) out += static_cast<char>(value >> (8U * (i - 1)) & 0xFFU);
}

/// The object that a value is; null if it is none.
Json object_of(std::string_view value) {
  const Json json = Json::parse(value, nullptr, /*allow_exceptions=*/false);
  return json.is_object() ? json : Json();
}

std::optional<std::uint64_t> count_of(const Json& json, const char* name) {
  const auto found = json.find(name);
  if (found == json.end() || !found->is_number_unsigned()) return std::nullopt;
  return found->get<std::uint64_t>();
}

std::optional<std::uint64_t> hex_of(const Json& json, const char* name) {
  const auto found = json.find(name);
  if (found == json.end() || !found->is_string()) return std::nullopt;
  return from_hex(found->get_ref<const std::string&>());
}

}  // namespace

Keys::Keys(std::string_view cluster) : prefix_("/rollcall/" + std::string(cluster) + "/") {}

std::string Keys::log(std::uint64_t index) const {
  return prefix_ + "log/" + hex_text(index);
}

std::string Keys::piece(std::uint64_t snapshot, std::uint32_t piece) const {
  return prefix_ + "snapshot/" + hex_text(snapshot) + "/" +
         hex_text(piece).substr(index_digits - piece_digits);
}

std::optional<std::uint64_t> Keys::log_index(std::string_view key) const {
  const std::string folder = prefix_ + "log/";
  if (!key.starts_with(folder) || key.size() != folder.size() + index_digits) return std::nullopt;
  return from_hex(key.substr(folder.size()));
}

std::size_t entry_bytes(const ByteVector& command) {
  return proposal_length_bytes + command.size();
}

std::string encode_entry(const Entry& entry) {
  std::string value;
  std::size_t size = proposal_head_bytes;
  for (const ByteVector& command : entry.commands) size += entry_bytes(command);
  value.reserve(size);
  put(value, entry_format, 1);
  put(value, entry.term, 8);
  for (const ByteVector& command : entry.commands) {
    put(value, command.size(), proposal_length_bytes);
    value += as_text(command);
  }
  return value;
}

std::optional<Entry> decode_entry(std::string_view value) {
  ByteReader<std::endian::big> in(as_bytes(value));
  in.require(in.word<std::uint8_t>() == entry_format);
  Entry entry{.term = in.word<std::uint64_t>(), .commands = {}};
  while (in.left() > 0) {
    const Bytes command = in.bytes(in.word<std::uint32_t>());
    entry.commands.emplace_back(command.begin(), command.end());
  }
  if (!in.is_good() || entry.commands.empty()) return std::nullopt;
  return entry;
}

std::string encode_meta(const Meta& meta) {
  return Json{{"format", meta.format}, {"log", to_text(meta.log)}}.dump();
}

std::optional<Meta> decode_meta(std::string_view value) {
  const Json json = object_of(value);
  const auto format = count_of(json, "format");
  const auto log = json.find("log");
  if (!format || *format > 1'000'000 || log == json.end() || !log->is_string()) return std::nullopt;
  const auto id = parse_life_id(log->get_ref<const std::string&>());
  if (!id) return std::nullopt;
  return Meta{.format = static_cast<int>(*format), .log = *id};
}

std::string encode_claim(const Claim& claim) {
  return Json{{"name", claim.name}, {"claim", hex_text(claim.claim)}}.dump();
}

std::optional<Claim> decode_claim(std::string_view value) {
  const Json json = object_of(value);
  const auto name = json.find("name");
  const auto claim = hex_of(json, "claim");
  if (!claim || name == json.end() || !name->is_string()) return std::nullopt;
  return Claim{.name = name->get<std::string>(), .claim = *claim};
}

std::string encode_manifest(const Manifest& manifest) {
  return Json{{"term", manifest.term},
              {"index", manifest.index},
              {"bytes", manifest.bytes},
              {"pieces", manifest.pieces},
              {"checksum", hex_text(manifest.checksum)}}
      .dump();
}

std::optional<Manifest> decode_manifest(std::string_view value) {
  const Json json = object_of(value);
  const auto term = count_of(json, "term");
  const auto index = count_of(json, "index");
  const auto bytes = count_of(json, "bytes");
  const auto pieces = count_of(json, "pieces");
  const auto checksum = hex_of(json, "checksum");
  if (!term || !index || !bytes || !pieces || !checksum) return std::nullopt;
  const std::uint64_t pieces_wanted = (*bytes + chunk_bytes_max - 1) / chunk_bytes_max;
  if (*bytes > registry::snapshot_bytes_max || *pieces != pieces_wanted) return std::nullopt;
  return Manifest{.term = *term,
                  .index = *index,
                  .bytes = *bytes,
                  .pieces = static_cast<std::uint32_t>(*pieces),
                  .checksum = *checksum};
}

}  // namespace rollcall::runtime::etcd

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/backup.hpp"

#include <fstream>
#include <utility>

#include "base/byte_cursor.hpp"
#include "protocol/registry/limits.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/durable_file.hpp"

namespace rollcall::runtime {
namespace {

constexpr std::string_view backup_magic = "rollcall-backup\n";
constexpr std::uint8_t backup_version = 1;
constexpr std::uint8_t local_backup_version = 2;
constexpr std::size_t cluster_bytes_max = 255;
constexpr std::size_t head_bytes_max = 512;

/// A pipe can be read only once, so it is judged as a whole.
bool lacks_backup_magic(const std::filesystem::path& file) {
  std::error_code ignored;
  if (std::filesystem::is_fifo(file, ignored)) return false;
  std::string head(backup_magic.size(), ' ');
  std::ifstream stream(file, std::ios::binary);
  return stream.read(head.data(), std::ssize(head)) && head != backup_magic;
}

}  // namespace

LifeId agreed_cluster_id(std::string_view cluster) {
  return {hash_bytes(cluster), hash_bytes(cluster, 1)};
}

void append_backup_checksum(ByteVector& bytes) {
  const std::uint64_t checksum = hash_bytes(as_text(bytes));
  ByteWriter<std::endian::big>(bytes).word(checksum);
}

ByteVector encode_backup(const BackupHead& head, const registry::Registry& registry) {
  const ByteVector snapshot = registry.snapshot();
  ByteVector bytes;
  bytes.reserve(head_bytes_max + snapshot.size() + backup_checksum_bytes);
  ByteWriter<std::endian::big> out(bytes);
  out.bytes(as_bytes(backup_magic));
  out.word(head.is_possibly_old ? local_backup_version : backup_version);
  out.text(head.cluster, cluster_bytes_max);
  out.life_id(head.log);
  out.word(static_cast<std::uint64_t>(head.taken.count()));
  out.count(snapshot.size());
  out.bytes(snapshot);
  append_backup_checksum(bytes);
  return bytes;
}

ByteVector backup_now(const std::string& cluster, const consensus::LogId& log,
                      const registry::Registry& registry) {
  const auto taken = std::chrono::seconds(io::unix_seconds());
  return encode_backup({.cluster = cluster, .log = log, .taken = taken}, registry);
}

std::expected<Backup, std::string> decode_backup(Bytes bytes) {
  ByteReader<std::endian::big> in(bytes);
  if (as_text(in.bytes(backup_magic.size())) != backup_magic) {
    return std::unexpected("is not a backup that rollcall wrote");
  }
  const auto version = in.word<std::uint8_t>();
  if (version > local_backup_version) {
    return std::unexpected("was written by a later version of rollcall");
  }
  std::string cluster(in.text(cluster_bytes_max));
  const consensus::LogId log = in.life_id();
  const auto taken = static_cast<std::int64_t>(in.word<std::uint64_t>());
  const Bytes snapshot = in.bytes(in.word<std::uint32_t>());
  const bool has_checksum = in.left() == backup_checksum_bytes;
  if (has_checksum) {
    const std::uint64_t checksum = hash_bytes(as_text(bytes.first(bytes.size() - in.left())));
    in.require(in.word<std::uint64_t>() == checksum);
  }
  in.require(version >= backup_version);
  if (!in.is_whole()) return std::unexpected("is truncated or damaged");
  auto registry = registry::Registry::restore(snapshot, agreed_cluster_id(cluster));
  if (!registry) return std::unexpected("is " + std::string(to_text(registry.error())));
  return Backup{.head = {.cluster = std::move(cluster),
                         .log = log,
                         .taken = std::chrono::seconds(taken),
                         .is_possibly_old = version == local_backup_version},
                .registry = std::move(*registry),
                .has_checksum = has_checksum};
}

std::expected<Backup, Error> read_backup(const std::filesystem::path& file) {
  // A wrong file may be huge: it is refused like an empty one.
  const auto bytes = lacks_backup_magic(file)
                         ? ByteVector()
                         : io::read_file(file, registry::snapshot_bytes_max + head_bytes_max);
  if (!bytes) return std::unexpected(bytes.error());
  auto backup = decode_backup(*bytes);
  if (backup) return std::move(*backup);
  return std::unexpected(Error{ErrorCode::storage, file.string() + " " + backup.error(), {}});
}

std::filesystem::path given_up_file(const std::filesystem::path& directory,
                                    const consensus::LogId& log) {
  return directory / ("given-up-" + to_text(log) + ".backup");
}

}  // namespace rollcall::runtime

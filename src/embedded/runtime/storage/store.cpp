// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/store.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <span>
#include <string_view>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <sys/file.h>

#include "base/founding.hpp"
#include "base/numbers.hpp"
#include "base/schema/errors.hpp"
#include "embedded/runtime/storage/kept_settings.hpp"
#include "embedded/runtime/storage/migration.hpp"
#include "system/io/process/forks.hpp"
#include "system/io/process/os_error.hpp"
#include "system/os/durable.hpp"

namespace rollcall::runtime {
namespace {

constexpr const char* database_name = "rollcall.db";

constexpr FileAdvice store_advice = {
    .if_damaged =
        "move it away with its -wal file to start with an empty one, and register its services "
        "again",
    .otherwise = "check the disk, and whether this process may write files of that size"};

Error other_owner(const std::filesystem::path& directory, std::string_view key,
                  const std::string& found, std::string_view wanted) {
  // Hosts are renamed, and a new container has a new host name unless it is given one.
  const std::string same = key == "name" ? ", or, if this is the same member, --name " + found : "";
  return storage_error("the data directory " + directory.string() + " belongs to " +
                       std::string(key) + " '" + found + "', not '" + std::string(wanted) +
                       "'; give each member a --data-dir of its own" + same);
}

/// Who holds the lock, as he wrote into it; a guess if he is just starting.
std::string holder_text(int fd) {
  std::array<char, 32> text{};
  const auto size = ::pread(fd, text.data(), text.size() - 1, 0);
  const std::string_view pid(text.data(), size > 0 ? static_cast<std::size_t>(size) : 0);
  return pid.empty() ? std::string("another agent")
                     : "another agent (process " + std::string(pid) + ")";
}

std::expected<io::UniqueFd, Error> lock_directory(const std::filesystem::path& directory) {
  const std::filesystem::path path = directory / Store::lock_name;
  io::UniqueFd fd = io::open_uninherited(
      [&] { return ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0640); });
  if (!fd.is_open()) {
    return std::unexpected(storage_error("cannot write in the data directory " +
                                         directory.string() + ": " + io::os_text(errno) +
                                         "; make it writable or choose another --data-dir"));
  }
  if (::flock(fd.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK) {
      return std::unexpected(storage_error("cannot lock the data directory " + directory.string() +
                                           ": " + io::os_text(errno) +
                                           "; choose a --data-dir on a disk of this host"));
    }
    return std::unexpected(storage_error("the data directory " + directory.string() +
                                         " is in use by " + holder_text(fd.get()) +
                                         "; stop it or choose another --data-dir"));
  }
  const std::string pid = std::to_string(::getpid());
  // Only for the message above: the lock itself is what counts.
  static_cast<void>(::ftruncate(fd.get(), 0) == 0 &&
                    ::pwrite(fd.get(), pid.data(), pid.size(), 0) > 0);
  return fd;
}

Error checksum_error(const Database& database, const CheckedTable& table) {
  return damage_error(database.path(),
                      std::string("a stored ") + table.name + " fails its checksum", store_advice);
}

std::uint64_t parse_boot(std::string_view text) {
  return leading_number<std::uint64_t>(text).value_or(0);
}

}  // namespace

std::expected<io::UniqueFd, Error> Store::lock(const std::filesystem::path& directory) {
  if (auto made = make_data_directory(directory); !made) return std::unexpected(made.error());
  return lock_directory(directory);
}

std::expected<Store, Error> Store::open(const std::filesystem::path& directory,
                                        const Owner& owner) {
  if (auto made = make_data_directory(directory); !made) return std::unexpected(made.error());
  auto store = open_file(directory);
  if (!store) return store;
  if (Done done = store->claim(owner); !done) {
    return std::unexpected(persist_damage(directory / database_name, done.error()));
  }
  // Checks may have passwords, and a directory that somebody else has made may be open to all.
  for (const char* const suffix : {"", "-wal"}) {
    std::error_code ignored;  // some file systems have no modes
    std::filesystem::permissions((directory / database_name).concat(suffix),
                                 std::filesystem::perms::others_all,
                                 std::filesystem::perm_options::remove, ignored);
  }
  return store;
}

std::expected<Store, Error> Store::open_file(const std::filesystem::path& directory) {
  auto held = lock_directory(directory);
  if (!held) return std::unexpected(held.error());
  auto database = Database::open(directory / database_name, store_advice);
  if (!database) return std::unexpected(database.error());
  Store store(directory, std::move(*held), std::move(*database));
  if (Done done = store.load(); !done) {
    return std::unexpected(persist_damage(directory / database_name, done.error()));
  }
  return store;
}

bool Store::may_found(const std::filesystem::path& directory) {
  std::error_code ignored;
  return !directory.empty() && std::filesystem::exists(directory / founding_file, ignored);
}

bool Store::is_in(const std::filesystem::path& directory) {
  std::error_code ignored;
  return std::filesystem::exists(directory / database_name, ignored);
}

std::vector<Address> Store::peers_in(const std::filesystem::path& directory) {
  if (directory.empty() || !is_in(directory)) return {};
  std::error_code ignored;
  std::string copy = std::filesystem::temp_directory_path(ignored) / "rollcall-XXXXXX";
  if (::mkdtemp(copy.data()) == nullptr) return {};
  for (const char* const suffix : {"", "-wal"}) {
    const std::string name = std::string(database_name) + suffix;
    std::filesystem::copy_file(directory / name, std::filesystem::path(copy) / name, ignored);
  }
  std::vector<Address> peers;
  if (const auto store = open_stopped(copy)) peers = store->peers();
  std::filesystem::remove_all(copy, ignored);
  return peers;
}

std::expected<Store, Error> Store::open_stopped(const std::filesystem::path& directory) {
  if (!is_in(directory)) {
    return std::unexpected(storage_error("there is no agent data in " + directory.string() +
                                         "; give the --data-dir that it was started with"));
  }
  return open_file(directory);
}

Store::Store(std::filesystem::path directory, io::UniqueFd lock, Database database)
    : directory_(std::move(directory)),
      lock_(std::move(lock)),
      database_(std::move(database)) {}

/// The first to open the directory owns it from then on.
Store::Done Store::claim(const Owner& owner) {
  if (!owner_.cluster.empty() && owner_.cluster != owner.cluster) {
    return std::unexpected(other_owner(directory_, "cluster", owner_.cluster, owner.cluster));
  }
  if (!owner_.name.empty() && owner_.name != owner.name) {
    return std::unexpected(other_owner(directory_, "name", owner_.name, owner.name));
  }
  if (!owner_.cluster.empty() && !owner_.name.empty()) return {};
  owner_ = owner;
  return in_transaction([&] {
    const Done done = fact_table.put(database_, "cluster", owner.cluster);
    return done ? fact_table.put(database_, "name", owner.name) : done;
  });
}

std::expected<StoreTables, Error> Store::read_tables() {
  constexpr std::uint64_t current = migration::store_format;
  const auto format = migration::format_of(database_, current);
  if (!format) return std::unexpected(format.error());
  if (*format == current) return read_store_tables(database_);
  if (*format > current) {
    return std::unexpected(migration::later_format_error(database_, *format, current));
  }
  auto tables = migration::convert_store(database_);
  if (tables) unwritten_migration_ = *tables;
  return tables;
}

Store::Done Store::load() {
  auto tables = read_tables();
  if (!tables) return std::unexpected(tables.error());
  if (tables->facts.is_damaged) return std::unexpected(checksum_error(database_, fact_table));
  if (tables->services.is_damaged) return std::unexpected(checksum_error(database_, service_table));
  auto& facts = tables->facts.rows;
  owner_ = {.cluster = facts["cluster"], .name = facts["name"]};
  boot_ = parse_boot(facts["boot"]);
  log_ = parse_life_id(facts["log"]).value_or(consensus::LogId{});
  lineage_ = facts["lineage"];
  is_clone_ = facts["clone"] == "1";
  key_changes_ = facts["key-changes"];
  peers_ = std::move(tables->peers);
  services_ = std::move(tables->services.rows);
  load_settings(tables->settings);
  return {};
}

/// Settings that cannot be understood stand in nobody's way: whoever has newer ones tells them.
void Store::load_settings(const CheckedTable::Content& content) {
  if (content.rows.empty()) return;
  auto settings = from_rows(content.rows);
  if (!settings) {
    settings_trouble_ = settings.error();
  } else if (content.is_damaged) {
    settings_trouble_ = "they fail their checksum";
  } else {
    settings_ = std::move(*settings);
  }
}

Store::Done Store::set_fact(std::string_view key, std::string_view value) {
  return in_transaction([&] { return fact_table.put(database_, key, value); });
}

std::expected<void, Error> Store::save_boot(std::uint64_t boot) {
  Done done = set_fact("boot", std::to_string(boot));
  if (done) boot_ = boot;
  return done;
}

std::expected<void, Error> Store::save_key_changes(const std::string& changes) {
  Done done = set_fact("key-changes", changes);
  if (done) key_changes_ = changes;
  return done;
}

std::expected<void, Error> Store::save_lineage(const std::string& lineage) {
  return set_fact("lineage", lineage);
}

std::expected<void, Error> Store::save_clone(bool is_clone) {
  return set_fact("clone", is_clone ? "1" : "0");
}

std::expected<void, Error> Store::save_log(const consensus::LogId& log) {
  if (log == log_) return {};
  Done done = set_fact("log", to_text(log));
  if (!done) return done;
  log_ = log;
  std::error_code ignored;  // a directory that names a log begins no other anyway
  if (std::filesystem::remove(directory_ / founding_file, ignored)) {
    ignored = os::sync_path(directory_);
  }
  return done;
}

Store::Done Store::replace_rows(const std::string& table, const std::function<Done()>& fill) {
  return in_transaction([&] {
    const Done done = database_.query("DELETE FROM " + table, {});
    return done ? fill() : done;
  });
}

Store::Done Store::in_transaction(const std::function<Done()>& fill) {
  Done committed = database_.in_transaction([&] {
    if (!unwritten_migration_) return fill();
    const Done done = migration::write_store(database_, *unwritten_migration_);
    return done ? fill() : done;
  });
  if (committed) unwritten_migration_.reset();
  return committed;
}

std::expected<void, Error> Store::save_services(const ServiceRows& services) {
  return in_transaction([&] {
    for (const auto& [id, value] : services) {
      Done done = value.empty() ? database_.query("DELETE FROM service WHERE id = ?", {id})
                                : service_table.put(database_, id, value);
      if (!done) return done;
    }
    return Done();
  });
}

std::expected<void, Error> Store::save_peers(const std::vector<Address>& peers) {
  return replace_rows("peer", [&] {
    Done done;
    for (const Address& peer : std::span(peers).first(std::min(peers.size(), peers_max))) {
      if (done) {
        done = database_.query("INSERT OR IGNORE INTO peer (address) VALUES (?)", {to_text(peer)});
      }
    }
    return done;
  });
}

std::expected<void, Error> Store::save_settings(const gossip::VersionedSettings& settings) {
  return replace_rows("setting", [&] {
    Done done;
    for (const auto& [name, value] : to_rows(settings)) {
      if (done) done = setting_table.put(database_, name, value);
    }
    return done;
  });
}

}  // namespace rollcall::runtime

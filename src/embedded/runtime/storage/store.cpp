// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/store.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cstdlib>
#include <span>
#include <string_view>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <sys/file.h>

#include "base/founding.hpp"
#include "base/schema/errors.hpp"
#include "embedded/runtime/storage/checked_table.hpp"
#include "embedded/runtime/storage/kept_settings.hpp"
#include "system/io/process/forks.hpp"
#include "system/io/process/os_error.hpp"
#include "system/os/durable.hpp"

namespace rollcall::runtime {
namespace {

constexpr const char* database_name = "rollcall.db";
constexpr std::string_view store_schema_version = "1";

constexpr const char* store_schema =
    "CREATE TABLE IF NOT EXISTS fact (key TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS peer (address TEXT PRIMARY KEY) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS setting (name TEXT PRIMARY KEY, value BLOB NOT NULL)"
    " WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS service (id TEXT PRIMARY KEY, value BLOB NOT NULL)"
    " WITHOUT ROWID;";

/// These rows spread to other members. A peer's address does not: it is only tried.
constexpr CheckedTable fact_table{.name = "fact", .key_column = "key", .value_type = "TEXT"};
constexpr CheckedTable setting_table{.name = "setting", .key_column = "name", .value_type = "TEXT"};
constexpr CheckedTable service_table{.name = "service", .key_column = "id", .value_type = "BLOB"};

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

std::expected<CheckedTable::Content, Error> read_undamaged(Database& database,
                                                           const CheckedTable& table) {
  auto content = table.read(database);
  if (!content || !content->is_damaged) return content;
  return std::unexpected(damage_error(database.path(),
                                      std::string("a stored ") + table.name + " fails its checksum",
                                      store_advice));
}

std::uint64_t parse_boot(std::string_view text) {
  std::uint64_t boot = 0;
  std::from_chars(text.data(), text.data() + text.size(), boot);
  return boot;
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
  if (auto ready = store->prepare(owner); !ready) return std::unexpected(ready.error());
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
  return Store(directory, std::move(*held), std::move(*database));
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
  auto store = open_file(directory);
  if (!store) return store;
  const auto cluster = store->database_.fact("cluster");
  const auto name = store->database_.fact("name");
  if (!cluster || !name) return std::unexpected(cluster ? name.error() : cluster.error());
  if (auto ready = store->prepare({.cluster = cluster->value_or(""), .name = name->value_or("")});
      !ready) {
    return std::unexpected(ready.error());
  }
  return store;
}

Store::Store(std::filesystem::path directory, io::UniqueFd lock, Database database)
    : directory_(std::move(directory)),
      lock_(std::move(lock)),
      database_(std::move(database)) {}

std::expected<void, Error> Store::prepare(const Owner& owner) {
  Done done = database_.run(store_schema);
  if (done) done = load();
  if (done) done = check_owner(owner);
  if (!done) return std::unexpected(persist_damage(database_.path(), done.error()));
  owner_ = owner;
  return {};
}

/// The first to open the directory owns it from then on.
std::expected<void, Error> Store::check_owner(const Owner& owner) {
  const std::array<std::pair<std::string_view, std::string_view>, 3> expected = {
      {{"schema", store_schema_version}, {"cluster", owner.cluster}, {"name", owner.name}}};
  for (const auto& [key, value] : expected) {
    const auto stored = database_.fact(key);
    if (!stored) return std::unexpected(stored.error());
    const std::string found = stored->value_or("");
    if (found.empty()) {
      if (auto done = set_fact(key, value); !done) return done;
    } else if (found != value) {
      return std::unexpected(other_owner(directory_, key, found, value));
    }
  }
  return {};
}

Store::Done Store::load() {
  auto facts = read_undamaged(database_, fact_table);
  if (!facts) return std::unexpected(facts.error());
  boot_ = parse_boot(facts->rows["boot"]);
  log_ = parse_life_id(facts->rows["log"]).value_or(consensus::LogId{});
  lineage_ = facts->rows["lineage"];
  is_clone_ = facts->rows["clone"] == "1";
  key_changes_ = facts->rows["key-changes"];
  Done done = database_.query("SELECT address FROM peer ORDER BY address", {},
                              [this](const DatabaseRow& row) {
                                if (const auto address = parse_address(row.text(0))) {
                                  peers_.push_back(*address);
                                }
                                return Done();
                              });
  if (done) done = load_settings();
  if (!done) return done;
  auto services = read_undamaged(database_, service_table);
  if (!services) return std::unexpected(services.error());
  services_ = std::move(services->rows);
  return {};
}

/// Settings that cannot be understood stand in nobody's way: whoever has newer ones tells them.
Store::Done Store::load_settings() {
  const auto content = setting_table.read(database_);
  if (!content) return std::unexpected(content.error());
  if (content->rows.empty()) return {};
  auto settings = from_rows({content->rows.begin(), content->rows.end()});
  if (!settings) {
    settings_trouble_ = settings.error();
  } else if (content->is_damaged) {
    settings_trouble_ = "they fail their checksum";
  } else {
    settings_ = std::move(*settings);
  }
  return {};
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

/// The first write adds the checksums, so that an older release's file also opens on a full disk.
Store::Done Store::in_transaction(const std::function<Done()>& fill) {
  Done committed = database_.in_transaction([&] {
    if (has_checksums_) return fill();
    for (const CheckedTable& table : {fact_table, setting_table, service_table}) {
      if (Done done = table.add_checksums(database_); !done) return done;
    }
    return fill();
  });
  if (committed) has_checksums_ = true;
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

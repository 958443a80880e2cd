// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/store_tables.hpp"

#include <utility>

namespace rollcall::runtime {

std::expected<StoreTables, Error> read_store_tables(Database& database) {
  auto facts = fact_table.read(database);
  if (!facts) return std::unexpected(facts.error());
  auto settings = setting_table.read(database);
  if (!settings) return std::unexpected(settings.error());
  auto services = service_table.read(database);
  if (!services) return std::unexpected(services.error());
  auto peers = read_peer_table(database);
  if (!peers) return std::unexpected(peers.error());
  return StoreTables{.facts = std::move(*facts),
                     .settings = std::move(*settings),
                     .services = std::move(*services),
                     .peers = std::move(*peers)};
}

std::expected<std::vector<Address>, Error> read_peer_table(Database& database) {
  std::vector<Address> peers;
  const auto take = [&peers](const DatabaseRow& row) {
    if (const auto address = parse_address(row.text(0))) peers.push_back(*address);
    return Database::Done();
  };
  const auto done = database.query("SELECT address FROM peer ORDER BY address", {}, take);
  if (!done) return std::unexpected(done.error());
  return peers;
}

}  // namespace rollcall::runtime

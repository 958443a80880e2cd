// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/http/server_list.hpp"

#include <algorithm>
#include <utility>

namespace rollcall::io {
namespace {

bool is_localhost_address(const std::string& address) {
  return address == "::1" || address == "127.0.0.1";
}

bool is_same_server(const std::string& a, const std::string& b) {
  return a == b || (is_localhost_address(a) && is_localhost_address(b));
}

}  // namespace

ServerList::ServerList(std::size_t entries) : listed_(entries) {
  for (std::size_t entry = 0; entry < entries; ++entry) servers_.push_back({.entry = entry});
}

std::size_t ServerList::size() const {
  const std::lock_guard lock(mutex_);
  return servers_.size();
}

std::size_t ServerList::distinct_count() const {
  const std::lock_guard lock(mutex_);
  std::size_t count = 0;
  for (std::size_t server = 0; server < servers_.size(); ++server) {
    if (is_distinct(server)) ++count;
  }
  return count;
}

std::size_t ServerList::next(std::size_t server) const {
  const std::lock_guard lock(mutex_);
  for (std::size_t later = server + 1; later < servers_.size(); ++later) {
    if (is_distinct(later)) return later;
  }
  return 0;
}

std::size_t ServerList::entry_of(std::size_t server) const {
  const std::lock_guard lock(mutex_);
  return servers_.at(server).entry;
}

std::string ServerList::distinguishing_address(std::size_t server) const {
  const std::lock_guard lock(mutex_);
  const Server& own = servers_.at(server);
  return std::ranges::count(servers_, own.entry, &Server::entry) > 1 ? own.address : "";
}

ServerList::Addresses ServerList::candidates(std::size_t server) const {
  const std::lock_guard lock(mutex_);
  const Server& own = servers_.at(server);
  if (own.address.empty()) return listed_[own.entry];
  Addresses addresses{own.address};
  for (const std::string& other : listed_[own.entry]) {
    const bool is_alternative = server == own.entry || is_same_server(other, own.address);
    if (is_alternative && other != own.address) addresses.push_back(other);
  }
  return addresses;
}

bool ServerList::may_reuse(std::size_t server, const std::string& address, Instant now) const {
  const std::lock_guard lock(mutex_);
  const Server& own = servers_.at(server);
  if (listed_[own.entry].empty()) return true;
  const bool needs_lookup =
      own.has_failed && now - own.listed_at >= lookup_interval && !is_localhost_address(address);
  return is_same_server(own.address, address) && !needs_lookup;
}

void ServerList::on_resolved(std::size_t server, const Addresses& found, Instant now) {
  const std::lock_guard lock(mutex_);
  const std::size_t entry = servers_.at(server).entry;
  listed_[entry] = found;
  for (std::size_t index = 0; index < servers_.size(); ++index) {
    Server& one = servers_[index];
    if (one.entry != entry) continue;
    if (is_distinct(index) && std::ranges::find(found, one.address) != found.end()) {
      one.listed_at = now;
    } else if (one.has_failed || now - one.listed_at > unlisted_max) {
      one = {.entry = entry};
    }
  }
  for (const std::string& address : found) add(entry, address, now);
}

void ServerList::on_connected(std::size_t server, const std::string& address) {
  const std::lock_guard lock(mutex_);
  Server& own = servers_.at(server);
  if (listed_[own.entry].empty()) return;
  const std::size_t holder = find(own.entry, address);
  // All later connections must reach the server that this one has reached.
  if (holder < servers_.size()) {
    if (server == own.entry) {
      std::swap(own, servers_[holder]);
    } else {
      own.listed_at = servers_[holder].listed_at;
    }
  }
  own.address = address;
  own.has_failed = false;
}

void ServerList::on_failure(std::size_t server) {
  const std::lock_guard lock(mutex_);
  servers_.at(server).has_failed = true;
}

std::size_t ServerList::find(std::size_t entry, const std::string& address) const {
  const auto found = std::ranges::find_if(servers_, [&](const Server& one) {
    return one.entry == entry && is_same_server(one.address, address);
  });
  return static_cast<std::size_t>(found - servers_.begin());
}

bool ServerList::is_distinct(std::size_t server) const {
  const Server& own = servers_[server];
  return server == own.entry || (!own.address.empty() && find(own.entry, own.address) == server);
}

void ServerList::add(std::size_t entry, const std::string& address, Instant now) {
  if (find(entry, address) < servers_.size()) return;
  Server added{.entry = entry, .address = address, .listed_at = now};
  if (const std::size_t vacant = find(entry, ""); vacant < servers_.size()) {
    servers_[vacant] = std::move(added);
  } else if (std::cmp_less(std::ranges::count(servers_, entry, &Server::entry), addresses_max)) {
    servers_.push_back(std::move(added));
  }
}

}  // namespace rollcall::io

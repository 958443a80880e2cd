// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/listeners.hpp"

#include <cstring>
#include <fstream>
#include <sstream>
#include <string>

#include "base/numbers.hpp"

namespace rollcall::client {
namespace {

std::uint32_t proc_number(std::string_view hex) {
  return leading_number<std::uint32_t>(hex, 16).value_or(0);
}

/// "0100007F:1D38": one or four words in host byte order, and the port.
Address proc_address(std::string_view text) {
  const std::size_t colon = text.find(':');
  Address address =
      Address::v4(0, 0, 0, 0, static_cast<std::uint16_t>(proc_number(text.substr(colon + 1))));
  const std::size_t words = colon == 32 ? 4 : 1;
  for (std::size_t i = 0; i < words; ++i) {
    const std::uint32_t word = proc_number(text.substr(8 * i, 8));
    std::memcpy(&address.ip.at(4 * (4 - words + i)), &word, sizeof word);
  }
  return address;
}

bool add_listeners(const char* table, const Address& wanted, std::vector<uid_t>& users) {
  std::ifstream lines(table);
  std::string line;
  if (!std::getline(lines, line)) return false;
  while (std::getline(lines, line)) {
    std::string skip;
    std::string local;
    std::string state;
    uid_t user = 0;
    std::istringstream fields(line);
    fields >> skip >> local >> skip >> state >> skip >> skip >> skip >> user;
    // Listeners come first; a busy host has many connections after them.
    if (!fields || state != "0A") break;
    const Address bound = proc_address(local);
    const bool covers = bound.is_unspecified() && wanted.is_loopback() && bound.port == wanted.port;
    if (covers || bound == wanted) users.push_back(user);
  }
  return true;
}

}  // namespace

std::optional<std::vector<uid_t>> users_listening_at(const Address& address) {
  std::vector<uid_t> users;
  if (!add_listeners("/proc/net/tcp", address, users)) return std::nullopt;
  add_listeners("/proc/net/tcp6", address, users);
  return users;
}

}  // namespace rollcall::client

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/config/foreign_names.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "base/address.hpp"
#include "base/phrases.hpp"
#include "base/schema/key.hpp"
#include "base/text.hpp"

namespace rollcall::agent {
namespace {

struct ForeignFlag {
  std::string_view name;
  /// What stands before and after its value.
  std::string_view before;
  std::string_view after = {};
};

constexpr auto foreign_flags = std::to_array<ForeignFlag>({
    {"h", "--hosts="},
    {"d", "--start-delay=", "s"},
    {"c", "--crash-after=", "s"},
    {"port", "--bind=:"},
    {"control-port", "--http=127.0.0.1:"},
});

bool fits_foreign(const ForeignFlag& flag, std::string_view value) {
  if (value.empty() || value.starts_with('-')) return false;
  return flag.name == "h" || value.find_first_not_of("0123456789") == std::string_view::npos;
}

std::string own_form(const ForeignFlag& flag, const std::string& value) {
  const bool is_never = flag.name == "c" && value == "0";
  return std::string(flag.before) + (is_never ? "never" : value + std::string(flag.after));
}

std::optional<KnownFlag> any_flag(const std::string& name) {
  return KnownFlag{.name = name};
}

bool names_http(const std::string& word) {
  const auto flag = flag_in(word, any_flag);
  return flag && schema::find_key(flag->name) == schema::find_key("http");
}

bool may_choose_port(const std::string& word) {
  const std::string name = flag_in(word, any_flag).value_or(KnownFlag()).name;
  return name == "port" || name == "h" || name == "config" ||
         schema::find_key(name) == schema::find_key("bind");
}

bool counts_on_dgm_ports(const std::vector<std::string>& words) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (word == "-is-introducer" || word == "-is-introducer=true") return true;
    if (flag_in(word, any_flag).value_or(KnownFlag()).name != "introducer") continue;
    const bool has_next = !word.contains('=') && i + 1 < words.size();
    if ((has_next ? words[i + 1] : word).ends_with(":6000")) return true;
  }
  return false;
}

void add_control_address(std::vector<std::string>& words, std::string_view port) {
  const std::string control = control_address_of(port);
  if (!control.empty() && std::ranges::none_of(words, names_http)) {
    words.insert(words.begin(), "--http=" + control);
  }
}

}  // namespace

std::string control_address_of(std::string_view port) {
  constexpr int offset = 10'000;
  const auto address = parse_address("127.0.0.1:" + std::string(port));
  if (!address || address->port == 0 || address->port + offset > UINT16_MAX) return {};
  return "127.0.0.1:" + std::to_string(address->port + offset);
}

std::vector<std::string> missing_dgm_flags(const std::vector<std::string>& words) {
  if (!counts_on_dgm_ports(words) || std::ranges::any_of(words, may_choose_port)) return {};
  if (std::ranges::any_of(words, names_http)) return {"-bind", ":6000"};
  return {"-bind", ":6000", "-admin", "0.0.0.0:8080"};
}

OwnFlags with_own_flags(const std::vector<std::string>& words, const FlagLookup& own) {
  std::vector<std::string> result;
  ForeignHints hints;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = result.emplace_back(words[i]);
    const std::size_t equals = word.find('=');
    const bool has_next = equals == std::string::npos && i + 1 < words.size();
    if (const auto known = flag_in(word, own); known && known->takes_value) {
      if (has_next) result.push_back(words[++i]);
      continue;
    }
    const std::string name = flag_in(word, any_flag).value_or(KnownFlag()).name;
    const std::string value = has_next ? words[i + 1] : word.substr(equals + 1);
    const auto* const flag = std::ranges::find(foreign_flags, name, &ForeignFlag::name);
    if (name == "foreground" && (equals == std::string::npos || value == "true")) {
      result.back() = "--daemon=false";
    } else if (flag != foreign_flags.end() && fits_foreign(*flag, value)) {
      result.back() = own_form(*flag, value);
      if (name == "port") hints.port = value;
      hints.has_ordered_hosts = hints.has_ordered_hosts || name == "h";
      if (has_next) ++i;
    }
  }
  if (counts_on_dgm_ports(words) && !hints.has_ordered_hosts) {
    hints.dgm_line = "rollcall agent " + joined(words, " ", shell_word);
  }
  add_control_address(result, hints.port);
  return {.words = std::move(result), .hints = std::move(hints)};
}

}  // namespace rollcall::agent

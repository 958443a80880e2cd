// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/schema/settings.hpp"
#include "rollcall/service.hpp"
#include "rollcall/settings.hpp"

/// The table of all settings: how each one is named, written and checked. Flags, environment,
/// files, HTTP, the stored settings, the messages between members, the simulator's scenarios and
/// the reference in docs/configuration.md all use it.
namespace rollcall::schema {

// --- Kinds of values ----------------------------------------------------------------------------

/// Where a value is among the settings.
template <class Value>
struct Place {
  Value (*get)(const Settings&) = nullptr;
  void (*set)(Settings&, Value) = nullptr;
  /// False if only the daemon has it.
  bool is_in_options = false;
};

struct TextField {
  using Value = std::string;
  Place<Value> at = {};
  /// Refuses what is no member name.
  enum class Rule : std::uint8_t { any, name } rule = Rule::any;
};
/// A file or directory; a daemon makes it absolute before it changes its directory.
struct PathField {
  using Value = std::string;
  Place<Value> at = {};
};
/// HOST:PORT. A bare host gets the default port; "off" is the empty text, where it is allowed.
struct AddressField {
  using Value = std::string;
  Place<Value> at = {};
  std::uint16_t default_port = 0;
  enum class Off : std::uint8_t { refused, allowed } off = Off::refused;
};
struct AddressListField {
  using Value = std::vector<std::string>;
  Place<Value> at = {};
};
/// Addresses and ranges of them (parse_range).
struct RangeListField {
  using Value = std::vector<std::string>;
  Place<Value> at = {};
};
/// Absolute paths, in which the last parts may be patterns.
struct PathListField {
  using Value = std::vector<std::string>;
  Place<Value> at = {};
  std::string_view example = {};
};
/// NAME or NAME:PORT.
struct ServiceListField {
  using Value = std::vector<Service>;
  Place<Value> at = {};
};
struct SwitchField {
  using Value = bool;
  Place<Value> at = {};
  std::string_view on = "true";
  std::string_view off = "false";
};
struct CountField {
  using Value = std::size_t;
  Place<Value> at = {};
  Value low = 0;
  Value high = std::numeric_limits<std::uint32_t>::max();
  /// The word for 0, which is then allowed beside what is in range; empty if there is none.
  std::string_view zero_word = {};
  /// Those between low and high that are allowed, where not all are.
  std::span<const Value> only = {};
};
inline constexpr Duration longest_duration = std::chrono::hours(10'000);
struct DurationField {
  using Value = Duration;
  Place<Value> at = {};
  Value low{0};
  Value high = longest_duration;
  std::string_view zero_word = {};
};
/// A number with a fraction; a share may also be written as "5%".
struct NumberField {
  using Value = double;
  Place<Value> at = {};
  Value low = 0;
  Value high = 1;
  std::string_view zero_word = {};
};
/// Another word for one of the choices.
struct Synonym {
  std::string_view word;
  std::string_view meant;
};
/// One of an enum's values: the place of its word is its number.
struct ChoiceField {
  using Value = std::size_t;
  Place<Value> at = {};
  std::span<const std::string_view> words;
  std::span<const Synonym> synonyms = {};
};
struct TagsField {
  using Value = Tags;
  Place<Value> at = {};
};
/// ON=COMMAND. Unlike the key of a tag, ON may repeat.
struct HandlerMapField {
  using Value = HandlerMap;
  Place<Value> at = {};
};
/// [FILTER=]COMMAND. Commas do not separate the items.
struct ScriptListField {
  using Value = std::vector<std::string>;
  Place<Value> at = {};
};
using Field = std::variant<TextField, PathField, AddressField, AddressListField, RangeListField,
                           PathListField, ServiceListField, SwitchField, CountField, DurationField,
                           NumberField, ChoiceField, TagsField, HandlerMapField, ScriptListField>;

// --- Keys ---------------------------------------------------------------------------------------

enum class Scope : std::uint8_t {
  local,   // may differ from member to member
  cluster  // should be the same on every member
};
/// When a change of a running agent's configuration is taken.
enum class Reload : std::uint8_t {
  at_start,
  on_sighup,
  live  // one of the cluster's settings: changed while it runs, for all members at once
};

/// How one of the cluster's settings gets from one form into another.
struct ClusterField {
  void (*read)(const Options& from, ClusterSettings& to);
  void (*write)(const ClusterSettings& from, Options& to);
  /// Names it in a change.
  void (*name)(const ClusterSettings& from, SettingsChange& to);
  void (*apply)(const SettingsChange& from, ClusterSettings& to);
  bool (*is_named)(const SettingsChange& in);
};

struct Key {
  /// As in a file and, after "--", as a flag: "probe-interval".
  std::string_view name;
  Field field;
  /// One sentence for --help and the reference.
  std::string_view help;
  Scope scope = Scope::local;
  Reload reload = Reload::at_start;
  /// Further names, in files and as flags.
  std::span<const std::string_view> aliases = {};
  /// Of the cluster's settings (Reload::live); null for all others.
  const ClusterField* cluster = nullptr;
};

std::span<const Key> all_keys();

/// The key of that name or alias; '-', '_' and '.' count as the same.
const Key* find_key(std::string_view name);

/// Whether its value consists of KEY=VALUE pairs, which a file may write as a map.
bool takes_pairs(const Key& key);

/// The known name nearest to what was typed; empty if none is near.
std::string_view nearest_key(std::string_view name);

/// "ROLLCALL_PROBE_INTERVAL" for "probe-interval".
std::string variable_name(const Key& key);
/// The same for its aliases, and it last: of several, the last one given counts.
std::vector<std::string> variable_names(const Key& key);

/// "DURATION", "enabled|disabled", …, for help and messages.
std::string value_name(const Key& key);

}  // namespace rollcall::schema

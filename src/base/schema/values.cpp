// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/schema/values.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <concepts>
#include <optional>
#include <span>
#include <utility>

#include "base/address.hpp"
#include "base/address_range.hpp"
#include "base/letters.hpp"
#include "base/numbers.hpp"
#include "base/peer_address.hpp"
#include "base/phrases.hpp"
#include "base/service_name.hpp"
#include "base/split.hpp"
#include "base/suggest.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "base/written_path.hpp"

namespace rollcall::schema {
namespace {

using Assigned = std::expected<void, std::string>;

template <class Field>
concept Ranged = std::same_as<Field, CountField> || std::same_as<Field, DurationField> ||
                 std::same_as<Field, NumberField>;

// --- What is allowed ----------------------------------------------------------------------------

std::string plain_text(std::size_t count) {
  return std::to_string(count);
}
std::string plain_text(Duration duration) {
  return duration_text(duration);
}
/// The shortest that reads back as the same number, without an exponent.
std::string plain_text(double number) {
  std::array<char, 400> text{};  // the longest double
  const auto written =
      std::to_chars(text.data(), text.data() + text.size(), number, std::chars_format::fixed);
  return {text.data(), written.ptr};
}

/// "1, 3 or 5".
std::string listed(std::span<const std::size_t> numbers) {
  std::string text;
  for (const std::size_t number : numbers) {
    if (!text.empty()) text += number == numbers.back() ? " or " : ", ";
    text += std::to_string(number);
  }
  return text;
}

template <Ranged Field>
std::string limits_text(const Field& field) {
  if constexpr (std::same_as<Field, CountField>) {
    if (!field.only.empty()) return listed(field.only);
  }
  return plain_text(field.low) + " to " + plain_text(field.high);
}

bool is_share(const NumberField& field) {
  return field.high <= 1;
}

template <Ranged Field>
std::string rule_text(const Field& field) {
  const std::string text = field.zero_word.empty() ? "" : std::string(field.zero_word) + ", or ";
  if constexpr (std::same_as<Field, CountField>) {
    return text + (field.only.empty() ? "a whole number from " : "") + limits_text(field);
  } else if constexpr (std::same_as<Field, DurationField>) {
    return text + "a duration from " + limits_text(field) + ", as in 250ms or 1.5s";
  } else {
    const bool is_plain = !is_share(field);
    return text + (is_plain ? "a number from " : "a share from ") + limits_text(field) +
           (is_plain ? "" : ", as in 0.05 or 5%");
  }
}

/// Asked so that what is not a number is outside.
template <Ranged Field>
bool is_within(const Field& field, typename Field::Value value) {
  if constexpr (std::same_as<Field, CountField>) {
    if (!field.only.empty()) return std::ranges::find(field.only, value) != field.only.end();
  }
  return value >= field.low && value <= field.high;
}

std::string word_list(std::span<const std::string_view> words) {
  std::string text;
  for (const std::string_view word : words) {
    if (!text.empty()) text += word == words.back() ? " or " : ", ";
    text += word;
  }
  return text;
}

std::unexpected<std::string> wrong_value(std::string_view found, std::string_view allowed) {
  return std::unexpected("found '" + shown(found) + "'; allowed: " + std::string(allowed));
}

/// Of an address, with the reason where it is one that people have.
std::unexpected<std::string> wrong_address(const std::string& found, const std::string& allowed) {
  if (found.contains('.') && found.find_first_not_of("0123456789.:") == std::string::npos &&
      !parse_host_port(found.substr(0, found.find(':')), default_member_port)) {
    return wrong_value(
        found, allowed + "; an IPv4 address has four numbers from 0 to 255, without leading zeros");
  }
  const bool has_zone = found.contains(':') && found.contains('%');
  return wrong_value(
      found,
      has_zone ? "an address without a zone such as %eth0, which differs between hosts: " + allowed
               : allowed);
}

// --- Reading ------------------------------------------------------------------------------------

/// Whether it stands for zero; "off" may have become another word for it.
bool is_zero_word(const std::string& text, std::string_view word) {
  if (word.empty()) return false;
  return equals_ignoring_case(text, word) ||
         (word == "off" && parse_switch(text, "on", "off") == false);
}

/// Nothing at all is a list of nothing; a blank beside others is a slip.
std::vector<std::string> items_of(const std::string& text) {
  return trim(text).empty() ? std::vector<std::string>() : split_list(text, ',');
}

/// Whether it has the form of a duration, whatever its sign and size.
bool has_unit(const std::string& text) {
  if (parse_duration(text) && text != "0") return true;
  const std::size_t unit = text.find_last_not_of("numshd") + 1;
  return parse_duration("1" + text.substr(unit)) &&
         parse_number<double>(std::string_view(text).substr(0, unit));
}

std::optional<std::size_t> parse(const CountField&, const std::string& text) {
  return parse_number<std::size_t>(text);
}
std::optional<Duration> parse(const DurationField&, const std::string& text) {
  return parse_duration(text);
}
std::optional<double> parse(const NumberField& field, const std::string& text) {
  if (!is_share(field) || !text.ends_with('%')) return parse_number<double>(text);
  const auto percent = parse_number<double>(std::string_view(text).substr(0, text.size() - 1));
  return percent ? std::optional(*percent / 100) : std::nullopt;
}

/// Gives one word to the field that takes one, or adds it to the value of a list.
class Reader {
 public:
  Reader(Settings& settings, const std::string& text) : settings_(settings), text_(text) {}

  Assigned operator()(const TextField& field) const {
    if (field.rule == TextField::Rule::name && !is_valid_name(text_)) {
      return wrong_value(text_, name_rule);
    }
    return set(field, text_);
  }
  Assigned operator()(const PathField& field) const {
    if (const auto rule = broken_path_rule(text_); !rule.empty()) return wrong_value(text_, rule);
    return set(field, text_);
  }
  Assigned operator()(const AddressField& field) const {
    const bool may_be_off = field.off == AddressField::Off::allowed;
    const auto word = may_be_off ? parse_switch(text_, "on", "off") : std::nullopt;
    if (word == false) return set(field, std::string());
    // ":7420" leaves the host to the member, which knows whether it has a key.
    const bool is_port = field.default_port == default_member_port && text_.rfind(':') == 0;
    const auto address = parse_host_port(is_port ? "0.0.0.0" + text_ : text_, field.default_port);
    if (!address || word) {
      // Not taken as Go takes it: an empty variable in "$HOST:7480" would open the API to all.
      if (parse_address("0.0.0.0" + text_) && text_.starts_with(':') && field.default_port != 0) {
        return wrong_address(text_, "HOST:PORT, such as 0.0.0.0" + text_ + " for all interfaces");
      }
      return wrong_address(
          text_, std::string("HOST:PORT with a port from 0 to 65535, IPv6 as [::1]:PORT") +
                     (may_be_off ? ", or off" : ""));
    }
    if (is_port) return set(field, ":" + std::to_string(address->port));
    return set(field, address->port == 0 && field.default_port == 0 ? text_ : to_text(*address));
  }
  Assigned add(const AddressListField&, std::vector<std::string>& addresses) const {
    for (const std::string& part : items_of(text_)) {
      const auto address = parse_peer_address(part, default_member_port);
      if (!address) {
        return wrong_address(
            part.empty() ? text_ : part,
            "HOST:PORT of a member, with a port from 1 to 65535, or _service._proto.NAME or "
            "srv:NAME for SRV records; separate several with commas");
      }
      addresses.push_back(peer_text(*address));
    }
    return {};
  }
  Assigned add(const RangeListField&, std::vector<std::string>& ranges) const {
    for (const std::string& part : items_of(text_)) {
      const auto range = parse_range(part);
      if (!range) return wrong_address(part.empty() ? text_ : part, std::string(range_rule));
      ranges.push_back(to_text(*range));
    }
    return {};
  }
  Assigned add(const PathListField& field, std::vector<std::string>& paths) const {
    for (const std::string& part : items_of(text_)) {
      const bool leads_up = part.ends_with("/..") || part.contains("/../");
      const bool is_all = part.find_first_not_of("/*") == std::string::npos;
      if (!part.starts_with('/') || leads_up || is_all) {
        return wrong_value(part.empty() ? text_ : part, "absolute paths without '..', such as " +
                                                            std::string(field.example) +
                                                            ", but not all of /");
      }
      if (const auto rule = broken_path_rule(part); !rule.empty()) return wrong_value(part, rule);
      paths.push_back(part);
    }
    return {};
  }
  Assigned add(const ServiceListField&, std::vector<Service>& services) const {
    for (const std::string& part : items_of(text_)) {
      const std::size_t colon = part.find(':');
      const bool has_port = colon != std::string::npos;
      const auto port = has_port
                            ? parse_number<std::uint16_t>(std::string_view(part).substr(colon + 1))
                            : std::optional<std::uint16_t>(0);
      Service service{.name = part.substr(0, colon), .port = port.value_or(0)};
      if (!port || (has_port && *port == 0) || !is_valid_service_name(service.name)) {
        return wrong_value(part.empty() ? text_ : part, "NAME:PORT, or NAME alone; a name has " +
                                                            std::string(service_name_rule));
      }
      services.push_back(std::move(service));
    }
    return {};
  }
  Assigned operator()(const SwitchField& field) const {
    if (text_ == "1" || text_ == "0") return set(field, text_ == "1");
    if (const auto value = parse_switch(text_, field.on, field.off)) return set(field, *value);
    return wrong_value(text_, std::string(field.on) + " or " + std::string(field.off));
  }
  template <Ranged Field>
  Assigned operator()(const Field& field) const {
    if (is_zero_word(text_, field.zero_word)) return set(field, typename Field::Value{});
    const auto value = parse(field, text_);
    // What 0 stands for has a word, so that nobody asks for it by mistake.
    if (value && is_within(field, *value)) return set(field, *value);
    const bool is_clear = !std::same_as<Field, DurationField> || has_unit(text_);
    if (is_clear) return wrong_value(text_, rule_text(field));
    const bool lacks_unit = parse_number<double>(text_).has_value();
    return std::unexpected(
        "found '" + shown(text_) + "'" + (lacks_unit ? ", which has no unit" : "") +
        "; allowed: " + rule_text(field) + ", with a unit of ns, us, ms, s, m or h");
  }
  Assigned operator()(const ChoiceField& field) const {
    const std::string lower = lower_case(text_);
    std::string_view meant = lower;
    for (const Synonym& synonym : field.synonyms) {
      if (synonym.word == lower) meant = synonym.meant;
    }
    const auto found = std::ranges::find(field.words, meant);
    if (found != field.words.end()) {
      return set(field, static_cast<std::size_t>(found - field.words.begin()));
    }
    const std::string_view near = nearest(text_, field.words);
    const std::string question = near.empty() ? "" : "did you mean " + std::string(near) + "? ";
    return std::unexpected("found '" + shown(text_) + "'; " + question +
                           "allowed: " + word_list(field.words));
  }
  Assigned add(const HandlerMapField&, HandlerMap& handlers) const {
    const std::size_t equals = text_.find('=');
    if (equals == std::string::npos || equals == 0) return wrong_value(text_, "ON=COMMAND");
    handlers.emplace(text_.substr(0, equals), text_.substr(equals + 1));
    return {};
  }
  Assigned add(const ScriptListField&, std::vector<std::string>& scripts) const {
    if (!text_.empty()) scripts.push_back(text_);
    return {};
  }
  Assigned add(const TagsField&, Tags& tags) const {
    const std::size_t equals = text_.find('=');
    if (equals == std::string::npos || equals == 0) return wrong_value(text_, "KEY=VALUE");
    const std::string key = text_.substr(0, equals);
    if (!tags.emplace(key, text_.substr(equals + 1)).second) {
      return std::unexpected("found '" + shown(text_) + "', but '" + shown(key) +
                             "' is already given; allowed: each key once");
    }
    return {};
  }

 private:
  template <class Field>
  [[nodiscard]] Assigned set(const Field& field, Field::Value value) const {
    field.at.set(settings_, std::move(value));
    return {};
  }

  Settings& settings_;
  const std::string& text_;
};

template <class Field>
concept Listed =
    requires(Reader reader, Field field, Field::Value list) { reader.add(field, list); };

bool takes_lists(const Key& key) {
  return std::visit([]<class Field>(const Field&) { return Listed<Field>; }, key.field);
}

/// What is wrong with the shape of a value, before anybody looks into it.
Assigned check_shape(const Key& key, const RawValue& value) {
  using Shape = RawValue::Shape;
  if (value.shape == Shape::map && !takes_pairs(key)) {
    return std::unexpected("found a map; allowed: " + value_name(key));
  }
  if (value.shape == Shape::list && !takes_lists(key)) {
    return std::unexpected("found a list; allowed: " + value_name(key));
  }
  if (value.shape == Shape::scalar && value.items.size() != 1 && !takes_lists(key)) {
    return std::unexpected("given " + std::to_string(value.items.size()) + " times; allowed: once");
  }
  // What is in a configuration is shown as JSON, which has no other bytes.
  if (!std::ranges::all_of(value.items, is_utf8)) {
    return std::unexpected("found bytes that are not UTF-8; allowed: text in UTF-8");
  }
  for (const std::string& item : value.items) {
    if (value.shape != Shape::map && item.ends_with('\r')) {
      return wrong_value(item, "no carriage return at the end; save the file with Unix line ends");
    }
  }
  return {};
}

template <class Field>
Assigned read_into(Settings& settings, const Field& field, const RawValue& value) {
  return Reader(settings, value.items.front())(field);
}

template <Listed Field>
Assigned read_into(Settings& settings, const Field& field, const RawValue& value) {
  typename Field::Value list;
  for (const std::string& item : value.items) {
    if (auto added = Reader(settings, item).add(field, list); !added) return added;
  }
  if constexpr (std::same_as<Field, ServiceListField>) {
    list.insert(list.end(), value.services.begin(), value.services.end());
  }
  field.at.set(settings, std::move(list));
  return {};
}

// --- Writing ------------------------------------------------------------------------------------

std::vector<std::string> service_words(const std::vector<Service>& services) {
  std::vector<std::string> words;
  words.reserve(services.size());
  for (const Service& service : services) {
    words.push_back(service.name + (service.port == 0 ? "" : ":" + std::to_string(service.port)));
  }
  return words;
}

/// The value of a field as one word.
class Writer {
 public:
  explicit Writer(const Settings& settings) : settings_(settings) {}

  std::string operator()(const TextField& field) const { return field.at.get(settings_); }
  std::string operator()(const PathField& field) const { return field.at.get(settings_); }
  std::string operator()(const AddressField& field) const {
    const std::string address = field.at.get(settings_);
    const bool is_off = address.empty() && field.off == AddressField::Off::allowed;
    return is_off ? "off" : address;
  }
  std::string operator()(const AddressListField& field) const {
    return joined(field.at.get(settings_), ",");
  }
  std::string operator()(const RangeListField& field) const {
    return joined(field.at.get(settings_), ",");
  }
  std::string operator()(const PathListField& field) const {
    return joined(field.at.get(settings_), ",");
  }
  std::string operator()(const ServiceListField& field) const {
    return joined(service_words(field.at.get(settings_)), ",");
  }
  std::string operator()(const SwitchField& field) const {
    return std::string(field.at.get(settings_) ? field.on : field.off);
  }
  template <Ranged Field>
  std::string operator()(const Field& field) const {
    const auto value = field.at.get(settings_);
    const bool is_word = value == typename Field::Value{} && !field.zero_word.empty();
    return is_word ? std::string(field.zero_word) : plain_text(value);
  }
  std::string operator()(const ChoiceField& field) const {
    const std::size_t value = field.at.get(settings_);
    return value < field.words.size() ? std::string(field.words[value]) : std::to_string(value);
  }
  std::string operator()(const TagsField& field) const { return pairs_text(field); }
  std::string operator()(const HandlerMapField& field) const { return pairs_text(field); }
  std::string operator()(const ScriptListField& field) const {
    return joined(field.at.get(settings_), ",");
  }

 private:
  [[nodiscard]] std::string pairs_text(const auto& field) const {
    return joined(field.at.get(settings_), ",",
                  [](const auto& pair) { return pair.first + "=" + pair.second; });
  }

  const Settings& settings_;
};

/// What is wrong with a value that a program gave; nothing where there is no range.
std::optional<std::string> range_problem(const Settings& settings, const Key& key) {
  return std::visit(
      [&settings](const auto& field) -> std::optional<std::string> {
        if constexpr (Ranged<std::remove_cvref_t<decltype(field)>>) {
          const auto value = field.at.get(settings);
          const bool is_zero = value == decltype(value){} && !field.zero_word.empty();
          if (is_zero || is_within(field, value)) return std::nullopt;
          return wrong_value(plain_text(value), rule_text(field)).error();
        } else {
          return std::nullopt;
        }
      },
      key.field);
}

}  // namespace

Assigned assign(Settings& settings, const Key& key, const RawValue& value) {
  if (auto checked = check_shape(key, value); !checked) return checked;
  return std::visit([&](const auto& field) { return read_into(settings, field, value); },
                    key.field);
}

Assigned assign(Settings& settings, const Key& key, std::string_view text) {
  return assign(settings, key, {RawValue::Shape::scalar, {std::string(text)}});
}

std::string value_text(const Settings& settings, const Key& key) {
  return std::visit(Writer(settings), key.field);
}

std::string range_text(const Key& key) {
  return std::visit(
      [](const auto& field) {
        if constexpr (Ranged<std::remove_cvref_t<decltype(field)>>) {
          return limits_text(field);
        } else {
          return std::string();
        }
      },
      key.field);
}

std::string_view zero_word(const Key& key) {
  return std::visit(
      [](const auto& field) {
        if constexpr (Ranged<std::remove_cvref_t<decltype(field)>>) {
          return field.zero_word;
        } else {
          return std::string_view();
        }
      },
      key.field);
}

std::vector<FieldProblem> problems_of(const Settings& settings) {
  std::vector<FieldProblem> problems;
  for (const Key& key : all_keys()) {
    if (auto problem = range_problem(settings, key)) {
      problems.push_back({std::string(key.name), std::move(*problem)});
    }
  }
  return problems;
}

}  // namespace rollcall::schema

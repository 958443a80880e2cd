// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cmath>
#include <concepts>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <boost/describe/enum_to_string.hpp>
#include <boost/describe/enumerators.hpp>

#include "base/text.hpp"
#include "base/wall_time.hpp"
#include "client/api/describe.hpp"
#include "client/api/reader.hpp"
#include "client/api/schema.hpp"
#include "client/api/writer.hpp"

/// For each kind of value: how it is written as JSON, how it is read, and its schema. json.hpp has
/// the codec of described types, and the functions to call.
namespace rollcall::api {

template <class T>
struct Codec;

template <>
struct Codec<bool> {
  static void write(std::string& out, bool value, const Field&) { out += value ? "true" : "false"; }
  static void read(const Reader& in, bool& value, const Field& field) {
    if (!in.boolean()) return in.refuse(field, "true or false");
    value = *in.boolean();
  }
  static Schema schema(const Field&) { return {.type = "boolean"}; }
};

template <std::unsigned_integral T>
struct Codec<T> {
  static std::uint64_t max_of(const Field& field) {
    return field.max == 0 ? std::numeric_limits<T>::max() : field.max;
  }
  static void write(std::string& out, T value, const Field&) {
    append_number(out, std::uint64_t{value});
  }
  static void read(const Reader& in, T& value, const Field& field) {
    const std::uint64_t max = max_of(field);
    const auto number = in.whole_number();
    if (!number || *number < field.min || *number > max) return in.refuse_range(field, max);
    value = static_cast<T>(*number);
  }
  /// Generators for Go and Java assume 32 bits unless they are told otherwise.
  static Schema schema(const Field& field) {
    const bool is_small =
        std::cmp_less_equal(max_of(field), std::numeric_limits<std::int32_t>::max());
    return {.type = "integer", .format = is_small ? "int32" : "int64"};
  }
};

template <>
struct Codec<std::int64_t> {
  static void write(std::string& out, std::int64_t value, const Field&) {
    append_number(out, value);
  }
  static void read(const Reader& in, std::int64_t& value, const Field& field) {
    if (!in.integer()) return in.refuse(field, "a whole number");
    value = *in.integer();
  }
  static Schema schema(const Field&) { return {.type = "integer", .format = "int64"}; }
};

template <>
struct Codec<double> {
  static void write(std::string& out, double value, const Field&) { append_number(out, value); }
  static void read(const Reader& in, double& value, const Field& field) {
    if (!in.number()) return in.refuse(field, "a number");
    value = *in.number();
  }
  static Schema schema(const Field&) { return {.type = "number"}; }
};

template <>
struct Codec<std::string> {
  static void write(std::string& out, const std::string& value, const Field&) {
    append_string(out, value);
  }
  static void read(const Reader& in, std::string& value, const Field& field) {
    if (!in.text()) return in.refuse(field, "text");
    value = *in.text();
  }
  static Schema schema(const Field&) { return {.type = "string"}; }
};

template <>
struct Codec<RawJson> {
  static void write(std::string& out, const RawJson& value, const Field&) { out += value.text; }
  static void read(const Reader& in, RawJson& value, const Field&) { value.text = in.dump(); }
  static Schema schema(const Field&) { return {}; }
};

template <>
struct Codec<Duration> {
  /// More would overflow a Duration.
  static constexpr double milliseconds_max = 9e12;

  static bool is_number(const Field& field) { return field.name.ends_with("_ms"); }
  static void write(std::string& out, Duration value, const Field& field) {
    if (is_number(field)) return append_milliseconds(out, value);
    append_string(out, duration_text(value));
  }
  static void read(const Reader& in, Duration& value, const Field& field) {
    if (is_number(field)) {
      const auto number = in.number();
      if (!number || std::abs(*number) > milliseconds_max) return in.refuse(field, "a number");
      value = std::chrono::round<Duration>(std::chrono::duration<double, std::milli>(*number));
    } else if (const auto duration = parse_duration(in.text().value_or(""))) {
      value = *duration;
    } else {
      in.refuse(
          field,
          "a duration as text, a number and one of the units ns, us, ms, s, m, h, as in \"10s\"");
    }
  }
  static Schema schema(const Field& field) {
    return {.type = is_number(field) ? "number" : "string"};
  }
};

template <>
struct Codec<WallTime> {
  static void write(std::string& out, WallTime value, const Field& field) {
    append_string(out, field.is_exact ? exact_time_text(value) : time_text(value));
  }
  static void read(const Reader& in, WallTime& value, const Field& field) {
    const auto time = parse_time(in.text().value_or(""));
    if (!time) return in.refuse(field, "a time, as in \"2026-01-31T12:00:00Z\"");
    value = *time;
  }
  static Schema schema(const Field&) { return {.type = "string", .format = "date-time"}; }
};

/// The words are those of to_text(), if the enum has one. A word of a later version is read as a
/// value that equals no enumerator, so that an unknown state is never taken for "alive".
template <class T>
  requires std::is_enum_v<T>
struct Codec<T> {
  using Enumerators = boost::describe::describe_enumerators<T>;
  static constexpr auto unknown =
      static_cast<T>(std::numeric_limits<std::underlying_type_t<T>>::max());

  static std::string_view word(T value) {
    if constexpr (requires { to_text(value); }) {
      return to_text(value);
    } else {
      return boost::describe::enum_to_string(value, "unknown");
    }
  }
  static void write(std::string& out, T value, const Field&) { append_string(out, word(value)); }
  static T parse(std::string_view text) {
    T value = unknown;
    boost::mp11::mp_for_each<Enumerators>([&](auto one) {
      if (text == word(one.value)) value = one.value;
    });
    return value;
  }
  static void read(const Reader& in, T& value, const Field& field) {
    value = parse(in.text().value_or(""));
    if (value == unknown) in.refuse_word(field, schema(field).words);
  }
  static Schema schema(const Field&) {
    Schema all{.type = "string"};
    boost::mp11::mp_for_each<Enumerators>([&](auto one) { all.words.push_back(word(one.value)); });
    return all;
  }
};

template <class T>
struct Codec<std::optional<T>> {
  static void write(std::string& out, const std::optional<T>& value, const Field& field) {
    if (value) return Codec<T>::write(out, *value, field);
    out += "null";
  }
  static void read(const Reader& in, std::optional<T>& value, const Field& field) {
    if (!in.is_null()) Codec<T>::read(in, value.emplace(), field);
  }
  static Schema schema(const Field& field) {
    Schema inner = Codec<T>::schema(field);
    inner.is_nullable = field.if_default != Default::omitted;
    return inner;
  }
};

template <class T>
struct Codec<Ref<T>> {
  static void write(std::string& out, const Ref<T>& value, const Field& field) {
    Codec<T>::write(out, *value, field);
  }
  static void read(const Reader& in, Ref<T>& value, const Field& field) {
    auto owned = std::make_shared<T>();
    Codec<T>::read(in, *owned, field);
    value = Ref<T>(std::move(owned));
  }
  static Schema schema(const Field& field) { return Codec<T>::schema(field); }
};

/// The Field of an element of a list or a map.
inline constexpr Field element_field{};

/// Every item since `begin` was written behind a comma; the first comma becomes the bracket.
inline void enclose(std::string& out, std::size_t begin, char open, char close) {
  if (out.size() == begin) out += ',';
  out[begin] = open;
  out += close;
}

template <class T>
struct Codec<std::vector<T>> {
  static void write(std::string& out, const std::vector<T>& values, const Field&) {
    const std::size_t begin = out.size();
    for (const T& value : values) {
      out += ',';
      Codec<T>::write(out, value, element_field);
    }
    enclose(out, begin, '[', ']');
  }
  static void read(const Reader& in, std::vector<T>& values, const Field& field) {
    if (!in.is_list()) return in.refuse(field, "a list");
    values.clear();
    values.reserve(in.count());
    in.for_each([&](const Reader& one) {
      Codec<T>::read(Described<T> ? one : one.named_as(in), values.emplace_back(), element_field);
    });
  }
  static Schema schema(const Field&) {
    return {.type = "array", .element = {Codec<T>::schema(element_field)}};
  }
};

template <class T>
struct Codec<LazyList<T>> : Codec<std::vector<T>> {
  static void write(std::string& out, const LazyList<T>& list, const Field& field) {
    if (list.count == 0) return Codec<std::vector<T>>::write(out, list, field);
    const std::size_t begin = out.size();
    T item{};
    for (std::size_t index = 0; index < list.count; ++index) {
      list.make(index, item);
      out += ',';
      Codec<T>::write(out, item, element_field);
    }
    enclose(out, begin, '[', ']');
  }
};

template <class Map, class T>
struct MapCodec {
  static void write(std::string& out, const Map& values, const Field&) {
    const std::size_t begin = out.size();
    for (const auto& [name, value] : values) {
      out += ',';
      append_string(out, name);
      out += ':';
      Codec<T>::write(out, value, element_field);
    }
    enclose(out, begin, '{', '}');
  }
  static void read(const Reader& in, Map& values, const Field& field) {
    if (!in.is_object()) return in.refuse(field, "an object");
    in.for_each([&values](const Reader& one) {
      T value{};
      Codec<T>::read(one, value, element_field);
      values.insert(values.end(), {std::string(one.name()), std::move(value)});
    });
  }
  static Schema schema(const Field&) {
    return {.type = "object", .element = {Codec<T>::schema(element_field)}};
  }
};

template <class T, class Less>
struct Codec<std::map<std::string, T, Less>> : MapCodec<std::map<std::string, T, Less>, T> {};

template <class T>
struct Codec<Entries<T>> : MapCodec<Entries<T>, T> {};

}  // namespace rollcall::api

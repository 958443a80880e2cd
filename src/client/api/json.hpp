// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <array>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <boost/core/type_name.hpp>

#include "client/api/codec.hpp"

/// Described types as JSON: to_json() writes them, from_answer() and from_json() read them.
namespace rollcall::api {

template <class T>
inline constexpr bool is_optional = false;
template <class T>
inline constexpr bool is_optional<std::optional<T>> = true;

/// Writes and reads the fields of a described type without the braces, so that a flat field can
/// stand among those of its object.
template <class T>
struct Fields {
  template <class Descriptor>
  using Value = std::remove_cvref_t<decltype(std::declval<T>().*Descriptor::pointer)>;

  static void write(std::string& out, const T& object) {
    for_each_field<T>([&]<class Descriptor>(Descriptor) { write_one<Descriptor>(out, object); });
  }

  /// Whether any of them was there.
  static bool read(const Reader& in, T& object) {
    bool has_any = false;
    for_each_field<T>([&]<class Descriptor>(Descriptor) {
      if (read_one<Descriptor>(in, object.*Descriptor::pointer)) has_any = true;
    });
    return has_any;
  }

  static void list(std::vector<Field>& fields) {
    for_each_field<T>([&]<class Descriptor>(Descriptor) {
      if constexpr (field_of<T, Descriptor>().is_flat) {
        Fields<Value<Descriptor>>::list(fields);
      } else {
        fields.push_back(field_of<T, Descriptor>());
      }
    });
  }

  static void describe(std::vector<Schema>& properties) {
    for_each_field<T>([&]<class Descriptor>(Descriptor) { describe_one<Descriptor>(properties); });
  }

 private:
  /// ,"name":
  template <class Descriptor>
  static constexpr auto key = [] {
    constexpr std::string_view name = field_of<T, Descriptor>().name;
    std::array<char, name.size() + 4> text{',', '"'};
    std::ranges::copy(name, text.begin() + 2);
    text[name.size() + 2] = '"';
    text[name.size() + 3] = ':';
    return text;
  }();

  template <class Descriptor>
  static constexpr bool has_condition =
      !std::is_null_pointer_v<decltype(omit_if<Descriptor::pointer>)>;

  template <class Descriptor>
  static bool has_default(const T& object) {
    if constexpr (has_condition<Descriptor>) {
      return omit_if<Descriptor::pointer>(object);
    } else if constexpr (field_of<T, Descriptor>().if_default == Default::written) {
      return false;
    } else if constexpr (is_optional<Value<Descriptor>>) {
      return !(object.*Descriptor::pointer).has_value();
    } else if constexpr (requires { (object.*Descriptor::pointer).empty(); }) {
      return (object.*Descriptor::pointer).empty();
    } else {
      static const T defaults{};
      return object.*Descriptor::pointer == defaults.*Descriptor::pointer;
    }
  }

  template <class Descriptor>
  static void write_one(std::string& out, const T& object) {
    constexpr Field field = field_of<T, Descriptor>();
    if constexpr (field.is_flat) {
      Fields<Value<Descriptor>>::write(out, object.*Descriptor::pointer);
    } else if (!has_default<Descriptor>(object)) {
      out.append(key<Descriptor>.data(), key<Descriptor>.size());
      Codec<Value<Descriptor>>::write(out, object.*Descriptor::pointer, field);
    } else if (field.if_default == Default::null) {
      out.append(key<Descriptor>.data(), key<Descriptor>.size()).append("null");
    }
  }

  template <class Descriptor>
  static bool read_one(const Reader& in, Value<Descriptor>& value) {
    constexpr Field field = field_of<T, Descriptor>();
    if constexpr (field.is_flat) {
      return Fields<Value<Descriptor>>::read(in, value);
    } else {
      const std::optional<Reader> found = in.find(field);
      constexpr bool null_is_default =
          !field.is_required && (is_sparse<T> || field.if_default == Default::null);
      if (found && !(null_is_default && found->is_null())) {
        Codec<Value<Descriptor>>::read(*found, value, field);
      }
      return found.has_value();
    }
  }

  template <class Descriptor>
  static void describe_one(std::vector<Schema>& properties) {
    constexpr Field field = field_of<T, Descriptor>();
    if constexpr (field.is_flat) {
      Fields<Value<Descriptor>>::describe(properties);
    } else {
      Schema& property = properties.emplace_back(Codec<Value<Descriptor>>::schema(field));
      property.field = field;
      property.is_nullable = property.is_nullable || field.if_default == Default::null;
      property.is_always_written =
          field.if_default != Default::omitted && !has_condition<Descriptor>;
    }
  }
};

/// A flat optional: all of its fields, or none.
template <class T>
struct Fields<std::optional<T>> {
  static void write(std::string& out, const std::optional<T>& object) {
    if (object) Fields<T>::write(out, *object);
  }
  static bool read(const Reader& in, std::optional<T>& object) {
    if (!Fields<T>::read(in, object.emplace())) object.reset();
    return object.has_value();
  }
  static void list(std::vector<Field>& fields) { Fields<T>::list(fields); }
  static void describe(std::vector<Schema>& properties) {
    const std::size_t first = properties.size();
    Fields<T>::describe(properties);
    for (std::size_t i = first; i < properties.size(); ++i) properties[i].is_always_written = false;
  }
};

template <class T>
struct Fields<Ref<T>> {
  static void write(std::string& out, const Ref<T>& object) { Fields<T>::write(out, *object); }
  static bool read(const Reader& in, Ref<T>& object) {
    auto owned = std::make_shared<T>();
    object = Ref<T>(owned);
    return Fields<T>::read(in, *owned);
  }
  static void list(std::vector<Field>& fields) { Fields<T>::list(fields); }
  static void describe(std::vector<Schema>& properties) { Fields<T>::describe(properties); }
};

template <Described T>
struct ObjectCodec {
  static const std::vector<Field>& fields() {
    static const std::vector<Field> all = [] {
      std::vector<Field> list;
      Fields<T>::list(list);
      return list;
    }();
    return all;
  }
  static void write(std::string& out, const T& object, const Field&) {
    const std::size_t begin = out.size();
    Fields<T>::write(out, object);
    enclose(out, begin, '{', '}');
  }
  static void read(const Reader& in, T& object, const Field&) {
    in.check_object(fields());
    Fields<T>::read(in, object);
  }
  static Schema schema(const Field&) {
    const std::string name = boost::core::type_name<T>();
    Schema object{.type = "object", .name = name.substr(name.rfind(':') + 1)};
    Fields<T>::describe(object.properties);
    return object;
  }
};

template <Described T>
struct Codec<T> : ObjectCodec<T> {};

/// In one line.
template <class T>
std::string to_json(const T& value) {
  std::string out;
  Codec<T>::write(out, value, element_field);
  return out;
}

/// Reads what an agent of any version has sent: unknown fields are ignored, and missing or
/// malformed ones have their defaults. Empty if the text is not JSON.
template <class T>
std::optional<T> from_answer(std::string_view text) {
  T value{};
  const auto read = [&value](const Reader& in) { Codec<T>::read(in, value, element_field); };
  if (!Reader::parse(text, read)) return std::nullopt;
  return value;
}

/// Likewise, with all defaults if the text is not JSON.
template <class T>
T answer_or_default(std::string_view text) {
  return from_answer<T>(text).value_or(T{});
}

/// Reads a parsed document; `value` provides the defaults. Errors: the first thing that is wrong.
template <class T>
std::expected<T, FieldProblem> from_json(JsonView json, Source source, T value = {}) {
  std::optional<FieldProblem> problem;
  Codec<T>::read(Reader(json, source, problem), value, element_field);
  if (problem) return std::unexpected(*std::move(problem));
  return value;
}

template <class T>
std::expected<T, FieldProblem> from_json(const Reader::Json& tree, Source source, T value = {}) {
  const std::vector<JsonNode> nodes = flatten(tree);
  return from_json(JsonView(nodes.data()), source, std::move(value));
}

}  // namespace rollcall::api

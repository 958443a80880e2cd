// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>
#include <boost/describe/members.hpp>
#include <boost/mp11/algorithm.hpp>

/// How a type of the HTTP API is described; codec.hpp derives the rest from that.
///
/// BOOST_DESCRIBE_STRUCT lists a type's fields in the order of its JSON, and ROLLCALL_API_FIELD
/// says what is special about one. An empty optional is null. A duration is text ("5s"), or a
/// number if its name ends in "_ms".
namespace rollcall::api {

/// What is written for a field that has its default value.
enum class Default : std::uint8_t { written, omitted, null };

struct Field {
  /// The name in JSON, where it differs from the member's.
  std::string_view name = {};
  /// Another name that requests may use.
  std::string_view alias = {};
  /// For the schema, and for flags that are derived from the field.
  std::string_view help = {};
  /// Replaces the type's own words in the message about a wrong value.
  std::string_view allowed = {};
  Default if_default = Default::written;
  /// A request must have it.
  bool is_required = false;
  /// Its own fields stand in its place.
  bool is_flat = false;
  /// A time has microseconds instead of milliseconds.
  bool is_exact = false;
  /// The range of a whole number; a max of 0 means that of its type.
  std::uint64_t min = 0;
  std::uint64_t max = 0;
};

template <auto member>
inline constexpr Field annotation = Field();  // braces crash g++ 16.2

/// ROLLCALL_API_FIELD(Member::rtt, .name = "rtt_ms"); must precede the first use of the type.
// NOLINTBEGIN(bugprone-macro-parentheses): &(T::field) is no pointer to a member
#define ROLLCALL_API_FIELD(member, ...)        \
  template <>                                  \
  inline constexpr Field annotation<&member> { \
    __VA_ARGS__                                \
  }
// NOLINTEND(bugprone-macro-parentheses)

/// Specialized with a predicate on the object, for a field whose presence depends on other fields.
template <auto member>
inline constexpr auto omit_if = nullptr;

/// In a sparse type, all fields that have their defaults are omitted, and null stands for a
/// default.
template <class T>
inline constexpr bool is_sparse = false;

template <class T>
concept Described = boost::describe::has_describe_members<T>::value;

/// The Field of a descriptor, with its name and the rule of a sparse type filled in. Not a
/// variable: hundreds of constants with pointers would be relocated, and so take memory in every
/// agent.
template <class T, class Descriptor>
consteval Field field_of() {
  Field field = annotation<Descriptor::pointer>;
  if (field.name.empty()) field.name = Descriptor::name;
  if (is_sparse<T> && !field.is_required) field.if_default = Default::omitted;
  return field;
}

/// Calls `visit` with the Boost.Describe descriptor of each field.
template <Described T, class Visit>
constexpr void for_each_field(Visit visit) {
  using Fields = boost::describe::describe_members<T, boost::describe::mod_public>;
  boost::mp11::mp_for_each<Fields>(visit);
}

/// A JSON object that keeps the order of its names.
template <class T>
using Entries = std::vector<std::pair<std::string, T>>;

/// A list that is read as a vector, but need not be built to be written: `make` then fills in each
/// of `count` items. It is always given the same object, whose strings keep their memory.
template <class T>
struct LazyList : std::vector<T> {
  std::size_t count = 0;
  std::function<void(std::size_t index, T& item)> make = {};
};

/// Any JSON value, as text.
struct RawJson {
  std::string text = "{}";
};

/// A value that is too large to copy for each answer. It is never null. One that was read owns its
/// value; a borrowed one must not outlive it.
template <class T>
class Ref {
 public:
  Ref() = default;
  explicit Ref(std::shared_ptr<const T> value) : value_(std::move(value)) {}

  const T& operator*() const {
    static const T empty{};
    return value_ ? *value_ : empty;
  }
  const T* operator->() const { return &**this; }

 private:
  std::shared_ptr<const T> value_;
};

template <class T>
Ref<T> borrow(const T& value) {
  return Ref<T>(std::shared_ptr<const T>(std::shared_ptr<void>(), &value));
}
template <class T>
Ref<T> borrow(const T&& value) = delete;

}  // namespace rollcall::api

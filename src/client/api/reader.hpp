// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

#include "client/api/describe.hpp"
#include "client/api/json_view.hpp"
#include "rollcall/error.hpp"

namespace rollcall::api {

/// Where a document comes from, which decides what is wrong in it.
enum class Source : std::uint8_t {
  answer,        // of an agent of any version: what cannot be read keeps its default
  peer,          // of a member of any version: unknown fields are ignored
  request,       // of a client: unknown fields are refused
  secret,        // a request that may contain a key anywhere: messages quote nothing of it
  configuration  // like a request, but whole numbers may be text, as YAML gives them
};

/// One value of a parsed document. It keeps the JSON library out of the templates of codec.hpp.
///
/// Errors: the first one is recorded with its path, such as "faults[1].drop"; reading goes on.
class Reader {
 public:
  using Json = nlohmann::ordered_json;
  using Visit = std::function<void(const Reader&)>;

  /// The document and the problem must outlive the reader.
  Reader(JsonView json, Source source, std::optional<FieldProblem>& problem)
      : json_(json),
        source_(source),
        problem_(&problem) {}

  /// Visits the root of an answer. False if the text is not JSON, or nests deeper than any answer.
  static bool parse(std::string_view text, const Visit& visit);

  [[nodiscard]] bool is_null() const { return json_.is_null(); }
  [[nodiscard]] bool is_list() const { return json_.is_list(); }
  [[nodiscard]] bool is_object() const { return json_.is_object(); }
  // Each is empty if the value is of another type.
  [[nodiscard]] std::optional<bool> boolean() const;
  [[nodiscard]] std::optional<std::uint64_t> whole_number() const;
  [[nodiscard]] std::optional<std::int64_t> integer() const;
  [[nodiscard]] std::optional<double> number() const;
  [[nodiscard]] std::optional<std::string_view> text() const;
  [[nodiscard]] std::string dump() const { return json_.dump(); }

  /// The field of an object, by its name or alias.
  [[nodiscard]] std::optional<Reader> find(const Field& field) const;
  /// How many values for_each() visits.
  [[nodiscard]] std::size_t count() const;
  /// Visits the elements of a list, or the values of an object.
  void for_each(const Visit& visit) const;
  /// The same value, whose errors have the path of its list.
  [[nodiscard]] Reader named_as(const Reader& list) const;
  /// The same value as a document of its own, whose first error goes to `problem`.
  [[nodiscard]] Reader as_root(std::optional<FieldProblem>& problem) const {
    return {json_, source_, problem};
  }
  /// Its name in the object that contains it.
  [[nodiscard]] std::string_view name() const { return name_; }

  /// Reports this value as wrong. Field::allowed, if set, replaces `allowed`.
  void refuse(const Field& field, std::string_view allowed) const;
  void refuse_range(const Field& field, std::uint64_t max) const;
  void refuse_word(const Field& field, std::span<const std::string_view> words) const;
  /// Refuses this value unless it is an object that has the required fields and no unknown ones.
  void check_object(std::span<const Field> fields) const;

 private:
  [[nodiscard]] Reader child(JsonView json, std::string_view name,
                             std::optional<std::size_t> index = {}) const;
  [[nodiscard]] std::string path() const;
  void report(std::string path, std::string message) const;
  void refuse_unknown(std::span<const Field> fields) const;

  JsonView json_;
  Source source_;
  std::optional<FieldProblem>* problem_;
  const Reader* parent_ = nullptr;
  std::string_view name_;
  std::optional<std::size_t> index_;
};

}  // namespace rollcall::api

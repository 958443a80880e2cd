// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/api/types/checks.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "base/schema/check_schemes.hpp"

namespace rollcall::api {
namespace {

void read_check_word(const Reader& in, GroupCheck& check, const Field& field) {
  if (auto word = schema::parse_check_word(in.text().value_or(""))) {
    check = *std::move(word);
    return;
  }
  std::string allowed(schema::check_word_rule);
  if (!in.text()) allowed += R"(; or an object, as {"type":"tcp","target":"10.0.0.1:80"})";
  in.refuse(field, allowed);
}

}  // namespace

void Codec<GroupCheck>::read(const Reader& in, GroupCheck& check, const Field& field) {
  if (!in.is_object()) return read_check_word(in, check, field);
  in.check_object(fields());
  read_fields(in, check);
}

void Codec<GroupCheck>::read_fields(const Reader& in, GroupCheck& check) {
  Fields<GroupCheck>::read(in, check);
  if (const auto type = in.find({.name = "type"}); type && type->is_null()) {
    type->refuse(annotation<&GroupCheck::type>, {});
  }
  // Who asks only for a shorter interval should not be told that the default timeout is longer.
  const auto timeout = in.find({.name = "timeout"});
  if (!timeout || timeout->is_null()) check.timeout = std::min(check.timeout, check.interval);
}

Schema Codec<GroupCheck>::schema(const Field& field) {
  return {.one_of = {{.type = "string"}, ObjectCodec::schema(field)}};
}

}  // namespace rollcall::api

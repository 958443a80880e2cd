// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "api/operations.hpp"

namespace rollcall::api {
namespace {

template <class T>
std::vector<Content> contents_of(const T*) {
  return {{"application/json", Codec<T>::schema(element_field)}};
}

std::vector<Content> contents_of(const None*) {
  return {};
}

std::vector<Content> contents_of(const Text*) {
  return {{"text/plain", {.type = "string"}}};
}

std::vector<Content> contents_of(const Binary*) {
  return {{"application/octet-stream", {.type = "string"}}};
}

template <class Item, class Whole>
std::vector<Content> contents_of(const Stream<Item, Whole>*) {
  std::vector<Content> contents = contents_of(static_cast<const Whole*>(nullptr));
  contents.push_back({"text/event-stream", Codec<Item>::schema(element_field)});
  return contents;
}

template <class Answer, class Body>
OperationSchema schema_of(const Operation<Answer, Body>& operation) {
  return {.operation = {operation.id, operation.method, operation.pattern, operation.summary},
          .answer = contents_of(static_cast<const Answer*>(nullptr)),
          .body = contents_of(static_cast<const Body*>(nullptr))};
}

}  // namespace

std::vector<OperationSchema> operation_schemas() {
  std::vector<OperationSchema> all;
  std::apply([&all](const auto&... one) { (all.push_back(schema_of(one)), ...); }, all_operations);
  return all;
}

Schema error_schema() {
  return Codec<Error>::schema(element_field);
}

}  // namespace rollcall::api

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/api/operations.hpp"

#include <utility>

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

template <class Data>
void add_event(std::vector<EventSchema>& events, const EventKind<Data>& kind) {
  events.push_back({kind.name, Codec<Data>::schema(element_field)});
}

void add_event(std::vector<EventSchema>& events, const ClusterEvents&) {
  for (const EventType type : all_event_types) add_event(events, EventKind<Event>{to_text(type)});
}

template <const auto&... Kinds, class Whole>
std::vector<Content> contents_of(const Stream<Events<Kinds...>, Whole>*) {
  Content stream{"text/event-stream", {.type = "string"}};
  (add_event(stream.events, Kinds), ...);
  add_event(stream.events, closed_event);
  std::vector<Content> contents = contents_of(static_cast<const Whole*>(nullptr));
  contents.push_back(std::move(stream));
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

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/capi/results.hpp"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "client/api/conversions.hpp"
#include "client/api/types/shards.hpp"
#include "embedded/capi/boundary.hpp"

namespace rollcall::capi {
namespace {

using Json = api::Reader::Json;

/// Keys of tags may have dots themselves.
const Json* descend(const Json& from, std::string_view path) {
  if (!from.is_structured()) return nullptr;
  for (const auto& entry : from.items()) {
    if (path == entry.key()) return &entry.value();
    if (!path.starts_with(entry.key() + ".")) continue;
    if (const Json* const found = descend(entry.value(), path.substr(entry.key().size() + 1))) {
      return found;
    }
  }
  return nullptr;
}

const Json* field_in(const rollcall_result* result, std::size_t item, const char* field) {
  if (result == nullptr || field == nullptr) return nullptr;
  std::call_once(result->parsing, [&] {
    result->tree =
        std::make_shared<Json>(Json::parse(result->json, nullptr, /*allow_exceptions=*/false));
  });
  if (item == ROLLCALL_WHOLE) return descend(*result->tree, field);
  const Json* const list = descend(*result->tree, result->list);
  return list != nullptr && item < list->size() ? descend((*list)[item], field) : nullptr;
}

std::int64_t place_of_owner(std::string_view key, const ServiceInstances& instances) {
  const auto owner = owner_of(key, instances);
  return owner ? std::ranges::find(instances, *owner) - instances.begin() : -1;
}

std::int64_t place_of_owner(std::string_view key, const Group& group) {
  const auto owner = owner_of(key, group);
  const auto& ids = group.view.members;
  return owner ? std::ranges::find(ids, owner->spec.id) - ids.begin() : -1;
}

std::int64_t place_of_owner(std::string_view key, const ShardMap& map) {
  const ShardMap::Worker* const owner = map.owner_of(key);
  return owner == nullptr ? -1 : owner - map.workers.data();
}

}  // namespace

Result result_of(std::string json, std::string_view list) {
  auto result = std::make_unique<rollcall_result>();
  result->json = std::move(json);
  result->list = list;
  return result;
}

Result result_of(const ServiceInstances& instances) {
  Result result = result_of(api::to_json(api::InstanceList{instances}), "instances");
  result->owners = instances;
  return result;
}

Result result_of(const Group& group) {
  Result result = result_of(api::to_json(api::shown_group(group, std::identity())), "members");
  result->owners = group;
  return result;
}

Result result_of(const ShardMap& map) {
  Result result = result_of(api::to_json(map), "shards");
  result->owners = map;
  return result;
}

extern "C" {

size_t rollcall_result_size(const rollcall_result* result) {
  if (result == nullptr) return 0;
  const Json* const list = field_in(result, ROLLCALL_WHOLE, result->list.c_str());
  return list == nullptr ? 0 : list->size();
}

const char* rollcall_result_text(const rollcall_result* result, size_t item, const char* field) {
  const Json* const value = field_in(result, item, field);
  if (value == nullptr || !value->is_string()) return nullptr;
  return value->get_ref<const std::string&>().c_str();
}

uint64_t rollcall_result_number(const rollcall_result* result, size_t item, const char* field) {
  const Json* const value = field_in(result, item, field);
  if (value != nullptr && value->is_boolean()) return value->get<bool>() ? 1 : 0;
  return value != nullptr && value->is_number() ? value->get<std::uint64_t>() : 0;
}

const char* rollcall_result_json(const rollcall_result* result) {
  return result == nullptr ? "null" : result->json.c_str();
}

rollcall_error* rollcall_result_parse(const char* json, rollcall_result** out) {
  return produce(out, [&] {
    const std::string_view text = given(json, "json");
    const auto group = api::answer_or_default<api::Group>(text);
    Result result = group.group.empty()
                        ? result_of(api::answer_or_default<api::InstanceList>(text).instances)
                        : result_of(api::from_api(group));
    if (result->json == text) return result;
    throw Refusal(invalid_option("json", "allowed: rollcall_result_json() of a lookup or a group"));
  });
}

int64_t rollcall_owner_of(const rollcall_result* result, const void* key, size_t key_size) {
  if (result == nullptr || key == nullptr) return -1;
  const std::string_view text(static_cast<const char*>(key), key_size);
  return std::visit([&](const auto& all) { return place_of_owner(text, all); }, result->owners);
}

void rollcall_result_free(rollcall_result* result) {
  delete result;
}

}  // extern "C"

}  // namespace rollcall::capi

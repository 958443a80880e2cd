// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <ranges>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "embedded/runtime/etcd/api.hpp"
#include "embedded/runtime/etcd/fake_etcd_test.hpp"

namespace rollcall::runtime::etcd {

/// Keys and values, and as much of transactions as the log needs.
///
/// Source:  which keys are read is a model of "etcdserver/txn/txn.go", made from etcd's public
///          source.
class FakeStore {
 public:
  /// A longer answer is refused, as by the gateway before 3.4.17.
  std::size_t answer_bytes_max = SIZE_MAX;
  /// Keys that were read to answer: all of a range that is to be sorted, whatever its limit.
  std::size_t keys_read = 0;

  void put(const std::string& key, const std::string& value) {
    ++revision_;
    KeyValue& kept = keys_[key];
    if (kept.create_revision == 0) kept.create_revision = revision_;
    kept = {.key = key, .value = value, .create_revision = kept.create_revision};
  }
  [[nodiscard]] bool has(const std::string& key) const { return keys_.contains(key); }

  FakeEtcd::Answer txn(const std::string& body) {
    const Json asked = Json::parse(body);
    const bool is_met = std::ranges::all_of(asked["compare"], [&](const Json& compare) {
      const auto found = keys_.find(bytes_of(compare, "key"));
      return number_of(compare, "create_revision") ==
             (found == keys_.end() ? 0 : found->second.create_revision);
    });
    Json answers = Json::array();
    std::size_t bytes = 0;
    for (const Json& op : asked[is_met ? "success" : "failure"]) answers.push_back(run(op, bytes));
    if (bytes > answer_bytes_max) {
      constexpr const char* why = "grpc: received message larger than max (5 vs. 4)";
      return {.status = 429, .body = Json{{"error", why}, {"message", why}, {"code", 8}}.dump()};
    }
    return {.body = Json{{"header", {{"revision", std::to_string(revision_)}}},
                         {"succeeded", is_met},
                         {"responses", answers}}
                        .dump()};
  }

 private:
  using Json = nlohmann::json;

  static std::string bytes_of(const Json& json, const char* name) {
    return from_base64(json.value(name, "")).value();
  }
  static std::int64_t number_of(const Json& json, const char* name) {
    return std::stoll(json.value(name, "0"));
  }

  Json run(const Json& op, std::size_t& bytes) {
    if (op.contains("request_range")) return range(op["request_range"], bytes);
    if (op.contains("request_put")) {
      put(bytes_of(op["request_put"], "key"), bytes_of(op["request_put"], "value"));
      return {{"response_put", Json::object()}};
    }
    const Json& erase = op["request_delete_range"];
    keys_.erase(keys_.lower_bound(bytes_of(erase, "key")),
                keys_.lower_bound(bytes_of(erase, "range_end")));
    return {{"response_delete_range", Json::object()}};
  }

  Json range(const Json& asked, std::size_t& bytes) {
    const std::string key = bytes_of(asked, "key");
    const std::string end = asked.contains("range_end") ? bytes_of(asked, "range_end") : key + '\0';
    std::vector<KeyValue> found;
    for (auto at = keys_.lower_bound(key); at != keys_.lower_bound(end); ++at) {
      found.push_back(at->second);
    }
    const std::size_t limit = asked.contains("limit")
                                  ? static_cast<std::size_t>(number_of(asked, "limit"))
                                  : found.size();
    keys_read += asked.contains("sort_order") ? found.size() : std::min(found.size(), limit + 1);
    if (asked.value("sort_order", "") == "DESCEND") std::ranges::reverse(found);
    Json kvs = Json::array();
    for (const KeyValue& one : found | std::views::take(limit)) {
      const std::string value = asked.value("keys_only", false) ? "" : one.value;
      bytes += value.size();
      kvs.push_back({{"key", base64(one.key)},
                     {"value", base64(value)},
                     {"create_revision", std::to_string(one.create_revision)}});
    }
    return {{"response_range", {{"kvs", kvs}, {"more", found.size() > limit}}}};
  }

  std::map<std::string, KeyValue> keys_;
  Revision revision_ = 1;
};

}  // namespace rollcall::runtime::etcd

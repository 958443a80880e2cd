// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/etcd/api.hpp"

#include <chrono>
#include <span>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/numbers.hpp"
#include "protocol/seal/base64.hpp"

namespace rollcall::runtime::etcd {
namespace {

using Json = nlohmann::json;

Json parse(std::string_view text) {
  return Json::parse(text, nullptr, /*allow_exceptions=*/false);
}

const Json& member(const Json& object, const char* name) {
  static const Json nothing;
  if (!object.is_object()) return nothing;
  const auto found = object.find(name);
  return found == object.end() ? nothing : *found;
}

/// 64-bit numbers come as text; what is zero is left out.
std::int64_t number(const Json& object, const char* name) {
  const Json& value = member(object, name);
  if (value.is_number_integer()) return value.get<std::int64_t>();
  if (!value.is_string()) return 0;
  return leading_number<std::int64_t>(value.get_ref<const std::string&>()).value_or(0);
}

std::string text(const Json& object, const char* name) {
  const Json& value = member(object, name);
  return value.is_string() ? value.get<std::string>() : std::string();
}

bool flag(const Json& object, const char* name) {
  const Json& value = member(object, name);
  return value.is_boolean() && value.get<bool>();
}

std::optional<std::string> bytes(const Json& object, const char* name) {
  const Json& value = member(object, name);
  if (value.is_null()) return std::string();
  if (!value.is_string()) return std::nullopt;
  return from_base64(value.get_ref<const std::string&>());
}

std::optional<KeyValue> key_value(const Json& json) {
  auto key = bytes(json, "key");
  auto value = bytes(json, "value");
  if (!key || !value) return std::nullopt;
  return KeyValue{.key = *std::move(key),
                  .value = *std::move(value),
                  .create_revision = number(json, "create_revision")};
}

std::optional<LeaseGrant> lease_grant(const Json& json) {
  const LeaseGrant grant{.id = number(json, "ID"),
                         .ttl = std::chrono::seconds(number(json, "TTL"))};
  if (grant.id == 0) return std::nullopt;
  return grant;
}

Json request_of(const RangeOp& range) {
  Json json = {{"key", base64(range.key)}};
  if (!range.end.empty()) json["range_end"] = base64(range.end);
  if (range.limit != 0) json["limit"] = std::to_string(range.limit);
  if (range.revision != 0) json["revision"] = std::to_string(range.revision);
  if (range.is_keys_only) json["keys_only"] = true;
  // Keys ascend by default. Asked to sort, etcd reads all keys of the range before it looks at the
  // limit.
  if (range.is_last_first) json["sort_order"] = "DESCEND";
  return {{"request_range", std::move(json)}};
}

Json request_of(const PutOp& put) {
  Json json = {{"key", base64(put.key)}, {"value", base64(put.value)}};
  if (put.lease != 0) json["lease"] = std::to_string(put.lease);
  return {{"request_put", std::move(json)}};
}

Json request_of(const DeleteOp& erase) {
  Json json = {{"key", base64(erase.key)}};
  if (!erase.end.empty()) json["range_end"] = base64(erase.end);
  return {{"request_delete_range", std::move(json)}};
}

Json requests_of(const std::vector<Op>& ops) {
  Json json = Json::array();
  for (const Op& op : ops) {
    json.push_back(std::visit([](const auto& one) { return request_of(one); }, op));
  }
  return json;
}

std::optional<OpResult> op_result(const Json& json) {
  OpResult result;
  const Json& range = member(json, "response_range");
  result.has_more = flag(range, "more");
  for (const Json& item : member(range, "kvs")) {
    auto found = key_value(item);
    if (!found) return std::nullopt;
    result.found.push_back(*std::move(found));
  }
  return result;
}

}  // namespace

std::string base64(std::string_view bytes) {
  return seal::to_base64(std::as_bytes(std::span(bytes)));
}

std::optional<std::string> from_base64(std::string_view text) {
  std::string bytes(text.size() / 4 * 3, '\0');
  const auto size = seal::decode_base64(text, std::as_writable_bytes(std::span(bytes)));
  if (!size) return std::nullopt;
  bytes.resize(*size);
  return bytes;
}

std::string txn_json(const Txn& txn) {
  Json compare = Json::array();
  for (const CreatedAt& condition : txn.conditions) {
    compare.push_back({{"key", base64(condition.key)},
                       {"target", "CREATE"},
                       {"result", "EQUAL"},
                       {"create_revision", std::to_string(condition.revision)}});
  }
  return Json{{"compare", std::move(compare)},
              {"success", requests_of(txn.then)},
              {"failure", requests_of(txn.otherwise)}}
      .dump();
}

std::optional<TxnResult> read_txn(std::string_view json) {
  const Json answer = parse(json);
  TxnResult result{.revision = number(member(answer, "header"), "revision"),
                   .is_met = flag(answer, "succeeded"),
                   .results = {}};
  if (result.revision <= 0) return std::nullopt;
  for (const Json& item : member(answer, "responses")) {
    auto one = op_result(item);
    if (!one) return std::nullopt;
    result.results.push_back(*std::move(one));
  }
  return result;
}

std::string watch_json(std::string_view key, std::string_view end, Revision since) {
  return Json{{"create_request",
               {{"key", base64(key)},
                {"range_end", base64(end)},
                {"start_revision", std::to_string(since)},
                {"fragment", true}}}}
      .dump();
}

std::optional<WatchNews> read_watch(std::string_view line) {
  const Json message = parse(line);
  const Json& result = member(message, "result");
  if (!result.is_object()) return std::nullopt;
  WatchNews news{.is_canceled = flag(result, "canceled"), .events = {}};
  for (const Json& item : member(result, "events")) {
    auto what = key_value(member(item, "kv"));
    if (!what) return std::nullopt;
    news.events.push_back({.is_deleted = text(item, "type") == "DELETE", .what = *std::move(what)});
  }
  return news;
}

std::string lease_grant_json(Duration ttl) {
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(ttl).count();
  return Json{{"TTL", std::to_string(seconds)}}.dump();
}

std::string lease_json(LeaseId lease) {
  return Json{{"ID", std::to_string(lease)}}.dump();
}

std::optional<LeaseGrant> read_lease_grant(std::string_view json) {
  return lease_grant(parse(json));
}

std::optional<LeaseGrant> read_keep_alive(std::string_view json) {
  // It is a stream, which may end with an error after what was asked for.
  const Json answer = parse(json.substr(0, json.find('\n')));
  return lease_grant(member(answer, "result"));
}

std::string authenticate_json(std::string_view user, std::string_view password) {
  return Json{{"name", user}, {"password", password}}.dump();
}

std::optional<std::string> read_token(std::string_view json) {
  std::string token = text(parse(json), "token");
  if (token.empty()) return std::nullopt;
  return token;
}

std::optional<std::string> read_version(std::string_view json) {
  std::string version = text(parse(json), "etcdserver");
  if (version.empty()) return std::nullopt;
  return version;
}

std::optional<Refusal> read_refusal(std::string_view json) {
  const Json answer = parse(json);
  // A stream wraps its errors, a plain answer does not. Before 3.6 the code has another name there.
  const Json& wrapped = member(answer, "error");
  const Json& error = wrapped.is_object() ? wrapped : answer;
  std::int64_t code = number(error, "grpc_code");
  if (code == 0) code = number(error, "code");
  Refusal refusal{.code = code == 0 ? unknown_code : static_cast<int>(code),
                  .message = text(error, "message")};
  if (refusal.message.empty()) refusal.message = text(error, "error");
  if (refusal.message.empty()) return std::nullopt;
  return refusal;
}

}  // namespace rollcall::runtime::etcd

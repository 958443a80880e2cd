// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/leases/lease_queues.hpp"

#include <algorithm>
#include <optional>
#include <string_view>

#include "client/api/json_view.hpp"
#include "daemon/agent/api/routing/json_body.hpp"

namespace rollcall::agent {
namespace {

using http::Work;

/// The default of T if the field is absent or has another type.
template <class T>
T field_of(api::JsonView call, std::string_view name) {
  const auto field = call.find(name);
  const T* const value = field ? field->as<T>() : nullptr;
  return value == nullptr ? T() : *value;
}

Work work_of_hold(api::JsonView call) {
  const auto released = call.find("released");
  if (field_of<bool>(call, "end") || field_of<bool>(call, "drain") ||
      (released && !released->empty())) {
    return Work::release;
  }
  return field_of<std::string_view>(call, "ticket").empty() ? Work::write : Work::renewal;
}

/// A holder reads as a part of some renewals.
Work work_of_call(api::JsonView call) {
  const auto action = field_of<std::string_view>(call, "action");
  if (action == "hold") return work_of_hold(call);
  if (action == "renew" || action == "read") return Work::renewal;
  return action == "join" || action == "set_meta" ? Work::write : Work::release;
}

}  // namespace

Work work_of_lease_calls(http::Request& request) {
  static_assert(Work::renewal < Work::release && Work::release < Work::write);
  const auto body = JsonBody::keep_in(request).view({});
  const auto calls = body ? body->find("calls") : std::nullopt;
  if (!calls) return Work::write;
  Work work = Work::renewal;
  for (const api::JsonView call : *calls) work = std::max(work, work_of_call(call));
  return work;
}

}  // namespace rollcall::agent

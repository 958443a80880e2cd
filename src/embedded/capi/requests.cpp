// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "client/api/types/groups.hpp"
#include "client/api/types/services.hpp"
#include "embedded/capi/boundary.hpp"
#include "embedded/capi/results.hpp"

namespace rollcall::capi {

extern "C" {

rollcall_error* rollcall_bootstrap(rollcall_handle* handle, int64_t timeout_ms) {
  return guarded(
      [&] { through(handle, [&](auto& it) { return it.bootstrap(timeout_of(timeout_ms)); }); });
}

rollcall_error* rollcall_wait_until_ready(rollcall_handle* handle, int64_t timeout_ms) {
  return guarded([&] {
    through(handle, [&](auto& it) { return it.wait_until_ready(timeout_of(timeout_ms)); });
  });
}

rollcall_error* rollcall_members(rollcall_handle* handle, rollcall_result** out) {
  return produce(out, [&] {
    const MemberList members =
        through(handle, [](auto& it) { return std::expected<MemberList, Error>(it.members()); });
    std::vector<api::Ref<Member>> list;
    for (const Member& member : members) list.push_back(api::borrow(member));
    return result_of(R"({"self":)" + api::to_json(members.self().name) + R"(,"members":)" +
                         api::to_json(list) + "}",
                     "members");
  });
}

rollcall_error* rollcall_send_event(rollcall_handle* handle, const char* name,
                                    const char* payload) {
  return guarded([&] {
    through(handle, [&](auto& it) {
      return it.send_event(given(name, "name"), payload == nullptr ? "" : payload);
    });
  });
}

rollcall_error* rollcall_lookup(rollcall_handle* handle, const char* service,
                                rollcall_result** out) {
  return rollcall_lookup_tagged(handle, service, nullptr, out);
}

rollcall_error* rollcall_lookup_tagged(rollcall_handle* handle, const char* service,
                                       const char* const* tags, rollcall_result** out) {
  return produce(out, [&] {
    auto found = through(handle, [&](auto& it) { return it.lookup(given(service, "service")); });
    for (const std::string& tag : texts_of(tags)) {
      std::erase_if(found, [&](const auto& one) { return std::ranges::count(one.tags, tag) == 0; });
    }
    return result_of(found);
  });
}

rollcall_error* rollcall_register_service(rollcall_handle* handle, const char* name,
                                          const char* details) {
  return guarded([&] {
    const Service service = details_of(details, Service{.name = given(name, "name")});
    through(handle, [&](auto& it) { return it.register_service(service); });
  });
}

rollcall_error* rollcall_deregister_service(rollcall_handle* handle, const char* id) {
  return guarded(
      [&] { through(handle, [&](auto& it) { return it.deregister_service(given(id, "id")); }); });
}

rollcall_error* rollcall_report_service(rollcall_handle* handle, const char* id,
                                        const char* details) {
  return guarded([&] {
    const auto report = details_of<api::Report>(details);
    through(handle, [&](auto& it) {
      return it.report_service(given(id, "id"), report.health, report.note);
    });
  });
}

rollcall_error* rollcall_group(rollcall_handle* handle, const char* group, int linearizable,
                               rollcall_result** out) {
  const auto consistency = linearizable == 0 ? Consistency::local : Consistency::linearizable;
  return produce(out, [&] {
    return result_of(
        through(handle, [&](auto& it) { return it.group(given(group, "group"), consistency); }));
  });
}

rollcall_error* rollcall_join_group(rollcall_handle* handle, const char* group, const char* id,
                                    const char* details, rollcall_result** out) {
  return produce(out, [&] {
    const auto member = details_of(details, GroupMemberSpec{.id = given(id, "id")});
    const GroupOutcome done =
        through(handle, [&](auto& it) { return it.join_group(given(group, "group"), member); });
    return result_of(api::to_json(
        api::GroupChange{done.group, id, done.view, done.changed, done.leads, done.incarnation}));
  });
}

rollcall_error* rollcall_leave_group(rollcall_handle* handle, const char* group, const char* id) {
  return guarded([&] {
    through(handle,
            [&](auto& it) { return it.leave_group(given(group, "group"), given(id, "id")); });
  });
}

}  // extern "C"

}  // namespace rollcall::capi

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <memory>

#include "api/types/serving.hpp"
#include "capi/boundary.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): a name of rollcall.h
struct rollcall_serving {
  rollcall::Serving serving;
};

namespace rollcall::capi {

extern "C" {

rollcall_error* rollcall_serving_create(rollcall_handle* handle, const char* name,
                                        const char* details, rollcall_serving** out) {
  return produce(out, [&] {
    const auto wanted =
        details_of(details, api::ServedService{.service = {.name = given(name, "name")}});
    return std::make_unique<rollcall_serving>(rollcall_serving{through(
        handle, [&](auto& it) { return it.serving(wanted.service, wanted.port_check()); })});
  });
}

const char* rollcall_serving_id(const rollcall_serving* serving) {
  return serving == nullptr ? "" : serving->serving.id().c_str();
}

void rollcall_serving_free(rollcall_serving* serving) {
  delete serving;
}

}  // extern "C"

}  // namespace rollcall::capi

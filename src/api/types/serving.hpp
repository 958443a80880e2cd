// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>

#include "api/types/services.hpp"
#include "rollcall/serving.hpp"

/// Services that last while a program keeps a stream open.
namespace rollcall::api {

struct ServedService {
  [[nodiscard]] PortCheck port_check() const {
    return check_port ? PortCheck::tcp : PortCheck::none;
  }

  Service service = {};
  bool check_port = true;
};
BOOST_DESCRIBE_STRUCT(ServedService, (), (service, check_port));
ROLLCALL_API_FIELD(ServedService::service, .is_flat = true);
template <>
inline constexpr bool is_sparse<ServedService> = true;

/// The only event of such a stream. It has an id if the request had a service.
struct Holder {
  std::string holder = {};
  std::string id = {};
};
BOOST_DESCRIBE_STRUCT(Holder, (), (holder, id));
ROLLCALL_API_FIELD(Holder::id, .if_default = Default::omitted);

}  // namespace rollcall::api

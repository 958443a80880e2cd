// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>

#include "client/api/types/services.hpp"
#include "rollcall/serving.hpp"

/// Services that last while a program keeps a stream open.
namespace rollcall::api {

struct ServedService {
  [[nodiscard]] PortCheck port_check() const {
    return check_port ? PortCheck::tcp : PortCheck::none;
  }

  Service service = {};
  bool check_port = true;
  /// The health and note are the program's last report. They then also apply to a shared service
  /// that has had no report since it was registered.
  bool reported = false;
};
BOOST_DESCRIBE_STRUCT(ServedService, (), (service, check_port, reported));
ROLLCALL_API_FIELD(ServedService::service, .is_flat = true);
template <>
inline constexpr bool is_sparse<ServedService> = true;

/// The only event of such a stream. It has an id if the request had a service.
struct Holder {
  std::string holder = {};
  std::string id = {};
  /// Only without an id: the agent accepts ServedService::reported. One that does not is too old.
  bool takes_reported = false;
};
BOOST_DESCRIBE_STRUCT(Holder, (), (holder, id, takes_reported));
ROLLCALL_API_FIELD(Holder::id, .if_default = Default::omitted);
ROLLCALL_API_FIELD(Holder::takes_reported, .if_default = Default::omitted);

}  // namespace rollcall::api

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <optional>

#include "base/address.hpp"
#include "member/services/service_facts.hpp"
#include "rollcall/error.hpp"
#include "rollcall/service.hpp"
#include "runtime/network/client_target.hpp"

/// What a service that a user describes may have.
namespace rollcall::runtime {

/// The service with its id filled in and its tags in order; invalid_option, with the field, if it
/// is none.
std::expected<Service, Error> checked_service(Service service);

/// Where the check of a valid service goes; `member` is the address of the member that offers it.
std::optional<ClientTarget> target_of(const Service& service, const Address& member);

}  // namespace rollcall::runtime

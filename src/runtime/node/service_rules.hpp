// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <optional>

#include "member/services/service_facts.hpp"
#include "rollcall/error.hpp"
#include "rollcall/service.hpp"

/// What a service that a user describes may have.
namespace rollcall::runtime {

/// The service with its id filled in and its tags in order; invalid_option, with the field, if it
/// is none.
std::expected<Service, Error> checked_service(Service service);

}  // namespace rollcall::runtime

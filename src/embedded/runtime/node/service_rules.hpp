// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <optional>

#include "protocol/member/services/service_facts.hpp"
#include "rollcall/error.hpp"
#include "rollcall/service.hpp"
#include "rollcall/service_change.hpp"

/// What a service that a user describes may have.
namespace rollcall::runtime {

/// The service with its id filled in and its tags in order; invalid_option, with the field, if it
/// is none.
std::expected<Service, Error> checked_service(Service service);

/// Likewise for all services of a configuration.
std::expected<member::Services, Error> checked_services(const std::vector<Service>& services);

/// Likewise for Options::checks, as the service that stands for the whole member.
std::expected<Service, Error> checked_member(std::vector<NamedCheck> checks);

/// Likewise for whatever a change brings.
std::expected<ServiceChange, Error> checked_change(ServiceChange change);

}  // namespace rollcall::runtime

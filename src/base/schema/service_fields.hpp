// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <expected>
#include <string>
#include <string_view>

#include "base/time.hpp"
#include "rollcall/error.hpp"
#include "rollcall/service.hpp"
#include "rollcall/serving.hpp"

/// The defaults and rules of a service's fields, as far as a client can apply them without its
/// agent. The rules for checks and for sizes are in runtime/node/service_rules.
namespace rollcall {

/// Service::note.
inline constexpr std::size_t service_note_bytes_max = 256;
inline constexpr std::string_view reserved_id_prefix = "rollcall.";

/// What somebody else wrote, cut to what a note may have.
std::string fitting_note(std::string_view text);
/// The id of a held service. By default it differs for each address and port.
std::string serving_id(const Service& service);
/// For the entry of Service::checks at this index, if it has no id.
std::string default_check_id(const std::string& service_id, std::size_t index);
/// Adds the check that a held service gets if it has a port, but no check that its agent runs.
Service with_port_check(Service service, PortCheck port_check);

/// Fills in the id and sorts the tags. Errors: invalid_option, with the field.
std::expected<Service, Error> with_checked_fields(Service service);
/// Checks `ttl` and `remove_after`, which have rules of their own in a held service.
std::expected<void, Error> check_serving_times(const Service& service);
std::expected<void, Error> check_remove_after(Duration remove_after);

bool is_ascii_line(const std::string& text, std::size_t bytes_max);
std::unexpected<Error> value_refusal(const char* field, const std::string& found,
                                     const std::string& allowed);

}  // namespace rollcall

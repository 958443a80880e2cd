// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>

#include "cli/doctor/facts.hpp"

/// What the system says of this machine. Nothing is changed.
namespace rollcall::cli::doctor {

/// The interface that has the address ("10.0.0.1:7420"); nothing if it is not this machine's.
std::optional<InterfaceFacts> interface_of(const std::string& address);

/// Whether the clock is set by the network; nothing where the system does not say.
std::optional<bool> is_clock_synchronised();

}  // namespace rollcall::cli::doctor

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <string>

#include "daemon/agent/logs/answer_jobs.hpp"
#include "daemon/agent/logs/log_order.hpp"

namespace rollcall::agent {

/// Where the log is written: members on one host may share a directory.
std::string generated_log_path(const std::string& directory, const std::string& member);

/// Whether the file begins as generate_log() writes it.
bool is_generated_log(int fd);

/// Writes the log into the directory, and gives back what it wrote (to_account()).
///
/// Errors:  a file that is there and was not written by this function is left as it is. So is the
///          disk if the log would leave less than a twentieth of it free.
/// Threads: any; it waits for the disk, and for the time that the rate takes.
std::expected<std::string, std::string> generate_log(const std::string& directory,
                                                     const LogOrder& order, PartSink& sink);

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "daemon/agent/logs/answer_jobs.hpp"
#include "daemon/agent/logs/log_question.hpp"

namespace rollcall::agent {

/// Searches the logs of this member that `allowed` names (AllowedLogs), one after the other. The
/// lines go into the sink (FoundLines); what is given back is the account of the search:
///   {"found","files","bytes","limited","notes":["/var/log/a.log: permission denied",…]}
///
/// Errors:  one file that cannot be read is a note, and does not end the search.
/// Limits:  notes_max notes.
/// Threads: any; it waits for disks and for the reader.
std::expected<std::string, std::string> search_logs(const std::vector<std::string>& allowed,
                                                    const LogQuestion& question, PartSink& sink);

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "cli/report/figures.hpp"
#include "system/terminal/json.hpp"
#include "system/terminal/table.hpp"

/// What was measured, for people, for programs and for browsers.
namespace rollcall::cli::report {

std::string figures_text(const Figures& figures, terminal::Colours colours);
/// The same without the table of members.
std::string summary_text(const Figures& figures, terminal::Colours colours);
terminal::Json figures_json(const Figures& figures);
/// A page that needs nothing from elsewhere.
std::string figures_page(const Figures& figures);

/// "3.2 ms", "1.4 s".
std::string after_text(Milliseconds time);

}  // namespace rollcall::cli::report

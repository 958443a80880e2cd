// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "base/charts/plot.hpp"

/// The parts of a report's page: one HTML file with its style and pictures inside, that needs
/// nothing from elsewhere.
namespace rollcall::charts {

/// The whole file; the body stands as it is.
std::string page(const std::string& title, const std::string& body);

/// A figure in large letters, and what it is. Tiles stand in a <div class="tiles">.
std::string tile(const std::string& value, const std::string& words);

/// The plot with its title and caption.
std::string picture(const Plot& plot);

}  // namespace rollcall::charts

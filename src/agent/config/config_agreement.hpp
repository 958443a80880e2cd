// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "rollcall/error.hpp"
#include "schema/settings.hpp"

namespace rollcall::agent {

/// All that is wrong with the keys of agreement: contradicting one another.
std::vector<FieldProblem> problems_of_agreement(const schema::Settings& settings);

}  // namespace rollcall::agent

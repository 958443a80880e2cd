// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "base/schema/settings.hpp"
#include "rollcall/error.hpp"

namespace rollcall::agent {

/// All that is wrong with the keys of agreement: contradicting one another.
std::vector<FieldProblem> problems_of_agreement(const schema::Settings& settings);

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "schema/settings.hpp"

namespace rollcall::agent {

/// What is wrong with a key, by its name.
struct KeyProblem {
  std::string key;
  std::string message;
};

/// All that is wrong with the keys of agreement: contradicting one another.
std::vector<KeyProblem> problems_of_agreement(const schema::Settings& settings);

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

namespace rollcall::seal {

/// Where the keys of a cluster come from: a file, or else the text of one; neither: its members
/// speak in the open.
struct KeySource {
  std::string file = {};
  std::string text = {};
};

}  // namespace rollcall::seal

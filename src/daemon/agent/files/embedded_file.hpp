// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

namespace rollcall::agent {

/// A file that is a part of the program.
struct EmbeddedFile {
  std::string_view name;  // "app.js"
  std::string_view hash;  // another one for other contents
  std::string_view plain;
  std::string_view gzip;
};

}  // namespace rollcall::agent

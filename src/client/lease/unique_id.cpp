// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/lease/unique_id.hpp"

#include <array>

#include <unistd.h>

#include "base/text.hpp"
#include "system/io/process/random_seed.hpp"

namespace rollcall::lease {

std::string unique_id() {
  std::array<char, 65> host{};
  ::gethostname(host.data(), host.size() - 1);
  const std::string prefix = is_valid_name(host.data()) ? host.data() : "host";
  return prefix + "-" + std::to_string(::getpid()) + "-" + random_word();
}

}  // namespace rollcall::lease

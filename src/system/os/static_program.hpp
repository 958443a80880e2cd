// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <span>

#include <link.h>
#include <sys/auxv.h>

namespace rollcall::os {

/// Whether this process runs without a dynamic loader, and so cannot load the host's libraries.
inline bool is_static_program() {
  using Header = ElfW(Phdr);
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  const std::span headers(reinterpret_cast<const Header*>(::getauxval(AT_PHDR)),
                          ::getauxval(AT_PHNUM));
  return std::ranges::find(headers, PT_INTERP, &Header::p_type) == headers.end();
}

}  // namespace rollcall::os

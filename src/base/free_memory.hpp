// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace rollcall {

/// Empties a container and frees its memory. Both clear() and `= {}` keep the capacity.
template <class Container>
void free_memory(Container& container) {
  Container().swap(container);
}

}  // namespace rollcall

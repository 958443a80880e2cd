// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdio>
#include <exception>
#include <functional>
#include <utility>

namespace rollcall::io {

/// Calls a function of the user on a thread of the library, where an exception would end the
/// process. Nobody could catch it, so it is reported on standard error.
template <class Function, class... Arguments>
void call_shielded(const Function& function, Arguments&&... arguments) noexcept {
  try {
    function(std::forward<Arguments>(arguments)...);
  } catch (const std::exception& thrown) {
    std::fprintf(stderr, "rollcall: a callback threw an exception: %s\n", thrown.what());
  } catch (...) {
    std::fputs("rollcall: a callback threw an exception\n", stderr);
  }
}

/// An empty function stays empty.
template <class... Arguments>
std::function<void(Arguments...)> shielded(std::function<void(Arguments...)> function) {
  if (!function) return function;
  return [function = std::move(function)](Arguments... arguments) {
    call_shielded(function, std::forward<Arguments>(arguments)...);
  };
}

}  // namespace rollcall::io

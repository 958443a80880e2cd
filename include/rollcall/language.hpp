// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

/// Headers that need C++23 are empty without it, so that this is the only error.
#if defined(__cplusplus) && __cplusplus > 202002L
#define ROLLCALL_HAS_CXX23
#else
#error \
    "rollcall's C++ headers need -std=c++23; for C and earlier C++, include <rollcall/rollcall.h>"
#endif

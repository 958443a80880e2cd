// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/// For the tests of the rooms that do I/O.
#pragma once

#include "asio.hpp"
#include "test.hpp"

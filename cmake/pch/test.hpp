// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/// The standard headers, JSON and GoogleTest, for the tests.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "json.hpp"

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

/// The members that `rollcall cluster up` starts in tests.
namespace rollcall::test {

/// Longer than the name of a network interface can be.
inline const std::string node_prefix = "ip-172-31-20-10";
inline const std::string node1 = node_prefix + "1";
inline const std::string node2 = node_prefix + "2";
inline const std::string node3 = node_prefix + "3";
inline const std::string node4 = node_prefix + "4";
inline const std::string node5 = node_prefix + "5";
inline const std::string node6 = node_prefix + "6";

}  // namespace rollcall::test

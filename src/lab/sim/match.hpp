// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace rollcall::sim {

/// For std::visit: one lambda for each alternative of a variant.
template <class... Cases>
struct Match : Cases... {
  using Cases::operator()...;
};

}  // namespace rollcall::sim

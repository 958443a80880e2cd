// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "protocol/member/coordinates/surveyor.hpp"
#include "protocol/member/extension.hpp"

namespace rollcall::member {

/// Publishes this member's coordinates. It has no deadline of its own, because they are never
/// urgent.
class CoordinateUpdater final : public Extension {
 public:
  CoordinateUpdater(Context& context, std::uint64_t seed) : Extension(context), surveyor_(seed) {}

  void on_deadline() override;

 private:
  Surveyor surveyor_;
  Instant due_{};
  std::size_t surveys_ = 0;
};

}  // namespace rollcall::member

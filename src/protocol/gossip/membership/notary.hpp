// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/bytes.hpp"

namespace rollcall::gossip {

/// What a member says of itself.
enum class OwnWord : std::uint8_t { record, facts };

/// Proves what this member says of itself, and checks what others said of themselves. The same
/// question always has the same answer.
class Notary {
 public:
  static constexpr std::size_t proof_bytes_max = 160;

  virtual ~Notary() = default;
  /// At most proof_bytes_max.
  [[nodiscard]] virtual std::string prove(OwnWord what, Bytes said) const = 0;
  /// Whether the member of that name said it.
  [[nodiscard]] virtual bool is_proven(OwnWord what, std::string_view name, Bytes said,
                                       std::string_view proof) const = 0;
};

}  // namespace rollcall::gossip

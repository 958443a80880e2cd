// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

#include "base/bytes.hpp"
#include "protocol/seal/identity.hpp"

namespace rollcall::seal {

/// Who is at an end of a stream. Each end signs the greetings that the stream began with, so a
/// proof is good for that stream alone.
struct StreamIdentity {
  static constexpr std::string_view opener = "hello";
  static constexpr std::string_view acceptor = "welcome";

  /// This member's identity; null if members have none, so that any holder of the key may claim any
  /// name.
  SharedIdentity own = nullptr;
  /// Members that prove nothing are believed, too.
  bool accepts_unsigned = false;

  /// Empty where there is nothing to sign: a stream that is not sealed.
  [[nodiscard]] std::string prove(std::string_view end, Bytes greetings) const {
    return own && !greetings.empty() ? own->prove(end, greetings) : std::string();
  }
  [[nodiscard]] bool believes(std::string_view end, std::string_view name, Bytes greetings,
                              std::string_view proof) const {
    if (!own) return true;
    if (proof.empty() || greetings.empty()) return accepts_unsigned;
    return own->is_proven(end, name, greetings, proof);
  }
};

}  // namespace rollcall::seal

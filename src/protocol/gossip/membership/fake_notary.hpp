// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

#include "base/prng.hpp"
#include "protocol/gossip/membership/notary.hpp"

namespace rollcall::gossip {

/// Proofs by a hash: for tests and simulations, where nobody but the test itself forges any.
class FakeNotary final : public Notary {
 public:
  [[nodiscard]] std::string prove(OwnWord what, Bytes said) const override {
    return std::to_string(hash_bytes(as_text(said), static_cast<std::uint64_t>(what)));
  }
  [[nodiscard]] bool is_proven(OwnWord what, std::string_view, Bytes said,
                               std::string_view proof) const override {
    return prove(what, said) == proof;
  }
};

}  // namespace rollcall::gossip

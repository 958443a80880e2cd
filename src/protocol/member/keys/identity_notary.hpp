// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "protocol/gossip/membership/notary.hpp"
#include "protocol/seal/identity.hpp"

namespace rollcall::member {

/// Proves by this member's identity, and checks by the authorities that it knows.
///
/// Threads: any.
class IdentityNotary final : public gossip::Notary {
 public:
  explicit IdentityNotary(seal::SharedIdentity identity) : identity_(std::move(identity)) {}

  [[nodiscard]] std::string prove(gossip::OwnWord what, Bytes said) const override {
    return identity_->prove(purpose_of(what), said);
  }
  [[nodiscard]] bool is_proven(gossip::OwnWord what, std::string_view name, Bytes said,
                               std::string_view proof) const override {
    return identity_->is_proven(purpose_of(what), name, said, proof);
  }

 private:
  static_assert(seal::Identity::proof_bytes <= proof_bytes_max);

  static constexpr std::string_view purpose_of(gossip::OwnWord what) {
    return what == gossip::OwnWord::record ? "record" : "facts";
  }

  seal::SharedIdentity identity_;
};

}  // namespace rollcall::member

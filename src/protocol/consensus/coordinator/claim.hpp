// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <utility>

#include "protocol/registry/registry.hpp"

namespace rollcall::consensus {

/// A candidate's join, which must not change an entry that another has created.
///
/// The registry has no such command, and a new one would shut older members out. But it executes
/// each request of a session once. So all claims of one id in one group share a session, and each
/// takes the next number that its member knows of. Of two that have found the id free, the second
/// is then a repeat of the first, and changes nothing.
class Claim {
 public:
  /// Nothing for any other action. Claims may use half of the registry's sessions; beyond that, a
  /// claim that publishes no address or meta is a plain join.
  static std::optional<Claim> of(const registry::Action& action,
                                 const registry::Registry& registry);

  [[nodiscard]] registry::RequestId request_id(const registry::Registry& registry) const;
  /// Another has the id.
  [[nodiscard]] bool is_in_vain(const registry::Registry& registry) const;
  /// This claim's result, from the registry's answer to its request id.
  [[nodiscard]] registry::Result result(registry::Result answer,
                                        const registry::Registry& registry) const;
  [[nodiscard]] const registry::Join& join() const { return join_; }

 private:
  explicit Claim(registry::Join join) : join_(std::move(join)) {}

  [[nodiscard]] LifeId session() const;
  [[nodiscard]] const registry::Member* holder(const registry::Registry& registry) const;

  registry::Join join_;
};

}  // namespace rollcall::consensus

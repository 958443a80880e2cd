// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/dissemination/anti_entropy.hpp"
#include "protocol/gossip/dissemination/gossip.hpp"
#include "protocol/gossip/exchanges.hpp"

namespace rollcall::gossip {

/// Exchanges routine changes with a BatchServer instead of gossiping them.
///
/// Errors: if the stream breaks, what the server has not confirmed is gossiped, and anti-entropy
///         finds the rest.
class BatchClient {
 public:
  BatchClient(Context& context, Gossip& gossip, Exchanges& exchanges, AntiEntropy& anti_entropy)
      : context_(context),
        gossip_(gossip),
        exchanges_(exchanges),
        anti_entropy_(anti_entropy) {}

  /// Takes over the stream of a join.
  void on_welcome(ExchangeId id, const wire::JoinReply& reply);
  void on_offer(Slot server);
  /// Call it after the batch's contents were learned.
  void on_batch(const wire::Batch& batch);
  void on_member_changed(Slot slot);
  void on_failure();
  void stop();
  void on_deadline();
  [[nodiscard]] Instant next_deadline() const { return first_request_; }

  [[nodiscard]] bool is_active() const { return stream_.has_value(); }

 private:
  void end();
  void set_interval(std::uint16_t milliseconds);
  /// A server with a thousand readers may be slow, and gossip would add to its load.
  [[nodiscard]] Duration timeout() const { return 50 * context_.batch_interval; }

  Context& context_;
  Gossip& gossip_;
  Exchanges& exchanges_;
  AntiEntropy& anti_entropy_;
  std::optional<ExchangeId> stream_;
  LifeId server_;
  /// An input after the welcome, so that it has what this member changes because of that.
  Instant first_request_ = never;
  Instant takes_offers_from_{};
  ChangeJournal::Cursor sent_;
  std::uint64_t confirmed_ = 0;
};

}  // namespace rollcall::gossip

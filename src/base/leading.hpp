// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/time.hpp"

/// When a client may act as the leader of its group: the same for `rollcall group lead` and for
/// programs that use the library (rollcall/candidate.hpp).
namespace rollcall {

/// In the meta of a group's leader: `auto` puts nobody into the group, also not when it is empty
/// later.
inline constexpr std::string_view auto_meta_key = "auto";
inline constexpr std::string_view auto_meta_off = "off";
/// In the meta of a client: the member of the cluster whose failure removes it.
inline constexpr std::string_view ends_with_meta_key = "rollcall.ends-with";

/// Of a lease that the agreed side counts from when it was renewed, and the client from before it
/// asked for that.
struct LeaseTerms {
  static constexpr Duration ttl_min = std::chrono::seconds(1);
  /// Between two checks whether the client's id is free.
  static constexpr Duration claim_pause = std::chrono::milliseconds(250);

  Duration ttl{};

  /// Between two heartbeats, and before the next one after one that failed.
  [[nodiscard]] constexpr Duration heartbeat_interval() const { return ttl / 4; }
  [[nodiscard]] constexpr Duration retry_interval() const {
    return std::min<Duration>(ttl / 20, std::chrono::seconds(1));
  }
  /// For the answer to a heartbeat.
  [[nodiscard]] constexpr Duration request_timeout() const {
    return std::clamp<Duration>(ttl / 4, std::chrono::milliseconds(100), std::chrono::seconds(5));
  }
  /// What the client keeps back: two clocks may run apart by a twentieth, and a busy machine takes
  /// a while to end what has to end.
  [[nodiscard]] constexpr Duration margin() const {
    return ttl / 20 + std::min<Duration>(ttl / 10, std::chrono::milliseconds(150));
  }
};

/// Whether a client is in its group and leads it, by the newest view that was heard of, in whatever
/// order that comes.
class GroupStanding {
 public:
  struct News {
    std::uint64_t view = 0;
    bool leads = false;
    /// A member of the client's id left with this view.
    bool has_left = false;
    /// The view that the member of the client's id joined with, where that is told.
    std::optional<std::uint64_t> joined = {};
    /// The numbers were raised. Unless `joined` says otherwise, all count as joined with this view.
    bool is_renumbered = false;
  };

  /// The client joined with that view.
  void join(std::uint64_t view, bool leads) {
    joined_ = view;
    if (view <= seen_) return;
    seen_ = view;
    since_ = leads ? view : 0;
  }
  void see(const News& news) {
    if (news.view <= seen_) return;
    const bool is_rejoined = news.is_renumbered && news.joined.value_or(news.view) == news.view;
    if (is_rejoined && !is_out()) joined_ = news.view;
    // Who is there now, if anybody, is another of this id.
    if (news.has_left || (news.joined && *news.joined != joined_)) out_with_ = news.view;
    // Of views that were left out nothing is known: another of this id may have come since.
    if (is_rejoined || (news.view != seen_ + 1 && news.joined != joined_)) since_ = 0;
    seen_ = news.view;
    if (news.leads && since_ == 0) since_ = news.view;
    if (!news.leads) since_ = 0;
  }
  [[nodiscard]] std::uint64_t joined() const { return joined_; }
  /// Since it joined, it was taken out: the lease of a member of this id is another's now.
  [[nodiscard]] bool is_out() const { return out_with_ > joined_; }
  /// The number of the first view that it leads since, as far as was seen; 0: it does not.
  [[nodiscard]] std::uint64_t leads_since() const { return is_out() ? 0 : since_; }

 private:
  std::uint64_t seen_ = 0;
  std::uint64_t joined_ = 0;
  std::uint64_t since_ = 0;
  std::uint64_t out_with_ = 0;
};

}  // namespace rollcall

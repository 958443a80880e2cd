// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/events/user_events.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/check.hpp"
#include "base/ids.hpp"
#include "base/numbers.hpp"
#include "base/schema/errors.hpp"
#include "base/text.hpp"
#include "protocol/wire/tags.hpp"

namespace rollcall::member {
namespace {

// What a fact says, as tags do.
constexpr std::string_view event_name_key = "name";
constexpr std::string_view payload_key = "payload";
constexpr std::string_view time_key = "time";  // microseconds since 1970
constexpr std::size_t prefix_digits = 32;
constexpr std::size_t event_bytes_max = UserEvents::payload_bytes_max + 256;

using Microseconds = std::chrono::microseconds;

std::int64_t microseconds_of(WallTime time) {
  return std::chrono::duration_cast<Microseconds>(time.time_since_epoch()).count();
}

/// 16 digits, so that greater numbers are greater texts.
std::optional<UserEvent> decode_event(std::string_view encoded) {
  const auto tags = wire::decode_tags(as_bytes(encoded), event_bytes_max);
  if (!tags) return std::nullopt;
  UserEvent event;
  for (const auto& [key, value] : *tags) {
    if (key == event_name_key) event.name = value;
    if (key == payload_key) event.payload = value;
    if (key != time_key) continue;
    event.time = WallTime(Microseconds(leading_number<std::int64_t>(value).value_or(0)));
  }
  return UserEvents::check(event) ? std::optional(event) : std::nullopt;
}

}  // namespace

UserEvents::UserEvents(std::uint64_t boot, WallTime start)
    : prefix_(hex_text(boot) + hex_text(static_cast<std::uint64_t>(microseconds_of(start)))),
      start_(start) {}

std::expected<void, Error> UserEvents::check(const UserEvent& event) {
  if (!is_valid_label(event.name)) {
    return std::unexpected(invalid_option(
        "name", "found '" + shown(event.name) + "'; allowed: " + std::string(label_rule)));
  }
  if (event.payload.size() > payload_bytes_max) {
    return std::unexpected(invalid_option(
        "payload", "it has " + std::to_string(event.payload.size()) + " bytes; allowed: at most " +
                       std::to_string(payload_bytes_max)));
  }
  if (!is_utf8(event.payload)) {
    return std::unexpected(invalid_option(
        "payload", "it is not UTF-8; allowed: text, so encode binary data, for example as base64"));
  }
  return {};
}

std::expected<void, Error> UserEvents::send(const UserEvent& event, Instant now) {
  const auto encoded =
      wire::encode_tags({{std::string(event_name_key), event.name},
                         {std::string(payload_key), event.payload},
                         {std::string(time_key), std::to_string(microseconds_of(event.time))}},
                        event_bytes_max);
  ROLLCALL_CHECK(encoded.has_value());
  while (sent_.size() >= events_max || bytes_ + encoded->size() > bytes_max) {
    if (now - sent_.front().at < spread_time) {
      return std::unexpected(
          Error{ErrorCode::overloaded,
                "this member sent " + std::to_string(sent_.size()) +
                    " events within a few seconds, which is the limit; try again a little later",
                {}});
    }
    bytes_ -= sent_.front().encoded.size();
    sent_.pop_front();
  }
  bytes_ += encoded->size();
  sent_.push_back({prefix_ + hex_text(++number_), std::string(as_text(*encoded)), now});
  return {};
}

Duration UserEvents::rest(Instant now) const {
  if (sent_.empty()) return Duration::zero();
  return std::max(sent_.back().at + leave_rest - now, Duration::zero());
}

gossip::FactMap UserEvents::facts() const {
  gossip::FactMap facts;
  for (const Sent& one : sent_) facts.emplace(one.key, one.encoded);
  return facts;
}

std::vector<UserEvent> UserEvents::hear(const std::string& sender, const gossip::FactMap& told,
                                        WallTime now, bool has_just_joined) {
  const auto [known, is_first] = heard_.try_emplace(sender);
  const bool is_replay = is_first && has_just_joined;
  std::string& last = known->second;
  // Another process with that name, which may count its starts anew on a new disk.
  const auto prefix_of = [](const std::string& key) { return key.substr(0, prefix_digits); };
  if (!told.empty() && prefix_of(told.rbegin()->first) != prefix_of(last)) last.clear();
  std::vector<UserEvent> heard;
  for (auto at = told.upper_bound(last); at != told.end(); ++at) {
    last = at->first;
    auto event = decode_event(at->second);
    if (!event || (is_replay && event->time + keep_max < now)) continue;
    event->is_replayed = is_replay && event->time < start_;
    heard.push_back(std::move(*event));
  }
  return heard;
}

}  // namespace rollcall::member

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/dissemination/update_queue.hpp"

namespace rollcall::gossip {

/// Spreads changed facts and settings. Urgent ones are pushed to a few members at once, as news of
/// members is. All of them also travel with other datagrams, until they have been sent or heard
/// often enough.
///
/// The cluster's settings are always urgent, and go to all members in the message that version 1
/// can read. Facts go only to members that know them. If a change does not fit into a datagram,
/// only its version is told, and members ask for the rest over a stream.
///
/// Order:  those sent least often first; among these the newest first.
/// Limits: one entry for each member and topic. In a shared datagram one topic gets at most
///         topic_bytes_max, and updates of members leave room_kept bytes free.
class FactSpread {
 public:
  static constexpr std::size_t topic_bytes_max = 400;
  static constexpr std::size_t room_kept = 300;
  /// Datagrams to one member in one push.
  static constexpr std::size_t datagrams_max = 8;
  /// Entries looked at for one datagram that others share.
  static constexpr std::size_t looks_max = 16;

  explicit FactSpread(Context& context) : context_(context) {}

  /// The member's facts under the topic have changed. Other members probably have everything up to
  /// `since`. Only news is pushed; what was found by comparison just travels along.
  void add(Slot slot, std::uint8_t topic, std::uint64_t since, wire::Age age);
  /// Adds the member's queued urgent facts to the datagram that pushes its record. Those that do
  /// not fit get a push of their own.
  void push_with_record(Slot slot, wire::DatagramWriter& writer);
  /// Sends this member's queued facts under the topic to every member that it reaches by UDP.
  void send_to_all(std::uint8_t topic);
  /// Nearly all members have these facts, so no datagram is sent just for them.
  void only_piggyback(Slot slot, std::uint8_t topic);
  /// The cluster's settings have changed.
  void add_settings();
  /// Another member sent the same.
  void on_heard(Slot slot, std::uint8_t topic);
  void on_settings_heard() { on_heard(cluster_slot, 0); }
  void clear();

  /// Adds as much as fits.
  void fill(wire::DatagramWriter& writer, Slot receiver);
  /// The bytes that updates of members should leave free in a datagram.
  [[nodiscard]] std::size_t room_wanted() const { return entries_.empty() ? 0 : room_kept; }
  [[nodiscard]] bool has_settings() const { return entries_.contains({cluster_slot, 0}); }
  /// Whether anything is worth datagrams of its own every gossip interval.
  [[nodiscard]] bool wants_ticks() const;
  [[nodiscard]] bool empty() const { return entries_.empty(); }
  [[nodiscard]] std::size_t size() const { return entries_.size(); }

  /// Pushes what waits, if the spacing allows. Call at the end of every input.
  void flush_if_due();
  [[nodiscard]] Instant next_deadline() const {
    return urgent_.empty() ? never : last_push_ + push_spacing(context_);
  }

 private:
  /// Stands for the cluster's settings instead of a member.
  static constexpr Slot cluster_slot{UINT32_MAX};

  /// Whose facts, and about what.
  struct Subject {
    Slot slot{};
    std::uint8_t topic = 0;
    auto operator<=>(const Subject&) const = default;
  };
  struct Key {
    std::uint32_t sends = 0;
    std::uint64_t newness = 0;  // counts down, so that newer is smaller
    Subject subject;
    auto operator<=>(const Key&) const = default;
  };
  struct Entry {
    Key key;
    LifeId owner;
    std::uint64_t since = 0;
    bool wants_ticks = true;
  };

  enum class Fit : std::uint8_t {
    fits,      //
    not_here,  // but in a datagram of its own
    gone       // the member, or its life
  };
  /// Adds all changes, or only the latest, or only the version if no datagram could hold that one.
  /// The list is not longer than the room; its size is added to `bytes`.
  [[nodiscard]] Fit put(const Entry& entry, std::size_t room, wire::DatagramWriter& writer,
                        std::size_t& bytes);
  void queue(const Subject& subject, const LifeId& owner, std::uint64_t since);
  /// Puts an entry that was taken out of the order back, or forgets it.
  void count(Key key);
  void remove(const Subject& subject);
  void push(const Subject& subject);
  void pack();

  Context& context_;
  std::set<Key> order_;
  std::map<Subject, Entry> entries_;
  std::uint64_t next_newness_ = UINT64_MAX;
  std::vector<Subject> urgent_;
  Instant last_push_{};
  // Kept between calls for their memory.
  std::vector<Key> sent_;
  std::vector<Slice> packed_;
  ByteVector list_;
};

}  // namespace rollcall::gossip

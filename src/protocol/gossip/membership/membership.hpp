// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/detector/detector.hpp"
#include "protocol/gossip/dissemination/gossip.hpp"
#include "protocol/gossip/membership/lineage.hpp"
#include "protocol/gossip/membership/outdated_members.hpp"

namespace rollcall::gossip {

/// Told of what membership changes mean for the rest of a node.
class MembershipListener {
 public:
  virtual ~MembershipListener() = default;
  /// The record in the slot has changed, appeared, or (is_used() false) gone.
  virtual void on_member_changed(Slot slot) = 0;
  /// A live record was confirmed by one more witness; true if it counts.
  virtual bool on_witness(Slot slot, const LifeId& witness) = 0;
  virtual void on_failed_elsewhere(Slot slot) = 0;
  /// Others failed this node while they heard it, and by its own measure its network is poor.
  virtual void on_found_unfit() = 0;
  /// A live process elsewhere may hold this node's name, by a record that supersedes its own.
  virtual void on_rival(const wire::Update& rival) = 0;
};

/// The one place where records change: merges every update by the order of records, responds to
/// updates about this node itself, and notifies readers.
///
/// Order:  the table changes first, then events are published, then the listener is told.
/// Errors: an implausible update (an incarnation or boot counter that jumps beyond all reason)
///         is dropped, and reported at most once per warn_interval.
/// Source: PROTOCOL.md, "The order of records".
class Membership {
 public:
  /// A member's incarnation may be ahead of what is known by this much, no more.
  static constexpr std::uint32_t incarnation_jump_max = 1U << 20U;
  static constexpr std::uint64_t boot_jump_max = 1U << 24U;
  static constexpr Duration warn_interval = std::chrono::seconds(10);
  static constexpr Duration reap_interval = std::chrono::seconds(1);

  Membership(Context& context, Gossip& gossip, MembershipListener& listener)
      : context_(context),
        gossip_(gossip),
        listener_(listener) {}

  /// Puts this node's own record in, for the life that begins.
  void begin(std::uint64_t boot);
  /// Ends the life and begins the next: it was declared over, or left, or its name was taken by
  /// a life with a boot counter of at least this.
  void renew_life(std::uint64_t boot_above);
  /// Forgets all other live members, without an event for each: this node's own departure implies
  /// it.
  void forget_living();

  void learn(const wire::Update& update, Provenance provenance);
  /// Forgets all others, because this node has gone over to another cluster.
  void forget_all();
  /// Whether the record is of another cluster with this name (lineage.hpp).
  [[nodiscard]] bool is_foreign(const wire::Update& record) const;
  /// For such a record.
  void keep_out(const wire::Update& foreign, Contact contact = Contact::chance);
  /// Whether a stranger's record would bring a new machine and a cluster together although neither
  /// has asked for that, as when a cluster looks for a lost member at a reused address.
  [[nodiscard]] bool is_uninvited(const wire::Update& record, const LifeId& sender) const;
  /// Whether this node is new, and the record is of a cluster while its seeds name several.
  [[nodiscard]] bool must_not_choose(const wire::Update& record) const;
  void set_seeds_disagree(bool do_disagree) { do_seeds_disagree_ = do_disagree; }
  [[nodiscard]] bool do_seeds_disagree() const { return do_seeds_disagree_; }
  /// Whether that life is unknown, and so may be of such a cluster.
  [[nodiscard]] bool may_be_foreign(const LifeId& life) const;
  /// Why that member cannot be let in; empty: it can.
  [[nodiscard]] std::string objection_to(const wire::Update& newcomer) const;
  /// If the record's release is too old, notes that member and returns why it is refused.
  /// Otherwise the result is empty.
  std::string refuse_if_outdated(const wire::Update& record);
  [[nodiscard]] OutdatedMembers& outdated() { return outdated_; }

  void announce_self();
  void set_own_state(State state);
  /// Declares this life failed, because its own network is unfit.
  void declare_unfit();
  void set_own_tags(ByteVector tags);
  /// Turns a suspected or failed member into one that left.
  void force_out(Slot slot);

  /// At most once per warn_interval.
  void warn_now_and_then(std::string message);

  /// Forgets failed and left members whose time is over.
  void on_deadline();
  [[nodiscard]] Instant next_deadline() const {
    return std::min(next_reap_, outdated_.next_deadline());
  }

 private:
  void reap(const SlotList& ended);
  void outlive(State verdict);
  void learn_about_self(const wire::Update& update);
  void learn_new_name(const wire::Update& told, Provenance provenance);
  void learn_known(Slot slot, const wire::Update& told, Provenance provenance);
  std::optional<wire::Update> believed(const wire::Update& update, const Record* known);
  void learn_same_standing(Slot slot, const wire::Update& update, Provenance provenance);
  void replace(Slot slot, const wire::Update& update, Provenance provenance);
  void note_flap(const Record& before, const Record& after);
  void publish_change(const Record& before, const Record& after);
  void publish_live_change(const Record& before, const Record& after, const std::string& by);
  bool defer(Slot slot, Provenance provenance);
  void spread(Slot slot, State state, wire::Age age, Provenance provenance);
  void refute(std::uint32_t accused_incarnation);
  Slot put_own(Record record);
  bool is_plausible(const Record& known, const wire::Update& update);

  Context& context_;
  Gossip& gossip_;
  MembershipListener& listener_;
  OutdatedMembers outdated_{context_};
  Instant next_warning_{};
  bool do_seeds_disagree_ = false;
  /// Another cluster, or any while this node has none, has a record of this node's name.
  bool is_sought_ = false;
  Instant next_reap_ = never;
};

}  // namespace rollcall::gossip

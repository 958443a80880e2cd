// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/prng.hpp"
#include "base/schema/probe_pace.hpp"
#include "base/time.hpp"
#include "protocol/gossip/config.hpp"
#include "protocol/gossip/detector/flap_damping.hpp"
#include "protocol/gossip/detector/local_health.hpp"
#include "protocol/gossip/detector/path_health.hpp"
#include "protocol/gossip/detector/rtt_estimator.hpp"
#include "protocol/gossip/detector/wrong_proofs.hpp"
#include "protocol/gossip/effects.hpp"
#include "protocol/gossip/membership/member_table.hpp"
#include "protocol/gossip/node.hpp"
#include "protocol/gossip/transport/routes.hpp"
#include "protocol/wire/datagram.hpp"

namespace rollcall::gossip {

/// What all parts of one node share: who we are, what is known, the current input's moment and
/// the list its effects go to. Parts keep a reference and own nothing of it.
struct Context {
  Context(Config own_config, std::uint64_t seed, Instant start)
      : config(std::move(own_config)),
        prng(seed),
        now(start),
        cluster(wire::cluster_hash(config.cluster)) {}
  // own_record points into the table.
  Context(const Context&) = delete;
  Context& operator=(const Context&) = delete;

  Config config;
  Prng prng;
  MemberTable table;
  Counters counters;
  LocalHealth health;
  PathHealth path;
  FlapDamping flaps;
  WrongProofs wrong_proofs;
  RttEstimator rtt;
  PeerRoutes routes{*this};
  /// Whom pick_live() prefers while datagrams go over links. They may have ended since.
  std::vector<Slot> partners;
  Phase phase = Phase::starting;
  Slot self{};
  const Record* own_record = nullptr;
  /// The moment of the input being handled.
  Instant now;
  /// Where its effects go; set for the duration of an input.
  Effects* effects = nullptr;
  std::uint32_t cluster;
  /// When a datagram of any other member was last received.
  Instant last_heard{};
  /// When this node last got an answer, which proves that it can both send and receive.
  Instant last_answered{};
  /// When a datagram of this node's own to itself last came back; never, if its address is one
  /// that it cannot reach itself.
  std::optional<Instant> last_heard_itself;
  /// The own life that readers were last told of.
  LifeId published_life;
  /// When the set of live records last changed.
  Instant last_change{};
  /// When a probe of this node was last not answered in time.
  Instant last_loss{};
  /// Zero unless routine changes travel in batches (dissemination/batch_server.hpp).
  Duration batch_interval{};
  /// The part of the digest that is the version of the settings.
  std::uint64_t settings_digest = 0;
  /// The cluster's settings, as others are told them; nothing while only number 0 is known. The
  /// views in it are the settings keeper's.
  std::optional<wire::Settings> settings;

  [[nodiscard]] const Record& self_record() const { return *own_record; }
  /// Says which record is this node's own, from now on.
  void set_self(Slot slot) {
    self = slot;
    own_record = &table.at(slot);  // a record that was put() stays where it is
  }
  [[nodiscard]] bool is_self(Slot slot) const { return slot == self; }
  [[nodiscard]] std::size_t others() const {
    return table.live_count() - (is_live(self_record().state) ? 1 : 0);
  }
  /// No member was heard for twice the pause budget, although there are several, so the fault is
  /// more likely at this node. Profile swim does not have this rule.
  [[nodiscard]] bool hears_nobody() const {
    // The silence between two probes is normal, however short the pause budget is.
    const bool has_probes = config.detector != DetectorKind::gossip;
    const Duration usual =
        has_probes ? config.probe_interval + config.probe_timeout : Duration::zero();
    return config.profile == Profile::rollcall && others() >= 2 &&
           now - last_heard >= std::max({2 * pause_budget(), calm_silence(), usual});
  }
  /// What this node knows, in one number, for others to compare: live records and settings.
  [[nodiscard]] std::uint64_t digest() const { return table.digest() ^ settings_digest; }
  /// The same with the facts. Members that list each other compare this.
  [[nodiscard]] std::uint64_t digest_with_facts() const {
    const std::uint64_t apart = table.facts().coordinates_digest();
    return (digest() + table.facts().digest() - apart) ^ (apart & coordinates_bits);
  }
  /// Coordinates change only these bits of it.
  static constexpr std::uint64_t coordinates_bits = 0xFFFF;
  /// All members move at about the same time, which is too much to gossip in a large cluster.
  /// There, only the periodic comparisons spread coordinates.
  [[nodiscard]] bool gossips_coordinates() const {
    return table.live_count() <= coordinates_gossip_max;
  }
  static constexpr std::size_t coordinates_gossip_max = 128;
  [[nodiscard]] bool has_batches() const { return batch_interval != Duration::zero(); }
  /// Whether this node takes part: answers, probes, spreads.
  [[nodiscard]] bool is_taking_part() const {
    return phase == Phase::joining || phase == Phase::alone || phase == Phase::joined;
  }

  [[nodiscard]] wire::Envelope envelope() const {
    return {.cluster = cluster,
            .sender = self_record().life.id,
            .health = static_cast<std::uint8_t>(health.score())};
  }

  [[nodiscard]] Duration probe_interval() const {
    if (config.probe_interval != Duration::zero()) return config.probe_interval;
    const Duration calm = now - std::max(last_change, last_loss);
    return std::max(schema::probe_pace::after_calm(calm), config.probe_timeout);
  }
  /// With probe-interval auto, a calm cluster may be this silent.
  [[nodiscard]] Duration calm_silence() const {
    return config.probe_interval == Duration::zero()
               ? schema::probe_pace::slowest + config.probe_timeout
               : Duration::zero();
  }
  /// The pause that is tolerated before a silent member fails.
  [[nodiscard]] Duration pause_budget() const {
    return config.suspicion_time == Duration::zero() ? suspicion_time_auto : config.suspicion_time;
  }

  /// The reports, a judge's own among them, that shorten a suspicion to the pause budget.
  [[nodiscard]] std::size_t reports_expected() const {
    constexpr std::size_t reports_auto = 3;
    return config.suspicion_reports == 0 ? reports_auto : config.suspicion_reports;
  }

  /// The members that judge a suspected one, besides its accuser: the few before it on the ring.
  /// Suspects do not judge, so that neighbours that die together still find judges.
  static constexpr std::size_t ring_judges = 4;
  [[nodiscard]] std::vector<Slot> ring_judges_of(Slot slot, std::size_t count = ring_judges) const;
  /// The ring judges of a suspect: more if the reports need them, with one to spare.
  [[nodiscard]] std::vector<Slot> reporters_of(Slot slot) const {
    return ring_judges_of(slot, std::max(ring_judges, reports_expected() + 1));
  }
  /// The members up to so many places before and after a live one on the ring, nearest first.
  [[nodiscard]] std::vector<Slot> around(Slot slot, std::size_t places) const;

  /// Whether the slot still holds this very life, and it is live.
  [[nodiscard]] bool is_live_still(Slot slot, const LifeId& life) const {
    if (!table.is_used(slot)) return false;
    const Record& record = table.at(slot);
    return record.life.id == life && is_live(record.state);
  }

  /// How long an answer of a member may take before it counts as missing: from measured round
  /// trips, longer while this node itself is slow, never beyond the configured time-out (scaled
  /// alike).
  [[nodiscard]] Duration patience(Slot slot) const {
    static constexpr Duration floor = std::chrono::milliseconds(100);
    const Duration ceiling = config.probe_timeout;
    // A member that is reading a batch answers late.
    const Duration usual = has_batches() ? ceiling : rtt.timeout(floor, ceiling);
    const Duration of_member = std::min(3 * table.at(slot).rtt, ceiling);
    const Duration slowness = std::min(2 * health.lag(), ceiling);
    return std::max(usual, of_member) + slowness;
  }

  /// Asks for the addresses of a name, which come as Node::on_resolved.
  ResolveId look_up(const HostPort& name) {
    const ResolveId id{next_resolve_++};
    effects->add(Resolve{id, name});
    return id;
  }

  void send(const Address& to, const wire::DatagramWriter& datagram) {
    send(to, effects->keep(datagram.bytes()));
  }
  void send(const Address& to, Slice payload) {
    const auto link = routes.choose(to);
    if (!link) return;
    ++counters.datagrams_sent;
    counters.bytes_sent += payload.size;
    effects->add(SendDatagram{to, payload, *link});
    if (*link != LinkId::none && routes.is_in_doubt(*link)) effects->add(SendDatagram{to, payload});
  }

  void reply(StreamId id, const wire::StreamMessage& message, AfterReply then) const;

  void publish(EventKind kind, const Record& record, std::string by = {},
               std::string message = {}) const {
    effects->add(Publish{.kind = kind,
                         .name = record.name,
                         .life = record.life,
                         .incarnation = record.incarnation,
                         .address = record.address,
                         .by = std::move(by),
                         .message = std::move(message)});
  }
  /// Tells readers of this node's own life, once, when it takes effect.
  void publish_own_life() {
    const bool is_in = phase == Phase::joined || phase == Phase::alone;
    const Record& record = self_record();
    if (!is_in || published_life == record.life.id) return;
    published_life = record.life.id;
    publish(EventKind::member_join, record);
  }
  void warn(std::string message) const {
    publish(EventKind::protocol_warning, self_record(), {}, std::move(message));
  }

  /// The name that goes with a life, if it is known.
  [[nodiscard]] std::string name_of(const LifeId& life) const {
    const auto slot = table.find(life);
    return slot ? table.at(*slot).name : std::string();
  }

  /// Up to count different live members, at random, of those that the filter lets pass. Never
  /// this node itself.
  template <class Filter>
  std::vector<Slot> pick_any(std::size_t count, Filter allowed);
  /// The same, to send to: only partners, unless none of them passes.
  template <class Filter>
  std::vector<Slot> pick_live(std::size_t count, Filter allowed);

 private:
  std::uint64_t next_resolve_ = 1;
};

template <class Filter>
std::vector<Slot> Context::pick_live(std::size_t count, Filter allowed) {
  std::vector<Slot> picked = partners;
  std::erase_if(picked, [&](Slot slot) {
    return !table.is_used(slot) || !is_live(table.at(slot).state) || !allowed(slot);
  });
  if (picked.empty()) return pick_any(count, allowed);
  prng.shuffle(std::span(picked));
  picked.resize(std::min(count, picked.size()));
  return picked;
}

template <class Filter>
std::vector<Slot> Context::pick_any(std::size_t count, Filter allowed) {
  const SlotList& live = table.live();
  std::vector<Slot> picked;
  if (count == 0 || live.empty()) return picked;
  const auto take = [&](Slot slot) {
    if (is_self(slot) || !allowed(slot)) return;
    for (const Slot earlier : picked) {
      if (earlier == slot) return;
    }
    picked.push_back(slot);
  };
  if (live.size() <= 4 * count + 8) {
    std::vector<Slot> all(live.begin(), live.end());
    prng.shuffle(std::span(all));
    for (std::size_t i = 0; i < all.size() && picked.size() < count; ++i) take(all[i]);
    return picked;
  }
  // With this many to choose from, a few attempts find enough. A filter that refuses nearly all
  // gets fewer than possible, which callers must accept.
  for (std::size_t tries = 0; tries < 4 * count + 8 && picked.size() < count; ++tries) {
    take(live[prng.below(live.size())]);
  }
  return picked;
}

}  // namespace rollcall::gossip

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <span>
#include <string>
#include <utility>

#include "base/wall_time.hpp"
#include "protocol/gossip/node.hpp"
#include "protocol/member/commands.hpp"
#include "protocol/member/effects.hpp"
#include "protocol/member/persister.hpp"
#include "protocol/wire/messages.hpp"

namespace rollcall::member {

/// All that an extension sees of its member, and can do to it, during one input.
class Context {
 public:
  Context(gossip::Node& node, bool has_directory) : persister(has_directory), node_(node) {}

  [[nodiscard]] const gossip::Node& node() const { return node_; }
  [[nodiscard]] const gossip::MemberTable& members() const { return node_.members(); }
  [[nodiscard]] WallTime wall_time() const {
    return WallTime(std::chrono::duration_cast<WallTime::duration>(now.time_since_epoch() + epoch));
  }

  /// A deadline as other processes understand it: milliseconds of the wall clock.
  [[nodiscard]] std::string deadline_text(Instant deadline) const;
  /// Between now and `longest` from now, since clocks may differ or be set.
  [[nodiscard]] Instant deadline_in(std::string_view text, Duration longest) const;

  void add(Effect effect) const { effects->own.push_back(std::move(effect)); }
  /// The node answers it.
  void give_node(const gossip::Command& command, CommandId id = unanswered) {
    node_.on_command(id, command, now, *effects);
  }
  void set_facts(gossip::Topic topic, gossip::FactMap facts) {
    give_node(gossip::SetFactsCommand{topic, std::move(facts)});
  }
  void set_system_tag(std::string_view key, std::string value);
  /// A member-update without a change of the record. It wakes watchers and handlers of services.
  void announce_update(gossip::Slot slot) const;
  void warn(std::string message) const;

  void answer(CommandId id, Outcome outcome = {}) const;
  void refuse(CommandId id, Error error) const { answer(id, std::unexpected(std::move(error))); }
  /// Gives the answer once the newest value of this kind is on disk, or else the reason.
  template <class Kind>
  void answer_when_stored(CommandId id, Answer value = {}) {
    persister.wait<Kind>(now + Persister::wait_max,
                         [this, id, value = std::move(value)](const WriteResult& result) {
                           result ? answer(id, value) : refuse(id, result.error());
                         });
  }

  /// Encodes a frame from this member, for one of the node's effects.
  [[nodiscard]] gossip::Slice frame(const wire::StreamMessage& message) const;

  Instant now{};
  /// The wall clock, less the monotonic one.
  Duration epoch{};
  MemberEffects* effects = nullptr;
  Persister persister;

 private:
  gossip::Node& node_;
};

/// What precedes each frame of this node.
wire::Envelope envelope_of(const gossip::Node& node);
/// A warning, as readers get it.
gossip::Publish warning_of(const gossip::Node& node, std::string message);

/// A feature on top of the membership protocol. Extensions know their Context, and not each other.
///
/// Source: memberlist's Delegate.
class Extension {
 public:
  explicit Extension(Context& shared) : context_(shared) {}
  virtual ~Extension() = default;
  Extension(const Extension&) = delete;
  Extension& operator=(const Extension&) = delete;

  /// The node has started.
  virtual void start() {}
  /// False: the command is not for this extension.
  virtual bool on_command(CommandId, const Command&) { return false; }
  /// Another member has published new facts.
  virtual void on_facts(gossip::Topic, const std::string& /*member*/) {}
  /// A member has failed or left.
  virtual void on_gone(const LifeId&) {}
  /// Before those who wait for the write are answered.
  virtual void on_stored(const Persist&, const WriteResult&) {}
  /// The node's deadline has come, or that of any extension.
  virtual void on_deadline() {}
  /// Last in every input, with the records that it changed.
  virtual void after_input(std::span<const gossip::Slot>) {}

  [[nodiscard]] virtual Instant next_deadline() const { return never; }

 protected:
  Context& context_;
};

}  // namespace rollcall::member

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/local_member.hpp"

#include <algorithm>
#include <utility>

#include "protocol/consensus/mutants.hpp"
#include "protocol/wire/stream.hpp"

namespace rollcall::member {
namespace {

constexpr Duration disk_warning_interval = std::chrono::minutes(1);

gossip::Config node_config(Setup& setup, const std::optional<IdentityNotary>& notary,
                           gossip::Lineage& lineage) {
  gossip::Config config = std::move(setup.config);
  if (!setup.services.empty() || !setup.saved_services.empty()) {
    config.tags.emplace(services_tag, "");
  }
  if (!is_mutant(consensus::LifeMutant::admits_strangers)) config.lineage = &lineage;
  if (!lineage.own().is_empty()) config.tags.emplace(gossip::Lineage::tag, lineage.text());
  if (notary) config.notary = &*notary;
  return config;
}

}  // namespace

LocalMember::LocalMember(Setup setup, Instant now, WallTime wall_time)
    : identity_(setup.identity),
      notary_(identity_.own ? std::optional<IdentityNotary>(identity_.own) : std::nullopt),
      lineage_(setup.saved_lineage, setup.saved_log, stored_log_in),
      node_(node_config(setup, notary_, lineage_), setup.boot, setup.seed, now),
      context_(node_, setup.has_directory),
      keys_(context_, setup.keys, identity_.own),
      services_(context_, std::move(setup.services), setup.saved_services),
      events_(context_, setup.boot, wall_time),
      coordinates_(context_, setup.seed + 4),
      query_server_(context_, identity_),
      query_client_(context_, identity_, query_server_),
      lineage_keeper_(context_, lineage_, setup.saved_lineage, setup.has_log),
      log_bridge_(context_, lineage_keeper_, setup.has_log),
      arrival_(context_, {.remembers_peers = !setup.saved_peers.empty(),
                          .may_be_first = setup.may_be_first,
                          .may_vote = setup.may_vote,
                          .seeds = setup.seeds}) {
  set_wall_clock(now, wall_time);
  if (!setup.is_boot_stored) context_.persister.put(gossip::PersistBoot{setup.boot});
  node_.set_homes(std::move(setup.seeds), std::move(setup.saved_peers));
  if (setup.saved_settings) node_.set_settings(*setup.saved_settings);
}

void LocalMember::set_wall_clock(Instant now, WallTime wall_time) {
  context_.epoch = wall_time.time_since_epoch() - now.time_since_epoch();
}

// --- One input -------------------------------------------------------------------------------

/// Extensions may give the node commands, whose effects are looked at in turn.
template <class Input>
void LocalMember::handle(Instant now, MemberEffects& effects, Input input) {
  context_.now = now;
  context_.effects = &effects;
  std::size_t next = effects.list().size();
  input();
  while (next < effects.list().size()) on_node_effect(effects.list()[next++]);
  finish_input(next);
}

/// The effect may move when an extension adds another, so what is needed of it is copied.
void LocalMember::on_node_effect(const gossip::Effect& effect) {
  if (const auto* const event = std::get_if<gossip::Publish>(&effect)) {
    if (event->kind != EventType::member_failed && event->kind != EventType::member_leave) return;
    const LifeId life = event->life.id;
    for (Extension* const extension : extensions_) extension->on_gone(life);
  } else if (const auto* const told = std::get_if<gossip::FactsTold>(&effect)) {
    const auto [topic, name] = *told;
    for (Extension* const extension : extensions_) extension->on_facts(topic, name);
  } else if (const auto* const done = std::get_if<gossip::CommandDone>(&effect)) {
    on_node_answer(*done);
  } else if (const auto* const reply = std::get_if<gossip::Reply>(&effect)) {
    if (reply->then == gossip::AfterReply::close) query_server_.close(reply->id);
  } else if (const auto* const boot = std::get_if<gossip::PersistBoot>(&effect)) {
    context_.persister.put(*boot);
  } else if (const auto* const peers = std::get_if<gossip::PersistPeers>(&effect)) {
    context_.persister.put(*peers);
  } else if (const auto* const settings = std::get_if<gossip::PersistSettings>(&effect)) {
    context_.persister.put(*settings);
  }
}

void LocalMember::on_node_answer(const gossip::CommandDone& done) {
  if (done.id == unanswered) return;
  if (done.id == settings_command_ && done.result == gossip::CommandResult::done) {
    return context_.answer_when_stored<gossip::PersistSettings>(done.id, done);
  }
  context_.answer(done.id, done);
}

void LocalMember::finish_input(std::size_t next_effect) {
  handshake_ = {};
  warn_of_failed_joins();
  std::vector<gossip::Slot> changed = node_.take_changed_members();
  for (Extension* const extension : extensions_) extension->after_input(changed);
  const auto& effects = *context_.effects;
  while (next_effect < effects.list().size()) on_node_effect(effects.list()[next_effect++]);
  for (const gossip::Slot slot : long_suspects_.take_added()) changed.push_back(slot);
  for (const gossip::Slot slot : restarts_.take_expired()) changed.push_back(slot);
  for (const gossip::Slot slot : changed) {
    const std::size_t index = gossip::index_of(slot);
    if (index >= is_changed_.size()) is_changed_.resize(index + 1);
    if (!is_changed_[index]) changed_.push_back(slot);
    is_changed_[index] = true;
  }
  if (auto write = context_.persister.next_write(context_.now)) context_.add(std::move(*write));
  next_deadline_ = std::min(node_.next_deadline(), context_.persister.next_deadline());
  for (const Extension* const extension : extensions_) {
    next_deadline_ = std::min(next_deadline_, extension->next_deadline());
  }
}

/// Nobody waits for the outcome of tries in the background, so readers are warned.
void LocalMember::warn_of_failed_joins() {
  if (node_.phase() == Phase::joined) return join_news_.forget();
  const gossip::JoinTrouble& trouble = node_.join_trouble();
  if (std::exchange(failed_joins_, trouble.number) == trouble.number) return;
  if (auto news = join_news_.next(trouble.attempts, context_.now)) context_.warn(std::move(*news));
}

std::vector<gossip::Slot> LocalMember::take_changed_members() {
  for (const gossip::Slot slot : changed_) is_changed_[gossip::index_of(slot)] = false;
  return std::exchange(changed_, {});
}

// --- Inputs ----------------------------------------------------------------------------------

void LocalMember::start(Instant now, MemberEffects& effects) {
  handle(now, effects, [&] {
    node_.start(now, effects);
    for (Extension* const extension : extensions_) extension->start();
  });
}

void LocalMember::stop(Instant now, MemberEffects& effects) {
  context_.now = now;
  context_.effects = &effects;
  services_.stop();
  for (Persist& value : context_.persister.stop()) context_.add(std::move(value));
}

void LocalMember::on_command(CommandId id, const Command& command, Instant now,
                             MemberEffects& effects) {
  handle(now, effects, [&] {
    for (Extension* const extension : extensions_) {
      if (extension->on_command(id, command)) return;
    }
    const auto& for_node = std::get<gossip::Command>(command);
    const auto* const change = std::get_if<gossip::ChangeSettingsCommand>(&for_node);
    if (change != nullptr && change->scope == SettingsScope::cluster) settings_command_ = id;
    context_.give_node(for_node, id);
  });
}

void LocalMember::on_stored(const WriteResult& result, Instant now, MemberEffects& effects) {
  handle(now, effects, [&] {
    const Persist& value = context_.persister.writing();
    for (Extension* const extension : extensions_) extension->on_stored(value, result);
    // KeyRotation has its own words for the key file.
    const bool is_key_file = std::holds_alternative<PersistKeyFile>(value);
    // A log id that is stored already is not written again.
    const bool is_written = result && !std::holds_alternative<PersistLog>(value);
    if (!is_key_file && !result && now >= next_disk_warning_) {
      next_disk_warning_ = now + disk_warning_interval;
      context_.warn(result.error().message);
    } else if (!is_key_file && is_written && next_disk_warning_ != Instant()) {
      next_disk_warning_ = Instant();
      context_.warn("the data directory accepts writes again");
    }
    context_.persister.on_stored(result, now);
  });
}

void LocalMember::on_deadline(Instant now, MemberEffects& effects) {
  handle(now, effects, [&] {
    if (now >= node_.next_deadline()) node_.on_deadline(now, effects);
    for (Extension* const extension : extensions_) extension->on_deadline();
    context_.persister.on_deadline(now);
  });
}

void LocalMember::on_datagram(const Address& from, Bytes datagram, Instant now,
                              MemberEffects& effects, gossip::LinkId link) {
  handle(now, effects, [&] { node_.on_datagram(from, datagram, now, effects, link); });
}

void LocalMember::on_link(const gossip::LinkNews& news, Instant now, MemberEffects& effects) {
  handle(now, effects, [&] { node_.on_link(news, now, effects); });
}

void LocalMember::on_unreachable(const Address& to, gossip::Unreachable what, Instant now,
                                 MemberEffects& effects) {
  handle(now, effects, [&] { node_.on_unreachable(to, what, now, effects); });
}

void LocalMember::on_request(gossip::StreamId id, const Address& from, Bytes frame, Instant now,
                             MemberEffects& effects) {
  handle(now, effects, [&] {
    if (wire::is_question(frame)) return query_server_.on_request(id, frame, handshake_);
    node_.on_request(id, from, frame, now, effects);
  });
}

void LocalMember::on_stream_closed(gossip::StreamId id, gossip::CloseReason reason, Instant now,
                                   MemberEffects& effects) {
  handle(now, effects, [&] {
    if (!query_server_.close(id)) node_.on_stream_closed(id, reason, now, effects);
  });
}

void LocalMember::on_exchange_reply(gossip::ExchangeId id, Bytes frame, Instant now,
                                    MemberEffects& effects) {
  handle(now, effects, [&] {
    if (is_query(id)) return query_client_.on_reply(id, frame, handshake_);
    node_.on_exchange_reply(id, frame, now, effects);
  });
}

void LocalMember::on_exchange_failed(gossip::ExchangeId id, gossip::ExchangeError error,
                                     Instant now, MemberEffects& effects) {
  handle(now, effects, [&] {
    if (is_query(id)) return query_client_.on_failed(id, error);
    node_.on_exchange_failed(id, error, now, effects);
  });
}

void LocalMember::on_watch_opened(gossip::WatchId id, Bytes frame, Instant now,
                                  MemberEffects& effects) {
  handle(now, effects, [&] { node_.on_watch_opened(id, frame, now, effects); });
}

void LocalMember::on_watch_closed(gossip::WatchId id, gossip::CloseReason reason, Instant now,
                                  MemberEffects& effects) {
  handle(now, effects, [&] { node_.on_watch_closed(id, reason, now, effects); });
}

void LocalMember::on_resolved(gossip::ResolveId id, std::span<const Address> addresses,
                              gossip::ResolveError error, Instant now, MemberEffects& effects) {
  handle(now, effects, [&] { node_.on_resolved(id, addresses, error, now, effects); });
}

void LocalMember::on_hosts(std::span<const HostPort> hosts, Instant now, MemberEffects& effects) {
  handle(now, effects, [&] { node_.on_hosts(hosts, now, effects); });
}

std::expected<Address, wire::RefusalCode> LocalMember::admit(const LifeId& life,
                                                             std::string_view name, Bytes handshake,
                                                             std::string_view proof) const {
  const gossip::MemberTable& members = node_.members();
  const auto slot = members.find(life);
  if (!slot || members.at(*slot).name != name) {
    return std::unexpected(wire::RefusalCode::not_joined);
  }
  if (!identity_.believes(seal::StreamIdentity::opener, name, handshake, proof)) {
    return std::unexpected(wire::RefusalCode::unproven);
  }
  return members.at(*slot).address;
}

}  // namespace rollcall::member

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/settings/settings_keeper.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/cluster.hpp"
#include "protocol/gossip/mutants.hpp"

namespace rollcall::gossip {
namespace {

/// Part of the digest that pings and acks carry; 0 for what travels nowhere.
std::uint64_t digest_of(const SettingsVersion& version) {
  if (version.number == 0) return 0;
  return hash_combine(hash_combine(version.number, version.origin.high), version.origin.low);
}

/// What others will have of them: shares to the millionth. What is no value stays, to be refused.
ClusterSettings as_told(const ClusterSettings& settings) {
  return schema::from_numbers(schema::numbers_of(settings)).value_or(settings);
}

}  // namespace

SettingsKeeper::SettingsKeeper(Context& context, Gossip& gossip, SettingsListener& listener)
    : context_(context),
      gossip_(gossip),
      listener_(listener) {
  cluster_.settings = static_cast<const ClusterSettings&>(context.config);
  in_force_ = cluster_;
}

void SettingsKeeper::put_in_force(VersionedSettings settings) {
  const ClusterSettings before = in_force_.settings;
  if (!settings.is_local) {
    cluster_ = settings;
    values_.clear();
    wire::append_values(schema::numbers_of(cluster_.settings), values_);
    wire::append_values(cluster_.more, values_);
    context_.settings_digest = digest_of(cluster_.version);
    context_.settings.reset();
    if (cluster_.version.number > 0) {
      context_.settings = wire::Settings{.number = cluster_.version.number,
                                         .origin = cluster_.version.origin,
                                         .by = cluster_.by,
                                         .values = values_};
    }
  }
  in_force_ = std::move(settings);
  static_cast<ClusterSettings&>(context_.config) = in_force_.settings;
  listener_.on_settings_changed(before);
}

void SettingsKeeper::restore(const VersionedSettings& kept) {
  if (kept.version.number > 0) put_in_force(kept);
}

// --- Changes asked for here ------------------------------------------------------------------

CommandDone SettingsKeeper::change(const ChangeSettingsCommand& command) {
  CommandDone done{.id = {}, .result = CommandResult::done, .attempts = {}};
  const std::uint64_t number = cluster_.version.number;
  const bool is_other_origin =
      command.expected_origin && *command.expected_origin != cluster_.version.origin;
  if (is_other_origin || command.expected_number.value_or(number) != number) {
    done.result = CommandResult::version_mismatch;
    return done;
  }
  const bool is_local = command.scope == SettingsScope::local;
  if (!is_local && number >= number_max) {
    done.result = CommandResult::not_allowed;
    return done;
  }
  // What was this member's own does not become everybody's by another change.
  const ClusterSettings& base = is_local ? in_force_.settings : cluster_.settings;
  VersionedSettings wanted{.settings = as_told(schema::apply(command.change, base)),
                           .version = cluster_.version,
                           .by = context_.config.name,
                           .is_local = is_local,
                           .more = cluster_.more};
  done.problems = validate(wanted.settings, context_.config.profile);
  if (!done.problems.empty()) {
    done.result = CommandResult::invalid;
    return done;
  }
  if (!is_local) wanted.version = {number + 1, context_.self_record().life.id};
  const VersionedSettings before = in_force_;
  put_in_force(std::move(wanted));
  publish(before);
  if (!is_local) gossip_.announce_settings();
  return done;
}

// --- Changes made elsewhere ------------------------------------------------------------------

bool SettingsKeeper::is_newer(const wire::Settings& told) const {
  if (is_mutant(Mutant::settings_ties_undecided)) return told.number > cluster_.version.number;
  return SettingsVersion{told.number, told.origin} > cluster_.version;
}

void SettingsKeeper::refuse(const wire::Settings& told, const std::string& why) {
  ++context_.counters.datagrams_refused;
  if (context_.now < next_report_) return;
  next_report_ = context_.now + report_spacing;
  context_.warn("settings " + std::to_string(told.number) + ", changed at '" +
                std::string(told.by) + "', were ignored: " + why);
}

std::optional<ClusterSettings> SettingsKeeper::read(const wire::Settings& told,
                                                    std::uint64_t jump_max) {
  if (told.number > number_max || told.number - cluster_.version.number > jump_max) {
    refuse(told,
           "their number is implausibly far above " + std::to_string(cluster_.version.number));
    return std::nullopt;
  }
  auto settings = schema::from_numbers(wire::read_values(told));
  if (!settings) {
    refuse(told, "this version of rollcall does not know one of the values");
    return std::nullopt;
  }
  const auto problems = validate(*settings, context_.config.profile);
  if (problems.empty()) return settings;
  refuse(told, problems.front().field + ": " + problems.front().message);
  return std::nullopt;
}

/// True if they are in force now.
bool SettingsKeeper::adopt(const wire::Settings& told, std::uint64_t jump_max) {
  if (!is_newer(told)) return false;
  const auto settings = read(told, jump_max);
  if (!settings) return false;
  const VersionedSettings before = in_force_;
  put_in_force({.settings = *settings,
                .version = {told.number, told.origin},
                .by = std::string(told.by),
                .is_local = false,
                .more = schema::unknown_numbers(wire::read_values(told))});
  publish(before);
  return true;
}

void SettingsKeeper::on_told(const wire::Settings& told, const Address& from) {
  if (adopt(told, number_jump_max)) return gossip_.announce_settings();
  const SettingsVersion version{told.number, told.origin};
  if (version == cluster_.version) gossip_.facts().on_settings_heard();
  const bool is_older = version < cluster_.version;
  if (!is_older || context_.now < next_reminder_) return;
  next_reminder_ = context_.now + reminder_spacing;
  send_to(from);
}

void SettingsKeeper::on_compared(const std::optional<wire::Settings>& told) {
  if (told && adopt(*told, number_max)) gossip_.announce_settings();
}

void SettingsKeeper::on_welcomed(const std::optional<wire::Settings>& told) {
  if (told) adopt(*told, number_max);
}

void SettingsKeeper::publish(const VersionedSettings& before) {
  const Record& self = context_.self_record();
  context_.effects->add(Publish{.kind = EventKind::protocol_changed,
                                .name = self.name,
                                .life = self.life,
                                .incarnation = self.incarnation,
                                .address = self.address,
                                .by = in_force_.by,
                                .message = {},
                                .settings = {{before, in_force_}}});
  if (!in_force_.is_local) context_.effects->add(PersistSettings{in_force_});
}

void SettingsKeeper::send_to(const Address& address) {
  if (!context_.settings) return;
  wire::DatagramWriter writer(context_.envelope());
  const bool fits = writer.add(*context_.settings);
  ROLLCALL_CHECK(fits);
  context_.send(address, writer);
}

}  // namespace rollcall::gossip

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/agreement/operator.hpp"

#include <algorithm>

namespace rollcall::sim::agreement {

void Operator::begin(Duration interval) {
  if (is_stopped_) return;
  world_.after(prng_.between(Duration::zero(), 2 * interval),
               [this, interval] { begin(interval); });
  const std::size_t member = prng_.below(world_.size());
  if (!world_.is_running(member) || world_.is_paused(member)) return;
  checkers_.membership().note_command();
  const auto ignore = [](const member::Outcome&) {};
  switch (prng_.below(8)) {
    case 0:
      return change_settings(member);
    case 1:
      return world_.command(
          member, UserEvent{.name = "deploy", .payload = std::to_string(++commands_)}, ignore);
    case 2:
      return world_.command(member, member::StartQuery{{.name = "uptime", .timeout = 2s}}, ignore);
    case 3:
    case 4:
      return change_service(member);
    default:
      return rotate_key(member);
  }
}

void Operator::found(std::size_t member) {
  if (checkers_.reference().index() > 0) return;
  if (world_.log(member) != nullptr) world_.log(member)->found(10s);
  world_.after(1s, [this, member] { found(member); });
}

void Operator::change_service(std::size_t member) {
  const std::string id = "checkout-api-" + std::to_string(prng_.below(3));
  const bool adds = !world_.local(member).services().contains(id);
  const std::uint64_t number = ++commands_;
  acknowledged_[member].services[id] = {number, std::nullopt};
  const auto done = [this, member, id, adds, number](const member::Outcome& outcome) {
    auto& [last, is_there] = acknowledged_[member].services[id];
    if (!outcome || last != number) return;
    is_there = adds;
    ++checkers_.counts().changes;
  };
  if (!adds) return world_.command(member, member::DeregisterService{id}, done);
  world_.command(member, RegisterService{{.id = id, .name = "checkout-api", .port = 8443}}, done);
}

void Operator::change_settings(std::size_t member) {
  const gossip::VersionedSettings& before = world_.local(member).node().settings();
  const gossip::ChangeSettingsCommand command{
      .change = {.indirect_probes = before.settings.indirect_probes == 3 ? 4 : 3},
      .expected_number = before.version.number};
  world_.command(
      member, command,
      [this, member, number = before.version.number + 1](const member::Outcome& outcome) {
        if (!outcome) return;
        if (std::get<gossip::CommandDone>(*outcome).result != gossip::CommandResult::done) return;
        acknowledged_[member].settings = std::max(acknowledged_[member].settings, number);
        ++checkers_.counts().changes;
      });
}

void Operator::rotate_key(std::size_t member) {
  // Changes are ordered by the millisecond, and missing() must know which one was the last.
  if (world_.now() < std::exchange(next_key_command_, world_.now() + 1ms)) return;
  const KeyReport report = world_.local(member).key_report().value();
  KeyChange change{.step = KeyStep::add, .key = draw_key(prng_)};
  // The newest key is the last one, until it is used.
  if (report.keys.size() > 1) {
    const bool is_used = used_.contains(report.keys.back());
    change = {.step = is_used ? KeyStep::remove : KeyStep::use, .key = report.keys.back()};
  }
  used_.insert(report.keys.front());
  // A member cannot protect machines that it has not heard of; the operator counts them.
  if (change.step == KeyStep::remove && report.members.size() < world_.size()) return;
  const std::uint64_t number = ++commands_;
  auto before = std::exchange(key_step_, std::nullopt);
  const std::uint64_t uses = acknowledged_[member].key_uses + 1;
  const std::uint64_t previous = std::exchange(last_key_command_, number);
  world_.command(member, change, [=, this](const member::Outcome& outcome) {
    const bool is_last = last_key_command_ == number;
    if (!outcome) {
      const ErrorCode code = outcome.error().code;
      if (!is_last || code == ErrorCode::storage || code == ErrorCode::timeout) return;
      key_step_ = before;  // nothing was changed
      last_key_command_ = previous;
      return;
    }
    const auto& made = std::get<KeyReport>(*outcome);
    if (acknowledged_[member].key_uses == uses) {
      acknowledged_[member].key_change = report.change + 1;
    }
    if (is_last) key_step_ = {member, world_.machine(member).directories, made.keys};
    ++checkers_.counts().changes;
    checkers_.counts().keys_removed += change.step == KeyStep::remove ? 1U : 0U;
  });
}

/// Only the member where a change was made passes it on, so it must not have forgotten it.
std::string Operator::missing() const {
  if (!key_step_ || world_.machine(key_step_->member).directories != key_step_->directory) {
    return {};
  }
  const auto is_unknown = [this](const std::string& key) {
    return std::ranges::find(key_step_->keys, key) == key_step_->keys.end();
  };
  for (std::size_t member = 0; member < world_.size(); ++member) {
    if (!world_.is_running(member)) continue;
    const std::vector<std::string> keys = world_.local(member).key_report()->keys;
    // It takes a further key in its file for one that was put there by hand, and keeps the file.
    const bool keeps_its_file =
        without_record_.contains(member) && std::ranges::any_of(keys, is_unknown);
    if (keys == key_step_->keys || keeps_its_file) continue;
    return world_.name(member) + " lacks the keys that " + world_.name(key_step_->member) +
           " has acknowledged";
  }
  return {};
}

void Operator::on_member_start(std::size_t member) {
  given_.erase(member);
  Acknowledged& acknowledged = acknowledged_[member];
  const std::uint64_t directory = world_.machine(member).directories;
  const bool has_new_disk = acknowledged.directory != directory;
  if (acknowledged.directory != 0) checkers_.tally("durability").judges_unless(has_new_disk);
  if (has_new_disk) acknowledged = {directory};
  const member::LocalMember& local = world_.local(member);
  const auto object = [&](const std::string& what) {
    checkers_.object("durability",
                     world_.name(member) + " has lost the acknowledged change of " + what);
  };
  for (const auto& [id, last] : acknowledged.services) {
    if (last.second && *last.second != local.services().contains(id)) object("the service " + id);
  }
  if (local.node().settings().version.number < acknowledged.settings) object("the settings");
  if (local.key_report()->change < acknowledged.key_change) object("the keys");
  if (local.key_report()->change == 0) {
    without_record_.insert(member);
  }
}

void Operator::on_member_effect(std::size_t member, const member::Effect& effect) {
  if (const auto* const event = std::get_if<member::DeliverEvent>(&effect)) {
    const std::uint64_t number = std::stoull(event->event.payload);
    const std::uint64_t last =
        std::exchange(given_[member].last_events[event->sender.life.id], number);
    ++checkers_.tally("user-events").judged;
    if (number > last) return;
    checkers_.object("user-events", world_.name(member) + " is given event " +
                                        std::to_string(number) + " of " + event->sender.name +
                                        " after " + std::to_string(last));
  } else if (const auto* const reply = std::get_if<member::QueryAnswered>(&effect)) {
    if (reply->answer.state == AnswerState::heard) return;
    given_[member].answers[reply->query].insert(reply->answer.member);
  } else if (std::holds_alternative<member::UseKeys>(effect)) {
    without_record_.erase(member);
    acknowledged_[member].key_change = 0;
    ++acknowledged_[member].key_uses;
  } else if (const auto* const done = std::get_if<member::Done>(&effect)) {
    on_query_end(member, *done);
  }
}

void Operator::on_query_end(std::size_t member, const member::Done& done) {
  const auto* const asked = done.outcome ? std::get_if<std::size_t>(&*done.outcome) : nullptr;
  if (asked == nullptr) return;
  const std::multiset<std::string> answers = std::move(given_[member].answers[done.id]);
  given_[member].answers.erase(done.id);
  ++checkers_.tally("queries").judged;
  if (answers.size() == *asked && std::ranges::adjacent_find(answers) == answers.end()) return;
  checkers_.object("queries", world_.name(member) + " has asked " + std::to_string(*asked) +
                                  " members, and has " + std::to_string(answers.size()) +
                                  " answers");
}

}  // namespace rollcall::sim::agreement

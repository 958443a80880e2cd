// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/keys/key_rotation.hpp"

#include <utility>

#include "protocol/member/mutants.hpp"

namespace rollcall::member {
namespace {

Error no_keys_error() {
  return {
      ErrorCode::not_allowed,
      "this agent has no key, so its cluster's traffic is not encrypted; restart the agents one "
      "by one with --key-file (SECURITY.md, \"Turning on encryption\")",
      "key-file"};
}

}  // namespace

KeyRotation::KeyRotation(Context& context, const KeySetup& setup,
                         const seal::SharedIdentity& identity)
    : Extension(context),
      has_file_(setup.has_file) {
  if (!setup.keys) return;
  keeper_.emplace(setup.keys, context.node().config().cluster, context.node().config().name,
                  identity);
  if (setup.refuses_open) keeper_->refuse_open();
  is_file_outdated_ = !is_mutant(Mutant::key_changes_forgotten) && keeper_->restore(setup.changes);
  first_key_ = keeper_->keys()->first().id;
}

void KeyRotation::start() {
  if (keeper_) is_file_outdated_ ? use_new_keys() : publish();
}

std::expected<KeyReport, Error> KeyRotation::report() const {
  if (!keeper_) return std::unexpected(no_keys_error());
  return keeper_->report(context_.members());
}

bool KeyRotation::on_command(CommandId id, const Command& command) {
  const auto* const wanted = std::get_if<KeyChange>(&command);
  if (wanted == nullptr) return false;
  if (const auto changed = change(*wanted); !changed) {
    context_.refuse(id, changed.error());
    return true;
  }
  use_new_keys();
  answer_when_stored(id);
  return true;
}

std::expected<void, Error> KeyRotation::change(const KeyChange& wanted) {
  if (!keeper_) return std::unexpected(no_keys_error());
  const Phase phase = context_.node().phase();
  if (phase != Phase::joined && phase != Phase::alone) {
    return std::unexpected(Error{ErrorCode::not_allowed,
                                 "this member is not in the cluster: its phase is " +
                                     std::string(to_text(phase)) + "; nothing was changed",
                                 {}});
  }
  const auto unix_ms = context_.wall_time().time_since_epoch() / std::chrono::milliseconds(1);
  return keeper_->change(wanted, context_.members(), static_cast<std::uint64_t>(unix_ms));
}

void KeyRotation::answer_when_stored(CommandId id) {
  const Instant until = context_.now + Persister::wait_max;
  const auto answer = [this, id](const WriteResult& result) {
    if (!result) return context_.refuse(id, result.error());
    context_.answer(id, keeper_->report(context_.members()));
  };
  context_.persister.wait<PersistKeyFile>(until, [this, until, answer](const WriteResult& result) {
    result ? context_.persister.wait<PersistKeyChanges>(until, answer) : answer(result);
  });
}

void KeyRotation::on_facts(gossip::Topic topic, const std::string& member) {
  if (topic != gossip::Topic::keys || !keeper_) return;
  const std::uint64_t before = keeper_->latest();
  if (keeper_->follow(context_.members(), member)) return use_new_keys();
  // The keys are the same, but somebody may have been expelled.
  if (keeper_->latest() == before) return;
  publish();
  if (has_file_ && keeper_->is_saved()) context_.persister.put(PersistKeyChanges{keeper_->kept()});
}

void KeyRotation::use_new_keys() {
  context_.warn(keeper_->text());
  context_.add(UseKeys{keeper_->keys()});
  keeper_->set_saved(!has_file_ && keeper_->keys()->first().id == first_key_);
  publish();
  if (has_file_) context_.persister.put(PersistKeyFile{keeper_->keys()});
}

void KeyRotation::on_stored(const Persist& value, const WriteResult& result) {
  const auto* const file = std::get_if<PersistKeyFile>(&value);
  if (file == nullptr || file->keys != keeper_->keys()) return;
  const std::string error = result ? "" : result.error().message;
  if (std::exchange(file_error_, error) != error && !result) {
    context_.warn("the new keys are not in the key file, and would be lost on a restart: " + error);
  }
  if (!result) return;
  keeper_->set_saved(true);
  publish();
  context_.persister.put(PersistKeyChanges{keeper_->kept()});
}

void KeyRotation::publish() {
  context_.set_facts(gossip::Topic::keys, keeper_->facts());
}

}  // namespace rollcall::member

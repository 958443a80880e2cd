// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "base/sample_names_test.hpp"
#include "protocol/member/local_member.hpp"
#include "protocol/seal/keys_test.hpp"

namespace rollcall::member {

/// One member alone, whose disk ends a write when the test says so.
class LocalMemberTest : public testing::Test {
 protected:
  LocalMemberTest() { start(true); }

  void start(bool has_directory) {
    member::Setup setup{.has_directory = has_directory};
    setup.saved_services = disk_;
    setup.services = configured_;
    setup.config.name = "a"_host;
    setup.config.advertise = Address::v4(10, 0, 0, 1, 7420);
    setup.keys = {.keys = std::make_shared<const seal::KeyRing>(seal::ring(seal::key_one)),
                  .has_file = true};
    member_.emplace(std::move(setup), now_, WallTime(now_.time_since_epoch()));
    member_->start(now_, effects_);
    collect();
    while (writing_) end_write();
  }
  CommandId give(const Command& command) {
    const CommandId id{++commands_};
    member_->on_command(id, command, now_, effects_);
    collect();
    return id;
  }
  void end_write(const WriteResult& result = {}) {
    ASSERT_TRUE(writing_);
    if (result) write_to_disk(*writing_);
    writing_.reset();
    member_->on_stored(result, now_, effects_);
    collect();
  }
  void write_to_disk(const Persist& value) {
    if (const auto* const services = std::get_if<PersistServices>(&value)) {
      for (const auto& [id, row] : services->rows) disk_[id] = row;
      std::erase_if(disk_, [](const auto& row) { return row.second.empty(); });
    }
  }
  void restart_after(Duration downtime, bool is_crash = false) {
    while (writing_) end_write();
    if (!is_crash) member_->stop(now_, effects_);
    for (const Effect& effect : std::exchange(effects_.own, {})) {
      if (const auto* const value = std::get_if<Persist>(&effect)) write_to_disk(*value);
    }
    now_ += downtime;
    start(true);
  }
  void found(Health health, const std::string& note, const std::string& check = {}) {
    give(CheckResult{{"checkout-api", check}, health, note});
  }
  [[nodiscard]] std::string state() const {
    return std::string(to_text(health())) + ": " + member_->services().at("checkout-api").note;
  }
  void fail_write() { end_write(std::unexpected(Error{ErrorCode::storage, "no space left"})); }
  void run_for(Duration duration) {
    const Instant end = now_ + duration;
    while (member_->next_deadline() <= end) {
      now_ = std::max(now_, member_->next_deadline());
      member_->on_deadline(now_, effects_);
      collect();
    }
    now_ = end;
  }
  void collect() {
    for (Effect& effect : std::exchange(effects_.own, {})) {
      if (const auto* const done = std::get_if<Done>(&effect)) {
        EXPECT_TRUE(outcomes_.emplace(done->id, done->outcome).second) << "answered twice";
      } else if (const auto* const value = std::get_if<Persist>(&effect)) {
        writing_ = *value;
      }
      seen_.push_back(std::move(effect));
    }
  }
  /// "waits", "done", or the error's message.
  [[nodiscard]] std::string outcome(CommandId id) const {
    const auto found = outcomes_.find(id);
    if (found == outcomes_.end()) return "waits";
    return found->second ? "done" : found->second.error().message;
  }
  template <class Kind>
  [[nodiscard]] std::vector<Kind> seen() const {
    std::vector<Kind> list;
    for (const Effect& effect : seen_) {
      if (const auto* const one = std::get_if<Kind>(&effect)) list.push_back(*one);
    }
    return list;
  }
  CommandId offer(Service service = {}) {
    if (service.id.empty()) service.id = "checkout-api";
    service.name = "checkout-api";
    return give(RegisterService{std::move(service)});
  }
  [[nodiscard]] Health health() const { return member_->services().at("checkout-api").health; }
  [[nodiscard]] bool is_offered() const { return member_->services().contains("checkout-api"); }
  [[nodiscard]] std::vector<std::string> warnings() const {
    std::vector<std::string> all;
    for (const gossip::Effect& effect : effects_.list()) {
      const auto* const event = std::get_if<gossip::Publish>(&effect);
      if (event != nullptr && !event->message.empty()) all.push_back(event->message);
    }
    return all;
  }

  Instant now_{std::chrono::hours(1000)};
  std::optional<LocalMember> member_;
  MemberEffects effects_;
  ServiceRows disk_;
  Services configured_;
  std::optional<Persist> writing_;
  std::map<CommandId, Outcome> outcomes_;
  std::vector<Effect> seen_;
  std::uint64_t commands_ = 0;
};

}  // namespace rollcall::member

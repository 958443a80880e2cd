// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/sample_names_test.hpp"
#include "base/wall_time.hpp"
#include "daemon/agent/api/fake_agent_test.hpp"

/// The API of a member in a cluster of three, for the tests of its paths.
namespace rollcall::agent {

inline constexpr WallTime sample_moment(std::chrono::milliseconds(1'700'000'000'123));

inline Member make_member(const std::string& name, MemberState state) {
  Member member;
  member.name = name;
  member.id.assign(32, '0');
  member.id.back() = name.front();
  member.address = "10.0.0.1:7420";
  member.state = state;
  member.incarnation = 3;
  member.since = sample_moment;
  return member;
}

inline MemberList make_list(const std::vector<Member>& members) {
  auto storage = std::make_shared<MemberList::Storage>();
  for (const Member& member : members) {
    storage->push_back(std::make_shared<const Member>(member));
  }
  return {"a"_host, std::move(storage)};
}

/// A member that is told what to say, and remembers what it was asked.
class FakeAgent final : public GroupsAgent {
 public:
  [[nodiscard]] MemberList members() const override { return list; }
  [[nodiscard]] Status status() const override {
    Status now = state;
    now.event_index = events.empty() ? 0 : events.back()->index;
    return now;
  }
  [[nodiscard]] EventBatch events_since(std::uint64_t since, std::size_t max) const override {
    EventBatch batch;
    for (const auto& event : events) {
      if (event->index > since && batch.events.size() < max) batch.events.push_back(event);
    }
    batch.gap = !events.empty() && since + 1 < events.front()->index;
    return batch;
  }
  void unsteady(Agent::UnsteadyCallback done) const override { done(unsteady_members); }
  void join(const std::vector<std::string>& seeds, Agent::JoinCallback done) override {
    joined = seeds;
    done(join_result);
  }
  void cancel_join() override { ++cancelled_joins; }
  void leave(Agent::DoneCallback done) override {
    ++leaves;
    done({});
  }
  void force_leave(const std::string& name, Agent::DoneCallback done) override {
    forced.push_back(name);
    done(force_result);
  }
  void set_faults(const FaultPlan& plan, Agent::DoneCallback done) override {
    fault_plan = plan;
    done(fault_result);
  }
  [[nodiscard]] FaultsInForce faults() const override { return faults_in_force; }
  void change_tags(const TagChanges& changes, TagsCallback done) override {
    if (tags_error) return done(std::unexpected(*tags_error));
    done(changed_tags({{"old", "1"}, {"gone", "2"}}, changes));
  }

  void add_events(std::uint64_t first, std::uint64_t last) {
    for (std::uint64_t index = first; index <= last; ++index) {
      Event event;
      event.index = index;
      event.type = EventType::member_suspect;
      event.time = sample_moment;
      event.member = make_member("b"_host, MemberState::suspect);
      event.by = "c"_host;
      events.push_back(std::make_shared<const Event>(event));
    }
  }

  MemberList list;
  Status state;
  std::vector<std::shared_ptr<const Event>> events;
  std::expected<std::vector<Steadiness>, Error> unsteady_members;
  std::vector<std::string> joined;
  std::expected<JoinReport, Error> join_result;
  int cancelled_joins = 0;
  std::expected<void, Error> force_result;
  std::vector<std::string> forced;
  int leaves = 0;
  std::optional<FaultPlan> fault_plan;
  std::expected<void, Error> fault_result;
  FaultsInForce faults_in_force;
  std::optional<Error> tags_error;
};

class ApiTest : public ApiFixture<FakeAgent> {
 protected:
  ApiTest() {
    Member a = make_member("a"_host, MemberState::alive);
    a.tags = {{"role", "db"}, {"zone", "\"1\"\n"}};
    a.rtt = std::chrono::nanoseconds(1'234'567);
    a.version = "0.2.0";
    Member c = make_member("c"_host, MemberState::failed);
    c.tags = {{"role", "db"}};
    agent_.list = make_list({a, make_member("b"_host, MemberState::suspect), c});
    agent_.state.cluster = "test";
    agent_.state.name = "a"_host;
    agent_.state.phase = Phase::joined;
    config_.settings.cluster = "test";
  }
};

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "embedded/runtime/embedding/member_groups.hpp"
#include "rollcall/agent.hpp"

namespace rollcall::agent {

/// New values by tag; nothing removes the tag.
using TagChanges = std::map<std::string, std::optional<std::string>, std::less<>>;

/// What the HTTP API needs of a member. Nothing here waits; answers come by callback, on any
/// thread, exactly once.
///
/// Threads: the agent's functions are called by the caller's thread, except those that wait:
///          they are given to `run_later`, which must run them one after the other on a thread
///          that may wait.
class AgentPort {
 public:
  using Executor = std::function<void(std::function<void()>)>;
  using TagsCallback = std::function<void(std::expected<Tags, Error>)>;

  AgentPort(Agent& agent, Executor run_later)
      : agent_(&agent),
        run_later_(std::move(run_later)),
        tags_(agent.options().tags) {}
  AgentPort(const AgentPort&) = delete;
  AgentPort& operator=(const AgentPort&) = delete;
  virtual ~AgentPort() = default;

  [[nodiscard]] virtual MemberList members() const { return agent_->members(); }
  [[nodiscard]] virtual Status status() const { return agent_->status(); }
  virtual void unsteady(Agent::UnsteadyCallback done) const { agent_->unsteady(std::move(done)); }
  [[nodiscard]] virtual EventBatch events_since(std::uint64_t since, std::size_t max) const {
    return agent_->events_since(since, max);
  }
  [[nodiscard]] virtual std::shared_ptr<const SettingsInForce> settings() const {
    return agent_->settings();
  }
  virtual void join(const std::vector<std::string>& seeds, Agent::JoinCallback done) {
    agent_->join(seeds, std::move(done));
  }
  virtual void cancel_join() { agent_->cancel_join(); }
  /// It is not expected back.
  virtual void leave(Agent::DoneCallback done) { agent_->leave_for_good(std::move(done)); }
  virtual void force_leave(const std::string& name, Agent::DoneCallback done) {
    agent_->force_leave(name, std::move(done));
  }
  virtual void change_settings(const SettingsChange& change, SettingsScope scope,
                               const std::optional<SettingsVersion>& expected,
                               Agent::SettingsCallback done) {
    agent_->change_settings(change, scope, expected, std::move(done));
  }
  virtual void keys(Agent::KeysCallback done) const { agent_->keys(std::move(done)); }
  virtual void change_keys(const KeyChange& change, Agent::KeysCallback done) {
    agent_->change_keys(change, std::move(done));
  }
  virtual void change_services(const ServiceChange& change, Agent::DoneCallback done) {
    agent_->change_services(change, std::move(done));
  }
  virtual void drains(Agent::DrainsCallback done) const { agent_->drains(std::move(done)); }
  virtual void deregister_service(const std::string& id, Agent::DoneCallback done) {
    agent_->deregister_service(id, std::move(done));
  }
  virtual void send_event(const std::string& name, const std::string& payload,
                          Agent::DoneCallback done) {
    agent_->send_event(name, payload, std::move(done));
  }
  virtual void query(const Query& query, QueryHooks hooks) {
    agent_->query(query, std::move(hooks));
  }
  virtual void report_service(const std::string& id, Health health, const std::string& note,
                              Agent::DoneCallback done) {
    agent_->report_service(id, health, note, std::move(done));
  }
  virtual void set_faults(const FaultPlan& plan, Agent::DoneCallback done) {
    agent_->set_faults(plan, std::move(done));
  }
  [[nodiscard]] virtual FaultsInForce faults() const { return agent_->faults(); }
  /// Views, leaders and groups; null if agreement is off. Stays the same for the lifetime of the
  /// port.
  [[nodiscard]] virtual runtime::MemberGroups* groups() const {
    return runtime::groups_of(*agent_);
  }
  /// Gives back all tags as they are afterwards.
  virtual void change_tags(const TagChanges& changes, TagsCallback done);

 protected:
  /// For a fake, which must override every function.
  AgentPort() = default;

 private:
  Agent* agent_ = nullptr;
  Executor run_later_;
  Tags tags_;  // only touched by what run_later_ runs
};

/// The tags with the changes made.
Tags changed_tags(Tags tags, const TagChanges& changes);

}  // namespace rollcall::agent

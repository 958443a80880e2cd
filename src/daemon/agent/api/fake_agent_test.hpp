// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string>
#include <utility>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "base/sample_names_test.hpp"
#include "daemon/agent/api/api.hpp"
#include "daemon/agent/api/groups/fake_groups_test.hpp"
#include "system/http/recording_responder_test.hpp"

namespace rollcall::agent {

/// A member that may have an agreed side, and has nothing else to tell. Other fakes override what
/// their tests need.
class GroupsAgent : public AgentPort {
 public:
  explicit GroupsAgent(runtime::MemberGroups* groups = nullptr) : groups_(groups) {}

  [[nodiscard]] MemberList members() const override {
    auto storage = std::make_shared<MemberList::Storage>();
    Member self;
    self.name = "a"_host;
    storage->push_back(std::make_shared<const Member>(self));
    return {"a"_host, std::move(storage)};
  }
  [[nodiscard]] Status status() const override {
    Status joined;
    joined.phase = Phase::joined;
    return joined;
  }
  void unsteady(Agent::UnsteadyCallback done) const override { done({}); }
  [[nodiscard]] EventBatch events_since(std::uint64_t, std::size_t) const override { return {}; }
  [[nodiscard]] std::shared_ptr<const SettingsInForce> settings() const override {
    return std::make_shared<const SettingsInForce>();
  }
  void join(const std::vector<std::string>&, Agent::JoinCallback done) override { done({}); }
  void cancel_join() override {}
  void leave(Agent::DoneCallback done) override { done({}); }
  void force_leave(const std::string&, Agent::DoneCallback done) override { done({}); }
  void change_settings(const SettingsChange&, SettingsScope, const std::optional<SettingsVersion>&,
                       Agent::SettingsCallback done) override {
    done({});
  }
  void keys(Agent::KeysCallback done) const override { done({}); }
  void change_keys(const KeyChange&, Agent::KeysCallback done) override { done({}); }
  void change_services(const ServiceChange&, Agent::DoneCallback done) override { done({}); }
  void drains(Agent::DrainsCallback done) const override { done({}); }
  void deregister_service(const std::string&, Agent::DoneCallback done) override { done({}); }
  void send_event(const std::string&, const std::string&, Agent::DoneCallback done) override {
    done({});
  }
  void query(const Query&, QueryHooks hooks) override { hooks.done(0U); }
  void report_service(const std::string&, Health, const std::string&,
                      Agent::DoneCallback done) override {
    done({});
  }
  void set_faults(const FaultPlan&, Agent::DoneCallback done) override { done({}); }
  [[nodiscard]] FaultsInForce faults() const override { return {}; }
  void change_tags(const TagChanges&, TagsCallback done) override { done({}); }
  [[nodiscard]] runtime::MemberGroups* groups() const override { return groups_; }

 private:
  runtime::MemberGroups* groups_;
};

/// The whole API over a fake agent. It is made anew for each request, so a test can change config_.
template <class Fake>
class ApiFixture : public testing::Test {
 protected:
  ApiContext context() {
    return {agent_, [this] { return std::make_shared<const Config>(config_); }};
  }
  std::shared_ptr<http::RecordedAnswer> ask(const std::string& method, const std::string& path,
                                            http::Pairs query = {}, const std::string& body = {},
                                            http::Pairs headers = {}) {
    const http::Router router = make_api(context(), http::BrowserGuard("0.0.0.0:7480"));
    return http::ask(router, {method, path, std::move(query), std::move(headers), body});
  }
  nlohmann::json get(const std::string& path, http::Pairs query = {}) {
    const auto answer = ask("GET", path, std::move(query));
    EXPECT_EQ(answer->status, 200U) << answer->body;
    return nlohmann::json::parse(answer->body);
  }

  Fake agent_;
  Config config_;
};

/// The whole API over groups that a test tells what to say.
class GroupsApi {
 public:
  GroupsApi()
      : router_(make_api({.agent = agent_,
                          .config = [] { return std::make_shared<const Config>(); },
                          .wake_streams = [this] { ++wakes; }},
                         http::BrowserGuard("0.0.0.0:7480"))) {}

  std::shared_ptr<http::RecordedAnswer> ask(const std::string& method, const std::string& path,
                                            http::Pairs query = {}, const std::string& body = {},
                                            http::Pairs headers = {}) {
    return http::ask(router_, {method, path, std::move(query), std::move(headers), body});
  }

  FakeGroups groups;
  int wakes = 0;

 private:
  GroupsAgent agent_{&groups};
  http::Router router_;
};

}  // namespace rollcall::agent

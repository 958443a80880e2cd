// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agents.hpp"

#include <algorithm>
#include <array>
#include <csignal>
#include <fstream>
#include <iostream>
#include <utility>

#include "base/ids.hpp"
#include "daemon/program.hpp"
#include "protocol/seal/key_ring.hpp"

namespace rollcall::test {
namespace {

using namespace std::chrono_literals;

constexpr auto answer_timeout = 10s;

std::string text_of(const Json& object, const char* key) {
  if (!object.is_object() || !object.contains(key) || !object[key].is_string()) return "";
  return object[key].get<std::string>();
}

std::string member_of(const Json& event) {
  if (!event.contains("member")) return "";
  return event["member"].is_string() ? text_of(event, "member") : text_of(event["member"], "name");
}

using AgentList = std::vector<AgentProcess*>;

bool sees_all(const AgentProcess& observer, const AgentList& agents) {
  auto states = observer.states();
  return std::ranges::all_of(
      agents, [&](const AgentProcess* agent) { return states[agent->name()] == "alive"; });
}

/// Until the condition holds for all agents in one pass.
bool await_each(const AgentList& agents, const std::function<bool(const AgentProcess&)>& holds) {
  const auto deadline = std::chrono::steady_clock::now() + patience;
  while (std::chrono::steady_clock::now() < deadline) {
    const auto late =
        std::ranges::find_if(agents, [&](const AgentProcess* agent) { return !holds(*agent); });
    if (late == agents.end()) return true;
    if (!(*late)->await([&] { return holds(**late); })) return false;
  }
  return false;
}

bool is_chosen_for_ipv6() {
  const bool has_loopback =
      read_file("/proc/net/if_inet6").contains("00000000000000000000000000000001");
  return has_loopback &&
         hash_bytes(testing::UnitTest::GetInstance()->current_test_info()->name()) % 3 == 0;
}

}  // namespace

AgentProcess::AgentProcess(AgentSetup setup, std::filesystem::path directory,
                           std::filesystem::path key_file)
    : setup_(std::move(setup)),
      directory_(std::move(directory)),
      key_file_(std::move(key_file)) {
  bind_.emplace_back();
  std::filesystem::create_directories(directory_);
}

const std::string& AgentProcess::ip() const {
  return setup_.advertise_ip.empty() ? setup_.bind_ip : setup_.advertise_ip;
}

std::string AgentProcess::bind() const {
  return ip() + ":" + std::to_string(port());
}

std::vector<std::string> AgentProcess::command() const {
  const std::string bound = setup_.bind_ip + ":" + std::to_string(port());
  std::vector<std::string> words{
      program_under_test(), "agent", "--name", setup_.name, "--bind", bound, "--http", http()};
  if (!setup_.advertise_ip.empty()) words.insert(words.end(), {"--advertise", bind()});
  if (setup_.data == AgentSetup::Data::kept) {
    words.emplace_back("--data-dir");
    words.push_back(data_directory().string());
  }
  const auto is_said = [this](const char* flag) {
    return std::ranges::find(setup_.flags, flag) != setup_.flags.end();
  };
  if (setup_.join.empty() && !is_said("--bootstrap-expect")) {
    words.emplace_back("--is-introducer");
    if (!is_said("--begin-after")) words.insert(words.end(), {"--begin-after", "100ms"});
  }
  for (const std::string& seed : setup_.join) {
    words.emplace_back("--join");
    words.push_back(seed);
  }
  const bool has_own_key =
      is_said("--key-file") || std::ranges::any_of(setup_.environment, [](const std::string& one) {
        return one.starts_with("ROLLCALL_KEY=");
      });
  if (setup_.traffic == AgentSetup::Traffic::encrypted && !has_own_key) {
    words.insert(words.end(), {"--key-file", key_file_});
  }
  if (setup_.extras == AgentSetup::Extras::usual) {
    for (const auto& [key, value] : sample::labels(name())) {
      words.insert(words.end(), {"--tag", std::string(key).append("=").append(value)});
    }
    for (const std::string_view service : sample::services) {
      words.insert(words.end(), {"--service", std::string(service)});
    }
  }
  words.insert(words.end(), setup_.flags.begin(), setup_.flags.end());
  return words;
}

void AgentProcess::start() {
  child_.reset();
  child_ = std::make_unique<Child>(ChildPlan{.command = command(),
                                             .out = log_file(),
                                             .err = log_file(),
                                             .environment = setup_.environment});
}

void AgentProcess::add_flags(const std::vector<std::string>& flags) {
  setup_.flags.insert(setup_.flags.end(), flags.begin(), flags.end());
}

void AgentProcess::move_to_new_address() {
  bind_.emplace_front();
}

void AgentProcess::kill() {
  child_->signal(SIGKILL);
  child_->wait();
}

std::optional<http::ClientResponse> AgentProcess::request(
    const http::ClientRequest& request) const {
  auto answer = http::fetch({"127.0.0.1", http_.number()}, request, answer_timeout);
  if (!answer) return std::nullopt;
  return *std::move(answer);
}

Json AgentProcess::get(const std::string& target) const {
  const auto answer = request({.target = target});
  Json json = answer ? Json::parse(answer->body, nullptr, false) : Json();
  return json.is_object() ? json : Json::object();
}

unsigned AgentProcess::status_of(const std::string& target) const {
  const auto answer = request({.target = target});
  return answer ? answer->status : 0;
}

bool AgentProcess::has_kept(const std::string& text) const {
  // The file of the members, and what SQLite has written ahead of it; raft.db names peers too.
  return std::ranges::any_of(std::array{"rollcall.db", "rollcall.db-wal"}, [&](const char* file) {
    return read_file(data_directory() / file).contains(text);
  });
}

std::string AgentProcess::phase() const {
  return text_of(get("/v1/status"), "phase");
}

Json AgentProcess::member(const std::string& name) const {
  const Json list = get("/v1/members");
  if (!list.is_object() || !list.contains("members")) return {};
  for (const Json& member : list["members"]) {
    if (text_of(member, "name") == name) return member;
  }
  return {};
}

std::string AgentProcess::state_of(const std::string& name) const {
  return text_of(member(name), "state");
}

std::string AgentProcess::id_of(const std::string& name) const {
  return text_of(member(name), "id");
}

std::map<std::string, std::string> AgentProcess::states() const {
  std::map<std::string, std::string> states;
  for (const Json& member : get("/v1/members").value("members", Json::array())) {
    states[text_of(member, "name")] = text_of(member, "state");
  }
  return states;
}

bool AgentProcess::await(const std::function<bool()>& condition) const {
  return eventually([&] {
    // Read before the condition, so that no event falls between the two.
    const Json seen = get("/v1/status").value("event_index", Json());
    if (condition()) return true;
    if (seen.is_null()) return false;  // it does not listen yet
    (void)http::follow({"127.0.0.1", http_.number()}, {.target = "/v1/events?since=" + seen.dump()},
                       {.open = answer_timeout, .silence = 1s},
                       {.opened = {}, .event = [](const auto&) { return http::Flow::stop; }});
    return false;
  });
}

std::vector<Json> AgentProcess::events() const {
  std::optional<std::vector<Json>> events;
  // One that was just started does not listen yet.
  EXPECT_TRUE(eventually([&] {
    events = try_events();
    return events.has_value();
  })) << name()
      << " did not answer with its events";
  return std::move(events).value_or(std::vector<Json>{});
}

std::optional<std::vector<Json>> AgentProcess::try_events() const {
  std::vector<Json> events;
  const Json status = get("/v1/status");
  if (!status.contains("event_index")) return std::nullopt;
  const auto newest = status["event_index"].get<std::uint64_t>();
  if (newest == 0) return events;
  const auto on_event = [&events, newest](const http::StreamEvent& event) {
    Json json = Json::parse(event.data, nullptr, false);
    if (!json.is_object() || !json.contains("index")) return http::Flow::go_on;
    const bool is_last = json["index"].get<std::uint64_t>() >= newest;
    events.push_back(std::move(json));
    return is_last ? http::Flow::stop : http::Flow::go_on;
  };
  (void)http::follow({"127.0.0.1", http_.number()}, {.target = "/v1/events?since=0"},
                     {.open = answer_timeout, .silence = answer_timeout},
                     {.opened = {}, .event = on_event});
  if (events.empty() || events.back()["index"] < newest) return std::nullopt;
  return events;
}

std::size_t AgentProcess::count(const std::string& type, const std::string& member) const {
  const std::vector<Json> all = events();
  return static_cast<std::size_t>(std::ranges::count_if(all, [&](const Json& event) {
    return text_of(event, "type") == type && member_of(event) == member;
  }));
}

// --- the fixture ---------------------------------------------------------------------------------

ProcessTest::ProcessTest() : uses_ipv6_(is_chosen_for_ipv6()) {
  std::ofstream(key_file()) << seal::new_key() << '\n';
  std::filesystem::permissions(key_file(), std::filesystem::perms(0600));
}

AgentProcess& ProcessTest::prepare(AgentSetup setup) {
  const std::string number = std::to_string(agents_.size() + 1);
  if (setup.bind_ip.empty()) setup.bind_ip = uses_ipv6_ ? "[::1]" : "127.0.0." + number;
  if (traffic_ == AgentSetup::Traffic::plain) setup.traffic = traffic_;
  if (extras_ == AgentSetup::Extras::none) setup.extras = extras_;
  const auto place = directory() / sample::folder / (number + "-" + setup.name);
  return *agents_.emplace_back(std::make_unique<AgentProcess>(std::move(setup), place, key_file()));
}

AgentProcess& ProcessTest::start(AgentSetup setup) {
  AgentProcess& agent = prepare(std::move(setup));
  agent.start();
  return agent;
}

std::vector<AgentProcess*> ProcessTest::start_cluster(std::size_t size,
                                                      const std::vector<std::string>& flags) {
  std::vector<AgentProcess*> cluster{&start({.name = host_name(1), .flags = flags})};
  while (cluster.size() < size) {
    cluster.push_back(&start({.name = host_name(cluster.size() + 1),
                              .join = {cluster.front()->bind()},
                              .flags = flags}));
  }
  EXPECT_TRUE(await_all_see_all(cluster)) << "the cluster did not form";
  return cluster;
}

bool ProcessTest::all_list(const std::vector<AgentProcess*>& observers, const std::string& member,
                           const std::string& state) {
  return std::ranges::all_of(
      observers, [&](const AgentProcess* agent) { return agent->state_of(member) == state; });
}

bool ProcessTest::all_see_all(const std::vector<AgentProcess*>& agents) {
  return std::ranges::all_of(agents,
                             [&](const AgentProcess* agent) { return sees_all(*agent, agents); });
}

bool ProcessTest::await_all_list(const std::vector<AgentProcess*>& observers,
                                 const std::string& member, const std::string& state) {
  return await_each(observers,
                    [&](const AgentProcess& agent) { return agent.state_of(member) == state; });
}

bool ProcessTest::await_all_see_all(const std::vector<AgentProcess*>& agents) {
  return await_each(agents, [&](const AgentProcess& agent) { return sees_all(agent, agents); });
}

RunResult ProcessTest::rollcall(const std::vector<std::string>& words,
                                const std::vector<std::string>& environment) {
  std::vector<std::string> command{program_under_test()};
  command.insert(command.end(), words.begin(), words.end());
  return run(command, environment);
}

void ProcessTest::TearDown() {
  if (!HasFailure()) return;
  for (const auto& agent : agents_) {
    std::cerr << "--- log of " << agent->name() << " (" << agent->bind() << ", http "
              << agent->http() << ")\n"
              << agent->log();
    const auto events = agent->try_events().value_or(std::vector<Json>{});
    for (const Json& event : events) std::cerr << event.dump() << '\n';
  }
}

}  // namespace rollcall::test

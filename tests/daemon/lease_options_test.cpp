// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Every option of a lease goes through C++, C and Python, and is read back. A new field stops this
// file from compiling until fields_of() has it. The tests then fail until it has a value in
// every_option(), every language passes it on, and the agent shows it.
#include <mutex>
#include <set>
#include <variant>

#include <gmock/gmock.h>

#include "base/leading.hpp"
#include "base/text.hpp"
#include "daemon/agreement_cluster.hpp"
#include "rollcall/client.hpp"
#include "rollcall/rollcall.h"
#include "system/http/server.hpp"

namespace rollcall::test::lease_options {
namespace {

using namespace std::chrono_literals;

// --- The fields ----------------------------------------------------------------------------------

using AnyOptions = std::variant<CandidateOptions, LockOptions, MembershipOptions, ShardOptions>;

/// The function that takes them, in each language.
std::string function_for(const AnyOptions& options) {
  return std::array{"lead", "lock", "member_of", "shards"}.at(options.index());
}

Json time_field(std::optional<Duration> time) {
  return time.value_or(0s) == 0s ? Json() : Json(duration_text(*time));
}

Json check_field(const GroupCheck& check) {
  if (check.type == CheckType::none) return {};
  return {{"type", to_text(check.type)}, {"target", check.target}};
}

/// Left out are the group, which is an argument; on_status, which is not data; and the four fields
/// that member_of() and shards() set, which their own options cover.
Json fields_of(const CandidateOptions& options) {
  const auto& [group, id, address, meta, ttl, ends_with_process, ends_with_member, leads_once,
               is_quiet, on_status, check, limit, needs_turn, shards, hand_over_time, balance_after,
               progress_timeout] = options;
  return {{"id", id},
          {"address", address},
          {"meta", meta},
          {"ttl", time_field(ttl)},
          {"ends_with_process", ends_with_process},
          {"ends_with_member", ends_with_member},
          {"leads_once", leads_once},
          {"is_quiet", is_quiet},
          {"check", check_field(check)},
          {"limit", limit},
          {"progress_timeout", time_field(progress_timeout)}};
}

Json fields_of(const LockOptions& options) {
  const auto& [timeout, limit, ttl, id, ends_with_process, progress_timeout] = options;
  return {{"timeout", time_field(timeout)},
          {"limit", limit},
          {"ttl", time_field(ttl)},
          {"id", id},
          {"ends_with_process", ends_with_process},
          {"progress_timeout", time_field(progress_timeout)}};
}

Json fields_of(const MembershipOptions& options) {
  const auto& [timeout, id, address, meta, ttl, ends_with_process, ends_with_member] = options;
  return {{"timeout", time_field(timeout)},
          {"id", id},
          {"address", address},
          {"meta", meta},
          {"ttl", time_field(ttl)},
          {"ends_with_process", ends_with_process},
          {"ends_with_member", ends_with_member}};
}

Json fields_of(const ShardOptions& options) {
  const auto& [count, timeout, hand_over_time, balance_after, progress_timeout, id, address, meta,
               ttl, ends_with_process] = options;
  return {{"count", count},
          {"timeout", time_field(timeout)},
          {"hand_over_time", time_field(hand_over_time)},
          {"balance_after", time_field(balance_after)},
          {"progress_timeout", time_field(progress_timeout)},
          {"id", id},
          {"address", address},
          {"meta", meta},
          {"ttl", time_field(ttl)},
          {"ends_with_process", ends_with_process}};
}

/// Those that do not have their defaults.
Json given_fields(const AnyOptions& any) {
  const auto given = []<class Options>(const Options& options) {
    Json fields = fields_of(options);
    const Json defaults = fields_of(Options());
    for (const auto& [name, value] : defaults.items()) {
      if (fields[name] == value) fields.erase(name);
    }
    return fields;
  };
  return std::visit(given, any);
}

/// These never leave the process. The two timeouts have tests of their own here.
const std::set<std::string> stays_in_process = {"timeout", "progress_timeout", "leads_once",
                                                "is_quiet"};
/// Python's lead() sets the first two itself, has lock() for a limit, and takes no check.
const std::set<std::string> not_in_python_lead = {"leads_once", "is_quiet", "limit", "check"};

// --- The languages -------------------------------------------------------------------------------

enum class Language : std::uint8_t { cpp, c, python };
constexpr std::array languages = {Language::cpp, Language::c, Language::python};

/// Keeps a lease and its client, and asks them nothing. The error is the name of its code.
using Holding = std::expected<std::shared_ptr<void>, std::string>;

struct Claim {
  Language language;
  AnyOptions options;

  /// Its own, such as "python-lock".
  [[nodiscard]] std::string group() const {
    return std::array{"cpp-", "c-", "python-"}.at(std::to_underlying(language)) +
           function_for(options);
  }
  [[nodiscard]] Json fields() const {
    Json given = given_fields(options);
    if (language != Language::python || function_for(options) != "lead") return given;
    for (const std::string& name : not_in_python_lead) given.erase(name);
    return given;
  }
};

Holding hold_in_cpp(const Claim& claim, const std::string& http) {
  auto client = rollcall::Client::create({.http = http}).value();
  const auto keep = [&client]<class Lease>(std::expected<Lease, Error> lease) -> Holding {
    if (!lease) return std::unexpected(std::string(to_text(lease.error().code)));
    return std::make_shared<std::pair<rollcall::Client, Lease>>(std::move(client),
                                                                *std::move(lease));
  };
  const std::string group = claim.group();
  const AnyOptions& any = claim.options;
  if (const auto* its = std::get_if<LockOptions>(&any)) return keep(client.lock(group, *its));
  if (const auto* its = std::get_if<ShardOptions>(&any)) return keep(client.shards(group, *its));
  if (const auto* its = std::get_if<MembershipOptions>(&any)) {
    return keep(client.member_of(group, *its));
  }
  CandidateOptions options = std::get<CandidateOptions>(any);
  options.group = group;
  return keep(client.lead(options));
}

Holding hold_in_c(const Claim& claim, const std::string& http) {
  const std::string setting = "http=" + http;
  const std::array<const char*, 2> settings = {setting.c_str(), nullptr};
  rollcall_handle* handle = nullptr;
  EXPECT_EQ(rollcall_client_create(settings.data(), &handle), nullptr);
  const std::string group = claim.group();
  Json fields = claim.fields();
  const std::uint32_t count = fields.value("count", ShardOptions().count);
  const std::int64_t wait_ms =
      fields.contains("timeout")
          ? parse_duration(fields["timeout"].get<std::string>()).value() / 1ms
          : -1;
  for (const char* argument : {"count", "timeout"}) fields.erase(argument);
  const std::string details = fields.dump();

  rollcall_candidate* lease = nullptr;
  const auto call = [&, function = function_for(claim.options)](const char* name,
                                                                const char* json) {
    if (function == "lead") return rollcall_lead(handle, name, nullptr, json, &lease);
    if (function == "lock") return rollcall_lock(handle, name, json, wait_ms, &lease);
    if (function == "shards") return rollcall_shards(handle, name, count, json, wait_ms, &lease);
    return rollcall_member_of(handle, name, json, wait_ms, &lease);
  };
  const std::shared_ptr<rollcall_error> error(call(group.c_str(), details.c_str()),
                                              rollcall_error_free);
  const std::shared_ptr<void> held(handle, [lease](rollcall_handle* own) {
    rollcall_candidate_free(lease);
    rollcall_free(own);
  });
  if (!error) return held;
  const bool is_timeout = rollcall_error_code(error.get()) == ROLLCALL_TIMEOUT;
  return std::unexpected(is_timeout ? "timeout" : rollcall_error_message(error.get()));
}

Holding hold_in_python(const Claim& claim, const std::string& http) {
  static constexpr const char* program = R"(
import json, rollcall, signal, sys
http, function, group, fields = sys.argv[1:]
try:
    with getattr(rollcall.Client(http), function)(group, **json.loads(fields)):
        print("held", end="", flush=True)
        signal.pause()
except rollcall.Timeout:
    print("timeout", end="")
)";
  const TempDirectory directory;
  const auto library = std::filesystem::path(ROLLCALL_BINARY).replace_filename("librollcall.so.1");
  const auto child = std::make_shared<Child>(
      ChildPlan{.command = {"/usr/bin/python3", "-Bc", program, http, function_for(claim.options),
                            claim.group(), claim.fields().dump()},
                .out = directory.path() / "out",
                .err = directory.path() / "err",
                .environment = {"PYTHONPATH=" ROLLCALL_SOURCE_DIR "/python",
                                "ROLLCALL_LIBRARY=" + library.string()}});
  const auto said = [&directory] { return read_file(directory.path() / "out"); };
  eventually([&] { return !child->is_running() || !said().empty(); });
  if (said() == "held") return child;
  return std::unexpected(said().empty() ? read_file(directory.path() / "err") : said());
}

Holding hold(const Claim& claim, const std::string& http) {
  const std::array ways = {hold_in_cpp, hold_in_c, hold_in_python};
  return ways.at(std::to_underlying(claim.language))(claim, http);
}

std::vector<Claim> in_every_language(const std::vector<AnyOptions>& all) {
  std::vector<Claim> claims;
  for (const Language language : languages) {
    for (const AnyOptions& options : all) claims.push_back({language, options});
  }
  return claims;
}

// --- The agent -----------------------------------------------------------------------------------

/// Passes the calls of leases on to an agent, and keeps the joins: some options show in no read.
class JoinRecorder {
 public:
  explicit JoinRecorder(const AgentProcess& agent) {
    server_->start([this, &agent](const http::Request& request, const http::Responder& responder) {
      if (request.raw_path != "/v1/leases")
        return responder.respond(http::json_response(404, "{}"));
      record(Json::parse(request.body));
      const auto answer =
          agent.request({.method = "POST", .target = request.raw_path, .body = request.body});
      responder.respond(http::json_response(answer.value().status, answer.value().body));
    });
  }

  [[nodiscard]] std::string http() const { return server_->address(); }
  Json join_of(const std::string& group) {
    const std::lock_guard lock(mutex_);
    return joins_.at(group);
  }

 private:
  void record(const Json& batch) {
    const std::lock_guard lock(mutex_);
    for (const Json& call : batch.at("calls")) {
      if (call.at("action") == "join") joins_[call.at("group")] = call;
    }
  }

  std::mutex mutex_;
  std::map<std::string, Json> joins_;
  std::shared_ptr<http::Server> server_ = http::Server::bind("127.0.0.1:0", {}).value();
};

/// The options of the group's only member, by their names in the libraries.
Json read_back(Json group, Json join) {
  Json member = group["members"].at(0);
  member["count"] = group["shards"];
  member["limit"] = group["limit"];
  member["ends_with_member"] = member.value("ends_with_member", false);
  member["meta"].erase(std::string(auto_meta_key));
  member["check"] = {{"type", member["check"]["type"]}, {"target", member["check"]["target"]}};
  member["ends_with_process"] = join.value("watch", false);
  for (const char* name : {"hand_over_time", "balance_after"}) member[name] = join["member"][name];
  return member;
}

// --- The tests -----------------------------------------------------------------------------------

/// No field has its default, and no two times are the same.
std::vector<AnyOptions> every_option(const std::string& open_port) {
  const std::string address = "10.0.0.7:8080";
  const decltype(CandidateOptions::meta) meta = {{"zone", "eu-central-1a"}};
  return {CandidateOptions{.id = client_a,
                           .address = address,
                           .meta = meta,
                           .ttl = 2h,
                           .ends_with_process = false,
                           .ends_with_member = true,
                           .leads_once = true,
                           .is_quiet = true,
                           .check = {.type = CheckType::tcp, .target = open_port},
                           .limit = 3,
                           .progress_timeout = 3h},
          LockOptions{.timeout = 1min,
                      .limit = 3,
                      .ttl = 2h,
                      .id = client_a,
                      .ends_with_process = false,
                      .progress_timeout = 3h},
          MembershipOptions{.timeout = 1min,
                            .id = client_a,
                            .address = address,
                            .meta = meta,
                            .ttl = 2h,
                            .ends_with_process = false,
                            .ends_with_member = true},
          ShardOptions{.count = 5,
                       .timeout = 1min,
                       .hand_over_time = 7s,
                       .balance_after = 9s,
                       .progress_timeout = 3h,
                       .id = client_a,
                       .address = address,
                       .meta = meta,
                       .ttl = 2h,
                       .ends_with_process = false}};
}

TEST(LeaseOptionsLibraryTest, TheExamplesGiveEveryOption) {
  for (const AnyOptions& any : every_option("10.0.0.7:8080")) {
    EXPECT_EQ(given_fields(any), std::visit([](const auto& all) { return fields_of(all); }, any));
  }
}

class LeaseOptionsTest : public AgreementTest {
 protected:
  void expect_to_arrive(const Claim& claim) {
    SCOPED_TRACE(claim.group());
    JoinRecorder recorder(agent_);
    const Holding holding = hold(claim, recorder.http());
    ASSERT_TRUE(holding) << holding.error();
    ASSERT_TRUE(eventually([&] { return !ids(group(agent_, claim.group())).empty(); }));

    Json found = read_back(group(agent_, claim.group()), recorder.join_of(claim.group()));
    const Json given = claim.fields();
    for (const auto& [name, value] : given.items()) {
      if (stays_in_process.contains(name)) continue;
      EXPECT_EQ(found[name], value) << name;
    }
    // An option that is turned off must not look like one that is never sent.
    EXPECT_EQ(found["ends_with_process"], given.value("ends_with_process", true));
  }

  AgentProcess& agent_ = *start_voters(1).front();
};

TEST_F(LeaseOptionsTest, ReachTheAgentFromEveryLanguage) {
  for (const Claim& claim : in_every_language(every_option(agent_.http()))) expect_to_arrive(claim);
}

TEST_F(LeaseOptionsTest, ALeaseEndsWithItsProcessByDefaultInEveryLanguage) {
  const auto claims = in_every_language({CandidateOptions{.ttl = 1h}, LockOptions{.ttl = 1h},
                                         MembershipOptions{.ttl = 1h}, ShardOptions{.ttl = 1h}});
  for (const Claim& claim : claims) expect_to_arrive(claim);
}

TEST_F(LeaseOptionsTest, ATimeoutEndsTheWaitInEveryLanguage) {
  const auto claims = in_every_language({LockOptions{.timeout = 1ms, .id = client_a},
                                         MembershipOptions{.timeout = 1ms, .id = client_a},
                                         ShardOptions{.timeout = 1ms, .id = client_a}});
  for (const Claim& claim : claims) {
    // The claim waits for the end of this lease, which has its id.
    Json earlier = {{"ttl", "1h"}};
    if (function_for(claim.options) == "shards") earlier["shards"] = ShardOptions().count;
    ASSERT_TRUE(is_done(join(agent_, claim.group(), client_a, earlier)));

    const Holding holding = hold(claim, agent_.http());

    EXPECT_EQ(holding ? "held" : holding.error(), "timeout") << claim.group();
  }
}

TEST_F(LeaseOptionsTest, AProgressTimeoutEndsTheLeaseOfAProgramThatHangsInEveryLanguage) {
  const auto claims =
      in_every_language({CandidateOptions{.ttl = 1s, .is_quiet = true, .progress_timeout = 100ms},
                         LockOptions{.ttl = 1s, .progress_timeout = 100ms},
                         ShardOptions{.progress_timeout = 100ms, .ttl = 1s}});
  std::map<std::string, Holding> holdings;

  for (const Claim& claim : claims) holdings[claim.group()] = hold(claim, agent_.http());

  for (const auto& entry : holdings) {
    const std::string& name = entry.first;
    EXPECT_TRUE(entry.second) << name << ": " << entry.second.error();
    if (!entry.second) continue;
    EXPECT_TRUE(eventually([&] { return group(agent_, name)["cause"] == "expired"; })) << name;
  }
}

}  // namespace
}  // namespace rollcall::test::lease_options

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/client/log_stream.hpp"

#include <iostream>

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>
#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "terminal/checks.hpp"
#include "terminal/patient_output.hpp"

namespace rollcall::cli {
namespace {

std::string target_of(const LogMembers& options, const LogRequest& request) {
  std::string target = request.target;
  const auto add = [&target](std::string_view name, const std::string& value) {
    target.append(target.contains('?') ? "&" : "?");
    target.append(name).append("=").append(http::percent_encoded(value));
  };
  for (const std::string& member : options.members) add("member", member);
  for (const std::string& tag : options.tags) add("tag", tag);
  if (!options.service.empty()) add("service", options.service);
  add("timeout", options.timeout);
  return target;
}

void complain(const std::string& member, const std::string& what) {
  std::cout << std::flush;
  std::cerr << "rollcall: logs: " << printable(member) << ": " << printable(what) << '\n';
}

class Reader {
 public:
  Reader(const LogMembers& options, const std::function<void(const Json&)>& on_found)
      : options_(options),
        on_found_(on_found) {}

  http::Flow on_event(const http::StreamEvent& event) {
    has_begun_ = true;
    const Json json = Json::parse(event.data, nullptr, /*allow_exceptions=*/false);
    if (!json.is_object()) return http::Flow::go_on;
    if (options_.agent.json) std::cout << event.data << '\n';
    if (event.type == "found" && !options_.agent.json) on_found_(json);
    if (event.type == "answer") on_answer(json);
    if (event.type == "end") {
      tally_.asked = json.value("asked", std::size_t{0});
      error_ = field_text(json, "error");
      has_end_ = true;
    }
    std::cout << std::flush;  // whoever waits for it may be a program
    return std::cout.good() ? http::Flow::go_on : http::Flow::stop;
  }

  [[nodiscard]] bool has_begun() const { return has_begun_; }

  Outcome<LogTally> result() {
    if (!std::cout.good()) {
      return std::unexpected(Failure{.what = "logs",
                                     .why = "the output cannot be written",
                                     .todo = "check the disk that it goes to"});
    }
    if (has_end_ && error_.empty() && tally_.asked > 0) return std::move(tally_);
    if (has_end_ && error_.empty()) {
      return std::unexpected(Failure{.what = "logs",
                                     .why = "no member matches, so none was asked",
                                     .todo = "check 'rollcall members' and 'rollcall services'"});
    }
    return std::unexpected(
        Failure{.what = "logs",
                .why = error_.empty() ? "the agent stopped before all answers were in" : error_,
                .todo = "ask again"});
  }

 private:
  void on_answer(const Json& json) {
    const std::string member = field_text(json, "member");
    const std::string state = field_text(json, "state");
    if (state == "answered") {
      const Json& result = field_in(json, "result");
      for (const Json& note : result.value("notes", Json::array())) {
        complain(member, note.is_string() ? note.get<std::string>() : note.dump());
      }
      tally_.results[member] = result;
    } else if (state == "unknown") {
      complain(member, "it cannot search logs; update rollcall there");
    } else {
      complain(member, field_text(json, "reason"));
    }
  }

  const LogMembers& options_;
  const std::function<void(const Json&)>& on_found_;
  LogTally tally_;
  bool has_begun_ = false;
  bool has_end_ = false;
  std::string error_;
};

}  // namespace

void add_log_members(CLI::App& command, LogMembers& options) {
  const auto add_list = [&command](const char* flag, std::vector<std::string>& list,
                                   const char* help, const char* type) {
    command.add_option(flag, list, help)->allow_extra_args(false)->type_name(type);
  };
  add_list("--member", options.members, "Ask only this member; repeatable", "MEMBER");
  add_list("--tag", options.tags, "Ask only members with this tag; repeatable", "K=V");
  command.add_option("--service", options.service, "Ask only members that offer this service")
      ->type_name("NAME");
  command.add_option("--timeout", options.timeout, "How long to wait for answers")
      ->check(check_duration)
      ->type_name("DURATION")
      ->capture_default_str();
  add_agent_flags(command, options.agent);
}

Outcome<LogTally> follow_logs(const LogMembers& options, const LogRequest& request,
                              const std::function<void(const Json&)>& on_found) {
  const auto server = server_of(options.agent);
  if (!server) return std::unexpected(failure_of(server.error(), options.agent, "logs"));
  const PatientOutput output;
  Reader reader(options, on_found);
  // The answer begins with the first word of a member, which has 5 s for that.
  constexpr http::FollowTimeouts timeouts{.open = std::chrono::seconds(15)};
  const auto end = http::follow(*server,
                                {.method = request.method,
                                 .target = target_of(options, request),
                                 .body = request.body,
                                 .token = options.agent.token},
                                timeouts, {.opened = {}, .event = [&reader](const auto& event) {
                                             return reader.on_event(event);
                                           }});
  if (!end && reader.has_begun()) {
    return std::unexpected(
        Failure{.what = "logs",
                .why = "the connection to the agent ended before all answers were in, so lines are "
                       "missing; it ends when the output is not read for 30 s",
                .todo = "ask again, and write the output to a file"});
  }
  if (!end) {
    Failure failure = failure_of(end.error(), options.agent, "logs");
    // The agent reads the times and names that were typed. Nothing found is another matter.
    if (failure.agent_code == "invalid-value") failure.code = ExitCode::usage;
    return std::unexpected(std::move(failure));
  }
  return reader.result();
}

}  // namespace rollcall::cli

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/client/log_stream.hpp"

#include <iostream>

#include "base/text.hpp"
#include "base/unicode_controls.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/patient_output.hpp"

namespace rollcall::cli {
namespace {

/// The answer begins with the first word of a member, which has 5 s for that.
constexpr http::FollowTimeouts log_timeouts{.open = std::chrono::seconds(15)};

void complain(const std::string& member, const std::string& what) {
  std::cout << std::flush;
  terminal::remark("logs", member + ": " + what);
}

class Reader {
 public:
  Reader(const AskedMembers& options, const OnFound& on_found)
      : options_(options),
        on_found_(on_found) {}

  http::Flow on_event(const http::StreamEvent& event) {
    has_begun_ = true;
    if (options_.agent.json) std::cout << escape_unicode_controls(event.data) << '\n';
    if (event.type == "found" && !options_.agent.json) {
      on_found_(api::answer_or_default<api::Found>(event.data));
    }
    if (event.type == "answer") on_answer(api::answer_or_default<api::LogAnswer>(event.data));
    if (event.type == "end") {
      const auto end = api::answer_or_default<api::QueryEnd>(event.data);
      tally_.asked = end.asked;
      error_ = end.error;
      has_end_ = true;
    }
    return flushed();
  }

  [[nodiscard]] bool has_begun() const { return has_begun_; }

  terminal::Outcome<LogTally> result() {
    if (!std::cout.good()) {
      return terminal::refused("logs", "the output cannot be written",
                               "check the disk that it goes to");
    }
    if (has_end_ && error_.empty() && tally_.asked > 0) return std::move(tally_);
    if (has_end_ && error_.empty()) {
      return terminal::refused("logs", "no member matches, so none was asked",
                               "check 'rollcall members' and 'rollcall services'");
    }
    return terminal::refused(
        "logs", error_.empty() ? "the agent stopped before all answers were in" : error_,
        "ask again");
  }

 private:
  void on_answer(const api::LogAnswer& answer) {
    if (answer.state == AnswerState::answered) {
      const std::string result = answer.result.value_or(api::RawJson()).text;
      for (const std::string& note : api::answer_or_default<api::SearchResult>(result).notes) {
        complain(answer.member, note);
      }
      tally_.results[answer.member] = result;
    } else if (answer.state == AnswerState::unknown) {
      complain(answer.member, "it cannot search logs; update rollcall there");
    } else {
      complain(answer.member, answer.reason.value_or(""));
    }
  }

  const AskedMembers& options_;
  const OnFound& on_found_;
  LogTally tally_;
  bool has_begun_ = false;
  bool has_end_ = false;
  std::string error_;
};

template <class T, class Body>
terminal::Outcome<LogTally> follow_logs(const AskedMembers& options,
                                        const api::Operation<T, Body>& operation,
                                        const client::Request<Body>& request,
                                        const OnFound& on_found) {
  const auto agent = client_of(options.agent, "logs");
  if (!agent) return std::unexpected(agent.error());
  const terminal::PatientOutput output;
  Reader reader(options, on_found);
  const auto end = agent->follow(operation, request, log_timeouts,
                                 [&reader](const auto& event) { return reader.on_event(event); });
  if (!end && reader.has_begun()) {
    return terminal::refused(
        "logs",
        "the connection to the agent ended before all answers were in, so lines are "
        "missing; it ends when the output is not read for 30 s",
        "ask again, and write the output to a file");
  }
  if (!end) {
    terminal::Failure failure = failure_of(end.error(), options.agent, "logs");
    // The agent reads the times and names that were typed. Nothing found is another matter.
    if (failure.agent_code == "invalid-value") failure.code = terminal::ExitCode::usage;
    return std::unexpected(std::move(failure));
  }
  return reader.result();
}

}  // namespace

void add_asked_members(CLI::App& command, AskedMembers& options, const char* default_timeout) {
  options.timeout = default_timeout;
  const auto add_list = [&command](const char* flag, std::vector<std::string>& list,
                                   const char* help, const char* type) {
    command.add_option(flag, list, help)->allow_extra_args(false)->type_name(type);
  };
  add_list("--member", options.members, "Ask only this member; repeatable", "MEMBER");
  add_list("--tag", options.tags, "Ask only members with this tag; repeatable", "K=V");
  command.add_option("--service", options.service, "Ask only members that offer this service")
      ->type_name("NAME");
  terminal::add_duration(command, "--timeout", options.timeout, "How long to wait for answers")
      ->capture_default_str();
  add_agent_flags(command, options.agent);
}

client::Parameters AskedMembers::parameters() const {
  client::Parameters query;
  for (const std::string& member : members) query.emplace_back("member", member);
  for (const std::string& tag : tags) query.emplace_back("tag", tag);
  if (!service.empty()) query.emplace_back("service", service);
  query.emplace_back("timeout", timeout);
  return query;
}

terminal::Outcome<LogTally> search_logs(const AskedMembers& options,
                                        const client::Parameters& search, const OnFound& on_found) {
  client::Parameters query = options.parameters();
  query.insert(query.end(), search.begin(), search.end());
  return follow_logs(options, api::search_logs, {.query = std::move(query)}, on_found);
}

terminal::Outcome<LogTally> generate_logs(const AskedMembers& options, const api::LogOrder& order) {
  return follow_logs(options, api::generate_logs, {.query = options.parameters(), .body = order},
                     [](const api::Found&) {});
}

}  // namespace rollcall::cli

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/handlers/query_answerers.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <nlohmann/json.hpp>
#include <poll.h>
#include <sys/eventfd.h>

#include "agent/api/api_json.hpp"
#include "agent/handlers/handler_hook.hpp"
#include "agent/handlers/handler_trigger.hpp"
#include "io/system/clock.hpp"
#include "io/system/command.hpp"
#include "io/system/worker.hpp"
#include "runtime/node/query_handlers.hpp"

namespace rollcall::agent {
namespace {

using Answer = std::expected<std::string, std::string>;

/// {"type":"query","name","payload","from"}
std::string input_of(const ReceivedQuery& query) {
  const nlohmann::ordered_json json = {
      {"type", "query"}, {"name", query.name}, {"payload", query.payload}, {"from", query.from}};
  return whole_json(json) + "\n";
}

/// As a shell takes the output of a command: without the line breaks at its end.
std::string without_breaks(std::string text) {
  while (text.ends_with('\n')) text.pop_back();
  return text;
}

Answer run(const std::string& line, const std::string& input, Duration timeout, int stop) {
  // Room for a final line break, and for one byte that shows an overflow.
  const runtime::CommandResult result =
      runtime::run_command({.line = line,
                            .timeout = timeout,
                            .input = input,
                            .output_max = runtime::QueryHandlers::answer_bytes_max + 2},
                           stop);
  std::string output = without_breaks(result.output);
  if (result.exit_code == 0 &&
      result.output.size() > runtime::QueryHandlers::answer_bytes_max + 1) {
    return std::unexpected("its answer is too long; allowed: at most " +
                           std::to_string(runtime::QueryHandlers::answer_bytes_max) + " bytes");
  }
  if (result.exit_code == 0) return output;
  if (!result.exit_code) return std::unexpected(std::move(output));
  std::string why = "exit code " + std::to_string(*result.exit_code);
  if (!output.empty()) why += ": " + output;
  if (why.size() > runtime::QueryHandlers::answer_bytes_max) {
    why.resize(runtime::QueryHandlers::answer_bytes_max);
  }
  return std::unexpected(std::move(why));
}

/// What has not begun by then never begins.
bool has_stopped(int stop) {
  pollfd look{.fd = stop, .events = POLLIN, .revents = 0};
  return ::poll(&look, 1, 0) > 0;
}

}  // namespace

class QueryAnswerers::Answerer {
 public:
  Answerer(const std::string& name, std::string action, Agent& agent, int stop)
      : action_(std::move(action)),
        stop_(stop),
        // A post may wait for a name server that is silent, which would hold up the agent's end.
        worker_(
            "rollcall-answer", waiting_max,
            is_hook(action_) ? runtime::Worker::AtEnd::abandon : runtime::Worker::AtEnd::finish),
        subscription_(agent.answer_queries(
            name, [this](const ReceivedQuery& query, const AnswerQuery& answer) {
              on_query(query, answer);
            })) {}

 private:
  void on_query(const ReceivedQuery& query, const AnswerQuery& answer) {
    const Instant end = runtime::current_instant() +
                        std::min<Duration>(query.timeout, QueryAnswerers::call_time_max);
    const bool is_taken = worker_.post([action = action_, stop = stop_, input = input_of(query),
                                        end, answer] {
      if (has_stopped(stop)) return answer(std::unexpected("this agent is stopping"));
      const Duration left = end - runtime::current_instant();
      if (left <= Duration::zero()) {
        return answer(std::unexpected("its handler was busy with other queries"));
      }
      using Milliseconds = std::chrono::milliseconds;
      answer(is_hook(action) ? post_to_hook(action, input, std::chrono::ceil<Milliseconds>(left))
                             : run(action, input, left, stop));
    });
    if (is_taken) return;
    answer(std::unexpected(worker_.why_refused("too many queries are waiting for its handler")));
  }

  std::string action_;
  int stop_;
  runtime::Worker worker_;
  Subscription subscription_;  // last: it uses all of the above
};

QueryAnswerers::QueryAnswerers(const Tags& handlers, Agent& agent)
    : stop_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
  for (const auto& [on, action] : handlers) {
    const auto trigger = parse_trigger(on);
    if (!trigger || trigger->query.empty()) continue;
    answerers_.push_back(std::make_unique<Answerer>(trigger->query, action, agent, stop_.get()));
  }
}

QueryAnswerers::~QueryAnswerers() {
  stop();
}

void QueryAnswerers::stop() {
  ::eventfd_write(stop_.get(), 1);
  answerers_.clear();
}

}  // namespace rollcall::agent

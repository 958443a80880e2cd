// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/handlers/query_answerers.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <nlohmann/json.hpp>
#include <poll.h>
#include <sys/eventfd.h>

#include "daemon/agent/api/routing/api_json.hpp"
#include "daemon/agent/handlers/handler_hook.hpp"
#include "daemon/agent/handlers/serf_format.hpp"
#include "embedded/runtime/node/query_handlers.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/command.hpp"
#include "system/io/process/worker.hpp"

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

Answer answer_of_command(const io::CommandResult& result) {
  std::string output = without_breaks(result.output);
  if (result.exit_code == 0 &&
      result.output.size() > runtime::QueryHandlers::answer_bytes_max + 1) {
    return std::unexpected("its answer is too long; allowed: at most " +
                           std::to_string(runtime::QueryHandlers::answer_bytes_max) + " bytes");
  }
  if (result.exit_code == 0) return output;
  if (!result.exit_code) return std::unexpected(std::move(output));
  std::string why = "exit code " + std::to_string(*result.exit_code);
  if (!result.error_output.empty()) why += ": " + without_breaks(result.error_output);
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
  Answerer(HandlerChain chain, QueryAnswerers& owner)
      : chain_(std::move(chain)),
        owner_(owner),
        // A post may wait for a name server that is silent, which would hold up the agent's end.
        worker_("rollcall-answer", waiting_max,
                posts() ? io::Worker::AtEnd::abandon : io::Worker::AtEnd::finish),
        subscription_(owner.agent_.answer_queries(
            chain_.trigger.query, [this](const ReceivedQuery& query, const AnswerQuery& answer) {
              on_query(query, answer);
            })) {}

  [[nodiscard]] const HandlerChain& chain() const { return chain_; }
  void stop() const { ::eventfd_write(stop_.get(), 1); }

 private:
  [[nodiscard]] bool posts() const {
    return chain_.format == HandlerFormat::json && is_hook(chain_.handlers.front().action);
  }

  void on_query(const ReceivedQuery& query, const AnswerQuery& answer) {
    const Instant end =
        io::current_instant() + std::min<Duration>(query.timeout, QueryAnswerers::call_time_max);
    const std::string url = posts() ? chain_.handlers.front().action : "";
    const bool is_taken = worker_.post([this, url, query, end, answer] {
      const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - io::current_instant());
      if (left <= Duration::zero()) {
        return answer(std::unexpected("its handler was busy with other queries"));
      }
      // A post may outlive this object.
      if (!url.empty()) return answer(post_to_hook(url, input_of(query), left));
      if (chain_.format == HandlerFormat::serf) return run_as_serf(query, left, answer);
      answer(run(chain_.handlers.front(), {.text = input_of(query)}, left));
    });
    if (is_taken) return;
    answer(std::unexpected(worker_.why_refused("too many queries are waiting for its handler")));
  }

  /// As in Serf, all scripts run, even when the asker no longer waits. The first that succeeds with
  /// output gives the answer.
  void run_as_serf(const ReceivedQuery& query, Duration left, const AnswerQuery& answer) const {
    const HandlerInput input =
        serf_input(query, owner_.agent_.members().self(), std::chrono::system_clock::now());
    Answer fallback;
    for (const Handler& handler : chain_.handlers) {
      const Answer result = run(handler, input, std::max(left, owner_.handler_timeout_.load()));
      if (!result) {
        owner_.host_.warn(handler_warning(handler, "failed", result.error()));
        fallback = result;
      } else if (!result->empty()) {
        answer(result);
      }
    }
    answer(fallback);  // only the first answer counts
  }

  [[nodiscard]] Answer run(const Handler& handler, HandlerInput input, Duration timeout) const {
    if (has_stopped(stop_.get())) return std::unexpected("this agent is stopping");
    io::CommandPlan plan = handler_command(handler, std::move(input), timeout);
    // Room for a final line break, and for one byte that shows an overflow.
    plan.output_max = runtime::QueryHandlers::answer_bytes_max + 2;
    if (chain_.format == HandlerFormat::json) {
      plan.error_output = io::CommandPlan::ErrorOutput::separate;
    }
    const io::CommandResult result = io::run_command(plan, stop_.get());
    if (result.exit_code == 0 && !result.error_output.empty()) {
      owner_.host_.warn(
          handler_warning(handler, "wrote to standard error", without_breaks(result.error_output)));
    }
    return answer_of_command(result);
  }

  HandlerChain chain_;
  const QueryAnswerers& owner_;
  io::UniqueFd stop_{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};  // readable after stop()
  io::Worker worker_;
  Subscription subscription_;  // last: it uses all of the above
};

QueryAnswerers::QueryAnswerers(const schema::Settings& settings, Agent& agent, HandlerHost host)
    : agent_(agent),
      host_(std::move(host)),
      handler_timeout_(settings.handler_timeout) {
  set(chains_of(settings));
}

QueryAnswerers::~QueryAnswerers() {
  stop();
}

void QueryAnswerers::reload(const schema::Settings& settings) {
  handler_timeout_ = settings.handler_timeout;
  set(chains_of(settings));
}

void QueryAnswerers::stop() {
  set({});
}

void QueryAnswerers::set(const std::vector<HandlerChain>& chains) {
  const auto is_removed = [&](const auto& one) {
    return std::ranges::count(chains, one->chain()) == 0;
  };
  for (const auto& answerer : answerers_) {
    if (is_removed(answerer)) answerer->stop();
  }
  std::erase_if(answerers_, is_removed);
  for (const HandlerChain& chain : chains) {
    const auto runs_it = [&](const auto& one) { return one->chain() == chain; };
    if (chain.trigger.query.empty() || std::ranges::any_of(answerers_, runs_it)) continue;
    answerers_.push_back(std::make_unique<Answerer>(chain, *this));
  }
}

}  // namespace rollcall::agent

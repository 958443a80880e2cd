// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/handlers/handler_call.hpp"

#include <future>
#include <memory>
#include <utility>

#include <sys/eventfd.h>

#include "base/text.hpp"
#include "daemon/agent/auth/redaction.hpp"
#include "daemon/agent/handlers/handler_hook.hpp"
#include "protocol/member/services/service_facts.hpp"

namespace rollcall::agent {

io::CommandPlan handler_command(const Handler& handler, HandlerInput input, Duration timeout) {
  constexpr std::chrono::seconds grace{5};
  return {.line = handler.action,
          .timeout = timeout,
          .input = std::move(input.text),
          .variables = std::move(input.variables),
          .grace = grace,
          .late_output = io::CommandPlan::LateOutput::discarded};
}

std::string handler_warning(const Handler& handler, const std::string& what,
                            const std::string& detail) {
  return "handler " + handler.on + ": '" + shown(redacted_action(handler.action)) + "' " + what +
         ": " + fitting_note(detail);
}

HandlerCaller::HandlerCaller(const std::atomic<Duration>& timeout)
    : timeout_(timeout),
      stop_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {}

std::string HandlerCaller::call(const Handler& handler, HandlerInput input) {
  if (is_hook(handler.action)) return post(handler.action, std::move(input.text));
  const io::CommandResult result =
      io::run_command(handler_command(handler, std::move(input), timeout_), stop_.get());
  if (result.exit_code == 0) return {};
  const std::string output = result.output.substr(0, result.output.find('\n'));
  return result.exit_code ? "exit code " + std::to_string(*result.exit_code) + ": " + output
                          : output;
}

std::string HandlerCaller::post(const std::string& url, std::string body) {
  constexpr std::chrono::milliseconds stop_poll{50};
  const auto answer = std::make_shared<std::promise<std::string>>();
  std::future<std::string> error = answer->get_future();
  const bool is_taken = poster_.post([url, body = std::move(body), answer] {
    const auto posted = post_to_hook(url, body, post_time_max);
    answer->set_value(posted ? std::string() : posted.error());
  });
  if (!is_taken) return poster_.why_refused("the previous POST is still in progress");
  while (error.wait_for(stop_poll) != std::future_status::ready) {
    if (is_stopped_) return "it was abandoned because this agent stopped";
  }
  return error.get();
}

void HandlerCaller::stop() {
  is_stopped_ = true;
  ::eventfd_write(stop_.get(), 1);
}

}  // namespace rollcall::agent

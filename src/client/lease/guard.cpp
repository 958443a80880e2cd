// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/lease/guard.hpp"

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <thread>
#include <utility>

#include <sys/eventfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/schema/errors.hpp"
#include "base/text.hpp"
#include "system/os/spawn.hpp"

namespace rollcall::lease {
namespace {

constexpr Duration guard_tick_min = std::chrono::milliseconds(1);
constexpr Duration guard_tick_max = std::chrono::milliseconds(25);

Error start_error(int code) {
  return {ErrorCode::overloaded,
          "cannot start a process: " + std::generic_category().message(code)};
}

}  // namespace

Guard::Guard(std::string group, std::string id, Duration grace, GuardExtension* extension)
    : group_(std::move(group)),
      id_(std::move(id)),
      page_(make_fork_shared<GuardPage>()),
      wakeup_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
  if (!wakeup_.is_open()) throw std::system_error(errno, std::generic_category(), "eventfd");
  plan_ = {.page = page_.get(),
           .holder = ::getpid(),
           .grace = grace,
           .wakeup = wakeup_.get(),
           .extension = extension};
}

Guard::Guard(std::string group, std::string id, Candidate::Leadership leadership, Duration grace)
    : Guard(std::move(group), std::move(id), grace, nullptr) {
  Tether& tether = Tether::of_this_process();
  plan_.tether = tether.writing_end();
  start(leadership);
  hold_ = tether.hold_for_guard();
  Tether::set_starting_guard(true);
}

Guard::~Guard() {
  release_tether();
}

void Guard::release_tether() {
  if (!hold_) return;
  stop();
  const GuardPage::Stage stage = page_->stage;
  if (stage == GuardPage::Stage::unstarted) Tether::set_starting_guard(false);
  if (stage == GuardPage::Stage::running) Tether::note_child();  // some of the job may live on
  hold_.reset();
  job_.reset();
}

void Guard::start(Candidate::Leadership leadership) {
  page_->deadline = leadership.until;
  page_->token = leadership.token;
  wake();
}

void Guard::update(const std::optional<Candidate::Leadership>& leadership) {
  if (!leadership || leadership->token != page_->token) return stop();
  if (page_->deadline.exchange(leadership->until) > leadership->until) wake();
}

void Guard::stop() {
  if (!page_->should_stop.exchange(true)) wake();
}

void Guard::dismiss() {
  page_->is_dismissed = true;
  page_->should_stop = true;
  wake();
}

void Guard::wake() const {
  ::eventfd_write(wakeup_.get(), 1);
}

void Guard::await_end() const {
  const auto limit = LeaseClock::now() + plan_.grace + std::chrono::seconds(1);
  while (page_->stage == GuardPage::Stage::running && LeaseClock::now() < limit) {
    std::this_thread::sleep_for(guard_tick_min);
  }
}

void Guard::enter() const noexcept {
  become_guard(plan_);
}

std::expected<int, Error> Guard::outcome() {
  release_tether();
  const GuardPage::Stage stage = page_->stage;
  if (stage == GuardPage::Stage::ended) return page_->status.load();
  if (stage == GuardPage::Stage::failed) return std::unexpected(start_error(page_->status));
  if (stage != GuardPage::Stage::stopped) return SIGKILL;  // together with its guard
  return std::unexpected(Error{
      ErrorCode::not_allowed,
      "the program was stopped: the lease on " + group_ + " ended or was not renewed in time"});
}

std::vector<std::string> Guard::job_environment() const {
  std::vector<std::string> variables = os::current_environment();
  const auto set = [&](const std::string& prefix, const std::string& value) {
    std::erase_if(variables, [&](const std::string& one) { return one.starts_with(prefix); });
    variables.push_back(prefix + value);
  };
  set("ROLLCALL_GROUP=", group_);
  set("ROLLCALL_ID=", id_);
  set("ROLLCALL_VIEW=", std::to_string(page_->token));
  return variables;
}

std::expected<int, Error> Guard::run(const std::vector<std::string>& command,
                                     const std::function<void()>& on_tick) {
  if (command.empty()) {
    release_tether();
    return std::unexpected(invalid_option("command", "it is empty; name a program"));
  }
  const std::vector<std::string> variables = job_environment();
  const std::vector<char*> arguments = os::pointers_to(command);
  const std::vector<char*> environment = os::pointers_to(variables);
  const pid_t guard = ::fork();
  if (guard < 0) return std::unexpected(start_error(errno));
  if (guard == 0) {
    enter();
    ::execvpe(command.front().c_str(), arguments.data(), environment.data());
    page_->exec_error = errno;
    ::_exit(1);
  }
  for (Duration tick = guard_tick_min; ::waitpid(guard, nullptr, WNOHANG) == 0;) {
    on_tick();
    std::this_thread::sleep_for(tick);
    tick = std::min(tick + guard_tick_min, guard_tick_max);
  }
  const auto status = outcome();
  if (const int error = page_->exec_error; error != 0) {
    return std::unexpected(invalid_option(
        "command",
        "cannot run '" + shown(command.front()) + "': " + std::generic_category().message(error)));
  }
  return status ? os::exit_code_of(*status) : status;
}

}  // namespace rollcall::lease

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/command_pool.hpp"

#include <utility>

#include <boost/asio/post.hpp>
#include <sys/eventfd.h>

#include "system/io/process/exceptions.hpp"

namespace rollcall::io {

CommandPool::~CommandPool() {
  stop();
}

void CommandPool::stop() {
  *is_alive_ = false;
  waiting_.clear();
  if (stop_) ::eventfd_write(stop_->get(), 1);
}

bool CommandPool::run(CommandPlan plan, Done done) {
  if (!*is_alive_ || waiting_.size() >= waiting_max) return false;
  waiting_.push_back({std::move(plan), std::move(done)});
  begin_next();
  return true;
}

void CommandPool::begin_next() {
  if (waiting_.empty()) return;
  Line* const line = free_line();
  if (line == nullptr) return;
  Job job = std::move(waiting_.front());
  waiting_.pop_front();
  begin(*line, std::move(job));
}

CommandPool::Line* CommandPool::free_line() {
  for (auto& line : lines_) {
    if (!line) line = std::make_unique<Line>();
    if (!line->is_busy) return line.get();
  }
  return nullptr;
}

void CommandPool::begin(Line& line, Job job) {
  if (!stop_ || !stop_->is_open()) {
    stop_ = std::make_shared<UniqueFd>(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
  }
  const auto finish = [this, &line, is_alive = is_alive_,
                       done = std::move(job.done)](CommandResult result) {
    // The io_context is still there: whoever ends it first waits for this.
    boost::asio::post(io_, [this, &line, is_alive, done, result = std::move(result)] {
      if (!*is_alive) return;
      line.is_busy = false;
      begin_next();
      done(result);
    });
  };
  line.is_busy = true;
  const bool is_taken = line.worker.post([finish, stop = stop_, plan = std::move(job.plan)] {
    try {
      finish(run_command(plan, stop->get()));
    } catch (const std::exception&) {
      finish({.output = exception_error().message});
    }
  });
  if (!is_taken) finish({.output = line.worker.why_refused("too many commands are waiting")});
}

}  // namespace rollcall::io

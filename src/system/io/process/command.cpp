// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/command.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <string_view>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/text.hpp"
#include "system/io/process/children.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/unique_fd.hpp"
#include "system/os/spawn.hpp"

namespace rollcall::io {
namespace {

/// A command may end and leave its output to something that goes on: its end is looked for as often
/// as this.
constexpr int end_poll_ms = 20;
constexpr int kill_wait_ms = 200;

CommandResult command_failure(std::string_view what, int error) {
  return {.exit_code = {}, .output = std::string(what) + ": " + std::strerror(error)};
}

std::expected<pid_t, int> spawn_shell(const CommandPlan& plan, int input, int output, int error) {
  std::vector<std::string> environment = os::current_environment();
  std::erase_if(environment, [](const std::string& variable) {
    return variable.starts_with("ROLLCALL_KEY=") || variable.starts_with("NOTIFY_SOCKET=");
  });
  for (const std::string& variable : plan.variables) {
    const std::string prefix = variable.substr(0, variable.find('=') + 1);
    std::erase_if(environment, [&](const std::string& one) { return one.starts_with(prefix); });
    environment.push_back(variable);
  }
  // Without isolation, sockets of this process would stay open as long as the command runs.
  return os::spawn({.program = "/bin/sh",
                    .arguments = {"sh", "-c", plan.line},
                    .environment = std::move(environment),
                    .input = input,
                    .output = output,
                    .error = error,
                    .group = os::ProcessGroup::own,
                    .isolation = os::Isolation::full});
}

struct CommandPipe {
  UniqueFd reader;
  UniqueFd writer;

  bool open() {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return false;
    reader.reset(ends[0]);
    writer.reset(ends[1]);
    return true;
  }
};

/// Collects the beginning of what a command writes to a pipe.
class CapturedOutput {
 public:
  CapturedOutput(UniqueFd pipe, std::size_t bytes_max)
      : pipe_(std::move(pipe)),
        bytes_max_(bytes_max) {
    if (pipe_.is_open()) ::fcntl(pipe_.get(), F_SETFL, O_NONBLOCK);
  }

  [[nodiscard]] pollfd poll_entry() const {
    return {.fd = pipe_.get(), .events = POLLIN, .revents = 0};
  }

  void read() {
    std::array<char, output_bytes_max> bytes{};
    while (pipe_.is_open()) {
      const ssize_t size = ::read(pipe_.get(), bytes.data(), bytes.size());
      if (size < 0) return;
      if (size == 0) return pipe_.reset();
      const std::size_t room = bytes_max_ - text_.size();
      text_.append(bytes.data(), std::min(room, static_cast<std::size_t>(size)));
      if (room == 0) return;  // endless output must not hide the timeout
    }
  }

  std::string finish(CommandPlan::LateOutput late_output) {
    read();
    if (pipe_.is_open() && late_output == CommandPlan::LateOutput::discarded) discard_rest();
    return std::move(text_);
  }

 private:
  /// A detached process reads on, because the writer may outlive this program.
  void discard_rest() const {
    ::fcntl(pipe_.get(), F_SETFL, 0);
    const OwnChild shell([this] {
      return spawn_shell({.line = "exec 3<&0; cat <&3 &"}, pipe_.get(), os::null_fd, os::null_fd);
    });
    if (shell.error() == 0) os::wait_for_exit(shell.pid());
  }

  UniqueFd pipe_;
  std::size_t bytes_max_;
  std::string text_;
};

/// A command that has been started.
class RunningCommand {
 public:
  RunningCommand(pid_t pid, UniqueFd to, UniqueFd output, UniqueFd errors, const CommandPlan& plan)
      : pid_(pid),
        plan_(plan),
        to_(std::move(to)),
        input_(plan.input),
        output_(std::move(output), plan.output_max),
        errors_(std::move(errors), output_bytes_max) {
    end_input_if_done();
  }

  CommandResult await(int stop) {
    const Instant deadline = current_instant() + plan_.timeout;
    while (!has_ended()) {
      if (current_instant() >= deadline) {
        return kill("it was killed because it took longer than " + duration_text(plan_.timeout),
                    stop);
      }
      if (serve(stop)) return kill("it was killed because this agent stopped", stop);
    }
    std::string output = output_.finish(plan_.late_output);
    if (result_.exit_code) result_.output = std::move(output);
    result_.error_output = errors_.finish(plan_.late_output);
    return std::move(result_);
  }

 private:
  /// Returns whether `stop` says so.
  bool serve(int stop) {
    std::array<pollfd, 4> fds = {{{.fd = stop, .events = POLLIN, .revents = 0},
                                  {.fd = to_.get(), .events = POLLOUT, .revents = 0},
                                  output_.poll_entry(),
                                  errors_.poll_entry()}};
    if (::poll(fds.data(), fds.size(), end_poll_ms) <= 0) return false;
    if ((fds[1].revents & POLLOUT) != 0) write();
    if (fds[2].revents != 0) output_.read();
    if (fds[3].revents != 0) errors_.read();
    return fds[0].revents != 0;
  }

  void write() {
    const ssize_t sent = ::write(to_.get(), input_.data(), input_.size());
    if (sent < 0 && (errno == EAGAIN || errno == EINTR)) return;
    input_.erase(0, sent < 0 ? input_.size() : static_cast<std::size_t>(sent));
    end_input_if_done();
  }

  void end_input_if_done() {
    if (input_.empty()) to_.reset();
  }

  bool has_ended() {
    if (is_reaped_) return true;
    int status = 0;
    const pid_t ended = ::waitpid(pid_, &status, WNOHANG);
    if (ended == 0 || (ended < 0 && errno == EINTR)) return false;
    is_reaped_ = true;
    if (ended < 0) {
      result_ = command_failure("its exit status is unknown", errno);
    } else if (WIFEXITED(status)) {
      result_.exit_code = WEXITSTATUS(status);
    } else {
      result_.output = "it was killed by signal " + std::to_string(WTERMSIG(status));
    }
    return true;
  }

  /// Returns whether the whole group has exited in time. The shell often dies before the script
  /// that it runs has cleaned up.
  bool terminate(int stop) {
    ::kill(-pid_, SIGTERM);
    Instant deadline = current_instant() + plan_.grace;
    while (current_instant() < deadline) {
      if (has_ended() && ::kill(-pid_, 0) != 0) return true;
      if (!serve(stop)) continue;
      deadline = std::min(deadline, current_instant() + stop_grace_max);
      stop = -1;
    }
    return false;
  }

  CommandResult kill(std::string why, int stop) {
    if (plan_.grace == Duration::zero() || !terminate(stop)) ::kill(-pid_, SIGKILL);
    // One that waits for a dead disk dies later: then nobody waits for it.
    for (int tries = 0; tries < kill_wait_ms && !has_ended(); ++tries) ::poll(nullptr, 0, 1);
    return {.exit_code = {}, .output = std::move(why)};
  }

  pid_t pid_;
  const CommandPlan& plan_;
  UniqueFd to_;
  std::string input_;
  CapturedOutput output_;
  CapturedOutput errors_;
  bool is_reaped_ = false;
  CommandResult result_;
};

}  // namespace

CommandResult run_command(const CommandPlan& plan, int stop) {
  // Pipes, because /dev/stdin and /dev/stderr cannot be opened on a socket. The input's reader
  // stays open here, so that a command that does not read causes no SIGPIPE.
  CommandPipe input;
  CommandPipe output;
  CommandPipe errors;
  const bool is_separate = plan.error_output == CommandPlan::ErrorOutput::separate;
  if (!input.open() || !output.open() || (is_separate && !errors.open())) {
    return command_failure("it cannot be started", errno);
  }
  ::fcntl(input.writer.get(), F_SETFL, O_NONBLOCK);
  const OwnChild child([&] {
    return spawn_shell(plan, input.reader.get(), output.writer.get(),
                       (is_separate ? errors : output).writer.get());
  });
  if (child.error() != 0) return command_failure("it cannot be started", child.error());
  output.writer.reset();
  errors.writer.reset();
  return RunningCommand(child.pid(), std::move(input.writer), std::move(output.reader),
                        std::move(errors.reader), plan)
      .await(stop);
}

}  // namespace rollcall::io

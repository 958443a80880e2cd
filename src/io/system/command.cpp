// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "io/system/command.hpp"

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
#include "io/system/children.hpp"
#include "io/system/clock.hpp"
#include "io/system/unique_fd.hpp"
#include "os/spawn.hpp"

namespace rollcall::runtime {
namespace {

/// A command may end and leave its output to something that goes on: its end is looked for as often
/// as this.
constexpr int end_poll_ms = 20;
constexpr int kill_wait_ms = 200;

CommandResult command_failure(std::string_view what, int error) {
  return {.exit_code = {}, .output = std::string(what) + ": " + std::strerror(error)};
}

std::expected<pid_t, int> spawn_shell(const std::string& line, int input, int output) {
  std::vector<std::string> environment = os::current_environment();
  std::erase_if(environment, [](const std::string& variable) {
    return variable.starts_with("ROLLCALL_KEY=") || variable.starts_with("NOTIFY_SOCKET=");
  });
  // Without isolation, sockets of this process would stay open as long as the command runs.
  return os::spawn({.program = "/bin/sh",
                    .arguments = {"sh", "-c", line},
                    .environment = std::move(environment),
                    .input = input,
                    .output = output,
                    .error = output,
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

/// A command that has been started.
class RunningCommand {
 public:
  RunningCommand(pid_t pid, UniqueFd to, UniqueFd from, const CommandPlan& plan)
      : pid_(pid),
        to_(std::move(to)),
        from_(std::move(from)),
        input_(plan.input),
        output_max_(plan.output_max) {
    end_input_if_done();
  }

  CommandResult await(Duration timeout, int stop) {
    const Instant deadline = current_instant() + timeout;
    while (!has_ended()) {
      if (current_instant() >= deadline) {
        return kill("it was killed because it took longer than " + duration_text(timeout));
      }
      if (serve(stop)) return kill("it was killed because this agent stopped");
    }
    read();
    return std::move(result_);
  }

 private:
  /// Returns whether `stop` says so.
  bool serve(int stop) {
    std::array<pollfd, 3> fds = {{{.fd = stop, .events = POLLIN, .revents = 0},
                                  {.fd = from_.get(), .events = POLLIN, .revents = 0},
                                  {.fd = to_.get(), .events = POLLOUT, .revents = 0}}};
    if (::poll(fds.data(), fds.size(), end_poll_ms) <= 0) return false;
    if ((fds[2].revents & POLLOUT) != 0) write();
    if ((fds[1].revents & (POLLIN | POLLHUP | POLLERR)) != 0) read();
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

  void read() {
    std::array<char, output_bytes_max> bytes{};
    while (from_.is_open()) {
      const ssize_t size = ::read(from_.get(), bytes.data(), bytes.size());
      if (size < 0) return;
      if (size == 0) return from_.reset();
      const std::size_t room = output_max_ - result_.output.size();
      result_.output.append(bytes.data(), std::min(room, static_cast<std::size_t>(size)));
      if (room == 0) return;  // its end and the time are to be looked at, too
    }
  }

  bool has_ended() {
    int status = 0;
    const pid_t ended = ::waitpid(pid_, &status, WNOHANG);
    if (ended == 0 || (ended < 0 && errno == EINTR)) return false;
    if (ended < 0) {
      result_ = command_failure("its exit status is unknown", errno);
    } else if (WIFEXITED(status)) {
      result_.exit_code = WEXITSTATUS(status);
    } else {
      result_.output = "it was killed by signal " + std::to_string(WTERMSIG(status));
    }
    return true;
  }

  CommandResult kill(std::string why) {
    ::kill(-pid_, SIGKILL);
    // One that waits for a dead disk dies later: then nobody waits for it.
    for (int tries = 0; tries < kill_wait_ms && !has_ended(); ++tries) ::poll(nullptr, 0, 1);
    return {.exit_code = {}, .output = std::move(why)};
  }

  pid_t pid_;
  UniqueFd to_;
  UniqueFd from_;
  std::string input_;
  std::size_t output_max_;
  CommandResult result_;
};

}  // namespace

CommandResult run_command(const CommandPlan& plan, int stop) {
  // Pipes, because /dev/stdin and /dev/stderr cannot be opened on a socket. The input's reader
  // stays open here, so that a command that does not read causes no SIGPIPE.
  CommandPipe input;
  CommandPipe output;
  if (!input.open() || !output.open()) return command_failure("it cannot be started", errno);
  ::fcntl(input.writer.get(), F_SETFL, O_NONBLOCK);
  ::fcntl(output.reader.get(), F_SETFL, O_NONBLOCK);
  const OwnChild child(
      [&] { return spawn_shell(plan.line, input.reader.get(), output.writer.get()); });
  if (child.error() != 0) return command_failure("it cannot be started", child.error());
  output.writer.reset();
  return RunningCommand(child.pid(), std::move(input.writer), std::move(output.reader), plan)
      .await(plan.timeout, stop);
}

}  // namespace rollcall::runtime

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "runtime/system/command.hpp"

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
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/text.hpp"
#include "runtime/system/children.hpp"
#include "runtime/system/clock.hpp"
#include "runtime/system/unique_fd.hpp"

namespace rollcall::runtime {
namespace {

/// A command may end and leave its output to something that goes on: its end is looked for as often
/// as this.
constexpr int end_poll_ms = 20;
constexpr int kill_wait_ms = 200;

CommandResult command_failure(std::string_view what, int error) {
  return {.exit_code = {}, .output = std::string(what) + ": " + std::strerror(error)};
}

/// This process's environment without the cluster's key, terminated by a null pointer.
std::vector<char*> environment_without_key() {
  std::vector<char*> variables;
  for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
    if (!std::string_view(*entry).starts_with("ROLLCALL_KEY=")) variables.push_back(*entry);
  }
  variables.push_back(nullptr);
  return variables;
}

/// What posix_spawn(3) is told, freed at the end.
class SpawnPlan {
 public:
  explicit SpawnPlan(int channel) {
    posix_spawn_file_actions_init(&actions_);
    for (const int standard : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
      posix_spawn_file_actions_adddup2(&actions_, channel, standard);
    }
    // Sockets of this process would stay open as long as the command runs.
    posix_spawn_file_actions_addclosefrom_np(&actions_, STDERR_FILENO + 1);
    posix_spawnattr_init(&attributes_);
    sigset_t none;
    sigset_t all;
    sigemptyset(&none);
    sigfillset(&all);
    posix_spawnattr_setsigmask(&attributes_, &none);
    posix_spawnattr_setsigdefault(&attributes_, &all);
    posix_spawnattr_setpgroup(&attributes_, 0);
    posix_spawnattr_setflags(
        &attributes_, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETPGROUP);
  }
  ~SpawnPlan() {
    posix_spawn_file_actions_destroy(&actions_);
    posix_spawnattr_destroy(&attributes_);
  }
  SpawnPlan(const SpawnPlan&) = delete;
  SpawnPlan& operator=(const SpawnPlan&) = delete;

  /// Returns 0, or an error of errno(3).
  int run(std::string line, pid_t& pid) const {
    std::string shell = "sh";
    std::string flag = "-c";
    const std::array<char*, 4> words = {shell.data(), flag.data(), line.data(), nullptr};
    return ::posix_spawn(&pid, "/bin/sh", &actions_, &attributes_, words.data(),
                         environment_without_key().data());
  }

 private:
  posix_spawn_file_actions_t actions_{};
  posix_spawnattr_t attributes_{};
};

/// A command that has been started.
class RunningCommand {
 public:
  RunningCommand(pid_t pid, UniqueFd channel, const CommandPlan& plan)
      : pid_(pid),
        channel_(std::move(channel)),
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
    std::array<pollfd, 2> fds = {{{.fd = stop, .events = POLLIN, .revents = 0},
                                  {.fd = channel_.get(), .events = POLLIN, .revents = 0}}};
    if (!input_.empty()) fds[1].events = POLLIN | POLLOUT;
    if (::poll(fds.data(), fds.size(), end_poll_ms) <= 0) return false;
    if ((fds[1].revents & POLLOUT) != 0) write();
    if ((fds[1].revents & (POLLIN | POLLHUP | POLLERR)) != 0) read();
    return fds[0].revents != 0;
  }

  void write() {
    const ssize_t sent =
        ::send(channel_.get(), input_.data(), input_.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent < 0 && (errno == EAGAIN || errno == EINTR)) return;
    // It need not read what it is given.
    input_.erase(0, sent < 0 ? input_.size() : static_cast<std::size_t>(sent));
    end_input_if_done();
  }

  void end_input_if_done() {
    if (input_.empty() && channel_.is_open()) ::shutdown(channel_.get(), SHUT_WR);
  }

  void read() {
    std::array<char, output_bytes_max> bytes{};
    while (channel_.is_open()) {
      const ssize_t size = ::recv(channel_.get(), bytes.data(), bytes.size(), MSG_DONTWAIT);
      if (size < 0) return;
      if (size == 0) return channel_.reset();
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
  UniqueFd channel_;
  std::string input_;
  std::size_t output_max_;
  CommandResult result_;
};

}  // namespace

CommandResult run_command(const CommandPlan& plan, int stop) {
  // One socket for all three: of a pipe nobody could be told that its reader has gone without a
  // signal to the whole process.
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return command_failure("it cannot be started", errno);
  }
  UniqueFd ours(ends[0]);
  UniqueFd theirs(ends[1]);
  const OwnChild child([&](pid_t& pid) { return SpawnPlan(theirs.get()).run(plan.line, pid); });
  if (child.error() != 0) return command_failure("it cannot be started", child.error());
  theirs.reset();
  return RunningCommand(child.pid(), std::move(ours), plan).await(plan.timeout, stop);
}

}  // namespace rollcall::runtime

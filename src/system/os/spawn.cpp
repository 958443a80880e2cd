// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/os/spawn.hpp"

#include <array>
#include <cerrno>
#include <cstring>
#include <string_view>

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "system/os/libc.hpp"
#include "system/os/unique_fd.hpp"

namespace rollcall::os {
namespace {

constexpr int not_executable_code = 126;
constexpr int not_found_code = 127;

/// All that the child needs, prepared by the parent.
struct ChildSetup {
  const SpawnOptions& options;
  std::vector<char*> arguments;
  std::vector<char*> environment;
  /// The ends of a socket pair, which carries the approval to the child and its errno back.
  int parent_end;
  int child_end;
  sigset_t parent_mask;
};

// --- In the child: only async-signal-safe calls, and after vfork(2) no writes to the heap -------

bool receive_approval(const ChildSetup& setup) {
  ::close(setup.parent_end);
  char approval = 0;
  return ::read(setup.child_end, &approval, sizeof approval) == sizeof approval;
}

void enter_group(ProcessGroup group) {
  if (group == ProcessGroup::session) ::setsid();
  if (group == ProcessGroup::own) ::setpgid(0, 0);
}

bool redirect(int from, int to) {
  if (from == inherited_fd) return true;
  const int source = from == null_fd ? ::open("/dev/null", O_RDWR | O_CLOEXEC) : from;
  // dup2(2) onto the same number would leave the descriptor close-on-exec.
  return (source == to ? ::fcntl(to, F_SETFD, 0) : ::dup2(source, to)) >= 0;
}

/// Closes all above standard error but `channel`, and returns the number that this has now.
int close_other_descriptors(int channel) {
  constexpr int first = STDERR_FILENO + 1;
  if (channel != first) ::dup3(channel, first, O_CLOEXEC);
  close_from(first + 1);
  return first;
}

/// Handlers go before any signal is unblocked, because they might run on the parent's memory.
void reset_signals(const ChildSetup& setup) {
  const bool is_isolated = setup.options.isolation == Isolation::full;
  for (int number = 1; number < NSIG; ++number) {
    struct sigaction action{};
    if (::sigaction(number, nullptr, &action) != 0 || action.sa_handler == SIG_DFL) continue;
    if (is_isolated || action.sa_handler != SIG_IGN) std::signal(number, SIG_DFL);
  }
  sigset_t mask = setup.parent_mask;
  if (is_isolated) sigemptyset(&mask);
  ::sigprocmask(SIG_SETMASK, &mask, nullptr);
}

void print_error(std::string_view text) {
  [[maybe_unused]] const ssize_t written = ::write(STDERR_FILENO, text.data(), text.size());
}

[[noreturn]] void exit_with_errno(const ChildSetup& setup, int channel) {
  const int error = errno;
  if (setup.options.exec_failure == ExecFailure::printed) {
    exit_unexecuted(setup.arguments.front(), error);
  }
  ::send(channel, &error, sizeof error, MSG_NOSIGNAL);
  ::_exit(not_executable_code);
}

/// Not inlined, so that after vfork(2) it cannot overwrite the frame that the parent returns to.
[[noreturn, gnu::noinline]] void run_child(const ChildSetup& setup) {
  const SpawnOptions& options = setup.options;
  if (options.approve && !receive_approval(setup)) ::_exit(not_found_code);
  enter_group(options.group);
  int channel = setup.child_end;
  if (!redirect(options.input, STDIN_FILENO) || !redirect(options.output, STDOUT_FILENO) ||
      !redirect(options.error, STDERR_FILENO) ||
      (options.passed_fd && !redirect(*options.passed_fd, *options.passed_fd))) {
    exit_with_errno(setup, channel);
  }
  if (options.isolation == Isolation::full) channel = close_other_descriptors(channel);
  reset_signals(setup);
  if (options.program.empty()) {
    environ = const_cast<char**>(setup.environment.data());
    ::execvp(setup.arguments.front(), setup.arguments.data());
  } else {
    ::execve(options.program.c_str(), setup.arguments.data(), setup.environment.data());
  }
  exit_with_errno(setup, channel);
}

// --- In the parent -----------------------------------------------------------------------------

/// vfork(2) copies no page tables, so a large program that embeds a member does not stall for each
/// health check. But the parent is suspended until exec(2), and the child must not set `environ`.
bool can_share_memory(const SpawnOptions& options) {
  return !options.approve && options.exec_failure == ExecFailure::returned &&
         !options.program.empty();
}

[[gnu::noinline]] pid_t fork_child(const ChildSetup& setup) {
  // posix_spawn(3) has no approval.
  // NOLINTBEGIN(bugprone-unsafe-functions,*vfork,*Vfork)
  const pid_t pid = can_share_memory(setup.options) ? ::vfork() : ::fork();
  if (pid == 0) run_child(setup);
  // NOLINTEND(bugprone-unsafe-functions,*vfork,*Vfork)
  return pid;
}

/// The child begins with all signals blocked.
std::expected<pid_t, int> start_child(const SpawnOptions& options, int parent_end, int child_end) {
  ChildSetup setup{.options = options,
                   .arguments = pointers_to(options.arguments),
                   .environment = pointers_to(options.environment),
                   .parent_end = parent_end,
                   .child_end = child_end,
                   .parent_mask = {}};
  sigset_t all;
  sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &setup.parent_mask);
  const pid_t pid = fork_child(setup);
  const int error = errno;
  ::pthread_sigmask(SIG_SETMASK, &setup.parent_mask, nullptr);
  if (pid < 0) return std::unexpected(error);
  return pid;
}

/// Returns 0 or the child's errno. A successful exec(2) closes the child's end of the channel.
int await_exec(const SpawnOptions& options, pid_t child, int channel) {
  if (options.approve) {
    if (!options.approve(child)) return ECANCELED;
    const char approval = 1;
    ::send(channel, &approval, sizeof approval, MSG_NOSIGNAL);
  }
  if (options.exec_failure == ExecFailure::printed) return 0;
  int error = 0;
  while (::read(channel, &error, sizeof error) < 0 && errno == EINTR) {
  }
  return error;
}

}  // namespace

std::vector<std::string> current_environment() {
  std::vector<std::string> variables;
  for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
    variables.emplace_back(*entry);
  }
  return variables;
}

std::vector<char*> pointers_to(const std::vector<std::string>& texts) {
  std::vector<char*> list;
  list.reserve(texts.size() + 1);
  for (const std::string& text : texts) list.push_back(const_cast<char*>(text.c_str()));
  list.push_back(nullptr);
  return list;
}

void exit_unexecuted(const char* program, int error) {
  print_error(program);
  print_error(": ");
  print_error(error == ENOENT ? "no such command" : describe_errno(error));
  print_error("\n");
  ::_exit(error == ENOENT ? not_found_code : not_executable_code);
}

std::expected<pid_t, int> spawn(const SpawnOptions& options) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return std::unexpected(errno);
  }
  const UniqueFd parent_end(ends[0]);
  UniqueFd child_end(ends[1]);
  const auto child = start_child(options, parent_end.get(), child_end.get());
  if (!child) return child;
  child_end.reset();
  // The child does this too, but the caller may signal the group before the child has run.
  if (options.group == ProcessGroup::own) ::setpgid(*child, *child);
  const int error = await_exec(options, *child, parent_end.get());
  if (error == 0) return child;
  ::shutdown(parent_end.get(), SHUT_WR);  // ends a child that waits for approval
  wait_for_exit(*child);
  return std::unexpected(error);
}

int exit_code_of(int wait_status) {
  return WIFEXITED(wait_status) ? WEXITSTATUS(wait_status) : 128 + WTERMSIG(wait_status);
}

int wait_for_exit(pid_t child) {
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return exit_code_of(status);
}

}  // namespace rollcall::os

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/launcher/process.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fstream>
#include <sstream>

#include <fcntl.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/address.hpp"
#include "base/numbers.hpp"
#include "base/whole_text.hpp"
#include "cli/launcher/system.hpp"
#include "system/os/pidfd.hpp"

namespace rollcall::launcher {
namespace {

using os::boot_id;

std::optional<ProcStat> stat_of(const ProcessIdentity& process) {
  if (process.pid <= 0 || process.boot_id != boot_id()) return std::nullopt;
  const std::optional<ProcStat> stat = read_stat(process.pid);
  if (!stat || stat->start_ticks != process.start_ticks) return std::nullopt;
  return stat;
}

std::string ending_text(int status) {
  if (WIFEXITED(status)) return "exit status " + std::to_string(WEXITSTATUS(status));
  const int signal = WTERMSIG(status);
  return "signal " + std::to_string(signal) + " (" + strsignal(signal) + ")";
}

/// Falls back to the pid where the kernel has no pidfd.
bool signal_pinned(const Descriptor& pin, int pid, int signal) {
  return pin.is_open() ? os::signal_pidfd(pin.get(), signal) : kill(pid, signal) == 0;
}

}  // namespace

std::vector<int> all_pids() {
  std::vector<int> pids;
  std::error_code error;
  for (std::filesystem::directory_iterator at("/proc", error), end; !error && at != end;
       at.increment(error)) {
    if (const auto pid = parse_number<int>(at->path().filename().native())) pids.push_back(*pid);
  }
  return pids;
}

std::string_view to_text(ProcessState state) {
  switch (state) {
    case ProcessState::running:
      return "running";
    case ProcessState::paused:
      return "paused";
    case ProcessState::gone:
      return "not running";
  }
  return "?";
}

ProcessState state_of(const ProcessIdentity& process) {
  const std::optional<ProcStat> stat = stat_of(process);
  // Z and X are what is left of a process whose parent has not yet asked how it ended.
  if (!stat || stat->state == 'Z' || stat->state == 'X') return ProcessState::gone;
  return stat->state == 'T' ? ProcessState::paused : ProcessState::running;
}

SignalResult send_signal(const ProcessIdentity& process, int signal) {
  const Descriptor pin = os::open_pidfd(process.pid);
  if (state_of(process) == ProcessState::gone) return SignalResult::gone;
  if (signal_pinned(pin, process.pid, signal)) return SignalResult::sent;
  return errno == EPERM ? SignalResult::not_permitted : SignalResult::gone;
}

bool signal_if(int pid, std::initializer_list<int> signals,
               const std::function<bool()>& condition) {
  const Descriptor pin = os::open_pidfd(pid);
  const auto send = [&pin, pid](int signal) { return signal_pinned(pin, pid, signal); };
  return pid > 0 && condition() && std::ranges::all_of(signals, send);
}

std::optional<std::string> reap(const ProcessIdentity& process) {
  int status = 0;
  if (process.pid <= 0 || waitpid(process.pid, &status, WNOHANG) != process.pid) {
    return std::nullopt;
  }
  return ending_text(status);
}

std::expected<ProcessIdentity, std::string> spawn(const SpawnPlan& plan) {
  const Descriptor log(
      ::open(plan.log_file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644));
  if (!log.is_open()) {
    return std::unexpected("cannot write " + plan.log_file.string() + ": " + error_text(errno));
  }
  ProcessIdentity process;
  std::optional<std::string> failure;
  const auto record = [&](pid_t pid) {
    const std::optional<ProcStat> stat = read_stat(pid);
    process = {.pid = pid, .start_ticks = stat ? stat->start_ticks : 0, .boot_id = boot_id()};
    if (!stat) {
      failure = read_stat(::getpid())
                    ? "it exited before it was recorded"
                    : "its process cannot be recorded, because /proc is not mounted";
    } else if (plan.record) {
      failure = plan.record(process);
    }
    return !failure;
  };
  const auto child = os::spawn({.program = plan.program,
                                .arguments = plan.arguments,
                                .environment = plan.environment,
                                .input = os::null_fd,
                                .output = log.get(),
                                .error = log.get(),
                                .group = os::ProcessGroup::session,
                                .isolation = os::Isolation::full,
                                .approve = record});
  if (child) return process;
  return std::unexpected(
      failure.value_or("cannot run " + plan.program.string() + ": " + error_text(child.error())));
}

std::expected<int, std::string> run(const std::vector<std::string>& command,
                                    const std::vector<std::string>& environment) {
  const auto child = os::spawn(
      {.arguments = command, .environment = environment, .exec_failure = os::ExecFailure::printed});
  if (!child) return std::unexpected("cannot start a process: " + error_text(child.error()));
  return os::wait_for_exit(*child);
}

bool can_listen(const std::string& address) {
  const auto parsed = parse_address(address);
  if (!parsed || !parsed->is_v4()) return true;  // that is for the program to find out
  sockaddr_in raw{};
  raw.sin_family = AF_INET;
  raw.sin_port = htons(parsed->port);
  std::memcpy(&raw.sin_addr, &parsed->ip[Address::v4_prefix.size()], sizeof(raw.sin_addr));
  const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const int on = 1;  // as agents do: what an ended one has left does not count
  ::setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
  const bool is_free =
      ::bind(fd, reinterpret_cast<const sockaddr*>(&raw), sizeof(raw)) == 0 && ::listen(fd, 1) == 0;
  const bool is_taken = !is_free && errno == EADDRINUSE;
  ::close(fd);
  return !is_taken;
}

std::filesystem::path own_program() {
  std::error_code error;
  std::filesystem::path program = std::filesystem::read_symlink("/proc/self/exe", error);
  // A program whose file was replaced meanwhile can still be started through its own handle.
  if (error || !std::filesystem::exists(program, error)) return "/proc/self/exe";
  return program;
}

}  // namespace rollcall::launcher

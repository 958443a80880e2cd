// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/lease/guard_proc_fs.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstdint>
#include <string_view>

#include <dirent.h>
#include <fcntl.h>
#include <sys/auxv.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/numbers.hpp"
#include "system/os/pidfd.hpp"
#include "system/os/unique_fd.hpp"

namespace rollcall::lease {
namespace {

/// As proc(5) numbers them.
enum class StatField : std::uint8_t { pid = 1, parent = 4, group = 5, argv = 48, argv_end = 49 };

std::int64_t number_or_zero(std::string_view text) {
  return leading_number<std::int64_t>(text).value_or(0);
}

/// An open /proc/PID. It names the same process even after the pid has been reused.
class ProcEntry {
 public:
  static ProcEntry self() { return ProcEntry("/proc/self"); }
  static ProcEntry of(std::int64_t pid) {
    std::array<char, 32> path{"/proc/"};
    std::to_chars(std::ranges::find(path, '\0'), &path.back(), pid);
    return ProcEntry(path.data());
  }

  /// 0 if the process is gone.
  [[nodiscard]] std::int64_t read(StatField field) const {
    std::array<char, 2048> buffer{};
    const os::UniqueFd file(::openat(directory_.get(), "stat", O_RDONLY | O_CLOEXEC));
    if (!file.is_open() || ::read(file.get(), buffer.data(), buffer.size() - 1) <= 0) return 0;
    std::string_view text = buffer.data();
    // The second field is the name, which may contain spaces and parentheses.
    if (field != StatField::pid) text.remove_prefix(text.rfind(')') + 1);
    for (int i = 2; i < static_cast<int>(field); ++i) text.remove_prefix(text.find(' ') + 1);
    return number_or_zero(text);
  }

  [[nodiscard]] bool descends_from(std::int64_t ancestor) const {
    constexpr int depth_max = 256;  // deeper ones are found after their ancestors have been killed
    std::int64_t pid = read(StatField::parent);
    for (int depth = 0; pid > 1 && pid != ancestor && depth < depth_max; ++depth) {
      pid = of(pid).read(StatField::parent);
    }
    return pid == ancestor;
  }

  /// False if the kernel or a sandbox does not allow this way.
  [[nodiscard]] bool send(int signal) const {
    return os::signal_pidfd(directory_.get(), signal) || errno == ESRCH;
  }

 private:
  explicit ProcEntry(const char* path) : directory_(::open(path, O_RDONLY | O_CLOEXEC)) {}

  os::UniqueFd directory_;
};

template <class Visit>
void for_each_pid(Visit visit) {
  const os::UniqueFd proc(::open("/proc", O_RDONLY | O_CLOEXEC));
  alignas(dirent64) std::array<char, 4096> buffer{};
  for (;;) {
    const auto size = ::syscall(SYS_getdents64, proc.get(), buffer.data(), buffer.size());
    if (size <= 0) return;
    for (const char* next = buffer.data(); next < buffer.data() + size;) {
      const auto* const entry = reinterpret_cast<const dirent64*>(next);
      if (const auto pid = number_or_zero(entry->d_name); pid > 0) visit(static_cast<pid_t>(pid));
      next += entry->d_reclen;
    }
  }
}

/// Under an emulator, /proc gives the address of the emulator's arguments. A program's own lie
/// between these two entries of its first stack.
bool is_own_argv(std::int64_t address) {
  const auto place = static_cast<std::uint64_t>(address);
  return ::getauxval(AT_RANDOM) < place && place <= ::getauxval(AT_EXECFN);
}

}  // namespace

void signal_descendants(int signal, pid_t job) noexcept {
  const std::int64_t self = ProcEntry::self().read(StatField::pid);
  if (self == 0) return;
  const bool is_proc_ours = self == ::getpid();  // or that of an outer pid namespace
  for_each_pid([&](pid_t pid) {
    const ProcEntry process = ProcEntry::of(pid);
    if (!process.descends_from(self)) return;
    if (is_proc_ours && job != 0 && (pid == job || process.read(StatField::group) == job)) return;
    for (const int number : {signal, SIGCONT}) {
      if (!process.send(number) && is_proc_ours) ::kill(pid, number);
    }
  });
}

void rename_this_process(const char* name) noexcept {
  ::prctl(PR_SET_NAME, name);
  const ProcEntry self = ProcEntry::self();
  const std::int64_t begin = self.read(StatField::argv);
  const std::int64_t size = self.read(StatField::argv_end) - begin;
  if (!is_own_argv(begin) || size <= 0) return;
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the kernel gives the address as text
  char* const line = reinterpret_cast<char*>(begin);
  std::fill_n(line, size, '\0');
  std::string_view(name).copy(line, static_cast<std::size_t>(size - 1));
}

}  // namespace rollcall::lease

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/lease_witness.hpp"

#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "rollcall/groups.hpp"
#include "system/io/process/unique_fd.hpp"
#include "system/os/pidfd.hpp"
#include "system/os/proc.hpp"

namespace rollcall::runtime {
namespace {

std::optional<member::ProcessName> local_process(int pid) {
  struct stat space{};
  const auto process = os::read_stat(pid);
  if (!process || os::boot_id().empty() || !os::is_proc_ours()) return std::nullopt;
  if (::stat("/proc/self/ns/pid", &space) != 0) return std::nullopt;
  return member::ProcessName{os::boot_id(), space.st_ino, pid, process->start_ticks};
}

std::size_t process_watches_max() {
  rlimit limit{};
  return ::getrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur / 4 : 0;
}

}  // namespace

bool LeaseWitness::watch(const registry::MemberName& holder, const member::ProcessName& process) {
  if (const auto known = watches_.find(holder); known != watches_.end()) {
    if (known->second.process == process) return true;
    watches_.erase(known);
  }
  // Pinned, then compared: the pid may have become another's.
  io::UniqueFd fd = os::open_pidfd(process.pid);
  const auto local = local_process(process.pid);
  if (!local || !member::may_witness(process, *local)) return false;
  if (process.pid == ::getpid()) {
    set_own(holder, /*ends_with_restart=*/true);
    return false;
  }
  if (!fd.is_open() || watches_.size() >= process_watches_max()) return false;
  const auto pidfd = std::make_shared<Pidfd>(io_);
  boost::system::error_code refusal;
  if (pidfd->assign(fd.get(), refusal)) return false;
  static_cast<void>(fd.release());
  watches_[holder] = {process, pidfd};
  pidfd->async_wait(Pidfd::wait_read, [this, holder, weak = std::weak_ptr(pidfd)](
                                          const boost::system::error_code& error) {
    if (error || weak.expired()) return;
    watches_.erase(holder);
    on_ended_({holder});
  });
  return true;
}

void LeaseWitness::set_own(const registry::MemberName& holder, bool ends_with_restart) {
  const bool is_changed = ends_with_restart
                              ? own_.size() < OwnLeases::count_max && own_.insert(holder).second
                              : own_.erase(holder) > 0;
  if (is_changed || (ends_with_restart && note_.is_withdrawn())) note_.note(log_, own_);
}

void LeaseWitness::on_log(const consensus::LogId& log) {
  if (std::exchange(log_, log) != log && !own_.empty()) note_.note(log_, own_);
  if (const auto earlier = note_.take_earlier(log); !earlier.empty()) on_ended_(earlier);
}

void LeaseWitness::forget_ended(const registry::Registry& registry, Instant now) {
  constexpr Duration pause_per_lease = std::chrono::microseconds(500);
  constexpr Duration pause_max = std::chrono::seconds(10);
  if (now < sweep_at_) return;
  tethers_.forget_ended(registry);
  std::erase_if(watches_, [&](const auto& one) { return registry.has_ended(one.first); });
  std::erase_if(own_, [&](const auto& one) { return registry.has_ended(one); });
  const std::size_t leases = watches_.size() + own_.size() + tethers_.lease_count();
  sweep_at_ = now + std::min<Duration>(pause_per_lease * leases, pause_max);
}

void LeaseWitness::forget_all() {
  tethers_.forget_all();
  watches_.clear();
  own_.clear();
}

void LeaseWitness::stop() {
  forget_all();
  note_.close();
}

}  // namespace rollcall::runtime

std::string rollcall::this_process() {
  const auto process = runtime::local_process(::getpid());
  return process ? member::process_text(*process) : std::string();
}

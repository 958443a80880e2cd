// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/tether_witness.hpp"

#include <algorithm>

#include <poll.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include "base/schema/errors.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::runtime {
namespace {

constexpr std::size_t tether_place = 0;
constexpr std::size_t process_place = 1;
constexpr std::size_t init_place = 2;
/// A process that takes one short lease after another need not send its descriptors each time.
constexpr Duration unused_max = std::chrono::seconds(2);

int poll_events(int fd) {
  pollfd polled{.fd = fd, .events = POLLIN, .revents = 0};
  return ::poll(&polled, 1, 0) > 0 ? polled.revents : 0;
}

bool is_pipe(const io::UniqueFd& fd) {
  struct stat file{};
  return ::fstat(fd.get(), &file) == 0 && S_ISFIFO(file.st_mode);
}

}  // namespace

std::expected<void, Error> TetherWitness::add(const lease_server::WitnessedRequest& request,
                                              std::vector<io::UniqueFd> descriptors) {
  const auto invalid = std::unexpected(invalid_option(
      "descriptors", "send a pipe and one or two pidfds with this request, by SCM_RIGHTS"));
  if (descriptors.size() <= process_place || descriptors.size() > init_place + 1) return invalid;
  if (!is_pipe(descriptors[tether_place])) return invalid;
  if (!has_room_for(descriptors.size())) {
    std::erase_if(processes_, [](const auto& one) {
      return one.second->has_held && one.second->holders.empty();
    });
  }
  if (!has_room_for(descriptors.size())) {
    return std::unexpected(Error{ErrorCode::overloaded,
                                 "the agent has too few file descriptors to watch more processes"});
  }
  const auto process = std::make_shared<Process>(Process{.used_at = io::current_instant()});
  for (io::UniqueFd& fd : descriptors) {
    boost::system::error_code refusal;
    if (process->descriptors.emplace_back(io_).assign(fd.get(), refusal)) return invalid;
    static_cast<void>(fd.release());
  }
  adopt_leases(*process, request.number);
  processes_[request.process] = process;
  await(process, process_place, &TetherWitness::on_exit);
  if (descriptors.size() > init_place) await(process, init_place, &TetherWitness::on_work_ended);
  return {};
}

void TetherWitness::adopt_leases(Process& process, std::uint64_t request) {
  for (const UnwatchedLease& lease : unwatched_) {
    if (lease.request != request) continue;
    // A process that missed the answer sends its descriptors again. This frees the earlier ones.
    for (const auto& [id, earlier] : processes_) earlier->holders.erase(lease.holder);
    process.holders.insert(lease.holder);
    process.has_held = true;
  }
}

bool TetherWitness::has_room_for(std::size_t descriptors) const {
  for (const auto& [id, process] : processes_) descriptors += process->descriptors.size();
  rlimit limit{};
  return ::getrlimit(RLIMIT_NOFILE, &limit) == 0 && descriptors <= limit.rlim_cur / 8;
}

bool TetherWitness::watch(const registry::MemberName& holder,
                          const lease_server::WitnessedRequest& request) {
  const auto found = processes_.find(request.process);
  if (found == processes_.end()) {
    if (unwatched_.size() == unwatched_max) unwatched_.pop_front();
    unwatched_.push_back({holder, request.number});
    return false;
  }
  Process& process = *found->second;
  process.used_at = io::current_instant();
  if (process.descriptors.empty()) {
    on_ended_({holder});  // it died while its request was under way
  } else {
    process.holders.insert(holder);
    process.has_held = true;
  }
  return true;
}

void TetherWitness::await(const ProcessPtr& process, std::size_t place,
                          void (TetherWitness::*then)(const ProcessPtr&)) {
  process->descriptors.at(place).async_wait(
      Descriptor::wait_read,
      [this, place, then, weak = std::weak_ptr(process)](const boost::system::error_code& error) {
        const ProcessPtr alive = weak.lock();
        if (error || !alive || alive->descriptors.empty()) return;
        const bool is_spurious = poll_events(alive->descriptors.at(place).native_handle()) == 0;
        is_spurious ? await(alive, place, then) : (this->*then)(alive);
      });
}

void TetherWitness::on_exit(const ProcessPtr& process) {
  const int events = poll_events(process->descriptors.at(tether_place).native_handle());
  if (events == 0) await(process, tether_place, &TetherWitness::on_exit);
  if (events == POLLHUP) on_work_ended(process);  // with a mark, POLLIN is set too
}

void TetherWitness::on_work_ended(const ProcessPtr& process) {
  process->used_at = io::current_instant();
  if (!process->holders.empty()) on_ended_(std::exchange(process->holders, {}));
  process->descriptors.clear();
}

std::size_t TetherWitness::lease_count() const {
  std::size_t count = 0;
  for (const auto& [id, process] : processes_) count += process->holders.size();
  return count;
}

void TetherWitness::forget_ended(const registry::Registry& registry) {
  for (const auto& [id, process] : processes_) {
    std::erase_if(process->holders, [&](const auto& holder) { return registry.has_ended(holder); });
  }
  std::erase_if(processes_, [now = io::current_instant()](const auto& one) {
    return one.second->holders.empty() && now - one.second->used_at > unused_max;
  });
}

void TetherWitness::forget_all() {
  processes_.clear();
  unwatched_.clear();
}

}  // namespace rollcall::runtime

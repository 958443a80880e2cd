// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/lease/tether.hpp"

#include <array>
#include <cerrno>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <pthread.h>

namespace rollcall::lease {
namespace {

/// Never destroyed: the pipe must stay open until the process has ended.
std::atomic<Tether*> process_tether = nullptr;
thread_local bool is_starting_guard = false;

/// A child is noted before it exists, so the first searches may not find it. But every lease's
/// status asks for its name, so the searches must end.
constexpr int child_searches_max = 100;

Tether::Hold counted_in(std::atomic<std::size_t>& count) {
  ++count;
  return {&count, [](std::atomic<std::size_t>* counted) { --*counted; }};
}

}  // namespace

Tether::Tether() {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK) != 0) {
    throw std::system_error(errno, std::generic_category(), "pipe");
  }
  reading_end_.reset(ends[0]);
  const io::UniqueFd original(ends[1]);
  // The copy survives exec(), and is above the numbers that shell scripts redirect.
  constexpr int number_min = 10;
  writing_end_.reset(::fcntl(original.get(), F_DUPFD, number_min));
  if (!writing_end_.is_open()) throw std::system_error(EMFILE, std::generic_category(), "dup");
}

Tether& Tether::of_this_process() {
  [[maybe_unused]] static const int once = ::pthread_atfork(
      [] {
        note_child();
        is_starting_guard = false;
      },
      nullptr, [] { process_tether = nullptr; });
  Tether* known = process_tether;
  if (known != nullptr) return *known;
  std::unique_ptr<Tether> made(new Tether);
  return process_tether.compare_exchange_strong(known, made.get()) ? *made.release() : *known;
}

Tether* Tether::if_created() noexcept {
  return process_tether;
}

void Tether::note_child() noexcept {
  Tether* const tether = process_tether;
  if (tether == nullptr || is_starting_guard) return;
  std::unique_lock lock(tether->mutex_);
  tether->set_mark(true);
  tether->searches_ = 0;
  tether->run_hooks(std::move(lock));
}

void Tether::set_starting_guard(bool is_starting) noexcept {
  is_starting_guard = is_starting;
}

void Tether::refresh() {
  const std::lock_guard lock(mutex_);
  if (has_guards()) return;  // waitid() cannot tell them from other children
  if (is_marked_ && leaderships_ > 0 && has_named_child()) return;
  if (find_child()) return set_mark(true);
  if (leaderships_ > 0) return;
  set_mark(false);
  child_ = {};
  searches_ = 0;
}

std::string Tether::why_marked() {
  const std::lock_guard lock(mutex_);
  if (!has_named_child() && !has_guards() && searches_ < child_searches_max) {
    ++searches_;
    find_child();
  }
  std::string why = "it has started child processes, which could go on working";
  if (child_.command.empty()) return why;
  return why + ", such as pid " + std::to_string(child_.pid) + " (" + child_.command + ")";
}

bool Tether::find_child() {
  const auto child = find_working_child(child_.pid);
  if (child && !child->command.empty()) child_ = *child;
  return child.has_value();
}

Tether::Hold Tether::hold_for_leadership() {
  refresh();
  const std::lock_guard lock(mutex_);
  return counted_in(leaderships_);
}

Tether::Hold Tether::hold_for_guard() {
  refresh();
  std::unique_lock lock(mutex_);
  Hold hold = counted_in(guards_);
  run_hooks(std::move(lock));
  return hold;
}

Tether::Hold Tether::before_each_child(std::function<void()> hook) {
  auto kept = std::make_shared<std::function<void()>>(std::move(hook));
  const std::lock_guard lock(mutex_);
  Hooks hooks = *hooks_;
  std::erase_if(hooks, [](const auto& one) { return one.expired(); });
  hooks.emplace_back(kept);
  hooks_ = std::make_shared<Hooks>(std::move(hooks));
  return kept;
}

void Tether::run_hooks(std::unique_lock<std::mutex> lock) const noexcept {
  const auto hooks = hooks_;
  lock.unlock();
  for (const auto& one : *hooks) {
    if (const auto hook = one.lock()) (*hook)();
  }
}

void Tether::set_mark(bool is_marked) noexcept {
  if (is_marked_.exchange(is_marked) == is_marked) return;
  char mark = 0;
  [[maybe_unused]] const ssize_t size =
      is_marked ? ::write(writing_end(), &mark, 1) : ::read(reading_end(), &mark, 1);
}

}  // namespace rollcall::lease

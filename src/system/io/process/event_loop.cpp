// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/event_loop.hpp"

#include <utility>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include "system/io/process/exceptions.hpp"

namespace rollcall::io {

EventLoop::EventLoop(const char* name) : io_(std::make_unique<boost::asio::io_context>(1)) {
  const boost::asio::steady_timer opens_the_descriptors(*io_);
  thread_ = Thread(name, Thread::user_stack_bytes, [this] {
    const auto work = boost::asio::make_work_guard(*io_);
    while (!io_->stopped()) {
      try {
        io_->run();
      } catch (...) {
        report_exception("a request was interrupted");
      }
    }
  });
}

EventLoop::~EventLoop() {
  stop();
}

void EventLoop::post(std::function<void()> job) {
  boost::asio::post(*io_, std::move(job));
}

void EventLoop::stop() {
  io_->stop();
  thread_.finish();
}

struct Alarm::State {
  boost::asio::steady_timer timer;
  std::function<void()> on_due;
  bool is_set = false;
};

Alarm::Alarm(EventLoop& loop, std::function<void()> on_due)
    : state_(new State{boost::asio::steady_timer(loop.io()), std::move(on_due)}) {}

Alarm::~Alarm() = default;

void Alarm::ring_within(Duration delay) {
  const auto due = std::chrono::steady_clock::now() + delay;
  if (state_->is_set && state_->timer.expiry() <= due) return;
  state_->is_set = false;
  state_->timer.expires_at(due);
  state_->timer.async_wait([weak = std::weak_ptr(state_)](boost::system::error_code error) {
    const auto state = weak.lock();
    if (state && !error && std::exchange(state->is_set, false)) state->on_due();
  });
  state_->is_set = true;
}

struct ReadableWatch::State {
  boost::asio::posix::stream_descriptor descriptor;
  std::function<void()> on_readable;
  bool is_waiting = false;
};

ReadableWatch::ReadableWatch(EventLoop& loop, int fd, std::function<void()> on_readable)
    : state_(new State{{loop.io(), fd}, std::move(on_readable)}) {}

ReadableWatch::~ReadableWatch() {
  state_->descriptor.release();
}

void ReadableWatch::wait() {
  if (std::exchange(state_->is_waiting, true)) return;
  state_->descriptor.async_wait(boost::asio::posix::stream_descriptor::wait_read,
                                [weak = std::weak_ptr(state_)](boost::system::error_code error) {
                                  const auto state = weak.lock();
                                  if (!state || error) return;
                                  state->is_waiting = false;
                                  state->on_readable();
                                });
}

}  // namespace rollcall::io

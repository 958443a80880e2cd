// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/loop.hpp"

#include <system_error>

#include <boost/asio/post.hpp>

#include "system/io/process/member_thread.hpp"

namespace rollcall {

Loop::Loop() : impl_(std::make_unique<Impl>()) {}
Loop::~Loop() = default;

Loop::Impl::Impl() : state_(std::make_shared<State>()) {
  try {
    thread_ = io::Thread("rollcall-loop", io::Thread::user_stack_bytes, [state = state_] {
      io::is_member_thread = true;
      state->fail_stop.run(state->io);
    });
  } catch (const std::system_error&) {
    state_->fail_stop.fail();  // Agent::create() returns the error
  }
}

Loop::Impl::~Impl() {
  if (!thread_.is_running()) return;
  // The thread ends when nothing is under way any more; its members were closed before.
  boost::asio::post(state_->io, [state = state_] {
    state->resolver.stop();
    state->work.reset();
  });
  thread_.finish();
}

}  // namespace rollcall

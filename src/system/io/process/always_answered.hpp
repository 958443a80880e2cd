// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <utility>

#include "base/schema/errors.hpp"
#include "system/io/process/shielded.hpp"

namespace rollcall::io {

/// Shields the callback of a request. If an exception destroys the request before it is answered,
/// the callback gets `closed`, so that no caller waits for ever.
template <class Result>
auto always_answered(std::function<void(Result)> done) {
  struct Pending {
    ~Pending() {
      if (is_answered || !callback) return;
      call_shielded([this] { callback(std::unexpected(closed_error())); });
    }
    std::function<void(Result)> callback;
    bool is_answered = false;
  };
  auto pending = std::make_shared<Pending>();
  pending->callback = std::move(done);
  return [pending = std::move(pending)](Result result) {
    pending->is_answered = true;
    if (pending->callback) call_shielded(pending->callback, std::forward<Result>(result));
  };
}

}  // namespace rollcall::io

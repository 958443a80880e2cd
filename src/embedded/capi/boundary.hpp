// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <exception>
#include <expected>
#include <memory>
#include <stop_token>
#include <string>
#include <variant>
#include <vector>

#include "base/schema/errors.hpp"
#include "client/api/json.hpp"
#include "rollcall/agent.hpp"
#include "rollcall/client.hpp"
#include "rollcall/rollcall.h"
#include "system/io/process/exceptions.hpp"
#include "system/io/process/forks.hpp"

namespace rollcall::capi {

/// Tells a handle's watches and candidates that it is closed. A forked child gets a list of its
/// own, because it must not touch those of its parent.
class Closing {
 public:
  Closing() = default;
  Closing(const Closing&) = delete;
  Closing& operator=(const Closing&) = delete;
  ~Closing();

  std::stop_source& source();

 private:
  struct OfProcess {
    std::stop_source source;
    io::ForkMark fork;
  };
  std::atomic<OfProcess*> current_ = new OfProcess;
};

}  // namespace rollcall::capi

// NOLINTBEGIN(readability-identifier-naming): the names of rollcall.h
struct rollcall_error : rollcall::Error {};

struct rollcall_handle {
  struct Shared {
    std::variant<rollcall::Agent, rollcall::Client> access;
    rollcall::capi::Closing closing = {};
  };
  /// Also held by its candidates.
  std::shared_ptr<Shared> shared;
  rollcall::io::ForkMark fork = {};
};
// NOLINTEND(readability-identifier-naming)

/// What every function of the C interface does with its arguments and errors. Inside guarded(), an
/// error is a Refusal that is thrown.
namespace rollcall::capi {

struct Refusal : std::exception {
  explicit Refusal(Error why) : error(std::move(why)) {}
  Error error;
};

template <class Work>
rollcall_error* guarded(Work work) {
  try {
    work();
    return nullptr;
  } catch (const Refusal& refusal) {
    return new rollcall_error{refusal.error};
  } catch (const std::exception&) {
    return new rollcall_error{io::exception_error()};
  }
}

template <class T>
T* given(T* argument, std::string_view name) {
  if (argument == nullptr) throw Refusal(invalid_option(name, "it must not be NULL"));
  return argument;
}

/// `make` returns a std::unique_ptr.
template <class T, class Make>
rollcall_error* produce(T** out, Make make) {
  return guarded([&] {
    *given(out, "out") = nullptr;
    *out = make().release();
  });
}

template <class T>
T value_of(std::expected<T, Error> result) {
  if (!result) throw Refusal(std::move(result).error());
  return *std::move(result);
}

/// A client also works in a forked child.
inline bool is_own(const rollcall_handle* handle) {
  return handle != nullptr &&
         (!handle->fork.is_inherited() || std::holds_alternative<Client>(handle->shared->access));
}

template <class T>
bool is_own(const T* object) {
  return object != nullptr && !object->fork.is_inherited();
}

template <class T>
T& own(T* object, std::string_view name) {
  if (!is_own(given(object, name))) throw Refusal(forked_error());
  return *object;
}

/// Refuses with Agent::failure(), if there is one.
void refuse_if_failed(const rollcall_handle::Shared& shared);
rollcall_handle::Shared& opened(rollcall_handle* handle);

/// Calls what Agent and Client have in common.
template <class Call>
auto through(rollcall_handle* handle, Call call) {
  return value_of(std::visit(call, opened(handle).access));
}

/// Refuses what is no JSON, and whatever `read` objects to.
void read_details(const char* details, const api::Reader::Visit& read);

template <class T>
T details_of(const char* details, T value = {}) {
  read_details(details, [&](const api::Reader& in) { api::Codec<T>::read(in, value, {}); });
  return value;
}

/// Of a list with null after the last.
std::vector<std::string> texts_of(const char* const* list);

Duration timeout_of(std::int64_t milliseconds);

}  // namespace rollcall::capi

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <exception>
#include <expected>

#include "rollcall/error.hpp"

/// What becomes of exceptions in the library's own code. Nearly all of them mean that descriptors,
/// threads or memory have run out. For exceptions from users' callbacks, see shielded.hpp.
namespace rollcall::io {

/// An `overloaded` error, which names the limit if the exception was caused by one.
Error exception_error(const std::exception_ptr& exception = std::current_exception());

/// Calls `work`, which returns a std::expected<T, Error>, and turns an exception into its error.
template <class Work>
auto or_error(Work work) -> decltype(work()) {
  try {
    return work();
  } catch (...) {
    return std::unexpected(exception_error());
  }
}

/// In a catch block that has no caller to tell: prints the consequence and its cause on standard
/// error.
void report_exception(const char* consequence) noexcept;

/// Makes report_exception() abort the process. This is for the daemon, which its service manager
/// restarts. The library never calls it.
void abort_on_reported_exceptions();

}  // namespace rollcall::io

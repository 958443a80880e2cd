// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/exceptions.hpp"

#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <new>
#include <string>
#include <system_error>

#include <boost/system/system_error.hpp>

#include "system/io/process/process_limits.hpp"

namespace rollcall::io {
namespace {

std::atomic<bool> aborts_on_report = false;

std::string exception_text(const std::exception_ptr& exception) {
  try {
    std::rethrow_exception(exception);
  } catch (const std::system_error& thrown) {
    return limit_text(thrown.code().value()).value_or(thrown.what());
  } catch (const boost::system::system_error& thrown) {
    return limit_text(thrown.code().value()).value_or(thrown.what());
  } catch (const std::bad_alloc& thrown) {
    return limit_text(ENOMEM).value_or(thrown.what());
  } catch (const std::exception& thrown) {
    return std::string("internal error: ") + thrown.what();
  } catch (...) {
    return "internal error: an unknown exception";
  }
}

}  // namespace

Error exception_error(const std::exception_ptr& exception) {
  return {ErrorCode::overloaded, exception_text(exception)};
}

void report_exception(const char* consequence) noexcept {
  try {
    std::fprintf(stderr, "rollcall: %s: %s\n", consequence, exception_error().message.c_str());
  } catch (const std::bad_alloc&) {
    std::fprintf(stderr, "rollcall: %s: this process is out of memory\n", consequence);
  }
  if (aborts_on_report) std::abort();
}

void abort_on_reported_exceptions() {
  aborts_on_report = true;
}

}  // namespace rollcall::io

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <condition_variable>
#include <cstddef>
#include <mutex>
#include <streambuf>
#include <string>
#include <string_view>
#include <thread>

namespace rollcall::terminal {

/// Writes all of it, past std::cout. False if nobody reads any more.
bool write_to_stdout(std::string_view text);

/// Takes what is printed to std::cout while somebody reads it slowly, such as in `less`: the agent
/// would end a stream that is not read for long.
///
/// Order:   what was flushed is written in order; the destructor waits until all is.
/// Errors:  when nobody reads any more, std::cout goes bad at its next flush.
/// Limits:  bytes_max wait; then printing waits, too.
/// Threads: one that writes. One of these at a time.
class PatientOutput final : private std::streambuf {
 public:
  static constexpr std::size_t bytes_max = std::size_t{64} << 20U;

  PatientOutput();
  ~PatientOutput() override;
  PatientOutput(const PatientOutput&) = delete;
  PatientOutput& operator=(const PatientOutput&) = delete;

 private:
  std::streamsize xsputn(const char* text, std::streamsize size) override;
  int_type overflow(int_type letter) override;
  int sync() override;
  void write_all();

  std::streambuf* before_;
  std::string printed_;  // since the last flush

  std::mutex mutex_;
  std::condition_variable change_;
  std::string waiting_;
  bool is_broken_ = false;
  bool is_ending_ = false;
  std::thread writer_;
};

}  // namespace rollcall::terminal

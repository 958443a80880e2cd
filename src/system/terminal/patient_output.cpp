// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/terminal/patient_output.hpp"

#include <cerrno>
#include <iostream>
#include <string_view>
#include <utility>

#include <unistd.h>

namespace rollcall::terminal {

bool write_to_stdout(std::string_view text) {
  while (!text.empty()) {
    const auto bytes = ::write(STDOUT_FILENO, text.data(), text.size());
    if (bytes < 0 && errno == EINTR) continue;
    if (bytes < 0) return false;
    text.remove_prefix(static_cast<std::size_t>(bytes));
  }
  return true;
}

PatientOutput::PatientOutput()
    : before_((std::cout.flush(), std::cout.rdbuf(this))),
      writer_([this] { write_all(); }) {}

PatientOutput::~PatientOutput() {
  std::cout.flush();
  {
    const std::lock_guard lock(mutex_);
    is_ending_ = true;
  }
  change_.notify_all();
  writer_.join();
  const std::ios::iostate state = std::cout.rdstate();
  std::cout.rdbuf(before_);
  std::cout.setstate(is_broken_ ? std::ios::badbit : state);
}

std::streamsize PatientOutput::xsputn(const char* text, std::streamsize size) {
  printed_.append(text, static_cast<std::size_t>(size));
  return size;
}

PatientOutput::int_type PatientOutput::overflow(int_type letter) {
  if (letter != traits_type::eof()) printed_ += traits_type::to_char_type(letter);
  return traits_type::not_eof(letter);
}

int PatientOutput::sync() {
  std::unique_lock lock(mutex_);
  change_.wait(lock, [this] { return waiting_.size() < bytes_max || is_broken_; });
  waiting_ += printed_;
  printed_.clear();
  change_.notify_all();
  return is_broken_ ? -1 : 0;
}

void PatientOutput::write_all() {
  std::unique_lock lock(mutex_);
  while (!is_broken_) {
    change_.wait(lock, [this] { return !waiting_.empty() || is_ending_; });
    if (waiting_.empty()) return;
    const std::string text = std::exchange(waiting_, {});
    lock.unlock();
    const bool is_written = write_to_stdout(text);
    lock.lock();
    is_broken_ = !is_written;
    change_.notify_all();
  }
}

}  // namespace rollcall::terminal

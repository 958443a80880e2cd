// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/leases/witness_pipes.hpp"

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/schema/errors.hpp"
#include "system/io/process/random_seed.hpp"

namespace rollcall::agent {
namespace {

namespace fs = std::filesystem;

/// The pipe's directory may be shared, so this follows no link and opens nothing but a pipe.
io::UniqueFd open_named_pipe(const fs::path& path) {
  io::UniqueFd fd(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC));
  struct stat file{};
  if (fd.is_open() && (::fstat(fd.get(), &file) != 0 || !S_ISFIFO(file.st_mode))) fd.reset();
  return fd;
}

/// Whoever may connect to the socket may open the pipe.
bool create_named_pipe(const fs::path& path, const fs::path& socket) {
  struct stat model{};
  if (::stat(socket.c_str(), &model) != 0 || ::mkfifo(path.c_str(), S_IRUSR) != 0) return false;
  const io::UniqueFd fd = open_named_pipe(path);
  return fd.is_open() && ::fchmod(fd.get(), model.st_mode & DEFFILEMODE) == 0;
}

}  // namespace

WitnessPipes::WitnessPipes(fs::path socket) : socket_(std::move(socket)) {
  if (socket_.empty()) return;
  std::error_code error;
  fs::directory_iterator entry(fs::absolute(socket_, error).parent_path(), error);
  for (; !error && entry != fs::directory_iterator(); entry.increment(error)) {
    std::error_code ignored;
    if (entry->path().filename().string().starts_with(name_prefix()) && entry->is_fifo(ignored)) {
      ::unlink(entry->path().c_str());
    }
  }
}

WitnessPipes::~WitnessPipes() {
  while (!waiting_.empty()) remove_oldest();
}

std::expected<std::string, Error> WitnessPipes::make(const std::string& offer, Instant now) {
  const auto known = std::ranges::find(waiting_, offer, &Pipe::offer);
  if (known != waiting_.end()) return known->path.filename().string();
  while (!waiting_.empty() &&
         (waiting_.size() == count_max || now - waiting_.front().made_at >= wait_max)) {
    remove_oldest();
  }
  std::string name = name_prefix() + random_word();
  const fs::path path = socket_.parent_path() / name;
  if (!create_named_pipe(path, socket_)) {
    const std::string why = std::generic_category().message(errno);
    ::unlink(path.c_str());
    return std::unexpected(Error{ErrorCode::storage, "the agent cannot make a pipe beside " +
                                                         socket_.string() + ": " + why});
  }
  waiting_.push_back({offer, path, now});
  return name;
}

std::expected<io::UniqueFd, Error> WitnessPipes::take(const std::string& offer) {
  const auto found = std::ranges::find(waiting_, offer, &Pipe::offer);
  if (found == waiting_.end()) {
    return std::unexpected(invalid_option(
        "descriptors",
        "none came with the request, and no pipe was asked for; a proxy before the agent's "
        "socket may have dropped them"));
  }
  io::UniqueFd pipe = open_named_pipe(found->path);
  ::unlink(found->path.c_str());
  waiting_.erase(found);
  char byte = 0;
  if (pipe.is_open() && ::read(pipe.get(), &byte, 1) == 1) return pipe;
  return std::unexpected(
      Error{ErrorCode::not_allowed,
            "the agent cannot read a byte from the pipe; the process must write one, keep the "
            "pipe open, and run on the agent's kernel"});
}

std::string WitnessPipes::name_prefix() const {
  return socket_.filename().string() + ".pipe-";
}

void WitnessPipes::remove_oldest() {
  ::unlink(waiting_.front().path.c_str());
  waiting_.pop_front();
}

}  // namespace rollcall::agent

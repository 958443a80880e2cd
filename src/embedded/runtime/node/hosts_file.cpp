// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/hosts_file.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <system_error>
#include <utility>

#include <boost/asio/post.hpp>

#include "base/peer_address.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "base/written_text.hpp"
#include "system/io/process/os_error.hpp"

namespace rollcall::runtime {
namespace {

std::unexpected<HostsProblem> unreadable_hosts() {
  return std::unexpected(
      HostsProblem{.line = 0,
                   .message = "cannot be read: " + io::os_text(errno) +
                              "; give a file with one HOST or HOST:PORT per line"});
}

/// A name in DNS has no more.
constexpr std::size_t host_bytes_max = 253;

/// All that hosts_max lines can have, and a little more to see that there is more.
std::expected<std::string, HostsProblem> read_whole(const std::string& path) {
  constexpr std::size_t bytes_max = hosts_max * (hosts_line_max + 1) + 1;
  errno = 0;
  std::ifstream stream(path, std::ios::binary);
  if (!stream) return unreadable_hosts();
  std::string bytes;
  std::array<char, 65'536> piece{};
  while (stream && bytes.size() < bytes_max) {
    stream.read(piece.data(), piece.size());
    bytes.append(piece.data(), static_cast<std::size_t>(stream.gcount()));
  }
  if (stream.bad()) return unreadable_hosts();
  std::string text = written_text(std::move(bytes));
  if (!text.contains('\0')) return text;
  return std::unexpected(HostsProblem{.line = 0, .message = nul_bytes_problem});
}

std::expected<HostPort, std::string> read_host(std::string_view line, const std::string& host) {
  if (line.size() > hosts_line_max) {
    return std::unexpected("more than " + std::to_string(hosts_line_max) +
                           " bytes; allowed: one HOST or HOST:PORT per line");
  }
  auto address = parse_peer_address(host, default_member_port);
  if (address && address->host.size() <= host_bytes_max) return *std::move(address);
  return std::unexpected("found '" + shown(host) + "'; allowed: one HOST or HOST:PORT per line");
}

}  // namespace

std::string to_text(const HostsProblem& problem, const std::string& path) {
  return path + (problem.line > 0 ? ":" + std::to_string(problem.line) : "") + ": " +
         problem.message;
}

std::expected<std::vector<HostPort>, HostsProblem> read_hosts_file(const std::string& path) {
  errno = 0;
  // What is no file could keep its reader waiting, or never end.
  std::error_code ignored;
  const auto status = std::filesystem::status(path, ignored);
  if (std::filesystem::exists(status) && !std::filesystem::is_regular_file(status)) {
    return std::unexpected(HostsProblem{
        .line = 0,
        .message = "is not a regular file; give a file with one HOST or HOST:PORT per line"});
  }
  const auto text = read_whole(path);
  if (!text) return std::unexpected(text.error());
  std::vector<HostPort> hosts;
  int number = 0;
  for (std::size_t begin = 0; begin < text->size();) {
    const std::size_t end = std::min(text->find('\n', begin), text->size());
    const std::string_view line = std::string_view(*text).substr(begin, end - begin);
    begin = end + 1;
    ++number;
    const std::string host(
        rollcall::trim(line.substr(0, std::min(line.find('#'), hosts_line_max))));
    if (host.empty() && line.size() <= hosts_line_max) continue;
    const auto address = read_host(line, host);
    if (!address) return std::unexpected(HostsProblem{number, address.error()});
    if (hosts.size() >= hosts_max) {
      return std::unexpected(HostsProblem{
          number, "more than " + std::to_string(hosts_max) + " lines; allowed: fewer"});
    }
    hosts.push_back(*address);
  }
  return hosts;
}

HostsFile::HostsFile(std::string path, std::vector<HostPort> as_read)
    : path_(std::move(path)),
      kept_(std::make_shared<Kept>(Kept{.hosts = std::move(as_read), .trouble = {}})) {}

void HostsFile::read(io::Worker& disk, boost::asio::io_context& io, const Done& done) {
  const bool has_room = disk.post([path = path_, kept = kept_, &io, done] {
    auto found = read_hosts_file(path);
    boost::asio::post(io, [path, kept, done, found = std::move(found)]() mutable {
      take(*kept, path, std::move(found), done);
    });
  });
  if (has_room) return;
  boost::asio::post(io, [kept = kept_, done] { done(kept->hosts, {}); });
}

void HostsFile::take(Kept& kept, const std::string& path,
                     std::expected<std::vector<HostPort>, HostsProblem> found, const Done& done) {
  std::string trouble;
  if (found) {
    kept.hosts = std::move(*found);
  } else {
    trouble = to_text(found.error(), path);
  }
  const bool is_news = !trouble.empty() && trouble != kept.trouble;
  kept.trouble = trouble;
  done(kept.hosts,
       is_news
           ? "the hosts file cannot be read, so the hosts that it named before are still used: " +
                 trouble
           : std::string());
}

}  // namespace rollcall::runtime

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <span>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

#include "base/bytes.hpp"

namespace rollcall::discovery {

/// Answers one TCP connection's queries one after the other.
///
/// Limits:  idle_max for each query, from the answer before it to its own.
/// Threads: the io_context's.
/// Source:  RFC 1035, section 4.2.2: each message has its length before it.
class DnsStream : public std::enable_shared_from_this<DnsStream> {
 public:
  static constexpr std::chrono::seconds idle_max{10};
  using Answer = std::function<std::size_t(Bytes query, std::span<std::byte> out)>;
  using Closed = std::function<void(const std::shared_ptr<DnsStream>&)>;

  DnsStream(boost::asio::ip::tcp::socket socket, Answer answer, Closed closed);

  void read();
  void close();

 private:
  void read_query();
  void write_answer();

  boost::asio::ip::tcp::socket socket_;
  boost::asio::steady_timer timer_;
  Answer answer_;
  Closed closed_;
  std::array<std::byte, 2> length_{};
  ByteVector query_;
  ByteVector out_;
};

}  // namespace rollcall::discovery

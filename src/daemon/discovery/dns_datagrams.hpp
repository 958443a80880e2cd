// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <memory>
#include <span>

#include <netinet/in.h>
#include <sys/socket.h>

#include "base/bytes.hpp"
#include "system/io/process/socket_address.hpp"

namespace rollcall::discovery {

/// Takes queries from a UDP socket and sends their answers, many with one system call.
///
/// Order:   an answer leaves from the address that its query came to, as clients want it, also
/// where
///          the socket is bound to all addresses.
/// Limits:  size_max at once. A query longer than query_bytes_max is none, and is passed over.
/// Threads: none; one thread uses it.
/// Source:  recvmmsg(2), sendmmsg(2); ip(7), IP_PKTINFO.
class DnsDatagrams {
 public:
  static constexpr std::size_t size_max = 64;
  static constexpr std::size_t query_bytes_max = 1232;
  /// More than most networks carry without fragmentation; a client that asks for this much is
  /// expected to know that its network does.
  static constexpr std::size_t answer_bytes_max = 8192;

  DnsDatagrams();
  // Its message headers point into its own arrays.
  DnsDatagrams(const DnsDatagrams&) = delete;
  DnsDatagrams& operator=(const DnsDatagrams&) = delete;

  /// Has the socket, which is bound, say where a datagram came to.
  static void prepare(int socket, io::Family family);

  /// Takes what has come, calls answer(query, out), which gives the length of what it has put there
  /// (0: none), and sends that. Returns how many came; less than size_max means that there are no
  /// more for now.
  template <class Answer>
  std::size_t serve(int socket, Answer&& answer) {
    const std::size_t count = receive(socket);
    std::size_t answers = 0;
    for (std::size_t i = 0; i < count; ++i) {
      const std::size_t size = is_whole(i) ? answer(query(i), room(answers)) : 0;
      if (size > 0) prepare_answer(answers++, i, size);
    }
    if (answers > 0) send(socket, answers);
    return count;
  }

 private:
  /// What says where a datagram came to, and where an answer leaves from.
  struct alignas(cmsghdr) Control {
    std::array<std::byte, CMSG_SPACE(sizeof(in6_pktinfo))> bytes{};
  };
  struct Side {
    std::array<mmsghdr, size_max> heads{};
    std::array<iovec, size_max> parts{};
  };

  std::size_t receive(int socket);
  void send(int socket, std::size_t count);
  [[nodiscard]] bool is_whole(std::size_t i) const;
  [[nodiscard]] Bytes query(std::size_t i) const;
  [[nodiscard]] std::span<std::byte> room(std::size_t i) const;
  void prepare_answer(std::size_t to, std::size_t from, std::size_t size);

  Side in_;
  Side out_;
  std::array<io::RawAddress, size_max> addresses_{};
  std::array<Control, size_max> controls_{};
  struct Buffers {
    std::array<std::array<std::byte, query_bytes_max>, size_max> queries;
    std::array<std::array<std::byte, answer_bytes_max>, size_max> answers;
  };
  // Not cleared at first: only what is used is touched, and takes memory.
  std::unique_ptr<Buffers> buffers_ = std::make_unique_for_overwrite<Buffers>();
};

}  // namespace rollcall::discovery

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/discovery/dns_datagrams.hpp"

namespace rollcall::discovery {
namespace {

/// The way back need not be the way that the query came.
void leave_by_any_interface(msghdr& answer) {
  cmsghdr* const control = CMSG_FIRSTHDR(&answer);
  if (control == nullptr) return;
  if (control->cmsg_level == IPPROTO_IP && control->cmsg_type == IP_PKTINFO) {
    reinterpret_cast<in_pktinfo*>(CMSG_DATA(control))->ipi_ifindex = 0;
  } else if (control->cmsg_level == IPPROTO_IPV6 && control->cmsg_type == IPV6_PKTINFO) {
    reinterpret_cast<in6_pktinfo*>(CMSG_DATA(control))->ipi6_ifindex = 0;
  }
}

}  // namespace

DnsDatagrams::DnsDatagrams() {
  for (std::size_t i = 0; i < size_max; ++i) {
    in_.parts.at(i) = {buffers_->queries.at(i).data(), query_bytes_max};
    in_.heads.at(i).msg_hdr.msg_iov = &in_.parts.at(i);
    in_.heads.at(i).msg_hdr.msg_iovlen = 1;
    in_.heads.at(i).msg_hdr.msg_name = addresses_.at(i).data();
    in_.heads.at(i).msg_hdr.msg_control = controls_.at(i).bytes.data();
    out_.heads.at(i).msg_hdr.msg_iov = &out_.parts.at(i);
    out_.heads.at(i).msg_hdr.msg_iovlen = 1;
  }
}

/// A socket for IPv6 takes IPv4 as well, and tells of both in its own form. Asked for both forms,
/// it would say more than there is room for.
void DnsDatagrams::prepare(int socket, io::Family family) {
  if (family == io::Family::v4) {
    io::set_socket_option(socket, IPPROTO_IP, IP_PKTINFO, 1);
  } else {
    io::set_socket_option(socket, IPPROTO_IPV6, IPV6_RECVPKTINFO, 1);
  }
}

std::size_t DnsDatagrams::receive(int socket) {
  for (mmsghdr& head : in_.heads) {
    head.msg_hdr.msg_namelen = sizeof(sockaddr_in6);
    head.msg_hdr.msg_controllen = sizeof(Control);
  }
  const int count = ::recvmmsg(socket, in_.heads.data(), size_max, MSG_DONTWAIT, nullptr);
  return count > 0 ? static_cast<std::size_t>(count) : 0;
}

bool DnsDatagrams::is_whole(std::size_t i) const {
  return (in_.heads.at(i).msg_hdr.msg_flags & (MSG_TRUNC | MSG_CTRUNC)) == 0;
}

Bytes DnsDatagrams::query(std::size_t i) const {
  return Bytes(buffers_->queries.at(i)).first(in_.heads.at(i).msg_len);
}

std::span<std::byte> DnsDatagrams::room(std::size_t i) const {
  return buffers_->answers.at(i);
}

void DnsDatagrams::prepare_answer(std::size_t to, std::size_t from, std::size_t size) {
  out_.parts.at(to) = {buffers_->answers.at(to).data(), size};
  const msghdr& query = in_.heads.at(from).msg_hdr;
  msghdr& answer = out_.heads.at(to).msg_hdr;
  answer.msg_name = query.msg_name;
  answer.msg_namelen = query.msg_namelen;
  answer.msg_control = query.msg_controllen > 0 ? query.msg_control : nullptr;
  answer.msg_controllen = query.msg_controllen;
  leave_by_any_interface(answer);
}

/// What the system refuses is lost, as any datagram may be: the client asks again.
void DnsDatagrams::send(int socket, std::size_t count) {
  for (std::size_t at = 0; at < count;) {
    const int sent =
        ::sendmmsg(socket, &out_.heads.at(at), static_cast<unsigned>(count - at), MSG_DONTWAIT);
    at += sent > 0 ? static_cast<std::size_t>(sent) : 1;
  }
}

}  // namespace rollcall::discovery

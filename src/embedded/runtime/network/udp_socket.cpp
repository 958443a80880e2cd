// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/udp_socket.hpp"

#include <cerrno>
#include <utility>

#include <linux/errqueue.h>

#include "system/io/process/os_error.hpp"

namespace rollcall::runtime {
namespace {

/// What an error for a datagram proves about the address it was sent to.
gossip::Unreachable unreachable_kind(int error) {
  return error == ECONNREFUSED ? gossip::Unreachable::port : gossip::Unreachable::network;
}

/// Reports kept between two calls of take_reports(). A flood of errors says nothing new.
constexpr std::size_t reports_max = 1024;
/// Errors read at one go; the rest wait for the next.
constexpr int errors_per_read_max = 256;
/// Room for the error and the address of who sent it.
constexpr std::size_t control_bytes = 256;

/// Tries of one datagram while refusals of earlier ones keep coming in.
constexpr int refused_retries_max = 8;

bool is_out_of_room(int error) {
  return error == EAGAIN || error == ENOBUFS || error == ENOMEM;
}

/// The error record among the control messages; origin SO_EE_ORIGIN_NONE if there is none.
sock_extended_err find_error(msghdr& head) {
  for (cmsghdr* part = CMSG_FIRSTHDR(&head); part != nullptr; part = CMSG_NXTHDR(&head, part)) {
    const bool is_v4 = part->cmsg_level == IPPROTO_IP && part->cmsg_type == IP_RECVERR;
    const bool is_v6 = part->cmsg_level == IPPROTO_IPV6 && part->cmsg_type == IPV6_RECVERR;
    if (is_v4 || is_v6) return *reinterpret_cast<const sock_extended_err*>(CMSG_DATA(part));
  }
  return {};
}

}  // namespace

UdpSocket::UdpSocket(boost::asio::io_context& io, Setup setup, DatagramBatch& batch)
    : descriptor_(io, setup.fd.release()),
      family_(setup.family),
      allowed_(std::move(setup.allowed)),
      batch_(batch),
      drop_rate_(setup.drop_rate),
      prng_(setup.prng) {
  set_source(setup.source);
}

void UdpSocket::set_source(const std::optional<Address>& address) {
  flush();
  source_ = {};
  if (!address || !io::can_reach(family_, *address)) return;
  source_.is_v4 = address->is_v4();
  source_.size = io::write_packet_info(*address, 0, family_, source_.bytes.data());
}

std::size_t UdpSocket::receive_batch() {
  if (!descriptor_.is_open()) return 0;
  for (mmsghdr& head : batch_.in.heads) head.msg_hdr.msg_namelen = sizeof(sockaddr_in6);
  for (int attempt = 0; attempt < errors_per_read_max; ++attempt) {
    const int count = ::recvmmsg(descriptor_.native_handle(), batch_.in.heads.data(),
                                 DatagramBatch::size_max, MSG_DONTWAIT, nullptr);
    if (count >= 0) return static_cast<std::size_t>(count);
    // An error that is pending for an earlier datagram is told here once, before what arrived.
    if (errno == EAGAIN) return 0;
    read_error_queue();
  }
  return 0;
}

bool UdpSocket::hears(const Address& from) {
  if (allowed_.allows(from)) return true;
  ++counters_.not_allowed;
  not_allowed_ = from;
  return false;
}

bool UdpSocket::is_acceptable(std::size_t i) {
  if (!allowed_.is_empty() && !hears(io::from_raw(batch_.in.addresses[i]))) return false;
  if ((batch_.in.heads[i].msg_hdr.msg_flags & MSG_TRUNC) != 0) {
    ++counters_.cut;
    return false;
  }
  return !drops_one();
}

bool UdpSocket::drops_one() {
  if (drop_rate_ <= 0 || !prng_.chance(drop_rate_)) return false;
  ++counters_.dropped;
  return true;
}

Bytes UdpSocket::received(std::size_t i) const {
  return Bytes(batch_.buffers[i]).first(batch_.in.heads[i].msg_len);
}

void UdpSocket::send(const Address& to, Bytes bytes) {
  if (!io::can_reach(family_, to) || to.port == 0) {
    flush();  // this call does not fill the batch, yet its caller reuses a buffer for it
    report(to, gossip::Unreachable::network);
    return;
  }
  if (queued_ == DatagramBatch::size_max) flush();
  // sendmmsg does not write through the pointer; its type is shared with recvmmsg.
  batch_.out.parts[queued_] = {const_cast<std::byte*>(bytes.data()), bytes.size()};
  batch_.out.addresses[queued_] = io::to_raw(to, family_);
  msghdr& head = batch_.out.heads[queued_].msg_hdr;
  head.msg_namelen = batch_.out.addresses[queued_].size;
  const bool is_of_its_kind = source_.size > 0 && source_.is_v4 == to.is_v4();
  head.msg_control = is_of_its_kind ? source_.bytes.data() : nullptr;
  head.msg_controllen = is_of_its_kind ? source_.size : 0;
  ++queued_;
}

void UdpSocket::flush() {
  const std::size_t count = std::exchange(queued_, 0);
  retries_ = 0;
  std::size_t done = 0;
  while (done < count && descriptor_.is_open()) done += send_some(done, count - done);
}

/// Returns how many datagrams are dealt with: sent, reported or dropped.
std::size_t UdpSocket::send_some(std::size_t first, std::size_t count) {
  const int sent = ::sendmmsg(descriptor_.native_handle(), batch_.out.heads.data() + first,
                              static_cast<unsigned>(count), MSG_DONTWAIT | MSG_NOSIGNAL);
  if (sent < 0) return on_send_error(first, errno);
  retries_ = 0;
  const auto done = static_cast<std::size_t>(sent);
  // The system swallows the error that stopped it, but not what is in the error queue.
  if (done < count) read_error_queue();
  return done;
}

std::size_t UdpSocket::on_send_error(std::size_t at, int error) {
  // The error may be of an earlier datagram, told at the first chance: then this one was not
  // tried at all, and goes again. A refusal can only be of an earlier one.
  const bool is_of_another = error == ECONNREFUSED;
  if (is_of_another ? retries_ < refused_retries_max : retries_ == 0) {
    ++retries_;
    read_error_queue();
    return 0;
  }
  retries_ = 0;
  const bool says_nothing = is_of_another || is_out_of_room(error) || error == EMSGSIZE;
  if (!says_nothing) report(io::from_raw(batch_.out.addresses[at]), unreachable_kind(error));
  return 1;
}

void UdpSocket::read_error_queue() {
  int count = 0;
  while (count < errors_per_read_max && read_one_error()) ++count;
}

bool UdpSocket::read_one_error() {
  alignas(cmsghdr) std::array<std::byte, control_bytes> control{};
  std::byte payload{};
  iovec part{&payload, 1};
  io::RawAddress to;
  msghdr head = io::message_head(to, part, control);
  if (::recvmsg(descriptor_.native_handle(), &head, MSG_ERRQUEUE | MSG_DONTWAIT) < 0) return false;
  const sock_extended_err error = find_error(head);
  const bool is_from_network =
      error.ee_origin == SO_EE_ORIGIN_ICMP || error.ee_origin == SO_EE_ORIGIN_ICMP6;
  const bool has_address = head.msg_namelen >= sizeof(sockaddr_in);
  // EMSGSIZE only tells the path's MTU; the system fragments from then on.
  if (is_from_network && has_address && error.ee_errno != EMSGSIZE) {
    report(io::from_raw(to), unreachable_kind(static_cast<int>(error.ee_errno)));
  }
  return true;
}

void UdpSocket::report(const Address& to, gossip::Unreachable what) {
  if (reports_.size() < reports_max) reports_.push_back({to, what});
}

std::vector<UnreachableReport> UdpSocket::take_reports() {
  return std::exchange(reports_, {});
}

void UdpSocket::close() {
  boost::system::error_code ignored;
  descriptor_.close(ignored);
  queued_ = 0;
}

}  // namespace rollcall::runtime

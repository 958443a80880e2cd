// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>

#include "embedded/runtime/network/frame_stream.hpp"
#include "embedded/runtime/network/stream_host.hpp"
#include "protocol/gossip/effects.hpp"
#include "system/io/process/socket_address.hpp"
#include "system/io/process/spare_descriptors.hpp"
#include "system/io/process/unique_fd.hpp"

namespace rollcall::runtime {

/// The streams that peers open to this member: accepted, read frame by frame, answered. One that
/// begins with agreement-hello or link-hello is handed over to the host, socket and all.
///
/// Errors:  a stream with invalid frames is refused with a reason, and closed.
/// Limits:  the named constants below. When the limit is reached, a stream that has never sent a
///          complete frame gives way to a new one; if there is none, the new stream is refused as
///          overloaded. A stream must deliver its first frame, and each frame that it began, within
///          frame_time_max plus its length at frame_bytes_per_second_min. A stream that is idle
///          between frames is closed after idle_time_max, except a watch, which stays. When the
///          process runs out of file descriptors, the host is notified once, and peers use the
///          reserved ones.
/// Threads: none; the loop's thread only.
class InboundStreams {
 public:
  /// With room for the readers of a gossip::BatchServer.
  static constexpr std::size_t streams_max = 2048;
  /// One host cannot take every place. Loopback is exempt: all of a test cluster lives there.
  static constexpr std::size_t streams_per_ip_max = 256;
  static constexpr std::size_t unfinished_bytes_max = std::size_t{64} << 20U;
  static constexpr std::size_t frame_bytes_per_second_min = std::size_t{256} << 10U;

  /// The limits in time; tests shorten them.
  struct Times {
    Duration frame_time_max = std::chrono::seconds(10);
    Duration idle_time_max = std::chrono::seconds(30);
    /// How long accepting rests when the process has no descriptor left.
    Duration accept_rest = std::chrono::milliseconds(100);
  };

  /// Takes over a listening socket.
  InboundStreams(boost::asio::io_context& io, io::UniqueFd listener, StreamHost& host, Times times);
  ~InboundStreams() { close_all(); }
  InboundStreams(const InboundStreams&) = delete;
  InboundStreams& operator=(const InboundStreams&) = delete;

  void start() {
    spare_.refill();
    wait_for_peer();
  }
  void reply(gossip::StreamId id, Bytes frame, gossip::AfterReply then);
  /// What the stream began with; nothing if it is not sealed, or has ended.
  [[nodiscard]] Bytes greetings(gossip::StreamId id) const {
    const auto at = streams_.find(id);
    return at == streams_.end() ? Bytes() : at->second.stream->greetings();
  }
  void close_all();
  [[nodiscard]] std::size_t size() const { return streams_.size(); }

 private:
  using Ip = std::array<std::uint8_t, 16>;

  enum class Standing : std::uint8_t {
    unproven,  // nothing whole came yet
    asking,    // between frames
    watching,  // kept open for its end
    finishing  // all is said; the core has done with it
  };
  struct Entry {
    std::shared_ptr<FrameStream> stream;
    Address from;
    Standing standing = Standing::unproven;
  };

  void wait_for_peer();
  void accept_some();
  bool accept_one();
  void on_no_descriptor();
  void refill_spare();
  void rest();
  void admit(io::UniqueFd fd, const Address& from);
  void turn_away(int fd);
  bool make_room(const Address& from);
  bool evict_unproven();
  void read(gossip::StreamId id);
  void on_frame(gossip::StreamId id, Bytes frame);
  void hand_over(gossip::StreamId id, Bytes hello, AgreementAsker asker, std::uint8_t version);
  bool hand_over_link(gossip::StreamId id, Bytes frame);
  void on_failure(gossip::StreamId id, StreamFailure failure);
  void refuse(gossip::StreamId id, wire::RefusalCode code, std::string_view detail);
  [[nodiscard]] ByteVector refusal_frame(wire::RefusalCode code, std::string_view detail) const;
  void on_replied(gossip::StreamId id);
  void say_last(gossip::StreamId id, ByteVector frame);
  void end(gossip::StreamId id, gossip::CloseReason reason);
  std::shared_ptr<FrameStream> take(gossip::StreamId id);
  void forget(gossip::StreamId id) { take(id)->close(); }
  void set_deadline(gossip::StreamId id, Duration duration);

  boost::asio::io_context& io_;
  boost::asio::posix::stream_descriptor listener_;
  boost::asio::steady_timer rest_timer_;
  StreamHost& host_;
  Times times_;
  ByteBudget budget_;
  io::SpareDescriptors spare_;
  /// There was no descriptor for a peer, and not all of the reserve are back.
  bool is_short_ = false;
  std::uint64_t next_id_ = 1;
  std::map<gossip::StreamId, Entry> streams_;
  std::map<Ip, std::size_t> count_by_ip_;
  /// Callbacks that were queued before the end find it gone.
  std::shared_ptr<std::atomic<bool>> alive_ = std::make_shared<std::atomic<bool>>(true);
};

}  // namespace rollcall::runtime

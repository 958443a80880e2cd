// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <map>
#include <memory>

#include <boost/asio/io_context.hpp>

#include "embedded/runtime/network/frame_stream.hpp"
#include "embedded/runtime/network/stream_host.hpp"
#include "protocol/gossip/effects.hpp"

namespace rollcall::runtime {

/// The streams that are kept open to neighbours. When one closes, the neighbour's process has
/// ended.
///
/// Errors:  each watch ends in exactly one on_watch_closed(), unless it was ended by close().
/// Limits:  watches_max streams at a time; further ones are reported as closed.
/// Threads: none; the loop's thread only.
class WatchStreams {
 public:
  static constexpr std::size_t watches_max = 64;

  /// from: the local address to connect from; unspecified leaves it to the system.
  WatchStreams(boost::asio::io_context& io, io::LocalEnd from, StreamHost& host);
  ~WatchStreams() { close_all(); }
  WatchStreams(const WatchStreams&) = delete;
  WatchStreams& operator=(const WatchStreams&) = delete;

  /// The timeout is for opening: connect, frame out, frame back.
  void open(gossip::WatchId id, const Address& to, Bytes frame, Duration timeout);
  void close(gossip::WatchId id);
  void close_all();
  [[nodiscard]] std::size_t size() const { return streams_.size(); }

 private:
  void greet(gossip::WatchId id, ByteVector frame);
  void await_greeting(gossip::WatchId id);
  void on_opened(gossip::WatchId id, Bytes frame);
  void fail(gossip::WatchId id, gossip::CloseReason reason);
  void fail_later(gossip::WatchId id);

  boost::asio::io_context& io_;
  io::LocalEnd from_;
  StreamHost& host_;
  /// A greeting is a few dozen bytes.
  static constexpr std::size_t greeting_bytes_max = std::size_t{1} << 20U;
  ByteBudget budget_{greeting_bytes_max};
  std::map<gossip::WatchId, std::shared_ptr<FrameStream>> streams_;
  /// Callbacks that were queued before the end find it gone.
  std::shared_ptr<std::atomic<bool>> alive_ = std::make_shared<std::atomic<bool>>(true);
};

}  // namespace rollcall::runtime

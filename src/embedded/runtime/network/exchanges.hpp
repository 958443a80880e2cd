// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>

#include <boost/asio/io_context.hpp>

#include "embedded/runtime/network/frame_stream.hpp"
#include "embedded/runtime/network/stream_host.hpp"
#include "protocol/gossip/effects.hpp"

namespace rollcall::runtime {

/// The streams that this member opened for questions: a frame out, a frame back, in turn.
///
/// Errors:  each request ends in exactly one on_exchange_reply() or on_exchange_failed(), unless
///          it was ended by end().
/// Limits:  exchanges_max streams at a time; more are told unreachable. An answered exchange that
///          nobody continues or ends is closed after idle_time_max.
/// Threads: none; the loop's thread only.
class ExchangeStreams {
 public:
  static constexpr std::size_t exchanges_max = 1024;
  static constexpr Duration idle_time_max = std::chrono::seconds(30);

  /// from: the local address to connect from; unspecified leaves it to the system.
  ExchangeStreams(boost::asio::io_context& io, io::LocalEnd from, ExchangeHost& host);
  ~ExchangeStreams() { close_all(); }
  ExchangeStreams(const ExchangeStreams&) = delete;
  ExchangeStreams& operator=(const ExchangeStreams&) = delete;

  void start(gossip::ExchangeId id, const Address& to, Bytes frame, Duration timeout);
  /// Likewise, with a frame that depends on the greetings that the stream began with.
  using MakeFrame = std::function<ByteVector(Bytes greetings)>;
  void start(gossip::ExchangeId id, const Address& to, MakeFrame make, Duration timeout);
  /// Of a stream that is answered.
  [[nodiscard]] Bytes greetings(gossip::ExchangeId id) const {
    return streams_.at(id)->greetings();
  }
  void proceed(gossip::ExchangeId id, Bytes frame, Duration timeout);
  void end(gossip::ExchangeId id);
  void close_all();
  [[nodiscard]] std::size_t size() const { return streams_.size(); }

 private:
  void ask(gossip::ExchangeId id, ByteVector frame);
  void await_reply(gossip::ExchangeId id);
  void on_reply(gossip::ExchangeId id, Bytes frame);
  void fail(gossip::ExchangeId id, gossip::ExchangeError error);
  void fail_later(gossip::ExchangeId id, gossip::ExchangeError error);

  boost::asio::io_context& io_;
  io::LocalEnd from_;
  ExchangeHost& host_;
  /// Replies under way together. Whoever we ask, we asked; but he may answer with too much.
  static constexpr std::size_t reply_bytes_max = std::size_t{128} << 20U;
  ByteBudget budget_{reply_bytes_max};
  std::map<gossip::ExchangeId, std::shared_ptr<FrameStream>> streams_;
  /// Callbacks that were queued before the end find it gone.
  std::shared_ptr<std::atomic<bool>> alive_ = std::make_shared<std::atomic<bool>>(true);
};

}  // namespace rollcall::runtime

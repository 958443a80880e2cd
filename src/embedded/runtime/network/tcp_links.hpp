// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <memory>

#include "embedded/runtime/network/frame_stream.hpp"
#include "embedded/runtime/network/link_transport.hpp"
#include "embedded/runtime/network/stream_host.hpp"

namespace rollcall::runtime {

/// Carries datagrams over TCP, one in each frame.
///
/// Errors:  a frame that is too long or of another kind ends its link, and is counted.
/// Threads: none; the loop's thread only.
class TcpLinks final : public LinkTransport {
 public:
  struct Setup {
    io::LocalEnd from;
    const gossip::Node& node;
    StreamHost& streams;
    LinkHost& host;
    LinkCounts& counts;
  };

  TcpLinks(boost::asio::io_context& io, Setup setup) : io_(io), setup_(std::move(setup)) {}
  ~TcpLinks() override { close_all(); }
  TcpLinks(const TcpLinks&) = delete;
  TcpLinks& operator=(const TcpLinks&) = delete;

  bool open(gossip::LinkId id, const Address& to) override;
  /// Takes over a stream whose link-hello has been read.
  void accept(const LinkStream& accepted);
  void send(gossip::LinkId id, Bytes datagram) override;
  void close(gossip::LinkId id) override;
  void close_all() override;

 private:
  struct Link {
    std::shared_ptr<FrameStream> stream;
    Address peer;
    ByteVector queued = {};
    /// Connecting or writing.
    bool is_busy = false;
  };

  void begin(gossip::LinkId id);
  void read(gossip::LinkId id);
  void on_frame(gossip::LinkId id, std::expected<Bytes, StreamFailure> frame);
  void write(gossip::LinkId id);
  void end(gossip::LinkId id, gossip::LinkNews::What what = gossip::LinkNews::What::ended);

  boost::asio::io_context& io_;
  Setup setup_;
  /// Room for one frame on each of the links that the core allows.
  ByteBudget budget_{std::size_t{1} << 20U};
  std::map<gossip::LinkId, Link> links_;
};

}  // namespace rollcall::runtime

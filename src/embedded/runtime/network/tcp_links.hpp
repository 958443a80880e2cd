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
    LocalEnd from;
    const core::Node& node;
    StreamHost& streams;
    LinkHost& host;
    LinkCounts& counts;
  };

  TcpLinks(boost::asio::io_context& io, Setup setup) : io_(io), setup_(std::move(setup)) {}
  ~TcpLinks() override { close_all(); }
  TcpLinks(const TcpLinks&) = delete;
  TcpLinks& operator=(const TcpLinks&) = delete;

  bool open(core::LinkId id, const Address& to) override;
  /// Takes over a stream whose link-hello has been read.
  void accept(const LinkStream& accepted);
  void send(core::LinkId id, Bytes datagram) override;
  void close(core::LinkId id) override;
  void close_all() override;

 private:
  struct Link {
    std::shared_ptr<FrameStream> stream;
    Address peer;
    ByteVector queued = {};
    /// Connecting or writing.
    bool is_busy = false;
  };

  void begin(core::LinkId id);
  void read(core::LinkId id);
  void on_frame(core::LinkId id, std::expected<Bytes, StreamFailure> frame);
  void write(core::LinkId id);
  void end(core::LinkId id, core::LinkNews::What what = core::LinkNews::What::ended);

  boost::asio::io_context& io_;
  Setup setup_;
  /// Room for one frame on each of the links that the core allows.
  ByteBudget budget_{std::size_t{1} << 20U};
  std::map<core::LinkId, Link> links_;
};

}  // namespace rollcall::runtime

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "base/address.hpp"
#include "base/prng.hpp"
#include "embedded/runtime/network/agreement_stream.hpp"
#include "embedded/runtime/network/frame_stream.hpp"
#include "protocol/consensus/frames.hpp"
#include "protocol/consensus/log.hpp"
#include "protocol/seal/stream_identity.hpp"
#include "protocol/wire/messages.hpp"
#include "system/io/process/socket_address.hpp"

namespace rollcall::runtime {

using seal::StreamIdentity;

/// Receives the events of the links: the agreement loop.
///
/// Order:   never called from inside a call that it made to the links.
/// Threads: the links' thread.
class PeerLinksHost {
 public:
  virtual void on_peer_frame(const std::string& from, consensus::Frame frame) = 0;
  /// No link to the member is left, or none could be opened: what was on its way to it is lost.
  virtual void on_peer_unreachable(const std::string& peer) = 0;
  /// A link was refused, because there are this many.
  virtual void on_links_full(std::size_t /*count*/) {}

 protected:
  ~PeerLinksHost() = default;
};

/// Half of the files that this process may open, and at least 4,096.
std::size_t default_links_max();

/// Streams of agreement frames to other members, by name: one connection per peer, used in both
/// directions, and opened by either side when it has something to send.
///
/// If both open one at the same time, both are read, and frames are sent on the one that the member
/// with the lower name opened, unless only that one has gone silent. The other is closed when it is
/// idle. Chunks of snapshots wait while there is anything else to send, and are sent one at a time,
/// so a heartbeat waits for at most one chunk on the same connection.
///
/// A stream that stalls while a new connection succeeds is dead, as behind a firewall that has
/// forgotten it. The new one replaces it and repeats the frames that were not acknowledged.
///
/// Order:   frames to one peer keep their order, except that all others overtake chunks of
///          snapshots, and except across two streams, where they may also arrive twice.
/// Errors:  frames that cannot be sent are lost and counted. A stream with invalid frames is closed
///          and counted.
/// Limits:  the named constants. Beyond the byte limit, a peer's newest frames are dropped, because
///          later frames build on earlier ones.
/// Threads: none; the io_context's thread only. The host must live until close_all().
class PeerLinks {
 public:
  static constexpr std::size_t waiting_bytes_max = std::size_t{8} << 20U;
  static constexpr std::size_t waiting_piece_bytes_max = std::size_t{4} << 20U;
  /// Sockets that stay open because their peer must not see them end: a fault cuts it off.
  static constexpr std::size_t closed_kept_max = 256;

  /// The limits in time; tests shorten them.
  struct Times {
    Duration connect_max = std::chrono::seconds(1);  // and as long again for the welcome
    Duration again_min = std::chrono::milliseconds(20);
    Duration again_max = std::chrono::seconds(1);
    Duration idle_max = std::chrono::minutes(1);
    /// A preferred stream that was silent for so much longer than the other is not preferred.
    Duration silent_max = std::chrono::seconds(1);
  };

  struct Setup {
    std::uint32_t cluster = 0;  // wire::cluster_hash() of its name
    std::string self;
    LifeId life;
    io::LocalEnd from;
    std::uint64_t seed = 0;
    Times times;
    /// What streams are sealed with; null: they are open.
    std::shared_ptr<KeysInForce> keys;
    StreamIdentity identity;
    /// Beyond this, only members that store the log get a link. Others relay through a voter.
    std::size_t links_max = default_links_max();
  };

  struct Counters {
    std::uint64_t frames_dropped = 0;    // no room, or no link
    std::uint64_t frames_malformed = 0;  // each ended its stream
    std::uint64_t opens_refused = 0;     // by a peer, or because it is another member
  };

  PeerLinks(boost::asio::io_context& io, const Setup& setup, PeerLinksHost& host);
  ~PeerLinks();
  PeerLinks(const PeerLinks&) = delete;
  PeerLinks& operator=(const PeerLinks&) = delete;

  /// Everybody known, whenever that changed: where they are reached.
  void on_peers(const consensus::Peers& peers);
  /// This member goes on as a new life.
  void set_life(const LifeId& life) { setup_.life = life; }
  void send(const std::string& to, const consensus::Frame& frame);
  /// Takes over a stream that another member has opened.
  void adopt(AgreementStream stream);
  /// What faults on purpose hold back from now on.
  void set_faults(StreamFaults faults);
  void close_all();

  [[nodiscard]] std::size_t size() const { return links_; }
  [[nodiscard]] const Counters& counters() const { return counters_; }

 private:
  class Link;
  struct Peer;
  struct KeptOpen {
    Address peer;
    io::UniqueFd socket;
  };

  Peer& peer_of(const std::string& name);
  [[nodiscard]] std::optional<Address> address_of(const Peer& peer) const;
  void end_backoff(Peer& peer);
  [[nodiscard]] static bool enqueue(Peer& peer, const consensus::Frame& frame);
  void pump(Peer& peer);
  void pump(const std::string& name);
  void open(Peer& peer);
  void open_later(Peer& peer);
  void on_open_failed(Peer& peer);
  [[nodiscard]] Link* link_for_writing(const Peer& peer) const;
  [[nodiscard]] bool make_room_for(const std::string& newcomer);
  void lose_waiting(Peer& peer);
  void tell_unreachable(const std::string& name);
  void arm_sweep();
  void sweep();
  [[nodiscard]] StreamFaults::Line faults_of(const Link& link) const;
  void end(Link& link);
  static void retire(Peer& peer, std::shared_ptr<Link>& link);
  void probe_others(const Peer& except);

  // What links tell.
  void on_stalled(const Link& link);
  void on_connected(Link& link);
  void on_established(Link& link);
  void on_frame_bytes(const Link& link, Bytes bytes);

  boost::asio::io_context& io_;
  Setup setup_;
  PeerLinksHost& host_;
  Prng prng_;
  ByteBudget opening_budget_;
  consensus::Peers known_;
  std::map<std::string, Peer> peers_;  // with a link, or something to say
  std::size_t links_ = 0;
  StreamFaults faults_;
  std::deque<KeptOpen> kept_open_;
  boost::asio::steady_timer sweep_timer_;
  bool is_sweeping_ = false;
  Instant next_probe_{};
  Counters counters_;
  /// Callbacks that were queued before the end find it gone.
  std::shared_ptr<std::atomic<bool>> alive_ = std::make_shared<std::atomic<bool>>(true);
};

}  // namespace rollcall::runtime

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <boost/asio/steady_timer.hpp>

#include "embedded/runtime/quic/ngtcp2_connection.hpp"
#include "embedded/runtime/quic/quic.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::runtime {
namespace {

/// The QUIC connections of one member, with one timer for all.
class QuicLinks final : public QuicTransport, public std::enable_shared_from_this<QuicLinks> {
 public:
  QuicLinks(boost::asio::io_context& io, Setup setup) : setup_(std::move(setup)), timer_(io) {}

  bool open(gossip::LinkId id, const Address& to) override {
    const SharedKeys keys = setup_.keys->for_peer(to);
    const auto key = std::ranges::find_if_not(keys->keys(), &seal::Key::is_open);
    if (key == keys->keys().end()) return false;
    links_.try_emplace(id, setup_.socket, to, *key, nullptr);
    flush(id);
    return true;
  }

  void send(gossip::LinkId id, Bytes datagram) override {
    const auto link = links_.find(id);
    if (link == links_.end()) return;
    if (!link->second.queue(datagram)) ++setup_.counts.drops;
    flush(id);
  }

  void close(gossip::LinkId id) override {
    if (const auto ended = links_.extract(id)) ended.mapped().close();
  }

  void close_all() override {
    while (!links_.empty()) close(links_.begin()->first);
    handshakes_.clear();
    timer_.cancel();
  }

  void on_keys_changed() override {
    const SharedKeys keys = setup_.keys->all();
    for (auto& [id, connection] : links_) {
      if (keys->find(connection.key_id()) == nullptr) connection.close();
    }
    arm(io::current_instant());
  }

  bool receive(const Address& from, Bytes packet) override {
    if (packet.empty() || as_text(packet).starts_with("RC")) return false;
    const gossip::LinkId id =
        link_for(from, {reinterpret_cast<const std::uint8_t*>(packet.data()), packet.size()});
    if (id == gossip::LinkId::none) return true;
    const std::vector<ByteVector> datagrams = links_.at(id).receive(packet);
    // From here on the host may close any link.
    if (links_.at(id).is_established() && handshakes_.erase(id) > 0) {
      setup_.host.on_link({id, gossip::LinkNews::What::accepted, from, from, Transport::quic});
    }
    for (const ByteVector& datagram : datagrams) setup_.host.on_link_datagram(id, from, datagram);
    flush(id);
    return true;
  }

 private:
  gossip::LinkId link_for(const Address& from, std::span<const std::uint8_t> packet) {
    const QuicLibrary& lib = quic_library();
    ngtcp2_version_cid ids{};
    if (lib.ngtcp2_pkt_decode_version_cid(&ids, packet.data(), packet.size(),
                                          QuicConnection::id_bytes) == 0) {
      for (const auto& [id, connection] : links_) {
        if (connection.is_for(from, {ids.dcid, ids.dcidlen})) return id;
      }
      ngtcp2_pkt_hd initial{};
      if (lib.ngtcp2_accept(&initial, packet.data(), packet.size()) == 0) {
        return accept(from, initial);
      }
    }
    ++setup_.counts.strays;
    return gossip::LinkId::none;
  }

  gossip::LinkId accept(const Address& from, const ngtcp2_pkt_hd& initial) {
    const SharedKeys keys = setup_.keys->all();
    const auto key = std::ranges::find_if(keys->keys(), [&](const seal::Key& one) {
      return QuicConnection::is_marked(initial.dcid, one);
    });
    if (key == keys->keys().end()) {
      ++setup_.counts.refused;
      return gossip::LinkId::none;
    }
    if (handshakes_.size() == handshakes_max) end(*handshakes_.begin());
    const gossip::LinkId id = setup_.counts.accept();
    links_.try_emplace(id, setup_.socket, from, *key, &initial);
    handshakes_.insert(id);
    return id;
  }

  void end(gossip::LinkId id) {
    if (links_.erase(id) == 0) return;
    if (handshakes_.erase(id) == 0) return setup_.host.on_link({id, gossip::LinkNews::What::ended});
    ++setup_.counts.refused;
  }

  void flush(gossip::LinkId id) {
    const auto link = links_.find(id);
    if (link == links_.end()) return;
    link->second.flush();
    arm(link->second.next_deadline());
  }

  /// ngtcp2 asks to be woken within microseconds, only to acknowledge a packet.
  void arm(Instant deadline) {
    deadline = std::max(deadline, io::current_instant() + std::chrono::milliseconds(2));
    if (deadline >= armed_for_) return;
    armed_for_ = deadline;
    timer_.expires_at(io::to_steady(deadline));
    timer_.async_wait([weak = weak_from_this()](const boost::system::error_code& error) {
      if (const auto self = weak.lock(); self && !error) self->on_timer();
    });
  }

  void on_timer() {
    armed_for_ = never;
    Instant next = never;
    std::vector<gossip::LinkId> ended;
    for (auto& [id, connection] : links_) {
      if (connection.next_deadline() <= io::current_instant()) connection.flush();
      if (connection.has_ended()) ended.push_back(id);
      next = std::min(next, connection.next_deadline());
    }
    arm(next);
    for (const gossip::LinkId id : ended) end(id);
  }

  Setup setup_;
  std::map<gossip::LinkId, QuicConnection> links_;
  /// Accepted ones that the host does not know yet, the oldest first.
  std::set<gossip::LinkId> handshakes_;
  boost::asio::steady_timer timer_;
  Instant armed_for_ = never;
};

}  // namespace

std::shared_ptr<QuicTransport> make_quic(boost::asio::io_context& io,
                                         const QuicTransport::Setup& setup) {
  return std::make_shared<QuicLinks>(io, setup);
}

}  // namespace rollcall::runtime

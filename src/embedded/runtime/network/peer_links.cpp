// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/peer_links.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include <boost/asio/post.hpp>

#include "base/free_memory.hpp"
#include "embedded/runtime/network/peer_link.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/process_limits.hpp"

namespace rollcall::runtime {
namespace {

namespace asio = boost::asio;

/// Answers to agreement-hello are short.
constexpr std::size_t opening_bytes_max = std::size_t{1} << 20U;
/// A link that was used more lately than this does not give way to a new one.
constexpr Duration evicted_after_min = std::chrono::seconds(5);
constexpr int sweeps_per_idle_time = 4;
/// Gives TCP something to acknowledge. It answers no request, so every release ignores it.
constexpr consensus::RenewReply link_probe{.token = 0, .outcome = registry::Heartbeat::not_leading};
constexpr Duration link_probe_interval_min = std::chrono::seconds(2);

/// Pieces of snapshots: large, and nothing waits for one of them.
bool is_piece(const consensus::Frame& frame) {
  if (const auto* const raft = std::get_if<consensus::RaftFrame>(&frame)) {
    return std::holds_alternative<consensus::raft::InstallChunk>(raft->message);
  }
  const auto* const reply = std::get_if<consensus::FetchReply>(&frame);
  return reply != nullptr && std::holds_alternative<consensus::FetchedPiece>(reply->what);
}

/// With its length before it; false if it is longer than a frame may be, and nothing is added.
bool append_frame(const consensus::Frame& frame, ByteVector& out) {
  const std::size_t begin = out.size();
  out.resize(begin + frame_length_bytes);
  consensus::encode_frame(frame, out);
  const std::size_t length = out.size() - begin - frame_length_bytes;
  if (length > consensus::frame_bytes_max) {
    out.resize(begin);
    return false;
  }
  for (std::size_t i = 0; i < frame_length_bytes; ++i) {
    out[begin + i] = static_cast<std::byte>(length >> (8 * i));
  }
  return true;
}

}  // namespace

std::size_t default_links_max() {
  return static_cast<std::size_t>(std::max(io::descriptor_limit() / 2, 4096));
}

PeerLinks::PeerLinks(asio::io_context& io, const Setup& setup, PeerLinksHost& host)
    : io_(io),
      setup_(setup),
      host_(host),
      prng_(setup.seed),
      opening_budget_{opening_bytes_max},
      sweep_timer_(io) {}

PeerLinks::~PeerLinks() {
  close_all();
}

// --- Who is there ----------------------------------------------------------------------------

void PeerLinks::on_peers(const consensus::Peers& peers) {
  const consensus::Peers before = std::exchange(known_, peers);
  const auto reach = [](const consensus::Peer& one) {
    return std::tuple(one.address, one.life, one.state == consensus::Peer::State::alive);
  };
  for (auto& [name, peer] : peers_) {
    if (!peer.is_resting) continue;
    const consensus::Peer* const was = before.find(name);
    const consensus::Peer* const is = known_.find(name);
    if (is != nullptr && (was == nullptr || reach(*was) != reach(*is))) end_backoff(peer);
  }
}

/// What was in vain before may be no longer.
void PeerLinks::end_backoff(Peer& peer) {
  peer.failures = 0;
  peer.again.cancel();
  peer.is_resting = false;
  asio::post(io_, [this, name = peer.name, alive = alive_] {
    if (*alive) pump(name);
  });
}

PeerLinks::Peer& PeerLinks::peer_of(const std::string& name) {
  return peers_.try_emplace(name, io_, name).first->second;
}

std::optional<Address> PeerLinks::address_of(const Peer& peer) const {
  const consensus::Peer* const known = known_.find(peer.name);
  const auto listed = known != nullptr ? parse_address(known->address) : std::nullopt;
  return listed ? listed : peer.seen_at;
}

// --- Sending ---------------------------------------------------------------------------------

void PeerLinks::send(const std::string& to, const consensus::Frame& frame) {
  if (!*alive_ || to == setup_.self) return;
  Peer& peer = peer_of(to);
  if (!enqueue(peer, frame)) {
    ++counters_.frames_dropped;
    return;
  }
  // The frames of one turn share a write, and the receiver wakes once.
  if (std::exchange(peer.is_pump_posted, true)) return;
  asio::post(io_, [this, to = to, alive = alive_] {
    if (!*alive) return;
    peer_of(to).is_pump_posted = false;
    pump(to);
  });
}

bool PeerLinks::enqueue(Peer& peer, const consensus::Frame& frame) {
  if (is_piece(frame)) {
    if (peer.piece_bytes > waiting_piece_bytes_max) return false;
    ByteVector bytes;
    if (!append_frame(frame, bytes)) return false;
    peer.piece_bytes += bytes.size();
    peer.pieces.push_back(std::move(bytes));
    return true;
  }
  if (peer.waiting.size() > waiting_bytes_max || !append_frame(frame, peer.waiting)) return false;
  ++peer.waiting_frames;
  return true;
}

/// Gives what waits to a link, or sees to it that there will be one.
void PeerLinks::pump(Peer& peer) {
  if (!peer.has_waiting()) return;
  Link* const link = link_for_writing(peer);
  if (link == nullptr) {
    if (!peer.mine && !peer.is_resting) open(peer);
    return;
  }
  if (!link->can_write()) return;
  if (!peer.waiting.empty()) {
    peer.waiting_frames = 0;
    return link->write(std::exchange(peer.waiting, {}));
  }
  ByteVector piece = std::move(peer.pieces.front());
  peer.pieces.pop_front();
  peer.piece_bytes -= piece.size();
  link->write(std::move(piece));
}

void PeerLinks::pump(const std::string& name) {
  if (const auto at = peers_.find(name); at != peers_.end()) pump(at->second);
}

PeerLinks::Link* PeerLinks::link_for_writing(const Peer& peer) const {
  Link* const mine = peer.mine && peer.mine->is_established() ? peer.mine.get() : nullptr;
  Link* const theirs = peer.theirs.get();
  if (mine == nullptr || theirs == nullptr) return mine != nullptr ? mine : theirs;
  const auto [preferred, other] =
      setup_.self < peer.name ? std::pair(mine, theirs) : std::pair(theirs, mine);
  return preferred->heard() + setup_.times.silent_max < other->heard() ? other : preferred;
}

void PeerLinks::lose_waiting(Peer& peer) {
  counters_.frames_dropped += peer.waiting_frames + peer.pieces.size();
  free_memory(peer.waiting);
  peer.waiting_frames = 0;
  peer.pieces.clear();
  peer.piece_bytes = 0;
}

void PeerLinks::tell_unreachable(const std::string& name) {
  asio::post(io_, [this, name, alive = alive_] {
    if (*alive) host_.on_peer_unreachable(name);
  });
}

// --- Opening ---------------------------------------------------------------------------------

void PeerLinks::open(Peer& peer) {
  const auto address = address_of(peer);
  if (!address || !make_room_for(peer.name)) return on_open_failed(peer);
  peer.mine = std::make_shared<Link>(*this, peer.name, *address);
  peer.mine->open();
}

void PeerLinks::on_open_failed(Peer& peer) {
  ++peer.failures;
  lose_waiting(peer);
  tell_unreachable(peer.name);
  open_later(peer);
}

/// Nothing is opened before that time, and then only if there is something to say.
void PeerLinks::open_later(Peer& peer) {
  constexpr unsigned doublings_max = 16;
  Duration rest = setup_.times.again_min;
  for (unsigned i = 1; i < std::min(peer.failures, doublings_max); ++i) rest *= 2;
  rest = std::min(rest, setup_.times.again_max);
  peer.is_resting = true;
  arm_sweep();
  peer.again.expires_after(prng_.between(rest / 2, rest));
  peer.again.async_wait(
      [this, name = peer.name, alive = alive_](const boost::system::error_code& error) {
        if (error || !*alive) return;
        const auto at = peers_.find(name);
        if (at == peers_.end()) return;
        at->second.is_resting = false;
        pump(at->second);
      });
}

void PeerLinks::adopt(AgreementStream stream) {
  if (!*alive_) return;
  if (stream.name == setup_.self || !make_room_for(stream.name)) return;
  Peer& peer = peer_of(stream.name);
  peer.seen_at = stream.address;
  if (peer.replacement) end(*peer.replacement);
  // A member opens a stream only when it has lost the others, unless both open at the same time.
  if (peer.theirs && peer.theirs->life() != stream.life) end(*peer.theirs);
  const bool is_mine_lost =
      peer.mine && peer.mine->is_established() && peer.mine->life() == stream.life &&
      peer.mine->created() + 2 * setup_.times.connect_max < io::current_instant();
  if (peer.theirs || is_mine_lost) probe_others(peer);
  if (is_mine_lost) retire(peer, peer.mine);
  retire(peer, peer.theirs);
  peer.theirs = std::make_shared<Link>(*this, peer.name, stream.address);
  arm_sweep();
  peer.theirs->begin(std::move(stream));
}

void PeerLinks::on_established(Link& link) {
  arm_sweep();
  pump(peer_of(link.peer()));
}

/// Of a stream that has failed, or is not wanted any more.
void PeerLinks::end(Link& link) {
  const std::shared_ptr<Link> kept = link.shared_from_this();
  link.close();
  Peer& peer = peer_of(link.peer());
  if (peer.replacement == kept) {
    peer.replacement = nullptr;
    return;
  }
  const bool was_mine = peer.mine.get() == &link;
  (was_mine ? peer.mine : peer.theirs) = nullptr;
  const bool has_other = link_for_writing(peer) != nullptr;
  if (was_mine && !link.is_established()) {
    if (!has_other) return on_open_failed(peer);
    return pump(peer);
  }
  const bool is_loss = link.is_writing() || !has_other;
  if (!has_other) lose_waiting(peer);
  if (is_loss) tell_unreachable(peer.name);
  // Whoever lets us in and ends at once is not asked without end.
  if (was_mine && ++peer.failures > 1) open_later(peer);
  if (has_other) pump(peer);
}

// --- Replacing dead streams ------------------------------------------------------------------

void PeerLinks::on_stalled(const Link& link) {
  Peer& peer = peer_of(link.peer());
  const Instant now = io::current_instant();
  if (peer.replacement || now < peer.next_replacement || links_ >= setup_.links_max) return;
  peer.next_replacement = now + member::StallDetector::stall_min;
  peer.replacement =
      std::make_shared<Link>(*this, peer.name, address_of(peer).value_or(link.address()));
  peer.replacement->open();
}

/// On a path that is only slow, the acknowledgement arrives before the new connection is made.
void PeerLinks::on_connected(Link& link) {
  Peer& peer = peer_of(link.peer());
  if (peer.replacement.get() != &link) return;
  const auto is_stalled = [](const std::shared_ptr<Link>& old) {
    return old && old->check_progress().is_stalled();
  };
  if (!is_stalled(peer.mine) && !is_stalled(peer.theirs)) return end(link);
  retire(peer, peer.mine);
  retire(peer, peer.theirs);
  peer.mine = std::exchange(peer.replacement, nullptr);
  probe_others(peer);
}

/// Closes a link, and queues its unacknowledged frames ahead of those that wait.
void PeerLinks::retire(Peer& peer, std::shared_ptr<Link>& link) {
  if (!link) return;
  const ByteVector frames = link->check_progress().unacknowledged();
  peer.waiting.insert(peer.waiting.begin(), frames.begin(), frames.end());
  std::exchange(link, nullptr)->close();
}

/// Connections often die together, and a write that found them one by one would wait for each.
void PeerLinks::probe_others(const Peer& except) {
  const Instant now = io::current_instant();
  if (now < next_probe_) return;
  next_probe_ = now + link_probe_interval_min;
  for (const auto& [name, peer] : peers_) {
    if (&peer != &except && link_for_writing(peer) != nullptr) send(name, link_probe);
  }
}

// --- Limits ----------------------------------------------------------------------------------

bool PeerLinks::make_room_for(const std::string& newcomer) {
  const consensus::Peer* const known = known_.find(newcomer);
  if (links_ < setup_.links_max || (known != nullptr && !known->log.is_nobody())) return true;
  Link* oldest = nullptr;
  for (const auto& [name, peer] : peers_) {
    for (Link* const link : {peer.mine.get(), peer.theirs.get()}) {
      if (link != nullptr && (oldest == nullptr || link->used() < oldest->used())) oldest = link;
    }
  }
  if (oldest == nullptr || oldest->used() + evicted_after_min > io::current_instant()) {
    asio::post(io_, [this, alive = alive_] {
      if (*alive) host_.on_links_full(setup_.links_max);
    });
    return false;
  }
  end(*oldest);
  return true;
}

void PeerLinks::arm_sweep() {
  if (std::exchange(is_sweeping_, true)) return;
  sweep_timer_.expires_after(setup_.times.idle_max / sweeps_per_idle_time);
  sweep_timer_.async_wait([this, alive = alive_](const boost::system::error_code& error) {
    if (error || !*alive) return;
    is_sweeping_ = false;
    sweep();
    if (!peers_.empty()) arm_sweep();
  });
}

/// Closes what is idle, and forgets whom there is nothing to say to.
void PeerLinks::sweep() {
  const Instant now = io::current_instant();
  for (auto& [name, peer] : peers_) {
    for (std::shared_ptr<Link>* const place : {&peer.mine, &peer.theirs}) {
      const bool is_idle = *place && (*place)->is_established() && !(*place)->is_writing() &&
                           (*place)->used() + setup_.times.idle_max < now;
      if (!is_idle) continue;
      (*place)->close();
      *place = nullptr;
    }
    if (!peer.mine && !peer.theirs && !peer.is_resting) peer.failures = 0;
  }
  std::erase_if(peers_, [](const auto& named) {
    const Peer& peer = named.second;
    return !peer.mine && !peer.theirs && !peer.replacement && !peer.is_resting &&
           !peer.has_waiting();
  });
}

// --- What links tell -------------------------------------------------------------------------

void PeerLinks::on_frame_bytes(const Link& link, Bytes bytes) {
  auto frame = consensus::decode_frame(bytes);
  if (!frame && frame.error() == consensus::FrameError::retired) return;
  Peer& peer = peer_of(link.peer());
  if (!frame) {
    ++counters_.frames_malformed;
    return end(peer.mine.get() == &link ? *peer.mine : *peer.theirs);
  }
  peer.failures = 0;
  host_.on_peer_frame(link.peer(), std::move(*frame));
}

// --- Faults ----------------------------------------------------------------------------------

StreamFaults::Line PeerLinks::faults_of(const Link& link) const {
  return faults_.of(link.address());
}

void PeerLinks::set_faults(StreamFaults faults) {
  faults_ = std::move(faults);
  std::erase_if(kept_open_,
                [this](const KeptOpen& kept) { return !faults_.of(kept.peer).is_out_cut; });
  for (const auto& [name, peer] : peers_) {
    asio::post(io_, [this, name, mine = peer.mine, theirs = peer.theirs, alive = alive_] {
      if (*alive && mine) mine->resume();
      if (*alive && theirs) theirs->resume();
      if (*alive) pump(name);
    });
  }
}

void PeerLinks::close_all() {
  for (auto& [name, peer] : peers_) {
    if (link_for_writing(peer) != nullptr) pump(peer);  // what the last turn has sent
  }
  *alive_ = false;
  sweep_timer_.cancel();
  for (auto& [name, peer] : peers_) {
    peer.again.cancel();
    if (peer.mine) peer.mine->close();
    if (peer.theirs) peer.theirs->close();
    if (peer.replacement) peer.replacement->close();
  }
  peers_.clear();
  kept_open_.clear();
}

}  // namespace rollcall::runtime

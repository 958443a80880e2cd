// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/peer_link.hpp"

#include <algorithm>
#include <bit>
#include <cstring>

#include <netinet/tcp.h>

#include "base/byte_cursor.hpp"
#include "base/check.hpp"
#include "base/free_memory.hpp"
#include "protocol/wire/stream.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/socket_address.hpp"
#include "system/os/tcp_progress.hpp"

namespace rollcall::runtime {
namespace {

namespace asio = boost::asio;

/// Nearly all frames are short, and a voter has a stream to every member that asks it.
constexpr std::size_t read_bytes_min = std::size_t{4} << 10U;
/// Buffers larger than this are given back after use.
constexpr std::size_t kept_bytes_max = std::size_t{256} << 10U;
/// For buffers that were sent, all peers share this: a voter may have a thousand followers.
constexpr std::size_t kept_bytes_for_all = 4 * kept_bytes_max;

/// A stream whose other end is gone must make way for a new one long before the system would think
/// so: while a partition lasts, the system asks at ever longer intervals, and would stay silent for
/// as long again after its end.
constexpr io::KeepAlive link_keep_alive{
    .idle_seconds = 3, .interval_seconds = 1, .count = 3, .unacknowledged_ms_max = 3'000};
/// What the system takes ahead of the network: little, so that a piece of a snapshot in it does not
/// hold up what matters more.
constexpr int unsent_bytes_max = 128 << 10;

}  // namespace

PeerLinks::Link::Link(PeerLinks& owner, std::string peer, const Address& address)
    : owner_(&owner),
      peer_(std::move(peer)),
      address_(address),
      socket_(owner.io_),
      stall_timer_(owner.io_),
      created_(io::current_instant()),
      heard_(created_),
      written_(heard_) {
  ++owner.links_;
}

// --- Opening ---------------------------------------------------------------------------------

void PeerLinks::Link::open() {
  opening_ = std::make_shared<FrameStream>(owner_->io_, owner_->opening_budget_);
  opening_->seal(owner_->setup_.keys, address_);
  opening_->expire_after(owner_->setup_.times.connect_max, [this] { fail(); });
  resume();
}

void PeerLinks::Link::connect() {
  has_connected_ = true;
  opening_->connect(owner_->setup_.from, address_, [this](std::optional<StreamFailure> failure) {
    if (failure) return fail();
    const auto self = shared_from_this();
    owner_->on_connected(*this);
    if (!is_closed()) say_hello();
  });
}

void PeerLinks::Link::say_hello() {
  ByteVector hello;
  const std::string proof =
      owner_->setup_.identity.prove(StreamIdentity::opener, opening_->greetings());
  wire::encode_frame(
      {.cluster = owner_->setup_.cluster, .sender = owner_->setup_.life, .health = 0},
      wire::AgreementHello{.name = owner_->setup_.self, .proof = proof}, hello);
  opening_->expire_after(owner_->setup_.times.connect_max, [this] { fail(); });
  opening_->write(std::move(hello), [this](std::optional<StreamFailure> failure) {
    if (failure) return fail();
    opening_->read([this](const std::expected<Bytes, StreamFailure>& frame) { on_answer(frame); });
  });
}

/// Another member may have the address by now.
void PeerLinks::Link::on_answer(const std::expected<Bytes, StreamFailure>& frame) {
  if (!frame) return fail();
  const auto head = wire::decode_frame_head(frame->first(wire::frame_head_bytes));
  const auto message = wire::decode_frame_body(frame->subspan(wire::frame_head_bytes));
  const auto* const welcome = message ? std::get_if<wire::AgreementWelcome>(&*message) : nullptr;
  if (!head || head->envelope.cluster != owner_->setup_.cluster || welcome == nullptr ||
      welcome->name != peer_ || welcome->version < wire::agreement_version_oldest ||
      !owner_->setup_.identity.believes(StreamIdentity::acceptor, peer_, opening_->greetings(),
                                        welcome->proof)) {
    ++owner_->counters_.opens_refused;
    return fail();
  }
  is_welcome_ = true;
  life_ = head->envelope.sender;
  repeats_.emplace();
  resume();
}

void PeerLinks::Link::establish() {
  Connection connection = std::exchange(opening_, nullptr)->release();
  if (!take_over(std::move(connection), address_.is_v4())) return fail();
  is_established_ = true;
  owner_->on_established(*this);
  if (!is_closed()) read();
}

void PeerLinks::Link::begin(AgreementStream stream) {
  if (!take_over(std::move(stream.connection), stream.is_v4)) return fail();
  const std::uint8_t version = stream.version;
  life_ = stream.life;
  is_established_ = true;
  ByteVector welcome;
  const std::string proof =
      owner_->setup_.identity.prove(StreamIdentity::acceptor, socket_.greetings());
  wire::encode_frame(
      {.cluster = owner_->setup_.cluster, .sender = owner_->setup_.life, .health = 0},
      wire::AgreementWelcome{.name = owner_->setup_.self, .version = version, .proof = proof},
      welcome);
  write(std::move(welcome));
  stall_ = {};  // the welcome must not be repeated on another stream
  repeats_.emplace();
  read();
}

bool PeerLinks::Link::take_over(Connection connection, bool is_v4) {
  const int fd = connection.socket.get();
  io::set_socket_option(fd, IPPROTO_TCP, TCP_NODELAY, 1);
  io::set_keep_alive(fd, link_keep_alive);
  io::set_socket_option(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, unsent_bytes_max);
  return socket_.assign(std::move(connection), is_v4);
}

// --- Faults ----------------------------------------------------------------------------------

void PeerLinks::Link::resume() {
  if (is_closed()) return;
  const StreamFaults::Line faults = owner_->faults_of(*this);
  if (opening_) {
    if (faults.is_in_cut || faults.is_out_cut) return;
    if (is_welcome_) return establish();
    if (!has_connected_) connect();
    return;
  }
  if (!faults.is_in_cut && held_read_) {
    const auto [error, bytes] = *std::exchange(held_read_, std::nullopt);
    on_read(error, bytes);
  }
}

// --- Reading ---------------------------------------------------------------------------------

void PeerLinks::Link::read() {
  make_room();
  socket_.read_some(std::span(buffer_).subspan(end_),
                    [self = shared_from_this()](const Error& error, std::size_t bytes) {
                      if (!self->is_closed()) self->on_read(error, bytes);
                    });
}

/// There is always room for more of the frame that is arriving, and never for more than twice what
/// has arrived of it.
void PeerLinks::Link::make_room() {
  if (begin_ == end_) {
    begin_ = end_ = 0;
    if (buffer_.size() > kept_bytes_max) free_memory(buffer_);
  } else if (begin_ > 0 && buffer_.size() - end_ < read_bytes_min) {
    std::memmove(buffer_.data(), buffer_.data() + begin_, end_ - begin_);
    end_ -= std::exchange(begin_, 0);
  }
  if (buffer_.size() - end_ >= read_bytes_min) return;
  buffer_.resize(std::max(2 * end_, end_ + read_bytes_min));
}

void PeerLinks::Link::on_read(const Error& error, std::size_t bytes) {
  if (owner_->faults_of(*this).is_in_cut) {
    held_read_ = {error, bytes};
    return;
  }
  if (error) return fail();
  end_ += bytes;
  heard_ = io::current_instant();
  const auto self = shared_from_this();
  // A link is read once between two turns, so small reads would let a busy peer's frames queue up.
  if (end_ == buffer_.size() && end_ < kept_bytes_max / 8) buffer_.resize(2 * end_);
  if (take_frames()) read();
}

/// False when the link has ended.
bool PeerLinks::Link::take_frames() {
  while (end_ - begin_ >= frame_length_bytes) {
    const std::size_t length =
        ByteReader<std::endian::little>(Bytes(buffer_).subspan(begin_)).word<std::uint32_t>();
    if (length > consensus::frame_bytes_max) {
      ++owner_->counters_.frames_malformed;
      fail();
      return false;
    }
    if (end_ - begin_ < frame_length_bytes + length) break;
    const Bytes frame = Bytes(buffer_).subspan(begin_ + frame_length_bytes, length);
    begin_ += frame_length_bytes + length;
    owner_->on_frame_bytes(*this, repeats_->restore(frame));
    if (is_closed()) return false;
  }
  return true;
}

// --- Writing ---------------------------------------------------------------------------------

bool PeerLinks::Link::can_write() const {
  return is_established_ && !is_writing() && !owner_->faults_of(*this).is_out_cut;
}

void PeerLinks::Link::write(ByteVector bytes) {
  ROLLCALL_CHECK(!is_writing());
  writing_ = bytes;
  if (repeats_) repeats_->shorten(writing_);
  const bool is_watched = stall_.next_deadline() != never;
  stall_.on_write(std::move(bytes), writing_.size(), io::current_instant());
  if (!is_watched) watch_progress();
  socket_.write(writing_, [self = shared_from_this()](const Error& error, std::size_t) {
    if (!self->is_closed()) self->on_written(error);
  });
}

void PeerLinks::Link::on_written(const Error& error) {
  // While the peer is cut off, its host's word is not heard either; reading tells when it is.
  if (error && owner_->faults_of(*this).is_in_cut) return;
  if (error) return fail();
  written_ = io::current_instant();
  writing_.clear();
  const std::size_t share = kept_bytes_for_all / (owner_->peers_.size() + 1);
  if (writing_.capacity() > std::min(kept_bytes_max, share)) free_memory(writing_);
  owner_->pump(owner_->peer_of(peer_));
}

const member::StallDetector& PeerLinks::Link::check_progress() {
  const os::TcpProgress tcp = os::tcp_progress(socket_.raw().native_handle());
  stall_.on_sample({.unacknowledged_bytes = tcp.unacknowledged_bytes + writing_.size(),
                    .is_retrying = tcp.is_retrying,
                    .rtt = tcp.rtt},
                   io::current_instant());
  return stall_;
}

void PeerLinks::Link::watch_progress() {
  if (stall_.next_deadline() == never) return;
  stall_timer_.expires_at(io::to_steady(stall_.next_deadline()));
  stall_timer_.async_wait([weak = weak_from_this()](const Error& error) {
    const auto self = weak.lock();
    if (error || !self || self->is_closed()) return;
    if (self->check_progress().is_stalled()) self->owner_->on_stalled(*self);
    self->watch_progress();
  });
}

// --- Ending ----------------------------------------------------------------------------------

void PeerLinks::Link::close() {
  if (is_closed()) return;
  --owner_->links_;
  if (opening_) opening_->close();
  Error ignored;
  if (socket_.raw().is_open() && owner_->faults_of(*this).is_out_cut) {
    if (owner_->kept_open_.size() >= closed_kept_max) owner_->kept_open_.pop_front();
    owner_->kept_open_.push_back({address_, socket_.release_descriptor()});
  }
  socket_.raw().close(ignored);
  owner_ = nullptr;
}

}  // namespace rollcall::runtime

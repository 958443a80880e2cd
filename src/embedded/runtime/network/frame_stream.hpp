// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "base/address.hpp"
#include "base/bytes.hpp"
#include "base/time.hpp"
#include "embedded/runtime/network/fault_layer.hpp"
#include "embedded/runtime/network/sealed_socket.hpp"
#include "protocol/gossip/node.hpp"
#include "protocol/wire/messages.hpp"
#include "system/io/process/socket_address.hpp"
#include "system/io/process/unique_fd.hpp"

namespace rollcall::runtime {

/// How an operation on a stream ended without success.
enum class StreamFailure : std::uint8_t {
  refused,        // the host says that nothing listens
  reset,          // torn down by the other side
  end_of_stream,  // closed in good order by the other side
  timeout,        // by the system; a stream's own deadline goes through on_expired
  unreachable,    // no route, network down, not permitted
  malformed,      // not a frame
  wrong_version,  // a frame of another version
  too_long,       // a frame above wire::frame_bytes_max
  overloaded,     // no room for the frame in the byte budget
  foreign_key,    // the other side has another key than this member, or none
  other
};
gossip::ExchangeError exchange_error(StreamFailure failure);
gossip::CloseReason close_reason(StreamFailure failure);

/// How many bytes of unfinished frames a set of streams may hold together.
struct ByteBudget {
  std::size_t left = 0;
};

/// One TCP connection that carries frames.
///
/// Order:   one operation at a time, in each direction.
/// Errors:  values given to the callbacks. After close() no callback comes.
/// Limits:  memory for a frame grows as its bytes arrive, never by the length it claims, and is
///          taken from the budget.
/// Threads: none; the loop's thread only. Keeps itself alive while an operation is under way; the
///          budget must live until close().
class FrameStream : public std::enable_shared_from_this<FrameStream> {
 public:
  using Done = std::function<void(std::optional<StreamFailure>)>;
  using OnFrame = std::function<void(std::expected<Bytes, StreamFailure>)>;

  FrameStream(boost::asio::io_context& io, ByteBudget& budget);
  /// Takes over an accepted connection.
  FrameStream(boost::asio::io_context& io, ByteBudget& budget, io::UniqueFd fd, bool is_v4);
  ~FrameStream();
  FrameStream(const FrameStream&) = delete;
  FrameStream& operator=(const FrameStream&) = delete;

  /// Applies faults to the stream; they must live until close(). The peer is known for outgoing
  /// streams; for incoming ones it is learned from the first frame.
  void obey(FaultLayer* faults, const std::optional<Address>& peer) {
    faults_ = faults;
    peer_ = peer;
  }

  /// Seals what it carries, unless there are no keys. Before connect() to that peer, or before the
  /// first read() of what another opened.
  void seal(std::shared_ptr<KeysInForce> keys, const std::optional<Address>& to = std::nullopt) {
    socket_.set_keys(std::move(keys), to);
  }

  /// SealedSocket::greetings().
  [[nodiscard]] Bytes greetings() const { return socket_.greetings(); }

  void connect(const io::LocalEnd& from, const Address& to, Done done);
  void write(ByteVector frame, Done done);
  /// Reads one whole frame. Its bytes are valid until the next read(), wait_for_end() or finish(),
  /// also after close(). Calls on_head, if given, when the length of the frame is known.
  void read(OnFrame done, std::function<void(std::size_t)> on_head = nullptr);
  /// Waits until the other side closes the stream; any data instead is malformed.
  void wait_for_end(Done done);

  /// Calls on_expired once when the duration has passed, unless set anew or closed before. A
  /// process that slept over the deadline gets a moment to read what has already arrived.
  void expire_after(Duration duration, std::function<void()> on_expired);
  void no_deadline();

  /// A frame that claims more bytes is too_long.
  void limit_frames(std::size_t bytes) { frame_bytes_max_ = bytes; }
  /// The kernel holds about that many unsent bytes, and gives up what it cannot deliver in time.
  void limit_backlog(std::size_t bytes, Duration time);
  /// For a new owner, between two reads.
  void charge_to(ByteBudget& budget) {
    release_frame();
    budget_ = &budget;
  }
  /// Notices within about half a minute when the other host is gone without a word.
  void detect_dead_host();
  /// Tells the other side that nothing more comes, hears it out for a moment, and calls back.
  /// Without the hearing, what it is still sending would destroy what we said last.
  void finish(std::function<void()> done);
  /// Gives the connection away, with what has arrived after the last frame read, and is closed. No
  /// operation may be under way.
  [[nodiscard]] Connection release();
  void close();
  [[nodiscard]] bool is_closed() const { return budget_ == nullptr; }

 private:
  using Passage = FaultLayer::Passage;

  /// Calls, at once or when no fault holds that any more. Until close(), as everything.
  template <class Call>
  void pass(Passage passage, Call call) {
    if (faults_ == nullptr || !faults_->any() || !faults_->holds(passage, peer())) return call();
    hold(passage, std::move(call));
  }
  void hold(Passage passage, std::function<void()> call);
  void resume();
  [[nodiscard]] std::optional<Address> peer() const;
  void learn_peer(Bytes frame);
  void start_connect(const io::LocalEnd& from, const Address& to, Done done);
  void on_connected(const boost::system::error_code& error, Done done);
  void start_write(Done done);
  void give_frame(std::expected<Bytes, StreamFailure> frame, OnFrame done);
  bool open_for(const io::LocalEnd& from, const Address& to);
  void post_failure(Done done, StreamFailure failure);
  void read_body(std::size_t frame_bytes, OnFrame done);
  bool grow_for(std::size_t frame_bytes);
  void release_frame();
  void arm(Duration duration);
  void on_timer();
  void discard_rest(std::size_t bytes_left, std::function<void()> done);

  SealedSocket socket_;
  boost::asio::steady_timer timer_;
  std::function<void()> on_expired_;
  bool has_grace_ = false;
  ByteBudget* budget_;  // null once closed
  std::size_t charged_ = 0;
  std::size_t frame_bytes_max_ = SIZE_MAX;
  ByteVector outgoing_;
  ByteVector frame_;
  std::size_t filled_ = 0;

  FaultLayer* faults_ = nullptr;
  std::optional<Address> peer_;
  LifeId sender_;  // of the last frame read
  std::vector<std::pair<Passage, std::function<void()>>> held_;
};

}  // namespace rollcall::runtime

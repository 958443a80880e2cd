// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/inbound_streams.hpp"

#include <algorithm>
#include <cerrno>
#include <string>
#include <utility>

#include <sys/resource.h>

#include "protocol/wire/stream.hpp"
#include "system/io/process/forks.hpp"

namespace rollcall::runtime {
namespace {

/// Connections accepted before other work has its turn.
constexpr int accepts_per_turn = 64;
/// Replies longer than this are no greeting of a watch.
constexpr std::size_t watch_reply_bytes_max = wire::frame_head_bytes + 16;
/// Of any version.
constexpr std::size_t hello_bytes_max = wire::frame_head_bytes + 512;

Duration time_for(std::size_t bytes) {
  return from_seconds(static_cast<double>(bytes) /
                      static_cast<double>(InboundStreams::frame_bytes_per_second_min));
}

/// Whether the core has just agreed to be watched on this stream.
bool is_watch_reply(Bytes frame) {
  if (frame.size() > watch_reply_bytes_max) return false;
  const auto message = wire::decode_frame_body(frame.subspan(wire::frame_head_bytes));
  return message && std::holds_alternative<wire::WatchAck>(*message);
}

struct Hello {
  std::string name;
  std::string proof;
  std::uint8_t latest = 0;
  std::optional<std::uint8_t> common;  // version
};
/// A frame that is agreement-hello.
std::optional<Hello> hello_in(Bytes frame) {
  if (frame.size() > hello_bytes_max) return std::nullopt;
  const auto message = wire::decode_frame_body(frame.subspan(wire::frame_head_bytes));
  const auto* const hello = message ? std::get_if<wire::AgreementHello>(&*message) : nullptr;
  if (hello == nullptr) return std::nullopt;
  return Hello{.name = std::string(hello->name),
               .proof = std::string(hello->proof),
               .latest = hello->version,
               .common = wire::common_version(*hello)};
}

/// Who reaches this host by an address of its own is on it, as who comes from loopback is.
Address loopback_like(const Address& from) {
  Address here = Address::v4(127, 0, 0, 1, from.port);
  if (!from.is_v4()) here.ip = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};
  return here;
}

std::string_view agreement_refusal(wire::RefusalCode code) {
  switch (code) {
    case wire::RefusalCode::no_agreement:
      return "this member does not take part in the agreement";
    case wire::RefusalCode::not_joined:
      return "this member does not know you, or is not part of a cluster now";
    default:
      return wire::to_text(code);
  }
}

struct Refusal {
  wire::RefusalCode code{};
  std::string detail;
};

/// What to tell a peer; nothing if he ended the stream himself.
std::optional<Refusal> refusal_for(StreamFailure failure) {
  switch (failure) {
    case StreamFailure::malformed:
      return Refusal{wire::RefusalCode::malformed, "this is not a rollcall frame"};
    case StreamFailure::too_long:
      return Refusal{wire::RefusalCode::malformed,
                     "a frame has at most " + std::to_string(wire::frame_bytes_max) + " bytes"};
    case StreamFailure::wrong_version:
      return Refusal{wire::RefusalCode::wrong_version,
                     "this member speaks version " + std::to_string(wire::version)};
    case StreamFailure::overloaded:
      return Refusal{wire::RefusalCode::overloaded, "too many bytes are in transit"};
    case StreamFailure::foreign_key:
      return Refusal{
          wire::RefusalCode::sealed,
          "this cluster's traffic is encrypted; give this member the cluster's key (--key-file)"};
    case StreamFailure::refused:
    case StreamFailure::reset:
    case StreamFailure::end_of_stream:
    case StreamFailure::timeout:
    case StreamFailure::unreachable:
    case StreamFailure::other:
      return std::nullopt;
  }
  return std::nullopt;
}

}  // namespace

InboundStreams::InboundStreams(boost::asio::io_context& io, io::UniqueFd listener, StreamHost& host,
                               Times times)
    : io_(io),
      listener_(io, listener.release()),
      rest_timer_(io),
      host_(host),
      times_(times),
      budget_{unfinished_bytes_max} {}

// --- Accepting -----------------------------------------------------------------------------

void InboundStreams::wait_for_peer() {
  listener_.async_wait(boost::asio::posix::descriptor_base::wait_read,
                       [this, alive = alive_](const boost::system::error_code& error) {
                         if (!error && *alive) accept_some();
                       });
}

void InboundStreams::accept_some() {
  FaultLayer* const faults = host_.faults();
  if (faults != nullptr && faults->is_frozen()) {
    return faults->after_thaw([this, alive = alive_] {
      if (*alive) accept_some();
    });
  }
  refill_spare();
  for (int i = 0; i < accepts_per_turn; ++i) {
    if (!accept_one()) return;
  }
  wait_for_peer();
}

/// Returns whether to go on at once; if not, what wakes us next is set up.
bool InboundStreams::accept_one() {
  io::RawAddress raw;
  io::UniqueFd fd = io::open_uninherited([&] {
    return ::accept4(listener_.native_handle(), raw.data(), &raw.size,
                     SOCK_NONBLOCK | SOCK_CLOEXEC);
  });
  if (fd.is_open()) {
    const Address from = io::from_raw(raw);
    if (!host_.hears_stream(from)) return true;
    const bool is_own = io::local_address(fd.get()).ip == from.ip;
    admit(std::move(fd), is_own ? loopback_like(from) : from);
    return true;
  }
  switch (errno) {
    case EMFILE:
    case ENFILE:
    case ENOBUFS:
    case ENOMEM:
      on_no_descriptor();
      if (spare_.give_away()) return true;
      // Whoever said nothing yet gives way; whoever has just done so is read before the next comes.
      evict_unproven() ? wait_for_peer() : rest();
      return false;
    case EAGAIN:
      wait_for_peer();
      return false;
    default:
      return true;  // an error of that connection; the next may be sound
  }
}

void InboundStreams::on_no_descriptor() {
  if (!std::exchange(is_short_, true)) host_.on_no_descriptor();
}

void InboundStreams::refill_spare() {
  if (is_short_ && spare_.refill()) is_short_ = false;
}

void InboundStreams::rest() {
  rest_timer_.expires_after(times_.accept_rest);
  rest_timer_.async_wait([this, alive = alive_](const boost::system::error_code& error) {
    if (!error && *alive) wait_for_peer();
  });
}

void InboundStreams::admit(io::UniqueFd fd, const Address& from) {
  if (!make_room(from)) return turn_away(fd.get());
  const auto id = gossip::StreamId{next_id_++};
  auto stream = std::make_shared<FrameStream>(io_, budget_, std::move(fd), from.is_v4());
  stream->obey(host_.faults(), std::nullopt);
  stream->seal(host_.keys());
  streams_.emplace(id, Entry{std::move(stream), from, Standing::unproven});
  ++count_by_ip_[from.ip];
  set_deadline(id, times_.frame_time_max);
  read(id);
}

/// Says why, as far as that is possible without giving the stream a place, and lets go of it.
void InboundStreams::turn_away(int fd) {
  const ByteVector frame =
      refusal_frame(wire::RefusalCode::overloaded, "no room for another stream");
  // An empty send buffer takes it whole; the peer may still see no more than a reset.
  static_cast<void>(::send(fd, frame.data(), frame.size(), MSG_DONTWAIT | MSG_NOSIGNAL));
  host_.on_stream_refused(wire::RefusalCode::overloaded);
}

bool InboundStreams::make_room(const Address& from) {
  const auto same_ip = count_by_ip_.find(from.ip);
  const bool has_too_many =
      same_ip != count_by_ip_.end() && !from.is_loopback() && same_ip->second >= streams_per_ip_max;
  if (has_too_many) return false;
  if (streams_.size() < streams_max / 4) return true;
  const auto unproven = std::ranges::count_if(
      streams_, [](const auto& stream) { return stream.second.standing == Standing::unproven; });
  if (std::cmp_greater_equal(unproven, streams_max / 2)) return evict_unproven();
  // They leave three quarters of the descriptors to the rest of the process.
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  return streams_.size() < std::min<rlim_t>(streams_max, limit.rlim_cur / 4) || evict_unproven();
}

/// Closes the oldest stream that never said anything whole.
bool InboundStreams::evict_unproven() {
  const auto oldest = std::ranges::find_if(
      streams_, [](const auto& stream) { return stream.second.standing == Standing::unproven; });
  if (oldest == streams_.end()) return false;
  host_.on_stream_refused(wire::RefusalCode::overloaded);
  forget(oldest->first);
  return true;
}

// --- Frames --------------------------------------------------------------------------------

void InboundStreams::read(gossip::StreamId id) {
  streams_.at(id).stream->read(
      [this, id](std::expected<Bytes, StreamFailure> frame) {
        if (!frame) return on_failure(id, frame.error());
        on_frame(id, *frame);
      },
      [this, id](std::size_t bytes) { set_deadline(id, times_.frame_time_max + time_for(bytes)); });
}

void InboundStreams::on_frame(gossip::StreamId id, Bytes frame) {
  Entry& entry = streams_.at(id);
  // Kept alive: the core may end the stream while it reads the frame.
  const std::shared_ptr<FrameStream> stream = entry.stream;
  if (entry.standing == Standing::unproven) {
    if (hand_over_link(id, frame)) return;
    if (auto hello = hello_in(frame)) {
      if (hello->common) {
        return hand_over(id, frame,
                         {.envelope = {},
                          .name = hello->name,
                          .proof = hello->proof,
                          .greetings = stream->greetings()},
                         *hello->common);
      }
      return refuse(id, wire::RefusalCode::wrong_version,
                    "this member uses the agreement protocol in version " +
                        std::to_string(wire::agreement_version) + ", not " +
                        std::to_string(hello->latest) + ": update all members");
    }
    entry.standing = Standing::asking;
  }
  // A request for a batch waits for its turn.
  set_deadline(id, (wire::is_batch(frame) ? 4 : 1) * times_.idle_time_max);
  host_.on_request(id, entry.from, frame);
}

/// False unless the frame is a valid link-hello of this cluster. The core refuses other ones.
bool InboundStreams::hand_over_link(gossip::StreamId id, Bytes frame) {
  if (frame.size() > hello_bytes_max) return false;
  const auto head = wire::decode_frame_head(frame.first(wire::frame_head_bytes));
  const auto message = wire::decode_frame_body(frame.subspan(wire::frame_head_bytes));
  const auto* const hello = message ? std::get_if<wire::LinkHello>(&*message) : nullptr;
  const auto peer = hello == nullptr ? std::nullopt : parse_address(hello->address);
  if (!peer || !head || head->envelope.cluster != host_.envelope().cluster) return false;
  const Address source = streams_.at(id).from;
  const std::shared_ptr<FrameStream> stream = take(id);
  stream->no_deadline();
  host_.on_link_stream({.stream = stream, .peer = *peer, .source = source});
  return true;
}

void InboundStreams::hand_over(gossip::StreamId id, Bytes hello, AgreementAsker asker,
                               std::uint8_t version) {
  const auto head = wire::decode_frame_head(hello.first(wire::frame_head_bytes));
  if (!head) return refuse(id, wire::RefusalCode::malformed, wire::to_text(head.error()));
  asker.envelope = head->envelope;
  const auto address = host_.admit_agreement(asker);
  if (!address) return refuse(id, address.error(), agreement_refusal(address.error()));
  const Entry& entry = streams_.at(id);
  AgreementStream stream{.connection = entry.stream->release(),
                         .is_v4 = entry.from.is_v4(),
                         .name = std::string(asker.name),
                         .life = head->envelope.sender,
                         .address = *address,
                         .version = version};
  forget(id);
  host_.on_agreement_stream(std::move(stream));
}

void InboundStreams::reply(gossip::StreamId id, Bytes frame, gossip::AfterReply then) {
  const auto at = streams_.find(id);
  if (at == streams_.end() || at->second.standing == Standing::finishing) return;
  if (then == gossip::AfterReply::close) return say_last(id, {frame.begin(), frame.end()});
  if (is_watch_reply(frame)) at->second.standing = Standing::watching;
  set_deadline(id, times_.frame_time_max + time_for(frame.size()));
  at->second.stream->write({frame.begin(), frame.end()}, [this, id](auto failure) {
    if (failure) return end(id, close_reason(*failure));
    on_replied(id);
  });
}

void InboundStreams::on_replied(gossip::StreamId id) {
  const Entry& entry = streams_.at(id);
  if (entry.standing == Standing::watching) {
    entry.stream->no_deadline();
    entry.stream->detect_dead_host();
  } else {
    set_deadline(id, times_.idle_time_max);
  }
  read(id);
}

void InboundStreams::on_failure(gossip::StreamId id, StreamFailure failure) {
  if (const auto refusal = refusal_for(failure)) return refuse(id, refusal->code, refusal->detail);
  end(id, close_reason(failure));
}

void InboundStreams::refuse(gossip::StreamId id, wire::RefusalCode code, std::string_view detail) {
  const Entry& entry = streams_.at(id);
  const bool is_known = entry.standing != Standing::unproven;
  say_last(id, refusal_frame(code, detail));
  host_.on_stream_refused(code);
  if (is_known) host_.on_stream_closed(id, gossip::CloseReason::other);
}

ByteVector InboundStreams::refusal_frame(wire::RefusalCode code, std::string_view detail) const {
  ByteVector frame;
  wire::encode_frame(host_.envelope(), wire::Refused{code, detail}, frame);
  return frame;
}

// --- Ending --------------------------------------------------------------------------------

void InboundStreams::say_last(gossip::StreamId id, ByteVector frame) {
  Entry& entry = streams_.at(id);
  entry.standing = Standing::finishing;
  set_deadline(id, times_.frame_time_max + time_for(frame.size()));
  entry.stream->write(std::move(frame), [this, id](auto failure) {
    if (failure) return forget(id);
    streams_.at(id).stream->finish([this, id] { forget(id); });
  });
}

void InboundStreams::end(gossip::StreamId id, gossip::CloseReason reason) {
  const Standing standing = streams_.at(id).standing;
  forget(id);
  const bool is_known = standing == Standing::asking || standing == Standing::watching;
  if (is_known) host_.on_stream_closed(id, reason);
}

void InboundStreams::set_deadline(gossip::StreamId id, Duration duration) {
  streams_.at(id).stream->expire_after(duration,
                                       [this, id] { end(id, gossip::CloseReason::timeout); });
}

std::shared_ptr<FrameStream> InboundStreams::take(gossip::StreamId id) {
  const auto at = streams_.find(id);
  const auto same_ip = count_by_ip_.find(at->second.from.ip);
  if (--same_ip->second == 0) count_by_ip_.erase(same_ip);
  return std::move(streams_.extract(at).mapped().stream);
}

void InboundStreams::close_all() {
  *alive_ = false;
  boost::system::error_code ignored;
  listener_.close(ignored);
  rest_timer_.cancel();
  for (const auto& [id, entry] : streams_) entry.stream->close();
  streams_.clear();
  count_by_ip_.clear();
}

}  // namespace rollcall::runtime

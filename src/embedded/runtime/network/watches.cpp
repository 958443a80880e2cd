// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/watches.hpp"

#include <utility>

#include <boost/asio/post.hpp>

namespace rollcall::runtime {

WatchStreams::WatchStreams(boost::asio::io_context& io, io::LocalEnd from, StreamHost& host)
    : io_(io),
      from_(std::move(from)),
      host_(host) {}

void WatchStreams::open(gossip::WatchId id, const Address& to, Bytes frame, Duration timeout) {
  if (streams_.size() >= watches_max || streams_.contains(id)) return fail_later(id);
  auto stream = std::make_shared<FrameStream>(io_, budget_);
  streams_.emplace(id, stream);
  stream->obey(host_.faults(), to);
  stream->seal(host_.keys(), to);
  stream->expire_after(timeout, [this, id] { fail(id, gossip::CloseReason::timeout); });
  stream->connect(
      from_, to,
      [this, id, greeting = ByteVector(frame.begin(), frame.end())](auto failure) mutable {
        if (failure) return fail(id, close_reason(*failure));
        greet(id, std::move(greeting));
      });
}

void WatchStreams::greet(gossip::WatchId id, ByteVector frame) {
  streams_.at(id)->write(std::move(frame), [this, id](auto failure) {
    if (failure) return fail(id, close_reason(*failure));
    await_greeting(id);
  });
}

void WatchStreams::await_greeting(gossip::WatchId id) {
  streams_.at(id)->read([this, id](std::expected<Bytes, StreamFailure> frame) {
    if (!frame) return fail(id, close_reason(frame.error()));
    on_opened(id, *frame);
  });
}

void WatchStreams::on_opened(gossip::WatchId id, Bytes frame) {
  const std::shared_ptr<FrameStream> stream = streams_.at(id);
  stream->no_deadline();
  stream->detect_dead_host();
  host_.on_watch_opened(id, frame);
  if (stream->is_closed()) return;
  stream->wait_for_end(
      [this, id](auto failure) { fail(id, close_reason(failure.value_or(StreamFailure::other))); });
}

void WatchStreams::fail(gossip::WatchId id, gossip::CloseReason reason) {
  close(id);
  host_.on_watch_closed(id, reason);
}

void WatchStreams::fail_later(gossip::WatchId id) {
  boost::asio::post(io_, [this, alive = alive_, id] {
    if (*alive) host_.on_watch_closed(id, gossip::CloseReason::other);
  });
}

void WatchStreams::close(gossip::WatchId id) {
  if (const auto ended = streams_.extract(id)) ended.mapped()->close();
}

void WatchStreams::close_all() {
  *alive_ = false;
  for (const auto& [id, stream] : streams_) stream->close();
  streams_.clear();
}

}  // namespace rollcall::runtime

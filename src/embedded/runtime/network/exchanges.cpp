// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/exchanges.hpp"

#include <utility>

#include <boost/asio/post.hpp>

namespace rollcall::runtime {
namespace {

ByteVector copy_of(Bytes bytes) {
  return {bytes.begin(), bytes.end()};
}

}  // namespace

ExchangeStreams::ExchangeStreams(boost::asio::io_context& io, io::LocalEnd from, ExchangeHost& host)
    : io_(io),
      from_(std::move(from)),
      host_(host) {}

void ExchangeStreams::start(gossip::ExchangeId id, const Address& to, Bytes frame,
                            Duration timeout) {
  start(id, to, [frame = copy_of(frame)](Bytes) { return frame; }, timeout);
}

void ExchangeStreams::start(gossip::ExchangeId id, const Address& to, MakeFrame make,
                            Duration timeout) {
  if (streams_.size() >= exchanges_max || streams_.contains(id)) {
    fail_later(id, gossip::ExchangeError::unreachable);
    return;
  }
  auto stream = std::make_shared<FrameStream>(io_, budget_);
  streams_.emplace(id, stream);
  stream->obey(host_.faults(), to);
  stream->seal(host_.keys(), to);
  stream->expire_after(timeout, [this, id] { fail(id, gossip::ExchangeError::timeout); });
  stream->connect(from_, to, [this, id, make = std::move(make)](auto failure) {
    if (failure) return fail(id, exchange_error(*failure));
    ask(id, make(greetings(id)));
  });
}

void ExchangeStreams::proceed(gossip::ExchangeId id, Bytes frame, Duration timeout) {
  if (!streams_.contains(id)) return fail_later(id, gossip::ExchangeError::reset);
  streams_.at(id)->expire_after(timeout, [this, id] { fail(id, gossip::ExchangeError::timeout); });
  ask(id, copy_of(frame));
}

void ExchangeStreams::ask(gossip::ExchangeId id, ByteVector frame) {
  streams_.at(id)->write(std::move(frame), [this, id](auto failure) {
    // A peer that refuses at once may have said why before it closed.
    const bool may_have_answered = failure == StreamFailure::reset;
    if (failure && !may_have_answered) return fail(id, exchange_error(*failure));
    await_reply(id);
  });
}

void ExchangeStreams::await_reply(gossip::ExchangeId id) {
  streams_.at(id)->read([this, id](std::expected<Bytes, StreamFailure> frame) {
    if (!frame) return fail(id, exchange_error(frame.error()));
    on_reply(id, *frame);
  });
}

void ExchangeStreams::on_reply(gossip::ExchangeId id, Bytes frame) {
  // Kept alive: the core may end the exchange while it reads the frame.
  const std::shared_ptr<FrameStream> stream = streams_.at(id);
  stream->expire_after(idle_time_max, [this, id] { end(id); });
  host_.on_exchange_reply(id, frame);
}

void ExchangeStreams::fail(gossip::ExchangeId id, gossip::ExchangeError error) {
  end(id);
  host_.on_exchange_failed(id, error);
}

void ExchangeStreams::fail_later(gossip::ExchangeId id, gossip::ExchangeError error) {
  boost::asio::post(io_, [this, alive = alive_, id, error] {
    if (*alive) host_.on_exchange_failed(id, error);
  });
}

void ExchangeStreams::end(gossip::ExchangeId id) {
  if (const auto ended = streams_.extract(id)) ended.mapped()->close();
}

void ExchangeStreams::close_all() {
  *alive_ = false;
  for (const auto& [id, stream] : streams_) stream->close();
  streams_.clear();
}

}  // namespace rollcall::runtime

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/tcp_links.hpp"

#include <utility>

#include "embedded/runtime/network/datagram_batch.hpp"
#include "protocol/wire/stream.hpp"

namespace rollcall::runtime {

bool TcpLinks::open(gossip::LinkId id, const Address& to) {
  const auto stream = std::make_shared<FrameStream>(io_, budget_);
  Link& link = links_[id] = {.stream = stream, .peer = to, .is_busy = true};
  wire::encode_frame(setup_.streams.envelope(),
                     wire::LinkHello{to_text(setup_.node.config().advertise)}, link.queued);
  stream->obey(setup_.streams.faults(), to);
  stream->seal(setup_.streams.keys(), to);
  stream->expire_after(gossip::OpenLink::delay_max, [this, id] { end(id); });
  stream->connect(setup_.from, to, [this, id](std::optional<StreamFailure> failure) {
    if (failure == StreamFailure::refused) return end(id, gossip::LinkNews::What::refused);
    failure ? end(id) : begin(id);
  });
  return true;
}

void TcpLinks::accept(const LinkStream& accepted) {
  const gossip::LinkId id = setup_.counts.accept();
  accepted.stream->charge_to(budget_);
  accepted.stream->obey(setup_.streams.faults(), accepted.peer);
  links_[id] = {.stream = accepted.stream, .peer = accepted.peer};
  begin(id);
  setup_.host.on_link({id, gossip::LinkNews::What::accepted, accepted.peer, accepted.source});
}

void TcpLinks::begin(gossip::LinkId id) {
  FrameStream& stream = *links_.at(id).stream;
  stream.limit_frames(wire::frame_head_bytes + DatagramBatch::datagram_bytes);
  stream.limit_backlog(queued_bytes_max, gossip::OpenLink::delay_max);
  write(id);
  read(id);
}

void TcpLinks::read(gossip::LinkId id) {
  links_.at(id).stream->read([this, id](auto frame) { on_frame(id, frame); });
}

void TcpLinks::on_frame(gossip::LinkId id, std::expected<Bytes, StreamFailure> frame) {
  if (!frame) {
    if (exchange_error(frame.error()) == gossip::ExchangeError::malformed) ++setup_.counts.refused;
    return end(id);
  }
  const auto message = wire::decode_frame_body(frame->subspan(wire::frame_head_bytes));
  const auto* const data = message ? std::get_if<wire::LinkData>(&*message) : nullptr;
  if (data == nullptr) {
    ++setup_.counts.refused;
    return end(id);
  }
  const Address peer = links_.at(id).peer;  // the host may close the link
  setup_.host.on_link_datagram(id, peer, as_bytes(data->datagram));
  if (links_.contains(id)) read(id);
}

void TcpLinks::send(gossip::LinkId id, Bytes datagram) {
  const auto at = links_.find(id);
  if (at == links_.end()) return;
  Link& link = at->second;
  if (link.queued.size() + datagram.size() > queued_bytes_max) {
    ++setup_.counts.drops;
    return;
  }
  wire::encode_frame(setup_.streams.envelope(), wire::LinkData{as_text(datagram)}, link.queued);
  if (!link.is_busy) write(id);
}

void TcpLinks::write(gossip::LinkId id) {
  Link& link = links_.at(id);
  link.is_busy = !link.queued.empty();
  if (!link.is_busy) return link.stream->no_deadline();
  link.stream->expire_after(gossip::OpenLink::delay_max, [this, id] { end(id); });
  link.stream->write(std::exchange(link.queued, {}),
                     [this, id](auto failure) { failure ? end(id) : write(id); });
}

void TcpLinks::end(gossip::LinkId id, gossip::LinkNews::What what) {
  close(id);
  setup_.host.on_link({id, what});
}

void TcpLinks::close(gossip::LinkId id) {
  if (const auto ended = links_.extract(id)) ended.mapped().stream->close();
}

void TcpLinks::close_all() {
  for (const auto& [id, link] : std::exchange(links_, {})) link.stream->close();
}

}  // namespace rollcall::runtime

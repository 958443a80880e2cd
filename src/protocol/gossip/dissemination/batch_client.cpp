// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/dissemination/batch_client.hpp"

#include "protocol/gossip/dissemination/batch_server.hpp"

namespace rollcall::gossip {

void BatchClient::on_welcome(ExchangeId id, const wire::JoinReply& reply) {
  stream_ = id;
  server_ = reply.records.front().life.id;
  exchanges_.set_purpose(id, ExchangePurpose::batch);
  set_interval(reply.batch_ms);
  first_request_ = context_.now;
}

void BatchClient::on_deadline() {
  if (!stream_ || context_.now < first_request_) return;
  first_request_ = never;
  exchanges_.go_on(*stream_, gossip_.journal()->read(sent_), timeout());
}

void BatchClient::on_offer(Slot server) {
  if (stream_ || context_.now < takes_offers_from_) return;
  const Record& record = context_.table.at(server);
  server_ = record.life.id;
  set_interval(0);
  stream_ = exchanges_.start(
      {.purpose = ExchangePurpose::batch, .to = record.address, .slot = server, .life = server_},
      gossip_.journal()->read(sent_), timeout());
  if (!stream_) gossip_.end_batches(0);
}

void BatchClient::set_interval(std::uint16_t milliseconds) {
  if (gossip_.journal() == nullptr) {
    // What it has gossiped about itself may have reached only members that did not know it yet.
    ChangeJournal& journal = gossip_.begin_batches();
    sent_ = {};
    journal.note(context_.self);
    for (const FactList& list : context_.table.facts().of(context_.self)) {
      journal.note(context_.self, list.topic());
    }
  }
  context_.batch_interval =
      std::clamp<Duration>(std::chrono::milliseconds(milliseconds), BatchServer::interval_min,
                           BatchServer::interval_max);
}

void BatchClient::on_batch(const wire::Batch& batch) {
  if (!stream_) return;
  confirmed_ = sent_.records;
  if (batch.wait_ms == 0) return anti_entropy_.has_synced() ? end() : stop();
  anti_entropy_.on_batch();
  set_interval(batch.wait_ms);
  exchanges_.go_on(*stream_, gossip_.journal()->read(sent_), timeout());
}

void BatchClient::on_member_changed(Slot slot) {
  if (!stream_ || !context_.table.is_used(slot)) return;
  const Record& record = context_.table.at(slot);
  if (record.life.id == server_ && !is_live(record.state)) stop();
}

/// Streams to the server may be blocked, and gossip must get its turn.
void BatchClient::on_failure() {
  takes_offers_from_ = context_.now + context_.config.exchange_timeout;
  stop();
}

void BatchClient::stop() {
  if (!stream_) return;
  end();
  anti_entropy_.settle_in();
}

void BatchClient::end() {
  exchanges_.end(*stream_);
  stream_.reset();
  first_request_ = never;
  gossip_.end_batches(std::exchange(confirmed_, 0));
}

}  // namespace rollcall::gossip

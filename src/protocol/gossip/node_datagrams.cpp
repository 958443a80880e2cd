// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
// The life of a datagram: decoded here, one handler a message, answered at its end.
#include "protocol/gossip/mutants.hpp"
#include "protocol/gossip/node_state.hpp"

namespace rollcall::gossip {
namespace {

/// Above a round trip, so that two clusters do not answer each other without end.
constexpr Duration foreign_answer_gap = std::chrono::seconds(1);

}  // namespace

void Node::State::count_refusal(wire::DecodeError error) {
  ++context.counters.datagrams_refused;
  if (error == wire::DecodeError::wrong_cluster) ++context.counters.wrong_cluster;
  if (error == wire::DecodeError::wrong_version) ++context.counters.wrong_version;
}

void Node::State::note_arrival(const Address& from, LinkId link, const LifeId& sender) {
  const Links::Link* const carrier = context.routes.links().find(link);
  arrival_ = {.link = link,
              .source = carrier == nullptr || carrier->is_own() ? from : carrier->source,
              .is_first_on_link = carrier != nullptr && !carrier->is_heard()};
  context.routes.links().on_heard(link, sender);
  context.routes.pin(from, link);
  if (carrier != nullptr && context.now < link_backlog_until_) reads_backlog_ = true;
}

void Node::State::on_datagram(const Address& from, Bytes datagram, LinkId link) {
  ++context.counters.datagrams_received;
  context.counters.bytes_received += datagram.size();
  auto reader = wire::DatagramReader::create(datagram, context.cluster);
  if (!reader) return count_refusal(reader.error());
  const LifeId sender = reader->envelope().sender;
  note_arrival(from, link, sender);
  if (sender == context.self_record().life.id) {
    context.last_heard_itself = context.now;
    return;
  }
  const bool answers_only = context.phase == Phase::leaving || context.phase == Phase::left ||
                            context.phase == Phase::conflict || context.phase == Phase::aside;
  if (!context.is_taking_part() && !answers_only) return;
  const Duration silence = context.now - context.last_heard;
  if (silence >= std::max(backlog_silence, context.calm_silence()) && context.others() >= 2) {
    reads_backlog_ = true;
  }
  // It did not hear the answers to its looks: that is a pause of its ears.
  if (context.hears_nobody()) detector_->on_pause(silence);
  context.last_heard = context.now;
  detector_->on_heard(sender);
  unanswered_.reset();
  heartbeats_.reset();
  while (!reader->at_end()) {
    const auto message = reader->next();
    if (!message) {
      count_refusal(message.error());
      break;
    }
    const bool is_for_us =
        context.is_taking_part() || std::holds_alternative<wire::Ping>(*message) ||
        std::holds_alternative<wire::Ack>(*message) || std::holds_alternative<wire::Here>(*message);
    if (!is_for_us) continue;
    std::visit([&](const auto& one) { handle(one, from, sender); }, *message);
  }
  if (unanswered_) respond(*unanswered_, from, sender);
  settle_claim();
  if (leaver_.is_done()) finish_leaving();
}

void Node::State::handle(const wire::Ping& ping, const Address&, const LifeId&) {
  if (!unanswered_) unanswered_ = ping;
}

/// Whoever asks for an earlier life has not heard of this one, and would find that it has failed.
void Node::State::introduce_itself(wire::DatagramWriter& writer) const {
  // The datagram holds one short message so far: the record fits. If not, it goes without.
  static_cast<void>(writer.add(compose_update(context.self_record())));
}

void Node::State::add_notices(Slot asker, wire::DatagramWriter& writer) const {
  const Address& source = arrival_.source;
  if (source.ip != context.table.at(asker).address.ip && !source.is_loopback()) {
    static_cast<void>(writer.add(wire::notice(wire::Notice::seen_at, as_bytes(to_text(source)))));
  }
  if (arrival_.is_padded) writer.pad();
}

void Node::State::respond(const wire::Ping& ping, const Address& from, const LifeId& sender) {
  if (context.is_taking_part()) {
    answer_ping(ping, from, sender);
  } else if (ping.target == context.self_record().life.id &&
             is_final(context.self_record().state)) {
    // Whoever asks has missed that this life is over, and would find that it has failed.
    outbox_.send_record(from, compose_update(context.self_record()));
  }
}

void Node::State::answer_ping(const wire::Ping& ping, const Address& from, const LifeId& sender) {
  const auto asker = context.table.find(sender);
  outbox_.send_with(from,
                    wire::Ack{.sequence = ping.sequence,
                              .digest = asker ? context.digest_with_facts() : context.digest(),
                              .stranger = !asker.has_value(),
                              .lost = context.path.lost()},
                    asker, [&](wire::DatagramWriter& writer) {
                      // A stranger may have forged where it asks from.
                      if (!asker) return;
                      if (ping.target != context.self_record().life.id) introduce_itself(writer);
                      add_notices(*asker, writer);
                      if (heartbeats_) detector_->answer_heartbeats(*heartbeats_, writer);
                    });
  if (asker && is_live(context.table.at(*asker).state)) {
    anti_entropy_.on_digest(*asker, ping.digest);
  }
}

void Node::State::handle(const wire::Ack& ack, const Address& from, const LifeId& sender) {
  fallback_.on_ack(from, arrival_.link);
  const auto ping = pings_.take(ack.sequence, from);
  if (!ping) return;
  on_answered(*ping, sender);
  context.path.on_report(sender, ack.lost, context.now);
  // A rival for the name is looked at, and told nothing.
  if (!context.is_taking_part() || ping->purpose == PingPurpose::rival) return;
  if (ack.stranger && !context.has_batches()) {
    outbox_.send_record(from, compose_update(context.self_record()));
  }
  const auto slot = context.table.find(sender);
  if (!slot || !is_live(context.table.at(*slot).state)) return;
  if (ping->purpose == PingPurpose::compare) {
    anti_entropy_.on_compared(*slot, ack.digest);
  } else {
    anti_entropy_.on_digest(*slot, ack.digest);
  }
}

void Node::State::on_answered(const SentPing& ping, const LifeId& sender) {
  const bool is_the_one = sender == ping.target;
  context.last_answered = context.now;
  context.path.on_answer(ping.sequence, context.now);
  if (is_the_one && !arrival_.is_first_on_link && ping.slot &&
      context.is_live_still(*ping.slot, ping.target)) {
    const Duration rtt = context.now - ping.sent_at;
    context.rtt.on_sample(rtt);
    context.counters.round_trips.add(rtt);
    if (!context.has_batches()) context.table.set_rtt(*ping.slot, rtt);
  }
  switch (ping.purpose) {
    case PingPurpose::helper:
      return helper_desk_.on_answer(
          ping.sequence, is_the_one ? wire::Finding::answered : wire::Finding::other_life);
    case PingPurpose::rival:
      return name_claim_.on_answer(sender);
    case PingPurpose::leave:
      return leaver_.on_ack(ping.address);
    case PingPurpose::probe:
    case PingPurpose::sample:
    case PingPurpose::lost:
    case PingPurpose::compare:
      break;
  }
  if (context.phase == Phase::aside) standing_aside_.on_answer(ping);
  if (!context.is_taking_part()) return;
  if (is_the_one) {
    detector_->on_answer(ping);
  } else {
    detector_->on_other_life(ping);
  }
}

void Node::State::handle(const wire::PingRequest& request, const Address& from, const LifeId&) {
  // A report could prove the death of a member that has left, before the asker hears that it has.
  const auto target = context.table.find(request.target);
  const bool has_left = target && context.table.at(*target).state == wire::State::left;
  if (has_left && context.config.profile == Profile::rollcall) {
    outbox_.send_record(from, compose_update(context.table.at(*target)));
    return;
  }
  helper_desk_.on_request(from, request);
}

void Node::State::handle(const wire::Report& report, const Address& from, const LifeId&) {
  if (const auto request = pings_.take(report.sequence, from)) {
    context.last_answered = context.now;
    detector_->on_report(*request, report.finding);
  }
}

void Node::State::handle(const wire::Update& update, const Address& from, const LifeId& sender) {
  if (membership_.is_uninvited(update, sender)) return;
  // The sender learns from the answer that it has met another cluster.
  if (update.life.id == sender && context.now >= next_foreign_answer_ &&
      membership_.is_foreign(update)) {
    next_foreign_answer_ = context.now + foreign_answer_gap;
    outbox_.send_record(from, compose_update(context.self_record()));
  }
  wire::Update dated = update;
  if (reads_backlog_ && !is_mutant(Mutant::old_news_believed)) dated.age = wire::Age::history;
  learn(dated, Provenance::datagram);
}

void Node::State::handle(const wire::Heartbeats& heartbeats, const Address&, const LifeId& sender) {
  heartbeats_ = heartbeats;
  detector_->on_heartbeats(sender, heartbeats);
}

void Node::State::handle(const wire::Settings& settings, const Address& from,
                         const LifeId& sender) {
  if (!membership_.may_be_foreign(sender)) settings_.on_told(settings, from);
}

void Node::State::handle(const wire::Facts& facts, const Address&, const LifeId& sender) {
  facts_.on_told(facts, sender);
}

void Node::State::handle(const wire::Later& message, const Address&, const LifeId& sender) {
  switch (wire::Notice{message.kind}) {
    case wire::Notice::seen_at:
      if (const auto address = parse_address(as_text(message.body))) {
        own_address_.on_seen_at(*address);
      }
      return;
    case wire::Notice::batch_offer:
      return on_batch_offer(sender);
    case wire::Notice::padding:
      arrival_.is_padded = message.body.size() > wire::datagram_bytes_max / 2;
      return;
    case wire::Notice::still_running:
      if (context.wrong_proofs.on_still_running(hash_bytes(context.name_of(sender)), context.now)) {
        ++context.counters.wrong_proofs;
      }
      return;
  }
  ++context.counters.messages_passed_over;
}

/// Of two servers, the one with the lower id goes on.
void Node::State::on_batch_offer(const LifeId& sender) {
  const auto server = context.table.find(sender);
  if (!server || !is_live(context.table.at(*server).state)) return;
  if (batch_server_.is_serving() && context.self_record().life.id < sender) return;
  batch_server_.stop();
  batch_client_.on_offer(*server);
}

void Node::State::handle(const wire::Seek&, const Address& from, const LifeId& sender) {
  joiner_.on_seek(from, sender);
}

/// Heard also by a member that is kept out for its name: it looks for the cluster, too.
void Node::State::handle(const wire::Here&, const Address& from, const LifeId& sender) {
  const bool looks = context.is_taking_part() || context.phase == Phase::conflict;
  if (looks) joiner_.on_here(from, sender);
}

void Node::State::on_link(const LinkNews& news) {
  Links& links = context.routes.links();
  if (news.what == LinkNews::What::accepted) return links.on_accepted(news);
  const auto link = links.on_ended(news.id);
  if (!link) return;
  if (news.what == LinkNews::What::refused) return on_unreachable(link->peer, Unreachable::port);
  // A ping went down with it.
  const auto slot = context.table.find(link->life);
  if (link->awaited != never && slot && context.is_taking_part()) detector_->on_stream_ended(*slot);
}

bool Node::State::believes_refusal(Slot slot) const {
  if (wire::find_tag(context.table.at(slot).tags, proxy_tag)) return false;
  const LifeId& life = context.table.at(slot).life.id;
  const auto is_stream = [&](const Links::Link& link) {
    return link.life == life && link.transport == Transport::tcp;
  };
  return !streams_.is_open(life) && std::ranges::none_of(context.routes.links().all(), is_stream) &&
         !context.wrong_proofs.contains(context.table.name_hash(slot), context.now);
}

void Node::State::on_unreachable(const Address& to, Unreachable what) {
  if (what != Unreachable::port || is_mutant(Mutant::refusals_ignored)) return;
  if (!context.is_taking_part()) return;
  const auto slot = context.table.find_live_at(to);
  if (slot && !believes_refusal(*slot)) return;
  helper_desk_.on_refused(to);
  if (slot && !context.is_self(*slot)) detector_->on_refused(*slot);
}

}  // namespace rollcall::gossip

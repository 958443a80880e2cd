// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/replica/fetcher.hpp"

#include <functional>
#include <map>

#include "base/check.hpp"
#include "protocol/registry/limits.hpp"

namespace rollcall::consensus {
namespace {

constexpr std::size_t hedges_max = 4;

/// Voters that are slow from overload get the hedges of all members, so their sum is bounded.
Duration hedge_gap(const Peers& peers) {
  return std::max(Timing::hedge_gap_min, Timing::hedge_gap_per_member * std::ssize(peers));
}

/// A write takes up to three round trips. Only those to members that store the log are known.
Duration answer_time(const Peers& peers) {
  Duration longest{};
  for (const Peer& peer : peers) {
    if (peer.is_live()) longest = std::max(longest, peer.round_trip);
  }
  return Timing::answer_time_min + 3 * longest + Timing::answer_time_per_member * std::ssize(peers);
}

/// Each member has its own order, which spreads the load. A voter that has lost its disk may be
/// named twice.
std::vector<const Peer*> in_order_of(std::string_view member, std::vector<const Peer*> peers) {
  const std::uint64_t salt = hash_bytes(member);
  std::map<std::uint64_t, const Peer*> ordered;
  for (const Peer* peer : peers) ordered.emplace(hash_combine(hash_bytes(peer->name), salt), peer);
  peers.clear();
  for (const auto& [order, peer] : ordered) peers.push_back(peer);
  return peers;
}

}  // namespace

/// A participant fetches only when its disk or its leader lets it down.
Instant Fetcher::needed_from() const {
  if (!log_.participates()) return log_.must_await_core() ? never : context_.now;
  return std::min(log_.core_overdue_at(), leader_overdue_at());
}

/// By then the others may have gone on without this member.
Instant Fetcher::leader_overdue_at() const {
  const Timing& timing = context_.config.timing;
  if (const auto since = leader_.core_leaderless_since()) {
    return *since + timing.leaderless_fetch_after();
  }
  // With a long election timeout, the core gives a silent leader up too late for this.
  if (log_.leads() || timing.election_timeout == timing.contact_window()) return never;
  return log_.raft()->vouched_at() + Timing::fetch_overdue;
}

bool Fetcher::attend(Topic topic, Instant now) {
  // A voter gets all writes anyway, and need not keep a list.
  if (!pace_.attend(log_.is_member() ? Topic::all : topic, now)) return false;
  replace_fetch(now);
  return true;
}

void Fetcher::replace_fetch(Instant now) {
  timeout_at_ = never;
  send_at_ = now;
}

Instant Fetcher::request_overdue_at() const {
  const Instant since = std::min(waiting_since_, reads_.waiting_since());
  if (since == never || timeout_at_ == never || !is_level_) return never;
  // An election is over within the first hedges. After them, the voters may be overloaded.
  const auto backoff = std::max<std::int64_t>(static_cast<std::int64_t>(hedges_) - 8, 1);
  const Instant at = std::max(since, asked_at_) + backoff * answer_time_;
  return may_be_held_ ? std::max(at, next_probe_) : at;
}

void Fetcher::on_request_overdue() {
  if (!may_be_held_) return send_hedge();
  next_probe_ = context_.now + Timing::source_probe_interval;
  needs_prompt_reply_ = true;
  replace_fetch(context_.now);
}

void Fetcher::tick() {
  if (pace_.take_timeout(context_.now)) leader_.on_catch_up_failed();
  if (context_.now < needed_from()) return stop();
  if (reads_.waiting_since() != never && pace_.catch_up(context_.now)) replace_fetch(context_.now);
  if (context_.now >= request_overdue_at()) on_request_overdue();
  if (timeout_at_ != never) {
    if (context_.now >= hedge_at_) send_hedge();
    if (context_.now < timeout_at_) return;
    fail_source();
  }
  if (send_at_ != never && context_.now < send_at_) return;
  if (source_.empty()) {
    source_ = choose_source();
  } else {
    move_to_preferred();
  }
  if (!source_.empty()) return send_fetch();
  lacks_source_ = true;
  send_at_ = context_.now + Timing::fetch_retry_max;
}

Instant Fetcher::next_deadline() const {
  Instant at = std::min({send_at_, timeout_at_, pace_.next_deadline(), request_overdue_at()});
  if (timeout_at_ != never) at = std::min(at, hedge_at_);
  if (leader_.has_hint()) at = std::min(at, leader_.hint().expires);
  const Instant needed = needed_from();
  return needed > context_.now ? std::min(at, needed) : at;
}

void Fetcher::on_peers() {
  answer_time_ = answer_time(context_.peers);
  const Peer* source = context_.peer(source_);
  if (!source_.empty() && (source == nullptr || !can_serve(*source))) fail_source();
  const bool is_first_log =
      !std::exchange(log_exists_, context_.others_have_a_log()) && log_exists_;
  if (is_first_log) backoff_ = Timing::fetch_retry_min;
  const bool may_succeed = std::exchange(lacks_source_, false) || is_first_log;
  if (may_succeed && send_at_ != never) send_at_ = context_.now;
}

void Fetcher::stop() {
  pace_.on_level();
  source_.clear();
  download_.reset();
  send_at_ = timeout_at_ = never;
  failures_ = 0;
  backoff_ = Timing::fetch_retry_min;
  leader_.expire_hint();  // from now on the core knows better
}

void Fetcher::fail_source() {
  ++context_.counters.fetches_failed;
  ++failures_;
  source_.clear();
  timeout_at_ = never;
  send_at_ = context_.now + context_.prng.between(backoff_ / 2, backoff_);
  backoff_ = std::min(2 * backoff_,
                      log_exists_ ? Timing::fetch_retry_max : Timing::fetch_retry_without_log);
}

bool Fetcher::can_serve(const Peer& peer) const {
  const bool same_log = log_.id().is_nobody() || peer.log.is_nobody() || peer.log == log_.id();
  return peer.is_live() && same_log && peer.voter != 0 && peer.name != context_.config.self;
}

/// The members that advertise the log, beside the voters. If none does, any may have it already.
std::vector<const Peer*> Fetcher::other_sources() const {
  std::vector<const Peer*> others;
  for (const Peer& peer : context_.peers) {
    if (can_serve(peer) && std::ranges::count(leader_.hint().voters, peer.name) == 0) {
      others.push_back(&peer);
    }
  }
  const auto has_log = [](const Peer* peer) { return !peer->log.is_nobody(); };
  if (others.empty() || std::ranges::any_of(others, has_log)) {
    std::erase_if(others, std::not_fn(has_log));
    return in_order_of(context_.config.self, std::move(others));
  }
  // This is the whole cluster, and all members come here when the voters are slow. Sorting would
  // add to the overload, so each only begins at another place.
  const auto first = hash_bytes(context_.config.self) % others.size();
  std::ranges::rotate(others, others.begin() + static_cast<std::ptrdiff_t>(first));
  return others;
}

/// The next one after each failure, first the voters that the last reply named. They get every
/// other turn, however many members there are.
std::string Fetcher::choose_source() const {
  const auto voters = voter_sources();
  if (failures_ < voters.size()) return voters[failures_]->name;
  const auto others = other_sources();
  if (voters.empty() || others.empty()) {
    const auto& all = voters.empty() ? others : voters;
    return all.empty() ? std::string() : all[failures_ % all.size()]->name;
  }
  const std::size_t later = failures_ - voters.size();
  const auto& turn = later % 2 == 0 ? others : voters;
  return turn[later / 2 % turn.size()]->name;
}

/// A source without a leader gets time for an election: it tells the result at once, and the next
/// source may be the leader that has just died.
bool Fetcher::is_from_stale_source(const FetchReply& reply) const {
  const auto* const fetched = std::get_if<FetchedEntries>(&reply.what);
  if (fetched == nullptr || fetched->upto > log_.delivered() || reply.stale_ms == 0) return false;
  return !reply.leader.empty() ||
         std::chrono::milliseconds(reply.stale_ms) >= Timing::fetch_patience;
}

std::vector<const Peer*> Fetcher::voter_sources() const {
  std::vector<const Peer*> voters;
  for (const std::string& name : leader_.hint().voters) {
    const Peer* const peer = context_.peer(name);
    if (peer != nullptr && can_serve(*peer)) voters.push_back(peer);
  }
  voters = in_order_of(context_.config.self, std::move(voters));
  Duration shortest = Duration::max();
  for (const Peer* const voter : voters) shortest = std::min(shortest, voter->round_trip);
  const Peer* const self = context_.peer(context_.config.self);
  std::ranges::stable_sort(voters, {}, [&](const Peer* voter) {
    const bool is_in_zone = self != nullptr && !self->zone.empty() && voter->zone == self->zone;
    return std::pair(voter->round_trip > 2 * shortest + Timing::near_margin, !is_in_zone);
  });
  return voters;
}

/// Otherwise all who came while there was one voter would stay with it. The new source must answer
/// at once, or the others are asked.
void Fetcher::move_to_preferred() {
  if (!is_level_ || has_turned_ || pace_.is_catching_up() || log_.is_member()) return;
  if (context_.now < compare_at_) return;
  compare_at_ = context_.now + Timing::fetch_patience;
  const auto voters = voter_sources();
  if (voters.empty()) return;
  const bool is_new = std::exchange(preferred_, voters.front()->name) != voters.front()->name;
  // The path to it may still be cut, and users would notice the attempt.
  const bool may_return = context_.now >= return_at_ && !pace_.is_attended(context_.now);
  if (!is_new && source_ != preferred_ && !may_return) return;
  return_at_ = context_.now + Timing::source_return_time;
  if (source_ == preferred_) return;
  source_ = preferred_;
  has_moved_ = needs_prompt_reply_ = true;
}

/// Only among the voters, and without a back-off: while all are stale, one still holds a fetch.
void Fetcher::take_next_source() {
  const auto voters = voter_sources();
  if (voters.empty()) return;
  auto next = std::ranges::find(voters, source_, &Peer::name);
  if (next != voters.end()) ++next;
  source_ = (next == voters.end() ? voters.front() : *next)->name;
}

void Fetcher::await_reply() {
  timeout_at_ = context_.now + Timing::fetch_patience + Timing::fetch_timeout;
  asked_at_ = awaits_since_ = context_.now;
  may_be_held_ = !has_turned_;
  hedges_ = 0;
  const Duration held = has_turned_ ? Duration() : Timing::fetch_patience;
  const Duration wait =
      std::min(held + hedge_gap(context_.peers), Timing::fetch_patience + Timing::first_hedge_max);
  // Few members are in these cases at a time, so they need not spare slow voters.
  const bool is_urgent = std::exchange(has_moved_, false) || pace_.is_catching_up();
  hedge_at_ = is_level_ ? context_.now + (is_urgent ? Timing::hedge_gap_min : wait) : never;
  send_at_ = never;
}

/// A linearizable read waits for the writes to all groups.
bool Fetcher::may_pace() const {
  return !log_.is_member() && reads_.waiting_since() == never && pace_.wants_batches(context_.now);
}

void Fetcher::send_fetch() {
  const Peer* const source = context_.peer(source_);
  const bool must_not_wait = std::exchange(needs_prompt_reply_, false) || pace_.is_catching_up();
  const bool may_rest = is_level_ && !must_not_wait && source != nullptr;
  const bool is_paced = may_rest && may_pace();
  auto topics = is_paced ? pace_.on_paced_fetch(context_.now) : std::vector<Topic>();
  const bool stands = may_rest && !is_paced;
  stands_after_ = stands ? std::optional(log_.delivered()) : std::nullopt;
  Duration patience = stands ? Timing::standing_fetch_time : Timing::fetch_patience;
  if (must_not_wait) patience = {};
  const auto wait_ms = std::clamp<std::int64_t>(
      std::chrono::ceil<std::chrono::milliseconds>(patience).count(), 0, UINT32_MAX);
  sent_at_ = context_.now;
  await_reply();
  if (must_not_wait) may_be_held_ = false;
  context_.send(source_, Fetch{.log = log_.id(),
                               .token = ++token_,
                               .after = log_.delivered(),
                               .patience_ms = static_cast<std::uint32_t>(wait_ms),
                               .snapshot = download_ ? download_->snapshot : log_.last_fetched(),
                               .offset = download_ ? download_->data.size() : 0,
                               .is_paced = is_paced,
                               .topics = std::move(topics)});
}

/// The source keeps its chance: it may only be slow, and the other voter may be the one that is
/// gone.
void Fetcher::send_hedge() {
  asked_at_ = context_.now;
  may_be_held_ = false;
  auto voters = voter_sources();
  std::erase_if(voters, [this](const Peer* peer) { return peer->name == source_; });
  hedge_at_ = ++hedges_ < hedges_max ? context_.now + hedge_gap(context_.peers) : never;
  if (voters.empty()) return;
  context_.send(voters[hedges_ % voters.size()]->name, Fetch{.log = log_.id(),
                                                             .token = token_,
                                                             .after = log_.delivered(),
                                                             .snapshot = log_.last_fetched()});
}

bool Fetcher::answers_hedge(const FetchReply& reply) const {
  return hedges_ > 0 && reply.stale_ms == 0 && !reply.leader.empty() &&
         !std::holds_alternative<FetchElsewhere>(reply.what);
}

void Fetcher::on_reply(const std::string& from, FetchReply& reply) {
  if (timeout_at_ == never || (from != source_ && !answers_hedge(reply)) || reply.token != token_) {
    ++context_.counters.frames_late;
    return;
  }
  // An overdue reply may have waited in a queue, while this process was paused or cut off.
  const bool is_overdue = context_.now - awaits_since_ > Timing::fetch_overdue;
  needs_prompt_reply_ = is_overdue;
  const bool stands = !is_overdue && from == source_ && stands_after_ &&
                      has_no_news(reply, *stands_after_) &&
                      context_.now + Timing::fetch_timeout < sent_at_ + Timing::standing_fetch_time;
  timeout_at_ = never;
  source_ = from;
  is_level_ = false;
  if (!reply.log.is_nobody()) {
    if (log_.id().is_nobody()) log_.adopt(reply.log);
    if (!log_.accepts(reply.log)) return fail_source();
  }
  has_turned_ = is_from_stale_source(reply);
  leader_.on_fetch_reply(reply, is_overdue ? awaits_since_ : context_.now);
  std::visit([this](auto& what) { on_fetched(what); }, reply.what);
  if (has_turned_) take_next_source();
  if (stands) await_reply();
}

void Fetcher::on_fetched(FetchedEntries& fetched) {
  for (raft::Entry& entry : fetched.entries) {
    if (entry.index <= log_.delivered()) continue;
    log_.mark_fetched({.term = entry.term, .index = entry.index});
    context_.emit(Committed{.term = raft::number(entry.term),
                            .index = raft::number(entry.index),
                            .command = std::move(entry.payload)});
  }
  const bool was_catching_up = pace_.is_catching_up() && !has_turned_;
  const bool has_progress = fetched.upto > log_.delivered();
  log_.mark_delivered(fetched.upto);
  is_level_ = fetched.upto >= fetched.applied;
  pace_.on_entries(fetched.entries.size(), context_.peers.size(), context_.now);
  if (is_level_ && !has_turned_) pace_.on_level();
  download_.reset();
  failures_ = 0;
  backoff_ = Timing::fetch_retry_min;
  // A voter that does not hold the fetch, or knows less, must not be polled in a tight loop.
  send_at_ =
      has_progress || was_catching_up ? context_.now : std::max(context_.now, sent_at_ + backoff_);
}

void Fetcher::on_fetched(FetchedPiece& fetched) {
  if (!download_ || download_->snapshot != fetched.snapshot || download_->size != fetched.size) {
    download_ = FetchedPiece{.snapshot = fetched.snapshot, .size = fetched.size, .data = {}};
  }
  ByteVector& data = download_->data;
  const bool fits = fetched.offset == data.size() && fetched.snapshot.index > log_.delivered() &&
                    fetched.size <= registry::snapshot_bytes_max &&
                    fetched.data.size() <= fetched.size - data.size() &&
                    (!fetched.data.empty() || fetched.size == 0);
  if (!fits) {
    download_.reset();
    return fail_source();
  }
  data.insert(data.end(), fetched.data.begin(), fetched.data.end());
  send_at_ = context_.now;
  backoff_ = Timing::fetch_retry_min;
  if (data.size() < download_->size) return;
  ++context_.counters.snapshots_fetched;
  log_.mark_delivered(fetched.snapshot.index);
  log_.mark_fetched(fetched.snapshot);
  context_.emit(Restored{.term = raft::number(fetched.snapshot.term),
                         .index = raft::number(fetched.snapshot.index),
                         .snapshot = std::move(data)});
  download_.reset();
}

void Fetcher::check_invariants() const {
  ROLLCALL_CHECK(timeout_at_ == never || (!source_.empty() && send_at_ == never));
}

}  // namespace rollcall::consensus

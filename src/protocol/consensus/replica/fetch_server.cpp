// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/replica/fetch_server.hpp"

#include <ranges>
#include <span>

#include "base/check.hpp"
#include "protocol/consensus/mutants.hpp"

namespace rollcall::consensus {
namespace {

/// Idle followers are answered in groups of about this size, at up to as many phases of the
/// patience.
constexpr std::int64_t fetch_group = 32;

/// After a stall, all followers are behind at once. If answering them all took longer than they
/// wait, they would discard the answers and ask again for ever. So each gets a share of this.
constexpr std::size_t bytes_for_all_followers = 32U << 20U;

/// The registry chooses the group of such a join, so it may concern any topic.
constexpr Topic any_topic = topic_of(registry::auto_group);

std::span<const Topic> topics_of(const Fetch& fetch) {
  static constexpr Topic all = Topic::all;
  return fetch.is_paced ? std::span(fetch.topics) : std::span(&all, 1);
}

auto writes_after(raft::Index index, std::span<const std::pair<raft::Index, Topic>> written) {
  const auto first =
      std::ranges::upper_bound(written, index, {}, &std::pair<raft::Index, Topic>::first);
  return std::span(first, written.end());
}

}  // namespace

void FetchServer::on_fetch(const std::string& from, const Fetch& fetch) {
  drop(from);
  look_at_new_entries();
  const bool is_for_this_log = fetch.log.is_nobody() || log_.accepts(fetch.log);
  const bool waits =
      is_for_this_log && log_.participates() && !has_news_for(fetch) && fetch.patience_ms > 0;
  if (!waits || held_.size() >= context_.config.fetches_held_max) {
    return answer(from, reply_to(fetch));
  }
  const Duration asked = std::chrono::milliseconds(fetch.patience_ms);
  const Duration longest = std::min(asked, Timing::fetch_patience);
  const std::int64_t phase = std::ssize(held_) / fetch_group % fetch_group;
  Instant due = context_.now + longest - longest * phase / fetch_group;
  if (context_.now < stragglers_due_) {
    due = std::min(due, stragglers_due_);
  }
  const Duration stands =
      asked >= Timing::standing_fetch_time ? Timing::standing_fetch_time : Duration();
  hold(from, {.fetch = fetch, .due = due, .stands_until = context_.now + stands});
}

void FetchServer::hold(const std::string& follower, const Held& held) {
  const std::string& name = held_.emplace(follower, held).first->first;
  due_.emplace(held.due, follower);
  for (const Topic topic : topics_of(held.fetch)) interested_.emplace(topic, name);
}

void FetchServer::drop(const std::string& follower) {
  const auto held = held_.extract(follower);
  if (!held) return;
  due_.erase({held.mapped().due, follower});
  for (const Topic topic : topics_of(held.mapped().fetch)) interested_.erase({topic, follower});
}

void FetchServer::release(const std::string& follower) {
  Held held = held_.at(follower);
  drop(follower);
  FetchReply reply = reply_to(held.fetch);
  held.due = context_.now + Timing::fetch_patience;
  if (context_.now < held.stands_until && has_no_news(reply, held.fetch.after)) {
    hold(follower, held);
  }
  answer(follower, std::move(reply));
}

void FetchServer::answer(const std::string& to, FetchReply reply) {
  reply.is_all_clear = log_.participates() && leader_.has_all_clear(context_.now);
  const auto* piece = std::get_if<FetchedPiece>(&reply.what);
  if (piece == nullptr) return context_.send(to, std::move(reply));
  const raft::Position snapshot = piece->snapshot;
  const std::uint64_t offset = piece->offset;
  const auto size = std::min<std::uint64_t>(context_.config.fetch_bytes_max, piece->size - offset);
  context_.add(SendFetchedPiece{
      .to = to, .reply = std::move(reply), .snapshot = snapshot, .offset = offset, .size = size});
}

FetchReply FetchServer::reply_to(const Fetch& fetch) const {
  const auto stale = std::chrono::ceil<std::chrono::milliseconds>(leader_.stale_for(context_.now));
  FetchReply reply{
      .log = log_.announced_id(),
      .token = fetch.token,
      .term = leader_.term(),
      .leader = std::string(leader_.name()),
      .voters = {},
      .stale_ms = static_cast<std::uint32_t>(std::min<std::int64_t>(stale.count(), UINT32_MAX)),
      .what = FetchElsewhere{}};
  if (!log_.participates()) {
    if (leader_.has_hint()) {
      reply.voters = leader_.hint().voters;
      reply.voters_wanted = leader_.hint().voters_wanted;
    }
    return reply;
  }
  const raft::Raft& raft = *log_.raft();
  const std::uint8_t wanted = raft.membership().wanted;
  reply.voters_wanted = wanted == raft.committed_membership().wanted ? wanted : 0;
  for (const raft::VoterId voter : raft.membership().voters) {
    const std::string_view name = log_.name_of(voter);
    if (!name.empty()) reply.voters.emplace_back(name);
  }
  if (!fetch.log.is_nobody() && fetch.log != log_.id()) return reply;
  // For a newcomer, the snapshot is shorter than the entries that it covers.
  const bool has_entries =
      fetch.after != raft::Index::none && raft::next(fetch.after) >= raft.first();
  if (has_entries || !raft.snapshot()) {
    reply.what = entries_after(fetch.after);
    return reply;
  }
  const raft::SnapshotMeta& snapshot = *raft.snapshot();
  const bool resumes = fetch.snapshot == snapshot.last && fetch.offset < snapshot.size;
  reply.what = FetchedPiece{.snapshot = snapshot.last,
                            .size = snapshot.size,
                            .offset = resumes ? fetch.offset : 0,
                            .data = {}};
  return reply;
}

FetchedEntries FetchServer::entries_after(raft::Index after) const {
  const raft::Raft& raft = *log_.raft();
  FetchedEntries fetched{.entries = {}, .upto = after, .applied = std::max(after, raft.applied())};
  const std::size_t share =
      bytes_for_all_followers / std::max<std::size_t>(context_.peers.size(), 1);
  const std::size_t bytes_max = std::min(context_.config.fetch_bytes_max, share);
  std::size_t bytes = 0;
  for (raft::Index at = raft::next(after); at <= raft.applied(); at = raft::next(at)) {
    const raft::Entry& entry = raft.entry(at);
    const bool is_skipped = is_mutant(Mutant::fetch_skips_entries) && raft::number(at) % 8 == 0;
    if (entry.kind == raft::EntryKind::command && !is_skipped) {
      bytes += size_of(entry);
      const bool full = bytes > bytes_max || fetched.entries.size() >= raft::Config::entries_max;
      if (full && !fetched.entries.empty()) break;
      fetched.entries.push_back(entry);
    }
    fetched.upto = at;
  }
  return fetched;
}

/// Its end never waits, because members decide by it whether a restart is safe. Many followers get
/// its return with their next answers: waking all at once can starve a voter, and end it again.
void FetchServer::pass_on_all_clear() {
  const bool is_clear = log_.has_all_clear();
  if (std::exchange(was_all_clear_, is_clear) == is_clear) return;
  if (is_clear && std::ssize(held_) > fetch_group) return;
  stragglers_due_ = context_.now + Timing::refetch_time;
  if (has_leader_changed_) return;  // all are answered anyway
  for (const auto& [due, follower] : std::set(due_)) release(follower);
}

void FetchServer::look_at_new_entries() {
  if (!log_.participates()) return;
  const raft::Raft& raft = *log_.raft();
  if (raft::next(seen_) < raft.first()) {
    urgent_ = seen_ = raft.applied();
    written_.clear();
  }
  while (seen_ < raft.applied()) {
    seen_ = raft::next(seen_);
    const raft::Entry& entry = raft.entry(seen_);
    batch_bytes_ += size_of(entry);
    const bool is_full = batch_bytes_ >= context_.config.fetch_bytes_max / 2 ||
                         distance(urgent_, seen_) >= context_.config.raft.trailing_entries;
    if (is_full || entry.kind != raft::EntryKind::command ||
        registry::concerns_all_members(entry.payload)) {
      urgent_ = seen_;
      batch_bytes_ = 0;
      written_.clear();
      continue;
    }
    registry::for_each_group(entry.payload, [this](std::string_view group) {
      written_.emplace_back(seen_, topic_of(group));
    });
  }
}

bool FetchServer::has_news_for(const Fetch& fetch) const {
  if (fetch.after < (fetch.is_paced ? urgent_ : log_.raft()->applied())) return true;
  return !fetch.topics.empty() &&
         std::ranges::any_of(writes_after(fetch.after, written_), [&fetch](const auto& write) {
           return write.second == any_topic ||
                  std::ranges::binary_search(fetch.topics, write.second);
         });
}

std::vector<std::string> FetchServer::interested_after(raft::Index index) const {
  if (interested_.empty()) return {};
  std::set topics{Topic::all};
  for (const auto& [at, topic] : writes_after(index, written_)) topics.insert(topic);
  std::set<std::string_view> followers;
  for (const Topic topic : topics) {
    auto one = topic == any_topic ? interested_.begin() : interested_.lower_bound({topic, {}});
    for (; one != interested_.end() && (one->first == topic || topic == any_topic); ++one) {
      followers.insert(one->second);
    }
  }
  return {followers.begin(), followers.end()};
}

void FetchServer::release_served(bool all) {
  const raft::Index before = std::exchange(served_, log_.raft()->applied());
  if (!all && served_ == before) return;
  look_at_new_entries();
  std::vector<std::string> ready;
  if (all || urgent_ > before) {
    for (const auto& [follower, held] : held_) ready.push_back(follower);
  } else {
    ready = interested_after(before);
  }
  for (const std::string& follower : ready) {
    if (all || has_news_for(held_.at(follower).fetch)) release(follower);
  }
}

void FetchServer::tick() {
  if (std::exchange(had_doubts_, leader_.has_doubts()) && !had_doubts_) on_leadership_changed();
  pass_on_all_clear();
  const bool has_leader_changed = std::exchange(has_leader_changed_, false);
  if (held_.empty()) return;
  release_served(has_leader_changed || !log_.participates());
  if (next_deadline() > context_.now) return;
  // Those that are due soon are answered with the first, and stay together: a voter to which a
  // hundred members come wakes up a few times a second, and not for each of them.
  const std::int64_t share = std::ssize(held_) <= 2 * fetch_group ? 2 : 2 * fetch_group;
  const Instant soon = context_.now + Timing::fetch_patience / share;
  while (next_deadline() <= soon) release(std::string(due_.begin()->second));
}

void FetchServer::check_invariants() const {
  ROLLCALL_CHECK(held_.size() == due_.size());
}

}  // namespace rollcall::consensus

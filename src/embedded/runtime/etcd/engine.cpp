// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/etcd/engine.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include <boost/asio/post.hpp>

#include "base/prng.hpp"
#include "embedded/runtime/etcd/etcd_log.hpp"
#include "protocol/registry/commands.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/registry.hpp"
#include "protocol/registry/upgrade/previous_commands.hpp"

namespace rollcall::runtime {

std::expected<std::unique_ptr<LogEngine>, Error> make_etcd_log(const etcd::EtcdConfig& config,
                                                               boost::asio::io_context& io,
                                                               LogHost& host) {
  auto tls = etcd::make_tls(config);
  if (!tls) return std::unexpected(std::move(tls).error());
  return std::make_unique<etcd::EtcdLog>(io, config, *std::move(tls), host);
}

namespace etcd {
namespace {

/// Streams of chance that must differ.
constexpr std::uint64_t candidacy_stream = 1;
constexpr std::uint64_t log_stream = 2;

/// A ping is a proposal for a log that does not exist, which members of every version refuse.
constexpr consensus::ProposalToken ping_token{UINT64_MAX};

/// Its command is valid, because an agent refuses any other without asking its engine.
consensus::ProposeFrame ping_frame() {
  const registry::Leave leave{.group = "ping", .id = "ping", .life = {}};
  return {.log = {.high = 0, .low = 1},
          .token = ping_token,
          .command = registry::upgrade::encode_old({.request = {}, .action = leave})};
}

bool is_gone(const consensus::Peer& peer) {
  return peer.state == consensus::Peer::State::failed || peer.state == consensus::Peer::State::left;
}

}  // namespace

EtcdLog::EtcdLog(boost::asio::io_context& io, EtcdConfig config,
                 std::shared_ptr<io::TlsContext> tls, LogHost& host)
    : io_(io),
      config_(std::move(config)),
      host_(host),
      keys_(config_.cluster_name),
      client_(io, config_, std::move(tls)),
      follower_(io, client_, keys_, *this, Prng(hash_combine(config_.seed, log_stream)).life_id()),
      candidacy_(io, client_, keys_, config_.self, config_.lease_ttl,
                 hash_combine(config_.seed, candidacy_stream), [this] { on_deposed(); }),
      appender_(client_, keys_, *this),
      reads_(io, client_, keys_, config_.pulse, *this),
      snapshotter_(io, client_, keys_, config_, follower_),
      monitor_(config_.self),
      look_timer_(io),
      monitor_timer_(io) {}

EtcdLog::~EtcdLog() = default;

void EtcdLog::start() {
  follower_.sync();
  reads_.start();
  look_around();
  monitor_writer();
}

void EtcdLog::stop(std::function<void()> done) {
  is_stopped_ = true;
  scope_.reset();
  events_.clear();
  look_timer_.cancel();
  monitor_timer_.cancel();
  candidacy_.stop();
  appender_.stop();
  reads_.stop();
  snapshotter_.stop();
  follower_.stop();
  client_.stop();
  boost::asio::post(io_, std::move(done));
}

// --- members ------------------------------------------------------------------------------------

void EtcdLog::on_peers(const consensus::Peers& peers) {
  if (is_stopped_) return;
  peers_ = peers;
  monitor_.on_peers(peers);
  depose_failed_leader(peers);
  gone_.clear();
  std::size_t alive = 0;
  for (const consensus::Peer& peer : peers) {
    if (is_gone(peer)) gone_.insert(peer.name);
    if (!is_gone(peer)) ++alive;
    if (peer.name == config_.self) note_self(peer);
  }
  candidacy_.set_members(alive);
}

void EtcdLog::note_self(const consensus::Peer& self) {
  const bool is_away = is_gone(self);
  const bool is_back = !is_away && (has_left_ || self.life != life_);
  if (is_back) is_leaving_ = false;
  has_left_ = is_away;
  life_ = self.life;
  candidacy_.set_willing(is_willing());
}

/// Once, when the detector finds it gone: a leader whom only this member cannot reach takes the key
/// again, and keeps it.
void EtcdLog::depose_failed_leader(const consensus::Peers& peers) {
  if (!leader_ || leader_->claim.name == config_.self) return;
  std::size_t before = 0;
  bool has_gone = false;
  bool is_among_first = false;
  for (const consensus::Peer& peer : peers) {
    if (peer.name == leader_->claim.name) has_gone = is_gone(peer) && !gone_.contains(peer.name);
    if (peer.name == config_.self) is_among_first = !is_gone(peer) && before < deposers_max;
    if (!is_gone(peer)) ++before;
  }
  if (has_gone && is_among_first) candidacy_.depose(leader_->term);
}

void EtcdLog::monitor_writer() {
  monitor_timer_.after(WriterMonitor::tick, [this] { monitor_writer(); });
  const WriterMonitor::Step step = monitor_.on_tick();
  for (const std::string& name : step.pings) host_.send(name, ping_frame());
  if (!step.deposes || !leader_) return;
  host_.warn("registry: " + leader_->claim.name +
             " writes the log in etcd but does not answer; asking etcd for another writer");
  candidacy_.depose(leader_->term);
}

/// A member that cannot apply the log would renew no lease as its writer.
void EtcdLog::check_ability() {
  const bool can_apply = host_.applied_state() != nullptr && follower_.trouble().empty();
  if (is_stopped_ || std::exchange(can_apply_, can_apply) == can_apply) return;
  if (!can_apply) return resign([] {});
  candidacy_.set_willing(is_willing());
}

void EtcdLog::prepare_to_leave(consensus::Departure, std::function<void()> done) {
  is_leaving_ = true;
  resign(scope_.wrap([this, done = std::move(done)] { boost::asio::post(io_, done); }));
}

void EtcdLog::resign(std::function<void()> done) {
  if (term_ != 0) {
    end_leading();
    leader_.reset();
    tell_leadership();
  }
  candidacy_.resign(std::move(done));
}

// --- what others ask ----------------------------------------------------------------------------

void EtcdLog::propose(consensus::ProposalToken token, SharedBytes command) {
  if (is_stopped_) return;
  if (command.size() > registry::command_bytes_max) {
    return give_up(consensus::ProposalRefused{token, consensus::LogRefusal::too_large});
  }
  if (term_ != 0) {
    return appender_.propose({.token = token, .command = {command.begin(), command.end()}});
  }
  const std::string leader = leader_name();
  if (leader.empty()) {
    return give_up(consensus::ProposalRefused{token, consensus::LogRefusal::no_leader});
  }
  host_.send(leader, consensus::ProposeFrame{
                         .log = follower_.log(), .token = token, .command = std::move(command)});
}

void EtcdLog::propose_as_leader(consensus::ProposalToken token, SharedBytes command,
                                std::uint64_t term) {
  if (term_ != 0 && term_ == term) propose(token, std::move(command));
}

void EtcdLog::on_frame(const std::string& from, consensus::Frame frame) {
  if (is_stopped_) return;
  if (auto* proposed = std::get_if<consensus::ProposeFrame>(&frame)) on_frame(from, *proposed);
  if (const auto* refused = std::get_if<consensus::ProposeRefused>(&frame)) {
    if (refused->token == ping_token) return monitor_.on_answer(from);
    give_up(consensus::ProposalRefused{refused->token, refused->why});
  }
}

void EtcdLog::on_frame(const std::string& from, consensus::ProposeFrame& frame) {
  // Without etcd this member can serve nobody, and the others should not wait for it.
  // All leases depend on the writer, so it falls silent sooner.
  const bool is_serving =
      reads_.stale_for() == Duration::zero() && (term_ == 0 || reads_.is_in_touch());
  if (frame.token == ping_token && !is_serving) return;
  const bool is_for_us = term_ != 0 && frame.log == follower_.log();
  const bool is_long = frame.command.size() > registry::command_bytes_max;
  Proposal proposal{
      .from = from, .token = frame.token, .command = {frame.command.begin(), frame.command.end()}};
  if (!is_for_us || is_long) {
    return on_refused(
        proposal, is_long ? consensus::LogRefusal::too_large : consensus::LogRefusal::no_leader);
  }
  appender_.propose(std::move(proposal));
}

/// What was on its way to it is proposed again by whoever asked.
void EtcdLog::on_unreachable(const std::string&) {}

void EtcdLog::read(consensus::ReadToken token) {
  if (!is_stopped_) reads_.read(token);
}

// --- what the parts find ------------------------------------------------------------------------

void EtcdLog::on_applied() {
  reads_.on_applied(follower_.applied());
  snapshotter_.consider();
}

void EtcdLog::on_leader(const std::optional<Leader>& leader) {
  leader_ = leader;
  candidacy_.set_handicap(monitor_.handicap());
  candidacy_.on_leader(leader, follower_.begun_at());
  const bool is_own = leader_ && candidacy_.is_own(*leader_);
  if (is_own && can_apply_ && term_ != leader_->term) lead(leader_->term);
  if (!is_own && term_ != 0) end_leading();
  // Of an earlier life of this member, or with a lease that is lost.
  const bool is_left_over = leader_ && !is_own && leader_->claim.name == config_.self;
  if (is_left_over) candidacy_.depose(leader_->term);
  tell_leadership();
}

void EtcdLog::lead(std::uint64_t term) {
  term_ = term;
  appender_.lead({.term = term, .log_begun_at = follower_.begun_at()}, follower_.applied() + 1);
  if (follower_.applied() == 0) {
    const Duration since_1970 =
        config_.is_lasting ? std::chrono::system_clock::now().time_since_epoch() : Duration();
    appender_.propose({.token = {}, .command = registry::first_command(since_1970)});
  }
  snapshotter_.lead(term);
  snapshotter_.consider();
}

void EtcdLog::end_leading() {
  term_ = 0;
  appender_.stop_leading();
  snapshotter_.stop_leading();
}

void EtcdLog::on_deposed() {
  if (term_ == 0) return;
  candidacy_.depose(term_);  // an election in etcd may have extended the lease
  end_leading();
  leader_.reset();  // the watch tells who is next
  candidacy_.withdraw();
  tell_leadership();
}

void EtcdLog::on_term_seen(std::uint64_t term, std::uint64_t revision) {
  follower_.on_term_seen(term);
  // What was read before this member came to lead does not count.
  if (revision >= term_ && term != term_) on_deposed();
}

void EtcdLog::tell_leadership() {
  const bool has_writer = leader_ && (term_ != 0 || leader_->claim.name != config_.self);
  monitor_.on_writer(has_writer ? leader_->claim.name : "");
  const consensus::Leadership now{.is_leading = term_ != 0,
                                  .term = leader_ ? leader_->term : told_.term,
                                  .leader = term_ != 0 ? config_.self : leader_name()};
  const bool is_news =
      now.is_leading != told_.is_leading || now.term != told_.term || now.leader != told_.leader;
  if (!is_news) return;
  told_ = now;
  give_up(now);
}

void EtcdLog::on_appended(std::uint64_t first, const std::string& value) {
  follower_.on_appended(first, value);
}

void EtcdLog::on_refused(const Proposal& proposal, consensus::LogRefusal why) {
  if (proposal.from.empty()) return give_up(consensus::ProposalRefused{proposal.token, why});
  host_.send(proposal.from, consensus::ProposeRefused{.token = proposal.token, .why = why});
}

void EtcdLog::on_end_seen(std::uint64_t end) {
  follower_.on_end_seen(end);
}

void EtcdLog::on_read(consensus::LogEvent event) {
  give_up(std::move(event));
}

void EtcdLog::on_other_log() {
  on_deposed();
  if (follower_.is_watching()) follower_.sync();  // which says what it is
}

ReadsHost::Followed EtcdLog::followed() const {
  return {.begun_at = follower_.begun_at(), .last_entry = follower_.last_entry()};
}

void EtcdLog::on_behind() {
  if (follower_.is_watching()) follower_.sync();
}

// --- telling the host ---------------------------------------------------------------------------

void EtcdLog::give_up(consensus::LogEvent event) {
  events_.push_back(std::move(event));
  host_.want_turn();
}

void EtcdLog::take_turn() {
  for (consensus::LogEvent& event : std::exchange(events_, {})) host_.on_log(std::move(event));
  check_ability();
}

/// Tells an operator when something goes wrong, and when that is over.
void EtcdLog::look_around() {
  look_timer_.after(look_interval, [this] { look_around(); });
  check_ability();
  tell_leadership();
  std::string found = follower_.trouble();
  if (found.empty()) found = client_.trouble();
  if (found.empty()) found = appender_.trouble();
  if (found.empty()) found = snapshotter_.trouble();
  // What comes after a colon are particulars, which may change every second.
  const std::string kind = found.substr(0, found.find(':'));
  if (kind == warned_) return;
  const bool was_wrong = !std::exchange(warned_, kind).empty();
  if (!found.empty()) return host_.warn("registry: " + found);
  if (was_wrong) host_.warn("registry: etcd works again");
}

std::string EtcdLog::leader_name() const {
  // A key of one's own without its lease leads nobody. Without etcd nobody is known to lead, and
  // this member would not hear what became of what it proposes.
  if (!leader_ || leader_->claim.name == config_.self || !client_.trouble().empty()) return {};
  return leader_->claim.name;
}

std::string EtcdLog::trouble() const {
  if (!follower_.trouble().empty()) return follower_.trouble();
  if (const std::string silent = client_.trouble(); !silent.empty()) return silent;
  if (!appender_.trouble().empty()) return appender_.trouble();
  if (reads_.stale_for() > Duration::zero() && reads_.stale_for() < stale_forever) {
    return "this member has fallen behind the log in etcd; check its connection to etcd";
  }
  if (term_ != 0) return {};
  if (const std::string writer = leader_name(); !writer.empty()) {
    if (!monitor_.is_overdue()) return {};
    return writer +
           " writes the log in etcd but does not answer; check its connections to this member and "
           "to etcd";
  }
  if (!candidacy_.trouble().empty()) return candidacy_.trouble();
  return "the log in etcd has no leader at the moment; a member takes over within a few seconds";
}

/// That another member is about to lead is no reason to take all of them away from their clients.
std::string EtcdLog::unready() const {
  if (const std::string silent = client_.trouble(); !silent.empty()) return silent;
  const Duration stale_for = reads_.stale_for();
  if (stale_for >= stale_forever) return "this member has not caught up with the log in etcd yet";
  return stale_for > Duration::zero() || monitor_.is_overdue() ? trouble() : follower_.trouble();
}

consensus::LogStatus EtcdLog::status() const {
  const std::string role = follower_.log().is_nobody() ? "none" : "follower";
  const auto reason = [](const std::string& error) {
    using Kind = consensus::Reason::Kind;
    return consensus::Reason{error.empty() ? Kind::none : Kind::engine_error, error};
  };
  return {.engine = "etcd",
          .log = follower_.log(),
          .role = term_ != 0 ? "leader" : role,
          .term = told_.term,
          .leader = told_.leader,
          .commit = follower_.end(),
          .applied = follower_.applied(),
          .voters = {},
          .learners = {},
          .stale_for = reads_.stale_for(),
          .trouble = reason(trouble()),
          .unready = reason(unready())};
}

LogEngine::Standing EtcdLog::standing() const {
  return {.voter = 0, .log = follower_.log(), .expects = 0};
}

}  // namespace etcd
}  // namespace rollcall::runtime

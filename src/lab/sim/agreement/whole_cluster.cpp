// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/agreement/whole_cluster.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "base/samples.hpp"
#include "lab/sim/match.hpp"
#include "protocol/consensus/replica/log_id.hpp"
#include "protocol/member/readiness.hpp"

namespace rollcall::sim::agreement {
namespace {

/// From one thread of an agent to another.
constexpr Duration thread_hop = 20us;

}  // namespace

std::string draw_key(Prng& prng) {
  seal::begin_sodium();
  seal::Secret secret{};
  for (unsigned char& byte : secret) byte = static_cast<unsigned char>(prng.next());
  return seal::KeyRing({seal::Key(secret, "")}).file_text("");
}

WholeCluster::WholeCluster(const WholeOptions& options, Observer& observer)
    : options_(options),
      prng_(options.seed),
      world_({.seed = prng_.next(),
              .link = {.delay_max = options.delay_max},
              .transcript = options.transcript,
              .machines = this}),
      links_(world_.fabric(), prng_.next(),
             {.admits = [this](HostId from, HostId to) { return admits(from, to); },
              .deliver = [this](HostId from, HostId to,
                                const ByteVector& bytes) { deliver(from, to, bytes); },
              .on_broken =
                  [this](HostId from, HostId to) {
                    if (auto* const sender = log(index_of(from))) {
                      sender->on_unreachable(world_.name(to));
                    }
                  }}),
      disk_delay_max_(options.disk_delay_max) {
  ROLLCALL_CHECK(options.without_directory <= options.members);
  observe(observer);
  first_keys_ = std::make_shared<const seal::KeyRing>(
      seal::KeyRing::parse(draw_key(prng_), gossip::Config().cluster).value());
  for (std::size_t member = 0; member < options.members; ++member) add(options_of(member));
}

MachineOptions WholeCluster::options_of(std::size_t member) {
  const std::size_t with_directory = options_.members - options_.without_directory;
  MachineOptions options{.has_directory = member < with_directory};
  if (options_.zones > 0) {
    options.zone = "eu-west-" + std::to_string(1 + prng_.below(options_.zones));
  }
  if (options_.beginning != Beginning::alone) options.begin_silence = 3s;
  options.has_seeds = !options_.has_one_seed;
  if (options_.has_one_seed && member > 0) options.seeds = {0};
  options.waits_for_seeds = options_.waits_for_seeds;
  if (options_.beginning == Beginning::requested) return options;
  if (options_.beginning != Beginning::together) {
    options.begins_alone = member == 0 || options_.beginning == Beginning::each;
  } else if (options.has_directory) {
    options.bootstrap_expect = static_cast<std::uint16_t>(with_directory);
  }
  return options;
}

std::size_t WholeCluster::add(const MachineOptions& options) {
  const std::size_t member = size();
  gossip::Config config = options_.config;
  config.name = options.name.empty() ? sample::host_name(member) : options.name;
  config.tags = options_.tags;
  if (!options.zone.empty()) config.tags.emplace("zone", options.zone);
  member::add_version_tag(config.tags);
  world_.add_host(std::move(config));
  if (options_.distance > Duration::zero()) place_at_site(member);
  const std::int64_t range = options_.drift_ppm_max;
  const std::size_t drawn = prng_.below(static_cast<std::size_t>(2 * range + 1));
  world_.set_drift(host(member), static_cast<std::int64_t>(drawn) - range);
  machines_.push_back(
      {.options = options,
       .directory = DataDirectory(options.can_vote ? new_voter() : raft::VoterId::nobody),
       .key_file = first_keys_});
  return member;
}

void WholeCluster::place_at_site(std::size_t member) {
  constexpr std::size_t sites = 3;
  const auto site = [](std::size_t one) { return ZoneId{static_cast<std::uint32_t>(one % sites)}; };
  world_.set_zone(host(member), site(member));
  world_.set_zone_link(
      site(member), site(member + 1),
      {.delay_min = options_.distance, .delay_max = options_.distance + options_.delay_max});
}

void WholeCluster::in_process(std::size_t member, Duration delay,
                              std::function<void(WholeProcess&)> call) {
  after(delay, [this, member, run = world_.run(host(member)), call = std::move(call)] {
    if (is_running(member) && world_.run(host(member)) == run) call(*machines_[member].process);
  });
}

// --- What the member starts with, and asks for -------------------------------------------------

void WholeCluster::complete(HostId host, member::Setup& setup) {
  Machine& machine = machines_[index_of(host)];
  DataDirectory& directory = machine.directory;
  machine.process = {.started = now(), .keys = machine.key_file, .kept_log = directory.log};
  setup.boot = ++directory.boot;
  setup.keys = {.keys = machine.key_file, .has_file = true, .changes = directory.key_changes};
  const std::string id(common_service);
  setup.services = {{id, {.id = id, .name = id, .port = 9100}}};
  setup.has_log = true;
  setup.may_be_first = machine.options.begins_alone || machine.options.bootstrap_expect > 0;
  setup.has_directory = machine.options.has_directory;
  setup.saved_lineage = directory.lineage;
  const consensus::ReplicaStored stored = directory.raft_db.stored();
  const bool was_interrupted =
      stored.raft.entries.empty() && !stored.raft.snapshot &&
      stored.log.low == consensus::log_mark(directory.raft_db.voter(), stored.log.high);
  if (!was_interrupted) setup.saved_log = stored.log;
  setup.saved_peers = directory.peers;
  setup.saved_settings = directory.settings;
  setup.saved_services = directory.services;
}

void WholeCluster::command(std::size_t member, member::Command command,
                           std::function<void(const member::Outcome&)> done) {
  if (!is_running(member)) return;
  const member::CommandId id = done ? member::CommandId{++commands_} : member::unanswered;
  if (done) machines_[member].process->commands.emplace(id, std::move(done));
  in_process(member, thread_hop, [this, member, id, command = std::move(command)](WholeProcess&) {
    world_.give(host(member), [id, command](const Turn& turn) {
      turn.whole->on_command(id, command, turn.now, turn.effects);
    });
  });
}

void WholeCluster::perform(HostId host, member::Effect& effect) {
  const std::size_t member = index_of(host);
  WholeProcess& process = *machines_[member].process;
  observers_.tell(&Observer::on_member_effect, member, effect);
  std::visit(Match{[&](const member::Persist& value) { persist(member, value); },
                   [&](const member::Done& done) {
                     const auto asker = process.commands.extract(done.id);
                     if (asker.empty()) {
                       return observers_.tell(&Observer::on_broken, run(member), "answers twice");
                     }
                     asker.mapped()(done.outcome);
                   },
                   [&](const member::UseKeys& use) { process.keys = use.keys; },
                   [&](const member::PublishPeers& published) {
                     process.peers = published.peers;
                     in_process(member, thread_hop, [this, member](auto&) { give_peers(member); });
                   },
                   // The machine's program echoes queries, and its services have no checks.
                   [&](const member::CallHandler& call) {
                     command(member, member::HandlerLookup{call.call, true});
                     command(member, member::HandlerResult{call.call,
                                                           AnswerPart{call.query.payload, true}});
                   },
                   [](const auto&) {}},
             std::as_const(effect));
}

bool WholeCluster::share_key(HostId one, HostId other) const {
  if (!is_running(index_of(one)) || !is_running(index_of(other))) return true;
  const seal::KeyRing& keys = *machine(index_of(other)).process->keys;
  return std::ranges::any_of(machine(index_of(one)).process->keys->keys(),
                             [&](const seal::Key& key) { return keys.find(key.id) != nullptr; });
}

// --- The disk ----------------------------------------------------------------------------------

void WholeCluster::after_write(std::size_t member, Fabric::Task task) {
  const Duration fastest = 20us + machine(member).directory.raft_db.delay();
  const bool is_hanging = machine(member).directory.raft_db.is_hanging();
  if (!is_hanging) ++world_.fabric().cost().disk_writes;
  const Duration delay = is_hanging ? 100ms : prng_.between(fastest, fastest + disk_delay_max_);
  after(delay, [this, member, run = world_.run(host(member)), task = std::move(task)]() mutable {
    if (!is_running(member) || world_.run(host(member)) != run) return;
    machine(member).directory.raft_db.is_hanging() ? after_write(member, std::move(task)) : task();
  });
}

void WholeCluster::persist(std::size_t member, const member::Persist& value) {
  machines_[member].process->writing = value;
  after_write(member, [this, member] {
    const member::Persist written =
        *std::exchange(machines_[member].process->writing, std::nullopt);
    member::WriteResult result;
    if (machine(member).directory.raft_db.refuses(prng_)) {
      result = std::unexpected(Error{ErrorCode::storage, "No space left on device", "data-dir"});
    } else {
      store(member, written);
    }
    world_.give(host(member), [result](const Turn& turn) {
      turn.whole->on_stored(result, turn.now, turn.effects);
    });
  });
}

void WholeCluster::store(std::size_t member, const member::Persist& value) {
  DataDirectory& to = machines_[member].directory;
  std::visit(
      Match{[&](const gossip::PersistBoot& one) { to.boot = one.boot; },
            [&](const gossip::PersistPeers& one) { to.peers = one.peers; },
            [&](const gossip::PersistSettings& one) { to.settings = one.settings; },
            [&](const member::PersistServices& one) {
              for (const auto& [id, row] : one.rows) to.services[id] = row;
              std::erase_if(to.services, [](const auto& row) { return row.second.empty(); });
            },
            [&](const member::PersistKeyFile& one) { machines_[member].key_file = one.keys; },
            [&](const member::PersistKeyChanges& one) { to.key_changes = one.encoded; },
            [&](const member::PersistLineage& one) { to.lineage = one.encoded; },
            [&](const member::PersistClone&) { to.is_clone = true; },
            [&](const member::PersistLog& one) { to.log = one.log; }},
      value);
}

// --- The log beside the member -----------------------------------------------------------------

LogProcess::Setup WholeCluster::log_setup(std::size_t member) {
  const Machine& own = machine(member);
  LogProcess::Setup setup;
  consensus::ReplicaConfig& config = setup.replica;
  config.self = name(member);
  config.raft.snapshot_entries = options_.snapshot_entries;
  config.raft.trailing_entries = options_.trailing_entries;
  // Tiny limits exercise the code that splits things, but far members could never catch up.
  if (options_.distance == Duration::zero() && !options_.has_real_limits) {
    config.raft.chunk_bytes = 700;
    config.raft.append_entries_max = 8;
    config.raft.append_window = 4;
    config.raft.promote_gap_max = 20;
    config.fetch_bytes_max = 2000;
  }
  config.begins_alone = own.options.begins_alone;
  config.begin_silence = own.options.begin_silence;
  config.waits_for_seeds = own.options.waits_for_seeds;
  config.bootstrap_expect = own.options.bootstrap_expect;
  config.is_lasting = own.options.is_lasting;
  config.votes_from_memory = !own.options.has_directory;
  config.never_votes = own.options.never_votes;
  config.is_preferred = own.options.is_preferred;
  config.unix_seconds =
      static_cast<std::uint64_t>(world_.wall_clock(host(member)).time_since_epoch() / 1s);
  config.seed = prng_.next();
  config.voters_wanted = options_.voters_wanted;
  config.timing.election_timeout = options_.election_timeout;
  config.timing.voter_replace_after = options_.voter_replace_after;
  config.timing.voter_age_min = options_.voter_age_min;

  setup.directory = {.voter = own.directory.raft_db.voter(),
                     .stored_log = own.directory.raft_db.log(),
                     .kept_log = own.process->kept_log,
                     .ended = own.directory.ended};
  setup.agreement.self = name(member);
  setup.agreement.avoids_leading = own.options.never_votes;
  setup.agreement.knows_version_7 = !own.options.has_previous_release;
  setup.agreement.cluster = cluster_;
  setup.agreement.history_page_bytes = options_.history_page_bytes;
  setup.agreement.session = prng_.life_id();
  setup.defect = own.defect;
  setup.votes_from_memory = !own.options.has_directory;
  return setup;
}

void WholeCluster::start_log(std::size_t member) {
  Machine& own = machines_[member];
  ++own.log_starts;
  own.process->log = LogProcess::create(
      {.world = world_,
       .host = host(member),
       .run = run(member),
       .observers = observers_,
       .prng = prng_,
       .disk = own.directory.raft_db,
       .after_write = [this, member](Fabric::Task task) { after_write(member, std::move(task)); },
       .send = [this, member](const std::string& to,
                              ByteVector frame) { send(member, to, std::move(frame)); },
       .command = [this, member](member::Command one) { command(member, std::move(one)); },
       .on_ended = [this, member](const consensus::Ended& ended) { leave_log(member, ended); },
       .exists =
           [this, member, start = own.log_starts] {
             return log(member) != nullptr && machine(member).log_starts == start;
           }},
      log_setup(member));
  if (!own.process->log) return;
  own.process->log->start();
  if (is_paused(member)) own.process->log->pause();
}

void WholeCluster::end_log(std::size_t member) {
  if (log(member) == nullptr) return;
  machines_[member].process->log.reset();
  machines_[member].directory.raft_db.crash(prng_);
  observers_.tell(&Observer::on_end, run(member));
}

/// The process stays, and comes to the other log as a new voter.
void WholeCluster::leave_log(std::size_t member, const consensus::Ended& ended) {
  in_process(member, thread_hop, [this, member, ended](WholeProcess&) {
    end_log(member);
    replace_raft_db(member);
    machines_[member].directory.ended.push_back(ended.what);
    start_log(member);
    give_peers(member);
  });
}

void WholeCluster::replace_raft_db(std::size_t member) {
  VirtualDisk& raft_db = machines_[member].directory.raft_db;
  if (raft_db.voter() == raft::VoterId::nobody) return;
  lost_voters_.insert(raft_db.voter());
  raft_db = VirtualDisk(new_voter());
}

void WholeCluster::give_peers(std::size_t member) {
  WholeProcess& process = *machines_[member].process;
  std::erase_if(process.accused, [this](const auto& one) { return one.second <= now(); });
  if (process.peers.empty() || !process.log) return;
  consensus::Peers peers = process.peers;
  for (const auto& [accused, until] : process.accused) {
    const consensus::Peer* const listed = peers.find(accused);
    if (listed == nullptr) continue;
    consensus::Peer failed = *listed;
    failed.state = LifeState::failed;
    peers = peers.with(failed);
  }
  for (std::size_t subject = 0; subject < size(); ++subject) {
    verdicts_.note(member, subject, peers.find(name(subject)), process.started, now());
  }
  process.log->on_peers(peers);
}

void WholeCluster::send(std::size_t member, const std::string& to, ByteVector frame) {
  // Members of two clusters may have one name.
  const consensus::Peer* const listed = machine(member).process->peers.find(to);
  const auto address = listed == nullptr ? std::nullopt : parse_address(listed->address);
  auto target = find(to);
  for (std::size_t other = target.value_or(size()) + 1; other < size(); ++other) {
    if (name(other) == to && (target == member || world_.address(host(other)) == address)) {
      target = other;
    }
  }
  if (target && *target != member) {
    return links_.send(host(member), host(*target), std::move(frame));
  }
  observers_.tell(&Observer::on_broken, run(member),
                  "sends to \"" + to + "\", who is no other member");
}

bool WholeCluster::admits(HostId from, HostId to) const {
  if (!world_.is_running(from) || !world_.is_running(to) || !share_key(from, to)) return false;
  const consensus::Peers& peers = machine(index_of(from)).process->peers;
  const auto known = std::ranges::find(peers, world_.name(to), &consensus::Peer::name);
  return known != peers.end() && parse_address(known->address) == world_.address(to) &&
         world_.whole(to).admit(life(index_of(from)).id, world_.name(from), {}, {}).has_value();
}

void WholeCluster::deliver(HostId from, HostId to, const ByteVector& bytes) {
  auto frame = consensus::decode_frame(bytes);
  if (!frame) {
    return observers_.tell(&Observer::on_broken, run(index_of(from)),
                           "its frame cannot be decoded: " + std::string(to_text(frame.error())));
  }
  if (auto* const receiver = log(index_of(to))) {
    receiver->on_frame(world_.name(from), std::move(*frame));
  }
}

// --- Queries -----------------------------------------------------------------------------------

std::optional<std::size_t> WholeCluster::find(std::string_view name) const {
  for (std::size_t member = 0; member < size(); ++member) {
    if (this->name(member) == name) return member;
  }
  return std::nullopt;
}

std::optional<std::size_t> WholeCluster::leader() const {
  std::optional<std::size_t> found;
  std::uint64_t term = 0;
  for (std::size_t member = 0; member < size(); ++member) {
    if (log(member) == nullptr) continue;
    const consensus::Leadership& known = log(member)->leadership();
    if (known.term < term || (known.term == term && !known.is_leading)) continue;
    term = known.term;
    found = known.is_leading ? std::optional(member) : std::nullopt;
  }
  return found;
}

std::string WholeCluster::why_not_in_cluster(std::size_t member) const {
  if (log(member) == nullptr) return "it does not run";
  const gossip::Node& node = local(member).node();
  const MachineOptions& options = machine(member).options;
  const bool may_bootstrap = options.begins_alone || options.bootstrap_expect > 0;
  return member::why_not_in_cluster(node.phase(), node.is_shut_out(), may_bootstrap);
}

std::string WholeCluster::why_not_ready(std::size_t member) const {
  const std::string why = why_not_in_cluster(member);
  return why.empty() ? to_text(log(member)->status().unready) : why;
}

bool WholeCluster::answers_lookups(std::size_t member) const {
  return is_running(member) && local(member).knows_services();
}

}  // namespace rollcall::sim::agreement

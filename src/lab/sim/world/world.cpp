// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/world/world.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <utility>

#include "base/check.hpp"
#include "lab/sim/message_text.hpp"
#include "protocol/gossip/config.hpp"

namespace rollcall::sim {
namespace {

constexpr std::uint16_t member_port = 7420;
/// A node that asks for its deadline this often without time moving will never stop.
constexpr unsigned deadlines_at_once_max = 1000;
constexpr std::size_t hosts_max = std::size_t{1} << 24U;

Address nth_address(std::size_t index) {
  ROLLCALL_CHECK(index + 1 < hosts_max);
  const std::size_t n = index + 1;
  return Address::v4(10, static_cast<std::uint8_t>(n >> 16U), static_cast<std::uint8_t>(n >> 8U),
                     static_cast<std::uint8_t>(n), member_port);
}

/// As ==, in fewer steps: without a call.
bool are_equal(const Address& one, const Address& other) {
  using Words = std::array<std::uint64_t, 2>;
  return one.port == other.port && std::bit_cast<Words>(one.ip) == std::bit_cast<Words>(other.ip);
}

}  // namespace

World::World(const WorldOptions& options)
    : options_(options),
      fabric_(hash_combine(options.seed, 2), options.link),
      streams_(
          fabric_,
          [this](ProcessId id, Source source, NodeInput input) {
            deliver(id, source, std::move(input));
          },
          [this](HostId from, HostId to, Bytes datagram) {
            const bool opens =
                options_.machines == nullptr || options_.machines->share_key(from, to);
            return opens && admit(from, *process_at(to), datagram);
          }) {}

World::~World() = default;

// --- Cast ------------------------------------------------------------------------------------

HostId World::add_host(gossip::Config config) {
  if (config.advertise.is_unspecified()) config.advertise = nth_address(hosts_.size());
  ROLLCALL_CHECK(gossip::validate(config).empty());
  const HostId host = fabric_.add_host(config.advertise);
  names_.know(config.advertise, config.name);
  hosts_.emplace_back().config = std::move(config);
  processes_.push_back(nullptr);
  if (process_blocks_.size() * block_size < hosts_.size()) process_blocks_.emplace_back();
  return host;
}

void World::set_config(HostId host, gossip::Config config) {
  ROLLCALL_CHECK(gossip::validate(config).empty() && config.name == name(host));
  at(host).config = std::move(config);
}

Process& World::spawn(HostId host, std::vector<HostPort> seeds) {
  Host& home = at(host);
  ROLLCALL_CHECK(!is_running(host) && fabric_.is_powered(host));
  const ProcessId id{host, ++home.runs};
  const std::uint64_t seed =
      hash_combine(hash_combine(hash_combine(options_.seed, 3), index_of(host)), home.runs);
  Prng chance(hash_combine(seed, 1));
  const HostClock clock(now(), chance.between(1h, 1000h), home.drift_ppm);
  home.config.advertise = fabric_.address(host);
  Process& process = place_of(host).emplace(id, clock, chance, home.config.advertise);
  processes_[index_of(host)] = &process;
  if (options_.machines != nullptr) {
    member::Setup setup{.config = home.config, .seed = seed, .seeds = std::move(seeds)};
    options_.machines->complete(host, setup);
    process.whole = std::make_unique<member::LocalMember>(std::move(setup), clock.local(now()),
                                                          wall_clock(host));
  } else {
    process.light.emplace(home.config, ++home.saved_boot, seed, clock.local(now()));
    if (home.saved_settings) process.light->set_settings(*home.saved_settings);
    process.light->set_homes(std::move(seeds), home.saved_peers);
  }
  fabric_.listen(host, home.runs);
  note(home.config.name + " starts");
  judge_soundness(host);
  note_life(process);
  return process;
}

void World::start(HostId host, std::vector<HostPort> seeds) {
  drive(spawn(host, std::move(seeds)), [](const Turn& turn) {
    turn.give([](auto& to, auto local, auto& effects) { to.start(local, effects); });
  });
}

void World::start_formed() {
  gossip::MemberTable& everybody = rosters_.emplace_back();
  std::vector<HostId> started;
  for (const HostId host : hosts()) {
    if (is_running(host)) continue;
    started.push_back(host);
    gossip::Node& node = spawn(host, {}).light.value();
    node.set_homes({}, {});
    const gossip::Slot self = *node.members().find(node.life().id);
    gossip::Record record = node.members().at(self);
    record.since = Instant{};  // before all their clocks began
    const gossip::Slot slot = everybody.put(std::move(record));
    for (const gossip::FactList& facts : node.members().facts().of(self)) {
      everybody.put_facts(slot, facts);
    }
  }
  static_cast<void>(everybody.take_changed());
  for (const HostId host : started) {
    process_at(host)->roster = &everybody;
    drive(*process_at(host),
          [&](const Turn& turn) { turn.light->start_among(everybody, turn.now, turn.effects); });
  }
}

void World::set_name(const std::string& name, std::vector<Address> addresses) {
  dns_[name] = std::move(addresses);
}

// --- Time ------------------------------------------------------------------------------------

void World::run_until(Instant end) {
  Due due;
  while (fabric_.advance(end, due)) {
    fetch_ahead();
    handle(due);
  }
  fabric_.set_now(end);
}

bool World::run_until(const std::function<bool()>& condition, Duration limit, Duration step) {
  const Instant end = now() + limit;
  while (!condition()) {
    if (now() >= end) return false;
    run_until(std::min(now() + step, end));
  }
  return true;
}

/// With ten thousand nodes hardly anything of the next one is in the processor's caches: each step
/// on the way to it is fetched while others are being handled.
void World::fetch_ahead() {
  constexpr std::size_t steps_to_process = 8;
  constexpr std::size_t steps_to_node = 3;
  if (!fabric_.queue().has_moved_on()) return;
  if (const Process* process = next_process(steps_to_process)) process->fetch();
  if (const Process* process = next_process(steps_to_node)) process->node().fetch();
}

/// Whose turn it will probably be after so many others; null if that is not known.
const Process* World::next_process(std::size_t after) {
  const Due* due = fabric_.queue().peek(after);
  if (due == nullptr) return nullptr;
  if (due->kind == DueKind::deadline) return process_at(HostId{due->slot});
  return due->kind == DueKind::datagram ? process_at(packets_.at(due->slot).target) : nullptr;
}

void World::handle(const Due& due) {
  switch (due.kind) {
    case DueKind::datagram:
      return on_arrival(due.slot);
    case DueKind::unreachable:
      return on_notice(due.slot);
    case DueKind::task:
      return fabric_.run_task(due.slot);
    case DueKind::deadline:
      return on_deadline(HostId{due.slot}, due.time);
  }
}

// --- Inputs ----------------------------------------------------------------------------------

void World::on_arrival(std::uint32_t slot) {
  if (waits_at_line(slot)) return;
  const Packet& packet = packets_.at(slot);
  if (fabric_.rejects(packet.target, Rejects::datagrams)) {
    return answer_unreachable(slot, packet.target);
  }
  // A process that runs listens; nearly always it is where it was when the packet was sent.
  if (Process* process = process_at(packet.target);
      process != nullptr && are_equal(process->address, packet.to)) {
    enqueue(*process, slot);
    return;
  }
  if (const auto listener = fabric_.listener_at(packet.to)) {
    enqueue(*process_at(listener->host), slot);
    return;
  }
  const auto target = fabric_.host_at(packet.to);
  if (target && fabric_.is_powered(*target)) {
    answer_unreachable(slot, *target);
  } else {
    packets_.give_back(slot);
  }
}

void World::answer_unreachable(std::uint32_t slot, HostId target) {
  Network& network = fabric_.network();
  const HostId sender = packets_.at(slot).sender.host;
  if (!network.is_open(target, sender) || network.loses_datagram(target, sender)) {
    packets_.give_back(slot);
    return;
  }
  packets_.at(slot).bytes.clear();
  fabric_.queue().push(now() + network.draw_delay(target, sender), DueKind::unreachable, slot);
}

void World::on_notice(std::uint32_t slot) {
  if (Process* sender = find(packets_.at(slot).sender)) {
    enqueue(*sender, slot);
  } else {
    packets_.give_back(slot);
  }
}

void World::enqueue(Process& process, std::uint32_t slot) {
  if (process.ability == Ability::running) {
    give_packet(process, slot);
  } else if (process.waiting_datagrams < Process::socket_datagrams_max) {
    ++process.waiting_datagrams;
    process.inbox.push_back({slot, {}});
  } else {
    packets_.give_back(slot);
  }
}

void World::give_packet(Process& process, std::uint32_t slot) {
  const Packet& packet = packets_.at(slot);
  if (packet.bytes.empty()) {
    if (options_.transcript != nullptr) {
      note(name(process.id.host) + " hears that nothing listens at " + names_.text(packet.to));
    }
    drive(process, [&](const Turn& turn) {
      turn.give([&](auto& to, auto local, auto& effects) {
        to.on_unreachable(packet.to, gossip::Unreachable::port, local, effects);
      });
    });
  } else if (admit(packet.sender.host, process, packet.bytes)) {
    drive(process, [&](const Turn& turn) {
      turn.give([&](auto& to, auto local, auto& effects) {
        to.on_datagram(packet.from, packet.bytes, local, effects);
      });
    });
  }
  packets_.give_back(slot);
}

/// False for the share that the settings in force at the process have it throw away.
bool World::admit(HostId from, Process& process, Bytes datagram) {
  const double rate = process.node().config().drop_rate;
  if (rate > 0 && process.chance.chance(rate)) return false;
  for (const DatagramSink& sink : datagram_sinks_) sink(from, process.id.host, datagram);
  return true;
}

void World::deliver(ProcessId id, Source source, NodeInput input) {
  Process* process = find(id);
  if (process == nullptr) return;
  const bool waits = process->ability == Ability::frozen ||
                     (process->ability == Ability::deaf && source == Source::wire);
  if (!waits) {
    drive(*process, input);
  } else if (source == Source::wire) {
    process->inbox.push_back({{}, std::move(input)});
  } else {
    process->late_timers.push_back(std::move(input));
  }
}

void World::drain(Process& process) {
  const ProcessId id = process.id;
  while (!process.inbox.empty()) {
    Process::Waiting waiting = std::move(process.inbox.front());
    process.inbox.pop_front();
    if (waiting.packet) {
      give_packet(process, *waiting.packet);
    } else {
      drive(process, waiting.input);
    }
  }
  process.waiting_datagrams = 0;
  for (NodeInput& timer : std::exchange(process.late_timers, {})) drive(process, timer);
  ROLLCALL_CHECK(find(id) == &process);
  on_deadline(id.host, process.armed_at);
}

void World::on_deadline(HostId host, Instant due) {
  Process* process = process_at(host);
  if (process == nullptr || process->armed_at != due) return;
  process->armed_at = never;
  if (process->ability == Ability::frozen) return;  // thawing asks again
  if (process->last_deadline != now()) process->deadlines_at_once = 0;
  process->last_deadline = now();
  ROLLCALL_CHECK(++process->deadlines_at_once < deadlines_at_once_max);
  if (process->local(now()) >= process->next_deadline()) {
    drive(*process, [](const Turn& turn) {
      turn.give([&](auto& to, auto local, auto& effects) { to.on_deadline(local, effects); });
    });
  } else {
    arm(*process);
  }
}

template <class Input>
void World::drive(Process& process, Input&& input) {
  effects_.clear();
  const Instant local = process.local(now());
  if (process.light) {
    input(Turn{.light = &*process.light, .now = local, .effects = effects_});
  } else {
    process.whole->set_wall_clock(local, wall_clock(process.id.host));
    input(Turn{.whole = process.whole.get(), .now = local, .effects = effects_});
    for (member::Effect& effect : effects_.own) options_.machines->perform(process.id.host, effect);
    effects_.own.clear();
  }
  if (!effects_.empty()) note_life(process);  // a node that renews its life says so
  for (const gossip::Effect& effect : effects_.list()) perform(process, effect);
  arm(process);
}

void World::arm(Process& process) {
  const Instant deadline = process.world_time(process.next_deadline());
  if (deadline == never) return;
  // An event that comes too early asks again; so only an earlier deadline needs another event.
  if (process.armed_at != never && process.armed_for <= deadline) return;
  const Duration lateness = process.chance.between(Duration::zero(), options_.timer_lateness_max);
  process.armed_for = deadline;
  process.armed_at = std::max(deadline, now()) + lateness;
  fabric_.queue().push(process.armed_at, DueKind::deadline,
                       static_cast<std::uint32_t>(process.id.host));
}

void World::note_life(Process& process) {
  const Life life = process.node().life();
  if (life == process.life) return;
  process.life = life;
  lives_[life.id] = process.id.host;
  names_.know(life.id, name(process.id.host));
}

gossip::CommandId World::command(HostId host, gossip::Command command) {
  const gossip::CommandId id{++command_count_};
  deliver({host, at(host).runs}, Source::wire, [id, asked = std::move(command)](const Turn& turn) {
    turn.light->on_command(id, asked, turn.now, turn.effects);
  });
  return id;
}

void World::renumber(HostId host, const Address& address) {
  move(host, address);
  process_at(host)->address = address;
  const gossip::Command news =
      gossip::HostNetwork{.own = gossip::HostNetwork::Own::missing, .choice = address};
  give(host, [news](const Turn& turn) {
    turn.give([&](auto& to, auto local, auto& effects) {
      to.on_command(member::unanswered, news, local, effects);
    });
  });
}

void World::inject(const Address& from, HostId to, Bytes datagram) {
  const std::uint32_t slot = packets_.take();
  Packet& packet = packets_.at(slot);
  packet.from = from;
  packet.to = address(to);
  packet.sender = {to, 0};
  packet.target = to;
  packet.bytes.assign(datagram.begin(), datagram.end());
  fabric_.queue().push(now(), DueKind::datagram, slot);
}

// --- Queries ---------------------------------------------------------------------------------

Process* World::find(ProcessId id) {
  Process* process = process_at(id.host);
  return process != nullptr && process->id == id ? process : nullptr;
}

const gossip::CommandDone* World::outcome(gossip::CommandId id) const {
  const auto found = outcomes_.find(static_cast<std::uint64_t>(id));
  return found == outcomes_.end() ? nullptr : &found->second;
}

std::vector<HostId> World::hosts() const {
  std::vector<HostId> all;
  all.reserve(hosts_.size());
  for (std::uint32_t i = 0; i < hosts_.size(); ++i) all.push_back(HostId{i});
  return all;
}

std::vector<HostId> World::running_hosts() const {
  std::vector<HostId> running = hosts();
  std::erase_if(running, [this](HostId host) { return !is_running(host); });
  return running;
}

const gossip::Node& World::node(HostId host) const {
  ROLLCALL_CHECK(is_running(host));
  return process_at(host)->node();
}

const gossip::MemberTable* World::roster(HostId host) const {
  return is_running(host) ? process_at(host)->roster : nullptr;
}

std::vector<gossip::Slot> World::take_changed_members(HostId host) {
  ROLLCALL_CHECK(is_running(host));
  Process& process = *process_at(host);
  return process.light ? process.light->take_changed_members()
                       : process.whole->take_changed_members();
}

HostPort World::seed_of(HostId host) const {
  return {ip_text(address(host)), address(host).port};
}

std::optional<HostId> World::host_of(const LifeId& life) const {
  const auto found = lives_.find(life);
  if (found == lives_.end()) return std::nullopt;
  const Process* process = process_at(found->second);
  if (process == nullptr || process->life.id != life) return std::nullopt;
  return found->second;
}

WallTime World::wall_clock(HostId host) const {
  constexpr Duration since_1970 = std::chrono::hours(24 * 365 * 56);
  return WallTime(since_1970 + wall_time(host));
}

std::optional<Instant> World::sound_since(HostId host) const {
  return at(host).sound_since;
}

}  // namespace rollcall::sim

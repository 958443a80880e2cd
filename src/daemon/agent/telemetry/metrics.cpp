// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/telemetry/metrics.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <memory>
#include <span>
#include <utility>

#include "base/version.hpp"
#include "daemon/agent/telemetry/metrics_text.hpp"
#include "daemon/discovery/catalog.hpp"

namespace rollcall::agent {
namespace {

using Clock = std::chrono::steady_clock;
using Seconds = std::chrono::duration<double>;
using Type = MetricsText::Type;

constexpr std::array<MemberState, 4> member_states = {MemberState::alive, MemberState::suspect,
                                                      MemberState::failed, MemberState::left};
constexpr unsigned status_class = 100;

double number(auto value) {
  return static_cast<double>(value);
}

void write_member(MetricsText& out, const MetricsSample& sample) {
  const Status& status = sample.status;
  out.family("build_info", Type::gauge, "The version of this agent and of its protocol.")
      .sample(1, {{"version", version()}, {"protocol", std::to_string(status.protocol)}});
  out.gauge("cluster_protocol", "The latest protocol that all live members speak.",
            status.cluster_protocol);
  out.gauge("uptime_seconds", "How long this agent has run.", Seconds(status.uptime).count());
  out.gauge("ready", "Whether this member is ready, as /readyz reports it.",
            sample.is_ready ? 1 : 0);
  out.gauge("ready_for_serving",
            "Whether this member accepts writes, as /readyz?for=serving reports it.",
            sample.is_serving ? 1 : 0);
  out.gauge("ready_for_restart",
            "Whether one member may be stopped, as /readyz?for=restart reports it.",
            sample.may_restart ? 1 : 0);
  out.gauge(
      "health_score",
      "How much this member extends its timeouts because it is slow itself: 0 (healthy) to 8.",
      status.health);
  out.gauge("loop_lag_seconds", "How late the protocol's timers have fired recently.",
            Seconds(status.loop_lag).count());
  out.gauge("links", "Open TCP and QUIC links that carry datagrams.", number(status.links));
  out.gauge("udp_unreachable_members",
            "Members that do not answer over UDP, so that transport auto uses TCP for them.",
            number(status.udp_unreachable));
  out.gauge("probe_interval_seconds",
            "The present time between two probes, also with probe-interval auto.",
            Seconds(status.probe_interval).count());
  out.gauge("faults", "Injected faults that are active on this member.", number(status.faults));
  out.family("members", Type::gauge, "Members that this agent knows, by state.");
  for (const MemberState state : member_states) {
    out.sample(number(sample.members.count(state)), {{"state", to_text(state)}});
  }
  const auto unmissed = std::ranges::count_if(sample.members, [](const Member& one) {
    return one.is_short_lived && one.state == MemberState::failed;
  });
  out.gauge("short_lived_members_failed",
            "Failed members with vote: never, which are not expected back.",
            static_cast<double>(unmissed));
}

/// Counters without a metric of their own are left out, or are samples in write_traffic().
void write_counters(MetricsText& out, const Status& status) {
  const auto write = [&out](std::string_view metric, std::string_view help, std::uint64_t value) {
    if (!metric.empty()) out.counter(metric, help, number(value));
  };
#define ROLLCALL_WRITE_COUNTER(name, metric, help) write(metric, help, status.name);
  ROLLCALL_COUNTERS(ROLLCALL_WRITE_COUNTER)
#undef ROLLCALL_WRITE_COUNTER
}

void write_detector(MetricsText& out, const Status& status, const Metrics::Numbers& numbers) {
  out.family("round_trip_seconds", Type::histogram, "Round-trip times to other members.")
      .sample(status.round_trips);
  out.family("suspicion_duration_seconds", Type::histogram,
             "How long members were suspected, as seen by this member, by outcome.")
      .sample(numbers.refuted, {{"outcome", "refuted"}})
      .sample(numbers.failed, {{"outcome", "failed"}});
  out.family("events_total", Type::counter, "Events that this agent has seen, by type.");
  for (std::size_t i = 0; i < numbers.events.size(); ++i) {
    out.sample(number(numbers.events.at(i)), {{"type", to_text(static_cast<EventType>(i))}});
  }
}

void write_traffic(MetricsText& out, const Status& status) {
  out.family("datagrams_total", Type::counter, "Datagrams, by direction.")
      .sample(number(status.datagrams_received), {{"direction", "in"}})
      .sample(number(status.datagrams_sent), {{"direction", "out"}});
  out.family("datagram_bytes_total", Type::counter, "Bytes of datagrams, by direction.")
      .sample(number(status.bytes_received), {{"direction", "in"}})
      .sample(number(status.bytes_sent), {{"direction", "out"}});
  out.family("messages_total", Type::counter, "Messages within datagrams, by kind and direction.");
  for (const MessageTraffic& one : status.messages) {
    out.sample(number(one.received), {{"kind", one.kind}, {"direction", "in"}});
    out.sample(number(one.sent), {{"kind", one.kind}, {"direction", "out"}});
  }
  out.family("message_bytes_total", Type::counter,
             "Bytes of messages within datagrams, by kind and direction.");
  for (const MessageTraffic& one : status.messages) {
    out.sample(number(one.bytes_received), {{"kind", one.kind}, {"direction", "in"}});
    out.sample(number(one.bytes_sent), {{"kind", one.kind}, {"direction", "out"}});
  }
  const std::uint64_t named = status.datagrams_foreign + status.datagrams_not_allowed;
  out.family("datagrams_refused_total", Type::counter, "Datagrams that were rejected, by reason.")
      .sample(number(status.datagrams_foreign), {{"reason", "key"}})
      .sample(number(status.datagrams_not_allowed), {{"reason", "address"}})
      .sample(number(status.datagrams_refused - named), {{"reason", "other"}});
  out.family("streams_refused_total", Type::counter, "Streams that were refused, by reason.")
      .sample(number(status.streams_not_allowed), {{"reason", "address"}})
      .sample(number(status.streams_refused), {{"reason", "other"}});
  auto& others =
      out.family("other_cluster", Type::gauge,
                 "1 for each cluster with the same name that was met in the last minute.");
  for (const OtherCluster& other : status.other_clusters) {
    others.sample(
        1,
        {{"id", other.id}, {"member", other.member}, {"copy", other.is_copy ? "true" : "false"}});
  }
  out.family("waiting", Type::gauge, "Items waiting to be sent or answered, by kind.")
      .sample(number(status.waiting.updates), {{"kind", "updates"}})
      .sample(number(status.waiting.facts), {{"kind", "facts"}})
      .sample(number(status.waiting.streams), {{"kind", "streams"}});
}

void write_agreement(MetricsText& out, const MetricsSample& sample) {
  if (!sample.agreement) return;
  const AgreementStatus& now = *sample.agreement;
  out.family("agreement_role", Type::gauge,
             "The role of this member in the Raft log: 1 for the current one.")
      .sample(1, {{"role", now.role}});
  out.gauge("agreement_has_leader", "Whether this member knows the leader of the Raft log.",
            now.leader.empty() ? 0 : 1);
  out.gauge("agreement_can_write", "Whether writes would be accepted now.",
            now.trouble.empty() ? 1 : 0);
  out.gauge("agreement_forked", "Whether this member has halted because the Raft log has forked.",
            now.fork.empty() ? 0 : 1);
  out.gauge("agreement_term", "The term of the Raft log.", number(now.term));
  out.gauge("agreement_commit_index", "The last committed entry that this member knows.",
            number(now.commit));
  out.gauge("agreement_applied_index", "The last entry that this member has applied.",
            number(now.applied));
  if (now.stale_for) {
    out.gauge("agreement_stale_seconds", "How stale this member's copy of the Raft log may be.",
              Seconds(*now.stale_for).count());
  }
  // One that has failed keeps its seat while nobody can take its place.
  const auto votes = [&sample](const std::string& name) {
    const Member* const member = sample.members.find(name);
    return member != nullptr && discovery::is_there(*member);
  };
  out.gauge("agreement_voters", "Members that vote, without those that have failed.",
            number(std::ranges::count_if(now.voters, votes)));
  out.gauge("agreement_voters_wanted",
            "The wanted number of voters; 0 if this member does not know it.",
            number(now.voters_wanted));
  out.gauge("agreement_leases", "Leases that this member watches as the leader of the Raft log.",
            number(now.leases));
  out.family("agreement_snapshots_total", Type::counter,
             "Snapshots of the Raft log's state, made here or received from the leader.")
      .sample(number(now.snapshots_taken), {{"origin", "own"}})
      .sample(number(now.snapshots_received), {{"origin", "leader"}});
  out.family("agreement_write_seconds", Type::histogram,
             "Time from a write request at this agent until it was committed.")
      .sample(now.write_times);
}

void write_incidents(MetricsText& out, const MetricsSample& sample) {
  out.counter("pause_seconds_total", "The length of the pauses of this process that it detected.",
              Seconds(sample.paused_time).count());
  if (!sample.agreement) return;
  const member::IncidentTotals& totals = sample.incidents;
  out.counter("agreement_outages_total",
              "Periods of a second or more in which this agent could not write or renew leases.",
              number(totals.outages));
  out.counter("agreement_outage_seconds_total",
              "The length of this agent's outages, including one that still lasts.",
              Seconds(totals.outage_time).count());
  out.counter("agreement_elections_total",
              "Elections of the Raft log's leader that this member has seen.",
              number(totals.elections));
}

void write_agent_limits(MetricsText& out, const MetricsSample& sample) {
  out.family("agent_limit_used_ratio", Type::gauge,
             "How much of each of this agent's own limits is in use. At 1, it refuses more.");
  for (const LimitUsage& usage : sample.agent_limits) {
    out.sample(number(usage.used) / number(usage.limit), {{"limit", usage.name}});
  }
}

void write_limits(MetricsText& out, const MetricsSample& sample) {
  if (!sample.agreement) return;
  out.family("limit_used_ratio", Type::gauge,
             "How much of each limit of groups is in use. At 1, joins are refused.");
  for (const LimitUsage& usage : sample.agreement->limits) {
    out.sample(number(usage.used) / number(usage.limit), {{"limit", usage.name}});
  }
}

void write_lost_leases(MetricsText& out, const MetricsSample& sample) {
  if (!sample.agreement) return;
  out.family("leases_lost_total", Type::counter,
             "Holders and workers of the whole cluster that had to stop, by reason.");
  for (const auto& [reason, count] : sample.lost_leases.counts()) {
    out.sample(number(count), {{"reason", reason}});
  }
}

void write_groups(MetricsText& out, const MetricsSample& sample) {
  if (!sample.groups) return;
  out.gauge("groups", "Named groups, without the cluster's own.", number(sample.groups->groups));
  out.gauge("group_members", "Members of all named groups.", number(sample.groups->members));
}

/// Bounds the number of series. Groups with workers keep their names first, and the rest are added
/// up as "(other)". A group with that very name is among the rest, or its series would repeat.
std::vector<runtime::ShardSummary> labelled_groups(std::vector<runtime::ShardSummary> groups) {
  constexpr std::size_t labelled_max = 100;
  if (groups.size() <= labelled_max) return groups;
  runtime::ShardSummary rest{.group = "(other)"};
  std::ranges::stable_partition(groups, [](const auto& group) { return group.workers > 0; });
  std::ranges::stable_partition(groups, [&](const auto& one) { return one.group != rest.group; });
  for (const runtime::ShardSummary& group : std::span(groups).subspan(labelled_max)) {
    rest.count += group.count;
    rest.workers += group.workers;
    rest.condemned += group.condemned;
    rest.draining += group.draining;
    rest.unowned += group.unowned;
    rest.asked += group.asked;
    rest.stuck_for = std::max(rest.stuck_for, group.stuck_for);
    rest.moves += group.moves;
  }
  groups.resize(labelled_max);
  groups.push_back(std::move(rest));
  return groups;
}

void write_shards(MetricsText& out, const MetricsSample& sample) {
  using Summary = runtime::ShardSummary;
  if (!sample.groups) return;
  const std::vector<Summary> groups = labelled_groups(sample.shards);
  const auto write = [&](std::string_view name, Type type, std::string_view help, auto value_of) {
    out.family(name, type, help);
    for (const Summary& group : groups) {
      out.sample(number(std::invoke(value_of, group)), {{"group", group.group}});
    }
  };
  write("shards", Type::gauge, "The shards of a group.", &Summary::count);
  write("shards_unowned", Type::gauge, "Shards without an owner, because no worker is active.",
        &Summary::unowned);
  write("shards_asked", Type::gauge, "Shards that their owners have been asked to release.",
        &Summary::asked);
  write("shard_workers", Type::gauge, "The workers of a group with shards, in any state.",
        &Summary::workers);
  write("shard_workers_condemned", Type::gauge,
        "Workers that keep their shards only until their leases end.", &Summary::condemned);
  write("shard_workers_draining", Type::gauge, "Workers that are drained, and get no shards.",
        &Summary::draining);
  write("shard_stuck_seconds", Type::gauge,
        "The longest that a worker has now been asked for shards without releasing one.",
        [](const Summary& group) { return Seconds(group.stuck_for).count(); });
  write("shard_moves_total", Type::counter,
        "Shards that went to another owner since the group was last empty.", &Summary::moves);
}

int health_number(Health health) {
  switch (health) {
    case Health::passing:
      return 2;
    case Health::warning:
      return 1;
    case Health::critical:
      return 0;
  }
  return 0;
}

void write_services(MetricsText& out, const MetricsSample& sample) {
  out.family("service_checks_total", Type::counter,
             "Checks of this agent's own services, by what they found.");
  for (const Health health : {Health::passing, Health::warning, Health::critical}) {
    out.sample(number(sample.status.checks.at(static_cast<std::size_t>(health))),
               {{"health", to_text(health)}});
  }
  out.family("service_health", Type::gauge,
             "Services of this agent's own member: 2 passing, 1 warning, 0 critical.");
  for (const Service& service : sample.members.self().services) {
    out.sample(health_number(service.health), {{"service", service.name}, {"id", service.id}});
  }
  out.family("service_drained", Type::gauge,
             "Whether a service of this agent's own member is drained, which makes it critical.");
  const Member& self = sample.members.self();
  for (const Service& service : self.services) {
    out.sample(service.drained || self.drained ? 1 : 0,
               {{"service", service.name}, {"id", service.id}});
  }
}

void write_api(MetricsText& out, const Metrics::Numbers& numbers) {
  out.family("http_answers_total", Type::counter, "Answers of the HTTP API, by status.");
  constexpr std::array<std::string_view, 6> classes = {"", "1xx", "2xx", "3xx", "4xx", "5xx"};
  for (std::size_t i = 2; i < classes.size(); ++i) {
    out.sample(number(numbers.answers.at(i)), {{"status", classes.at(i)}});
  }
  out.counter("http_streams_total", "Event streams that were opened.", number(numbers.streams));
  out.family("http_answer_seconds", Type::histogram, "How long the answers of the HTTP API took.")
      .sample(numbers.answer_times);
}

}  // namespace

/// Counts the answer on its way to the server.
class Metrics::Ticket final : public http::Responder::Ticket {
 public:
  Ticket(Metrics& metrics, http::Responder next) : metrics_(metrics), next_(std::move(next)) {}

  void respond(http::Response response) override {
    metrics_.on_answer(response.status, Clock::now() - begun_);
    next_.respond(std::move(response));
  }
  void stream(std::unique_ptr<http::StreamSource> source) override {
    metrics_.on_stream();
    next_.stream(std::move(source));
  }
  void wait(http::WaitingAnswer answer) override {
    answer.answer = http::late_answer([&metrics = metrics_, inner = std::move(answer.answer),
                                       begun = begun_](http::LateAnswer::Time time) {
      auto response = inner->look(time);
      if (response) metrics.on_answer(response->status, Clock::now() - begun);
      return response;
    });
    next_.wait(std::move(answer));
  }

 private:
  Metrics& metrics_;
  http::Responder next_;
  Clock::time_point begun_ = Clock::now();
};

http::Responder Metrics::counted(const http::Responder& responder) {
  return http::Responder(std::make_shared<Ticket>(*this, responder));
}

void Metrics::on_answer(unsigned status, std::chrono::nanoseconds time) {
  const std::scoped_lock lock(mutex_);
  ++numbers_.answers.at(std::min<std::size_t>(status / status_class, numbers_.answers.size() - 1));
  numbers_.answer_times.add(time);
}

void Metrics::on_stream() {
  const std::scoped_lock lock(mutex_);
  ++numbers_.streams;
}

void Metrics::on_event(const Event& event) {
  const std::scoped_lock lock(mutex_);
  ++numbers_.events.at(static_cast<std::size_t>(event.type));
  if (event.type == EventType::member_suspect) {
    suspected_.insert_or_assign(event.member.name, event.time);
    return;
  }
  const auto suspicion = suspected_.find(event.member.name);
  const bool is_refuted = event.type == EventType::member_alive;
  const bool is_over = is_refuted || event.type == EventType::member_failed ||
                       event.type == EventType::member_leave ||
                       event.type == EventType::member_reap ||
                       event.type == EventType::member_join;  // of another life
  if (suspicion == suspected_.end()) {
    // A crash that the member's host reported, so that nobody had to wait.
    if (event.type == EventType::member_failed) numbers_.failed.add({});
    return;
  }
  if (!is_over) return;
  // The wall clock may have been set back meanwhile.
  const auto time = std::max(event.time - suspicion->second, std::chrono::system_clock::duration{});
  if (is_refuted) numbers_.refuted.add(time);
  if (event.type == EventType::member_failed) numbers_.failed.add(time);
  suspected_.erase(suspicion);
}

std::string metrics_page(const MetricsSample& sample) {
  MetricsText out;
  write_member(out, sample);
  write_counters(out, sample.status);
  write_detector(out, sample.status, sample.numbers);
  write_traffic(out, sample.status);
  write_agreement(out, sample);
  write_incidents(out, sample);
  write_groups(out, sample);
  write_lost_leases(out, sample);
  write_shards(out, sample);
  write_limits(out, sample);
  write_agent_limits(out, sample);
  write_services(out, sample);
  write_api(out, sample.numbers);
  return out.take();
}

}  // namespace rollcall::agent

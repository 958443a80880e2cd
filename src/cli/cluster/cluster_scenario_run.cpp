// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/cluster_scenario_run.hpp"

#include <algorithm>
#include <csignal>
#include <format>
#include <iostream>
#include <string>
#include <thread>

#include "cli/client/agent_client.hpp"
#include "cli/launcher/namespaces.hpp"

namespace rollcall::cli {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

constexpr auto look_again_after = 50ms;
constexpr auto answer_patience = 5s;
constexpr auto start_patience = 60s;

std::string complaint_of(const launcher::Done& done) {
  if (done) return "";
  std::string text = done.error().what + ": " + done.error().why;
  for (const std::string& detail : done.error().details) text += "; " + detail;
  return text;
}

Names sorted(Names names) {
  std::ranges::sort(names);
  return names;
}

std::string seen(const View& view) {
  return view.number == 0 ? "no view" : api::to_json(view);
}

class ScenarioRun {
 public:
  /// Why not; empty: done, or so.
  using Complaint = std::string;

  ScenarioRun(launcher::LaunchedCluster& cluster, const ClusterScenario& scenario,
              const launcher::Shape& shape)
      : cluster_(cluster),
        scenario_(scenario),
        shape_(shape) {}

  // --- what is done ------------------------------------------------------------------------------

  Complaint perform(const StartStep& step) {
    for (const std::string& node : step.nodes) {
      if (auto complaint = start_next(node); !complaint.empty()) return complaint;
      // Or two that are quick would be one view, and which number comes next a matter of chance.
      const auto is_in_view = [this](const std::string& one) { return look_for_itself(one); };
      if (auto complaint = until({node}, ExpectStep{}.within, is_in_view); !complaint.empty()) {
        return complaint;
      }
    }
    return "";
  }

  static Complaint perform(const WaitStep& step) {
    std::this_thread::sleep_for(step.time);
    return "";
  }

  Complaint perform(const SignalStep& step) {
    switch (step.what) {
      case SignalStep::What::kill:
        return complaint_of(cluster_.kill(step.nodes, SIGKILL));
      case SignalStep::What::pause:
        return complaint_of(cluster_.pause(step.nodes));
      case SignalStep::What::resume:
        return complaint_of(cluster_.resume(step.nodes));
    }
    return "";
  }

  Complaint perform(const PartitionStep& step) {
    return complaint_of(cluster_.partition(step.groups));
  }

  Complaint perform(const CutStep& step) {
    using launcher::Ways;
    return complaint_of(cluster_.cut(step.from, step.to, step.both_ways ? Ways::both : Ways::one));
  }

  Complaint perform(const HealStep&) { return complaint_of(cluster_.heal()); }

  Complaint perform(const RemoveStep& step) {
    // Asked without waiting for more than the request to be taken: a partly delivered removal has
    // no answer.
    (void)ask(step.at, api::leave_group,
              {.path = {"cluster", step.node}, .query = {{"cause", "removed"}, {"timeout", "1s"}}});
    return "";
  }

  Complaint perform(const JoinStep& step) {
    const auto answer = ask(step.at, api::join_group,
                            {.path = {step.group, step.id}, .body = {.address = "127.0.0.1:1"}});
    return answer ? "" : answer.error();
  }

  // --- what must be seen -------------------------------------------------------------------------

  Complaint perform(const ExpectStep& step) {
    return until(step.at, step.within, [&](const std::string& node) { return look(step, node); });
  }

  Complaint perform(const HistoryStep& step) {
    return until(step.at, step.within, [&](const std::string& node) { return look(step, node); });
  }

 private:
  template <class Look>
  static Complaint until(const Names& at, Duration within, const Look& look) {
    const Clock::time_point deadline =
        Clock::now() + std::chrono::duration_cast<Clock::duration>(within);
    for (const std::string& node : at) {
      while (true) {
        const Complaint complaint = look(node);
        if (complaint.empty()) break;
        if (Clock::now() >= deadline) return std::string(node).append(" ").append(complaint);
        std::this_thread::sleep_for(look_again_after);
      }
    }
    return "";
  }

  Complaint look_for_itself(const std::string& node) {
    const auto view = ask(node, api::get_current_view);
    if (!view) return view.error();
    return std::ranges::count(view->members, node) > 0 ? "" : "is not in " + seen(*view);
  }

  Complaint start_next(const std::string& node) {
    if (known_ < scenario_.nodes && node == launcher::node_name(known_)) {
      launcher::UpOptions up{.shape = shape_,
                             .driver = scenario_.driver,
                             .extra = scenario_.flags,
                             .allow_faults = true,
                             .patience = start_patience};
      up.shape.nodes = ++known_;
      return complaint_of(cluster_.up(up));
    }
    const auto records = cluster_.nodes({node});
    if (!records) return records.error().why + "; nodes are first started in their order";
    return complaint_of(cluster_.start({node}, start_patience));
  }

  template <class T, class Body>
  std::expected<client::AnswerOf<T>, std::string> ask(const std::string& node,
                                                      const api::Operation<T, Body>& operation,
                                                      client::Request<Body> request = {}) {
    const auto records = cluster_.nodes({node});
    if (!records) return std::unexpected(records.error().why);
    const launcher::NodeRecord& record = records->front();
    request.timeout = answer_patience;
    return launcher::within(
        record.network, [&]() -> std::expected<client::AnswerOf<T>, std::string> {
          auto answer =
              cli::ask(agent_of_environment(record.api()), "run-scenario", operation, request);
          if (!answer) return std::unexpected("says: " + answer.error().why);
          return *std::move(answer);
        });
  }

  Complaint look(const ExpectStep& step, const std::string& node) {
    if (step.writable) {
      if (auto complaint = look_for_writes(node, *step.writable); !complaint.empty()) {
        return complaint;
      }
    }
    if (!step.view && !step.members && !step.leader && !step.cause) return "";
    const auto view = ask(node, api::get_current_view);
    if (!view) return view.error();
    const bool is_so = (!step.view || view->number == *step.view) &&
                       (!step.members || sorted(view->members) == sorted(*step.members)) &&
                       (!step.leader || view->leader == *step.leader) &&
                       (!step.cause || view->cause == *step.cause);
    return is_so ? "" : "has " + seen(*view);
  }

  Complaint look_for_writes(const std::string& node, bool expected) {
    const auto answer = ask(node, api::join_group,
                            {.path = {"scenario", node},
                             .query = {{"timeout", "1s"}},
                             .body = {.address = "127.0.0.1:1"}});
    if (answer.has_value() == expected) return "";
    return expected ? "refuses writes: " + answer.error() : "takes writes";
  }

  Complaint look(const HistoryStep& step, const std::string& node) {
    const auto list =
        ask(node, api::list_views, {.query = {{"since", std::to_string(step.from - 1)}}});
    if (!list) return list.error();
    std::uint64_t number = step.from;
    for (const Names& members : step.views) {
      const auto view =
          std::ranges::find_if(list->views, [&](const auto& one) { return one->number == number; });
      if (view == list->views.end()) return "has no view " + std::to_string(number);
      if (sorted((*view)->members) != sorted(members)) return "has " + seen(**view);
      ++number;
    }
    return "";
  }

  launcher::LaunchedCluster& cluster_;
  const ClusterScenario& scenario_;
  const launcher::Shape& shape_;
  std::size_t known_ = 0;  // nodes that the cluster has so far
};

}  // namespace

terminal::Outcome<terminal::ExitCode> run_steps(launcher::LaunchedCluster& cluster,
                                                const ClusterScenario& scenario,
                                                const launcher::Shape& shape) {
  ScenarioRun run(cluster, scenario, shape);
  const Clock::time_point begin = Clock::now();
  for (const ScenarioStep& step : scenario.steps) {
    const std::string what = to_text(step.action);
    const std::string complaint =
        std::visit([&run](const auto& action) { return run.perform(action); }, step.action);
    if (!complaint.empty()) {
      return terminal::refused(scenario.name,
                               std::format("line {}: {}: {}", step.place.line, what, complaint));
    }
    const auto tenths = (Clock::now() - begin) / 100ms;
    std::cout << std::format("{}.{} s  {}\n", tenths / 10, tenths % 10, what) << std::flush;
  }
  return terminal::ExitCode::done;
}

}  // namespace rollcall::cli

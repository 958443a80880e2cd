// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/reason.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "base/phrases.hpp"

namespace rollcall::consensus {
namespace {

std::string absentees_text(const Reason& reason) {
  std::vector<std::string> texts;
  texts.reserve(reason.absentees.size());
  for (const Absentee& one : reason.absentees) texts.push_back(to_text(one));
  return joined(texts);
}

std::string missing_text(const Reason& reason) {
  return absentees_text(reason) + (reason.absentees.size() == 1 ? " is missing" : " are missing");
}

std::string quorum_advice(const Reason& reason) {
  const auto is_any = [&](Absentee::Why why) {
    return std::ranges::count(reason.absentees, why, &Absentee::why) > 0;
  };
  std::string text = "; more than half of them are needed";
  if (is_any(Absentee::Why::outdated)) return text + "; 'rollcall doctor' has the step to take";
  if (is_any(Absentee::Why::suspect)) {
    text += "; this member or they may be cut off, so run 'rollcall doctor' first";
  }
  if (!reason.has_log) {
    return text +
           (is_any(Absentee::Why::without_data)
                ? "; run 'rollcall recover' on a voter that has its data"
                : "; start them") +
           ", or if all are lost, restart no agent, and save a copy with "
           "'rollcall backup --local FILE' at one that has run since before the loss";
  }
  return text +
         (is_any(Absentee::Why::without_data) ? "; if that data is gone for good"
                                              : "; start them, or if they are lost") +
         ", 'rollcall recover' continues with what is left";
}

// Each of the following words one group of kinds, and returns an empty text for the others.

std::string own_state_text(const Reason& reason) {
  switch (reason.kind) {
    case Reason::Kind::just_started:
      return "this member has just started";
    case Reason::Kind::not_caught_up:
      return "this member has not caught up with the Raft log yet";
    case Reason::Kind::fallen_behind:
      return "this member has fallen behind the Raft log, and cannot confirm writes: run 'rollcall "
             "doctor' to check its network";
    case Reason::Kind::writes_wait:
      return "writes through this member are not confirmed in time: run 'rollcall doctor' to check "
             "its network and the voters' disks";
    case Reason::Kind::led_before_restart:
      return "this member led the cluster before it restarted, and waits for the next view";
    case Reason::Kind::disk_refuses:
      return "the data directory cannot be written to: check whether its disk is full or read-only";
    case Reason::Kind::disk_hangs:
      return "a write to the data directory has been pending for seconds: check whether its disk "
             "hangs";
    case Reason::Kind::disk_error:
    case Reason::Kind::engine_error:
    case Reason::Kind::stopped:
      return reason.subject;
    default:
      return {};
  }
}

std::string no_log_text(const Reason& reason) {
  const std::string needed = std::to_string(reason.needed);
  switch (reason.kind) {
    case Reason::Kind::no_voter_answered:
      return "no voter has answered yet";
    case Reason::Kind::no_other_voter_answered:
      return "no other voter has answered yet";
    case Reason::Kind::log_lost:
      return "the Raft log " + to_text(reason.log) +
             " that this member took part in is missing from its data directory, and none of its "
             "voters has answered yet: start the others; if none of them has it either, remove the "
             "data directory";
    case Reason::Kind::too_few_founders:
      return "no Raft log was created: " + needed + " members with --bootstrap-expect " + needed +
             " are needed, and " + std::to_string(reason.present) + " are here";
    case Reason::Kind::seeds_silent:
      return "no Raft log was created: most of the members to join are silent, and may have one. "
             "Check the network, or start one of them; to create a new cluster without them, set "
             "begin-after";
    case Reason::Kind::listens_before_founding:
      return "the cluster is still starting: this member looks for others before it creates the "
             "Raft log";
    case Reason::Kind::no_founder:
      return "no Raft log was created: this member waits for its cluster to be founded. If the "
             "cluster exists already, start its other members, or name them in --join. For a new "
             "cluster, run 'rollcall bootstrap' once, or call bootstrap() in a program";
    default:
      return {};
  }
}

std::string no_leader_text(const Reason& reason) {
  const std::string voters = "no leader: of the voters " + joined(reason.voters);
  const std::string missing = voters + ", these are missing: " + absentees_text(reason);
  switch (reason.kind) {
    case Reason::Kind::no_voter_known:
      return "no leader: this member does not know any voter yet";
    case Reason::Kind::electing:
      if (!reason.absentees.empty()) return missing + "; the others are about to elect one";
      return "no leader: waiting for an election among the voters " + joined(reason.voters);
    case Reason::Kind::election_overdue:
      return (reason.absentees.empty() ? voters + " none is known to lead, although all are listed"
                                       : missing + "; the others have not elected one") +
             "; this member or they may be cut off, or have a full or damaged disk: run 'rollcall "
             "doctor' on each voter";
    case Reason::Kind::no_quorum:
      return missing + quorum_advice(reason);
    case Reason::Kind::changes_cluster:
      return "this member is about to follow another Raft log";
    default:
      return {};
  }
}

std::string shortfall_text(const Reason& reason) {
  const std::string seats = "of " + std::to_string(reason.needed) + " voters";
  switch (reason.kind) {
    case Reason::Kind::leader_listens:
      return "a new leader listens for the voters";
    case Reason::Kind::voters_silent:
      return seats + ", these do not answer: " + absentees_text(reason);
    case Reason::Kind::too_few_voters:
      return std::to_string(reason.present) + " " + seats +
             " are present; the next members that catch up become voters";
    case Reason::Kind::voters_missing:
      return (reason.absentees.size() == 1 ? "voter " : "voters ") + missing_text(reason);
    case Reason::Kind::voters_not_reached:
      return "not all voters have been reached since this member started: " +
             (reason.absentees.empty()
                  ? "'rollcall voters' at " + reason.subject + ", the leader, shows what is missing"
                  : missing_text(reason));
    case Reason::Kind::voter_stopping:
      return "voter " + reason.subject + " is stopping";
    case Reason::Kind::only_voter_in_memory:
      return "this member is the only voter and has no data directory, so all groups are lost if "
             "it crashes; run three members with data directories";
    case Reason::Kind::leader_left:
      return reason.subject +
             " has left, but still leads the Raft log: add a member that can take its vote";
    case Reason::Kind::no_all_clear:
      if (reason.subject.empty()) return "no leader of the Raft log confirms that all voters work";
      return reason.subject +
             ", the Raft log's leader, does not confirm that all voters work; run 'rollcall "
             "voters' there for details";
    default:
      return {};
  }
}

std::string fork_text(const Reason& reason) {
  const auto alarm = [&](const char* evidence) {
    return "the Raft log has forked: " + reason.subject + evidence +
           ". A voter's disk has probably lost writes. This member has stopped answering; see \"A "
           "forked log\" in docs/troubleshooting.md";
  };
  switch (reason.kind) {
    case Reason::Kind::fork_reported:
      return alarm(" has the evidence");
    case Reason::Kind::second_leader:
      return alarm(" leads a term that has another leader");
    case Reason::Kind::history_contradicted:
      return alarm(" and this member disagree about committed entries");
    default:
      return {};
  }
}

}  // namespace

std::string to_text(const Reason& reason) {
  if (!reason) return {};
  for (const auto words :
       {own_state_text, no_log_text, no_leader_text, shortfall_text, fork_text}) {
    if (std::string text = words(reason); !text.empty()) return text;
  }
  return "error " + std::to_string(std::to_underlying(reason.kind)) + " of the Raft log";
}

std::string to_text(const Absentee& absentee) {
  switch (absentee.why) {
    case Absentee::Why::silent:
      return absentee.name;
    case Absentee::Why::suspect:
      return absentee.name + " (suspect)";
    case Absentee::Why::without_data:
      return absentee.name + " (runs without its data)";
    case Absentee::Why::awaits_successor:
      return absentee.name + " (runs, but waits for another member to take its vote)";
    case Absentee::Why::stores_nothing:
      return absentee.name + " (runs, but stores nothing: check its disk)";
    case Absentee::Why::cannot_apply:
      return absentee.name +
             " (runs, but cannot apply the Raft log: check its version and its log)";
    case Absentee::Why::outdated:
      return absentee.name + " (runs, but is refused because its release is too old)";
    case Absentee::Why::unreachable:
      return absentee.name +
             " (runs, but does not answer the leader: check its TCP port and its disk)";
  }
  ROLLCALL_CHECK(false);
}

}  // namespace rollcall::consensus

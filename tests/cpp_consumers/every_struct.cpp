// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Programs name the fields that they set. Where one of the others had no default of its own,
// -Wextra would object to each of these lines.
#include <rollcall/rollcall.hpp>

namespace rollcall {

void name_some_fields() {
  static_cast<void>(JoinAttempt{.joined = true});
  static_cast<void>(JoinReport{});
  static_cast<void>(Status{.phase = Phase::joined});
  static_cast<void>(EventBatch{.gap = true});
  static_cast<void>(CandidateOptions{.id = "a"});
  static_cast<void>(Candidate::Leadership{.token = 1});
  static_cast<void>(FieldProblem{.message = "a"});
  static_cast<void>(Error{.code = ErrorCode::timeout});
  static_cast<void>(Event{.index = 1});
  static_cast<void>(Fault{.drop = 1});
  static_cast<void>(Freeze{});
  static_cast<void>(FaultPlan{.freeze = Freeze{}});
  static_cast<void>(FaultInForce{.address = "a"});
  static_cast<void>(FaultCounts{.dropped = 1});
  static_cast<void>(FaultsInForce{.counts = {.dropped = 1}});
  static_cast<void>(FaultsInForce::FreezeInForce{.freeze = {}});
  static_cast<void>(GroupCheck{.type = CheckType::tcp});
  static_cast<void>(GroupMemberSpec{.address = "a"});
  static_cast<void>(GroupMember{.since = 1});
  static_cast<void>(View{.number = 1});
  static_cast<void>(Group{.members = {}});
  static_cast<void>(ViewChange{.view = {.number = 1}});
  static_cast<void>(ViewChange::Departure{.id = "a"});
  static_cast<void>(GroupOutcome{.changed = true});
  static_cast<void>(ClusterLeader{.view = 1});
  static_cast<void>(AgreementStatus{.term = 1});
  static_cast<void>(AgreementStatus::GivenUp{.successor = "a"});
  static_cast<void>(Member{.incarnation = 1});
  static_cast<void>(AgreementOptions{.enabled = true});
  static_cast<void>(Options{.cluster = "a"});
  static_cast<void>(ClusterSettings{.suspicion = false});
  static_cast<void>(SettingsVersion{.number = 1});
  static_cast<void>(SettingsInForce{.is_local = true});
  static_cast<void>(SettingsChange{.suspicion = false});
  static_cast<void>(SettingDifference{.from = "a"});
  static_cast<void>(SettingsNews{.is_local = true});
  static_cast<void>(Steadiness{.penalty = 1});
}

}  // namespace rollcall

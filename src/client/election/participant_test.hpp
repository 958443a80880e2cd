// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <utility>

#include "client/election/dispatcher.hpp"

namespace rollcall::election {

/// A participant on one thread, in virtual time.
class PlainParticipant final : public Participant {
 public:
  /// The test advances `now`.
  PlainParticipant(CandidateOptions given, std::string claim, std::size_t agents,
                   const Instant& now)
      : candidacy(std::move(given), std::move(claim), agents, now),
        now_(now) {}

  [[nodiscard]] const CandidateOptions& options() const override { return candidacy.options(); }
  Candidacy::Agenda apply(const Input& input) override {
    if (input) input(candidacy, now_);
    return agenda_ = candidacy.agenda(now_);
  }
  void on_answer(Action action, const Answer& answer) override {
    candidacy.on_answer(action, answer, now_);
  }
  /// Whether the dispatcher needs an update.
  [[nodiscard]] bool has_changed() const { return candidacy.agenda(now_) != agenda_; }

  Candidacy candidacy;

 private:
  const Instant& now_;
  Candidacy::Agenda agenda_;
};

}  // namespace rollcall::election

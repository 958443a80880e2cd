// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "base/schema/settings.hpp"
#include "daemon/agent/logs/answer_jobs.hpp"
#include "rollcall/agent.hpp"

namespace rollcall::agent {

/// Answers other members that search this one's logs, or have it write one. Only the settings
/// searchable-logs and generated-logs say where.
///
/// Threads: one for each search (AnswerJobs).
class LogAnswers {
 public:
  LogAnswers(const schema::Settings& settings, Agent& agent);
  /// Ends what runs.
  void stop();

 private:
  AnswerJobs jobs_;
  std::vector<Subscription> subscriptions_;  // last: they use the jobs
};

}  // namespace rollcall::agent

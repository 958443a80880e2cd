// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/log_answers.hpp"

#include <expected>
#include <string>
#include <utility>

#include "daemon/agent/logs/log_generator.hpp"
#include "daemon/agent/logs/log_order.hpp"
#include "daemon/agent/logs/log_question.hpp"
#include "daemon/agent/logs/log_search.hpp"

namespace rollcall::agent {

namespace {

using SearchOutcome = std::expected<std::string, std::string>;

}  // namespace

LogAnswers::LogAnswers(const schema::Settings& settings, Agent& agent) {
  std::vector<std::string> searchable = settings.searchable_logs;
  const std::string& directory = settings.generated_logs;
  if (!directory.empty()) searchable.push_back(generated_log_path(directory, settings.name));

  subscriptions_.push_back(agent.answer_in_parts(
      std::string(log_search_query), [this, searchable](const ReceivedQuery& query) {
        return jobs_.start([searchable, payload = query.payload](PartSink& sink) -> SearchOutcome {
          const auto question = parse_log_question(payload);
          if (!question) return std::unexpected(question.error());
          return search_logs(searchable, *question, sink);
        });
      }));
  subscriptions_.push_back(agent.answer_in_parts(
      std::string(log_generate_query),
      [this, directory, name = settings.name](const ReceivedQuery& query) {
        return jobs_.start(
            [directory, name, payload = query.payload](PartSink& sink) -> SearchOutcome {
              auto order = parse_log_order(payload);
              if (!order) return std::unexpected(order.error());
              order->recipe.member = name;
              return generate_log(directory, *order, sink);
            });
      }));
}

void LogAnswers::stop() {
  subscriptions_.clear();
  jobs_.stop();
}

}  // namespace rollcall::agent

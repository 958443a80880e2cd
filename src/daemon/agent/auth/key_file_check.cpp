// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/auth/key_file_check.hpp"

#include <memory>
#include <string>

#include "base/phrases.hpp"
#include "embedded/runtime/storage/key_file.hpp"
#include "system/io/process/worker.hpp"

namespace rollcall::agent {
namespace {

constexpr std::size_t key_checks_waiting_max = 8;

struct KeyFileCheck {
  std::string file;
  std::string cluster;

  [[nodiscard]] std::string difference_from(const std::string& in_use) const {
    const auto ring = runtime::read_keys({.file = file}, cluster);
    if (!ring) return "is unusable: " + ring.error().message;
    const std::string in_file = joined(
        (*ring)->keys(), " ", [](const seal::Key& key) { return seal::key_id_text(key.id); });
    return in_file == in_use ? "" : "has " + in_file + ", but the agent uses " + in_use;
  }
};

}  // namespace

Subscription answer_key_file_checks(const schema::Settings& settings, Agent& agent) {
  if (settings.key_file.empty()) return {};
  const KeyFileCheck check{.file = settings.key_file, .cluster = settings.cluster};
  const auto reader = std::make_shared<io::Worker>("rollcall-keys", key_checks_waiting_max,
                                                   io::Worker::AtEnd::abandon);
  return agent.answer_queries(
      key_file_query, [&agent, check, reader](const ReceivedQuery&, const AnswerQuery& answer) {
        agent.keys([check, reader, answer](const std::expected<KeyReport, Error>& report) {
          if (!report) return answer(std::unexpected(report.error().message));
          const bool is_taken = reader->post([check, answer, in_use = joined(report->keys, " ")] {
            answer(check.difference_from(in_use));
          });
          if (!is_taken) answer(std::unexpected(reader->why_refused("its disk is busy")));
        });
      });
}

}  // namespace rollcall::agent

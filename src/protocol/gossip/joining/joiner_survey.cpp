// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
// A new machine asks all its seeds for their cluster before it joins one.
#include <algorithm>
#include <utility>
#include <vector>

#include "protocol/gossip/joining/joiner.hpp"
#include "protocol/gossip/membership/lineage.hpp"

namespace rollcall::gossip {
namespace {

bool awaits_answer(const JoinSeed& seed) {
  const auto is_asking = [](const AskedAddress& one) { return one.exchange.has_value(); };
  return !seed.settled &&
         (seed.resolve || seed.has_more() || std::ranges::any_of(seed.asked, is_asking));
}

}  // namespace

bool Joiner::is_new() const {
  return context_.config.lineage != nullptr && context_.config.lineage->own().is_empty();
}

bool Joiner::needs_survey(const JoinSeed& seed) const {
  if (!is_new() || seed.stage == JoinStage::lan) return false;
  const auto has_seed = [&seed](const JoinTry& one) {
    return std::ranges::any_of(one.seeds, [&](const JoinSeed& each) { return &each == &seed; });
  };
  const auto attempt = std::ranges::find_if(tries_, has_seed);
  if (attempt == tries_.end() || attempt->has_surveyed) return false;
  return attempt->purpose != JoinPurpose::merge &&
         (attempt->seeds.size() > 1 || seed.addresses.size() > 1);
}

void Joiner::on_surveyed(const Place& place, const wire::JoinReply& reply) {
  AskedAddress& asked = place.its_address();
  const bool names_cluster = reply.status == wire::JoinStatus::welcome && !reply.records.empty() &&
                             membership_.objection_to(reply.records.front()).empty();
  if (place.attempt->has_surveyed) return ask_again(place);
  asked.claim =
      names_cluster ? context_.config.lineage->claim_of(reply.records.front()) : ClusterClaim{};
  place.attempt->survey_ends = std::min(place.attempt->survey_ends, context_.now + survey_time);
}

Joiner::SurveyAnswers Joiner::take_survey_answers(JoinTry& attempt) {
  SurveyAnswers answers;
  for (std::size_t i = 0; i < attempt.seeds.size(); ++i) {
    for (std::size_t j = 0; j < attempt.seeds[i].asked.size(); ++j) {
      const auto claim = std::exchange(attempt.seeds[i].asked[j].claim, std::nullopt);
      if (claim) answers.emplace_back(Place{&attempt, i, j}, *claim);
    }
  }
  return answers;
}

void Joiner::join_none(JoinTry& attempt, const SurveyAnswers& answers) {
  end_exchanges(attempt);
  for (JoinSeed& seed : attempt.seeds) {
    if (!seed.settled) settle(seed, false, "did not answer in time");
  }
  for (const auto& [place, claim] : answers) {
    const std::string id = claim.id.is_nobody() ? "" : " (here " + to_text(claim.id) + ")";
    place.its_seed().outcome = std::string(seeds_disagree_text) + id;
  }
}

void Joiner::end_survey_if_due(JoinTry& attempt) {
  if (attempt.survey_ends == never) return;
  if (context_.now < attempt.survey_ends && std::ranges::any_of(attempt.seeds, awaits_answer)) {
    return;
  }
  attempt.survey_ends = never;
  attempt.has_surveyed = true;
  const SurveyAnswers answers = take_survey_answers(attempt);
  if (answers.empty()) return;
  const ClusterClaim chosen =
      std::ranges::min(answers, &ClusterClaim::outweighs, &SurveyAnswers::value_type::second)
          .second;
  const bool do_disagree = std::ranges::any_of(answers, [&](const auto& answer) {
    return !answer.second.is_tentative && chosen.contradicts(answer.second);
  });
  // A cluster that is silent for a moment has not become the right one.
  const bool is_complete = std::ranges::all_of(attempt.seeds, [&](const JoinSeed& seed) {
    return seed.is_self || std::ranges::any_of(answers, [&](const auto& answer) {
             return &answer.first.its_seed() == &seed;
           });
  });
  if (do_disagree || is_complete) membership_.set_seeds_disagree(do_disagree);
  if (do_disagree || do_seeds_disagree()) return join_none(attempt, answers);
  for (const auto& [place, claim] : answers) {
    chosen.contradicts(claim) ? give_up(place, "is about to join another seed") : ask_again(place);
  }
}

}  // namespace rollcall::gossip

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/detector/detector.hpp"
#include "protocol/gossip/exchanges.hpp"
#include "protocol/gossip/joining/join_attempt.hpp"
#include "protocol/gossip/joining/lan_search.hpp"
#include "protocol/gossip/joining/outlook.hpp"
#include "protocol/gossip/joining/seed_watch.hpp"
#include "protocol/gossip/membership/membership.hpp"
#include "protocol/gossip/membership/name_claim.hpp"

namespace rollcall::gossip {

inline constexpr std::string_view seeds_disagree_text =
    "the seeds of this member belong to different clusters, so it joins none of them; correct "
    "'join'";

/// Told of what joining leads to.
class JoinListener {
 public:
  virtual ~JoinListener() = default;
  /// Before the records of the reply are learned.
  virtual void on_welcomed(const wire::JoinReply& reply) = 0;
  virtual void on_joined() = 0;
  /// No seed could be joined; it will be tried again if there is somewhere to go back to.
  virtual void on_not_joined() = 0;
  /// A live process elsewhere has this node's name.
  virtual void on_name_in_use(const NameClaim::Rival& holder) = 0;
};

/// Joins a cluster through any of its members, and rejoins whenever this node finds itself alone.
/// It retries with jittered back-off until told to stop.
///
/// Order:  an attempt goes through the stages of JoinStage that have any addresses. Within a stage,
///         all seeds are asked in parallel after their names are resolved again, with address_gap
///         between the addresses of one name. The next stage begins when the whole stage has
///         failed, or at the latest after stage_time; slow seeds continue alongside it. The first
///         welcome ends the attempt.
/// Limits: seeds_max seeds of a list, addresses_max addresses of each, saved_peers_max saved peers,
///         lan_found_max members of the LAN a try; merges_max merges at once. Addresses wait while
///         Exchanges::open_max are being asked.
class Joiner {
 public:
  static constexpr std::size_t seeds_max = 64;
  static constexpr std::size_t addresses_max = 16;
  static constexpr std::size_t saved_peers_max = 16;
  static constexpr std::size_t lan_found_max = 8;
  static constexpr std::size_t merges_max = 4;
  static constexpr unsigned boot_raises_max = 4;
  static constexpr Duration stage_time = std::chrono::seconds(1);
  static constexpr Duration survey_time = std::chrono::seconds(1);
  static constexpr Duration retry_gap = std::chrono::milliseconds(200);
  static constexpr unsigned retries_max = 10;
  static constexpr Duration address_gap = std::chrono::milliseconds(100);

  Joiner(Context& context, Exchanges& exchanges, Membership& membership, NameClaim& claim,
         JoinListener& listener)
      : context_(context),
        exchanges_(exchanges),
        membership_(membership),
        claim_(claim),
        listener_(listener),
        lan_(context),
        outlook_(context, lan_) {}

  void set_homes(std::vector<HostPort> seeds, std::vector<Address> saved_peers);
  [[nodiscard]] bool has_homes() const { return stage_after(JoinStage::none).has_value(); }

  /// Tries the homes now, and again until it succeeds.
  void go_home();
  /// Tries the homes again after the back-off.
  void go_home_later();
  /// Tries the seeds of a command. They are remembered for later rejoins when one of them is
  /// joined, or immediately if the command says to keep trying.
  void join(CommandId id, const JoinCommand& command);
  /// After a change of cluster: asks that member of the new one, and else the homes.
  void go_to(const std::optional<Address>& seed);
  /// Ends every try, the ones in the background too.
  void cancel();

  void on_resolved(ResolveId id, std::span<const Address> addresses, ResolveError error);
  void on_hosts(std::span<const HostPort> hosts);
  void on_reply(ExchangeId id, const wire::Envelope& envelope, const wire::StreamMessage& reply);
  void on_failed(ExchangeId id, ExchangeError error);
  /// The look at another holder of the name, begun for a join, has ended.
  void on_claim_settled(const NameClaim::Rival& rival, NameClaim::Outcome outcome);
  /// Another member of the cluster looks for members on the LAN.
  void on_seek(const Address& from, const LifeId& seeker);
  /// A member on the LAN has answered.
  void on_here(const Address& from, const LifeId& life);

  void on_deadline();
  [[nodiscard]] Instant next_deadline() const;

  [[nodiscard]] JoinStage stage() const;
  [[nodiscard]] const JoinTrouble& trouble() const { return trouble_; }
  /// There are members where this node was sent to, and they and it do not take one another for
  /// members of one cluster: one has another key, or no identity, or is too old. Until it is in a
  /// cluster.
  [[nodiscard]] bool is_shut_out() const {
    const bool has_outdated_seeds = has_asked_outdated_ && !membership_.outdated().empty();
    return ((is_shut_out_ || has_outdated_seeds) && wants_in()) || do_seeds_disagree();
  }
  [[nodiscard]] bool do_seeds_disagree() const {
    return membership_.do_seeds_disagree() && is_new();
  }
  [[nodiscard]] std::size_t seed_count() const { return std::max(homes_.size(), hosts_.size()); }
  [[nodiscard]] bool is_trying() const { return !tries_.empty(); }

 private:
  /// A seed and one of its addresses, by number: both lists grow while they are gone through.
  struct Place {
    JoinTry* attempt = nullptr;
    std::size_t seed = 0;
    std::size_t asked = 0;

    [[nodiscard]] JoinSeed& its_seed() const { return attempt->seeds[seed]; }
    [[nodiscard]] AskedAddress& its_address() const { return its_seed().asked[asked]; }
  };

  // Beginning.
  void set_goes_home();
  void begin(JoinTry attempt);
  void add_name(JoinTry& attempt, const HostPort& name, JoinStage stage);
  static void add_address(JoinTry& attempt, const Address& address, JoinStage stage,
                          const LifeId& life = {});
  [[nodiscard]] std::optional<JoinStage> stage_after(JoinStage stage) const;
  void enter(JoinTry& attempt, JoinStage stage);
  void merge(const Address& address, const LifeId& life);

  // Asking.
  void ask_next(JoinSeed& seed);
  void ask_again(const Place& place);
  bool ask(AskedAddress& asked);
  [[nodiscard]] std::string why_not(const Address& address) const;
  void give_up(const Place& place, std::string outcome);
  void note_shut_out(const Place& place);
  static void settle(JoinSeed& seed, bool joined, std::string outcome);
  [[nodiscard]] std::optional<Place> find(ExchangeId id);

  // Answers.
  void handle_reply(const Place& place, const wire::Envelope& envelope,
                    const wire::StreamMessage& reply);
  void handle_join_reply(const Place& place, const wire::JoinReply& reply);
  void on_foreign(const Place& place, const wire::Update& answerer);
  std::string refusal_of_outdated(const wire::JoinReply& reply);
  void welcome(const Place& place, const wire::JoinReply& reply);
  void raise_boot(const Place& place, const wire::Update& known);
  void look_for_rival(const Place& place, const wire::Update& rival);
  void settle_claim(const Place& place, const NameClaim::Rival& rival, NameClaim::Outcome outcome);

  // The survey (joiner_survey.cpp).
  /// This node belongs to no cluster yet.
  [[nodiscard]] bool is_new() const;
  [[nodiscard]] bool needs_survey(const JoinSeed& seed) const;
  void on_surveyed(const Place& place, const wire::JoinReply& reply);
  using SurveyAnswers = std::vector<std::pair<Place, ClusterClaim>>;
  static SurveyAnswers take_survey_answers(JoinTry& attempt);
  void join_none(JoinTry& attempt, const SurveyAnswers& answers);
  void end_survey_if_due(JoinTry& attempt);

  // Ends.
  void finish_settled();
  /// Goes on to the stages that are due; true when the try is at its end.
  bool advance(JoinTry& attempt);
  void finish(JoinTry& attempt);
  void end_exchanges(JoinTry& attempt);
  void go_on_merging(const JoinTry& attempt);
  [[nodiscard]] static std::vector<JoinAttempt> outcomes(const JoinTry& attempt);
  void remember(const std::vector<HostPort>& seeds);
  void schedule_retry();
  [[nodiscard]] bool wants_in() const;
  [[nodiscard]] const JoinTry* find_try(JoinPurpose purpose) const;
  [[nodiscard]] JoinTry* find_try(JoinPurpose purpose);

  Context& context_;
  Exchanges& exchanges_;
  Membership& membership_;
  NameClaim& claim_;
  JoinListener& listener_;
  LanSearch lan_;
  Outlook outlook_;
  SeedWatch seed_watch_{context_, lan_};
  std::vector<HostPort> homes_;
  std::vector<HostPort> hosts_;  // of the hosts file, as last read
  std::vector<Address> saved_peers_;
  std::vector<JoinTry> tries_;
  bool goes_home_ = false;
  Duration back_off_{};
  Instant next_try_ = never;
  JoinTrouble trouble_;
  bool is_shut_out_ = false;
  bool has_asked_outdated_ = false;
};

}  // namespace rollcall::gossip

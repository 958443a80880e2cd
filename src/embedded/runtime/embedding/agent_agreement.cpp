// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/agent_agreement.hpp"

#include <utility>

#include <sys/random.h>

#include "base/check.hpp"
#include "base/prng.hpp"
#include "base/schema/errors.hpp"
#include "embedded/runtime/agreement/voters_log.hpp"
#include "embedded/runtime/etcd/etcd_log.hpp"
#include "embedded/runtime/storage/backup.hpp"
#include "embedded/runtime/storage/store.hpp"
#include "protocol/wire/datagram.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/random_seed.hpp"

namespace rollcall::runtime {
namespace {

VotersLogSetup voters_setup(const Options& options, const consensus::LogId& kept_log,
                            const std::vector<consensus::EndedLog>& ended) {
  const AgreementOptions& agreement = options.agreement;
  VotersLogSetup setup;
  setup.config.self = options.name;
  setup.config.timing.election_timeout = agreement.election_timeout;
  setup.config.begins_alone = agreement.is_introducer || (agreement.bootstrap_expect == 0 &&
                                                          agreement.vote != VotePolicy::never &&
                                                          Store::may_found(options.data_dir));
  setup.config.is_lasting = !agreement.is_introducer;
  setup.config.votes_from_memory = options.data_dir.empty();
  setup.config.begin_silence = agreement.begin_after;
  setup.config.waits_for_seeds =
      agreement.wait_for_seeds && agreement.begin_after == AgreementOptions().begin_after;
  setup.config.bootstrap_expect = agreement.bootstrap_expect;
  setup.config.never_votes = agreement.vote == VotePolicy::never;
  setup.config.is_preferred = agreement.vote == VotePolicy::prefer;
  setup.config.seed = random_seed();
  setup.config.unix_seconds = io::unix_seconds();
  setup.config.voters_wanted = agreement.voters;
  setup.config.timing.voter_replace_after = agreement.voter_replace_after;
  setup.cluster = options.cluster;
  setup.directory = options.data_dir;
  setup.kept_log = kept_log;
  setup.ended = ended;
  return setup;
}

AgreementSetup agreement_setup(const Options& options, const io::LocalEnd& from, Prng& prng) {
  AgreementSetup setup;
  setup.config.self = options.name;
  setup.config.cluster = agreed_cluster_id(options.cluster);
  setup.config.avoids_leading = options.agreement.vote == VotePolicy::never;
  setup.config.session = prng.life_id();
  setup.cluster = options.cluster;
  setup.directory = options.data_dir;
  setup.links.cluster = wire::cluster_hash(options.cluster);
  setup.links.self = options.name;
  setup.links.from = from;
  setup.links.seed = prng.next();
  setup.seed = prng.next();
  return setup;
}

using OpenedEngine = std::expected<std::unique_ptr<LogEngine>, Error>;

OpenedEngine open_etcd(const Options& options, boost::asio::io_context& io, LogHost& host) {
  auto config = etcd::read_options(options.agreement);
  if (!config) return std::unexpected(std::move(config).error());
  config->self = options.name;
  config->cluster_name = options.cluster;
  config->cluster = agreed_cluster_id(options.cluster);
  config->seed = random_seed();
  config->is_lasting = !options.agreement.is_introducer;
  return make_etcd_log(*config, io, host);
}

AgreementLoop::OpenEngine engine_of(const Options& options, const consensus::LogId& kept_log) {
  Options own = options;
  own.loop.reset();  // not kept alive by what runs on it
  return [options = std::move(own), kept_log](boost::asio::io_context& io, LogHost& host,
                                              const std::vector<consensus::EndedLog>& ended) {
    if (!options.agreement.registry.empty()) return open_etcd(options, io, host);
    return OpenedEngine(VotersLog::open(io, voters_setup(options, kept_log, ended), host));
  };
}

}  // namespace

std::optional<Error> check_agreement(const AgreementOptions& options) {
  if (!options.enabled) return std::nullopt;
  if (!options.registry.empty()) {
    const auto config = etcd::read_options(options);
    if (!config) return config.error();
  }
  if (options.vote == VotePolicy::never &&
      (options.is_introducer || options.bootstrap_expect > 0)) {
    return invalid_option("vote",
                          "a member that never votes cannot begin the log; remove is-introducer "
                          "and bootstrap-expect");
  }
  if (options.is_introducer && options.bootstrap_expect > 0) {
    return invalid_option("bootstrap-expect",
                          "a member begins a log either alone (is-introducer) or together with "
                          "others, not both; give only one of them");
  }
  return std::nullopt;
}

std::expected<std::shared_ptr<AgreementLoop>, Error> open_agreement(
    const Options& options, const consensus::LogId& kept_log, const io::LocalEnd& from,
    std::shared_ptr<KeysInForce> keys, StreamIdentity identity) {
  Prng prng(random_seed());
  AgreementSetup setup = agreement_setup(options, from, prng);
  setup.links.keys = std::move(keys);
  setup.links.identity = std::move(identity);
  auto loop = std::make_shared<AgreementLoop>(setup);
  if (auto opened = loop->open(engine_of(options, kept_log)); !opened) {
    return std::unexpected(std::move(opened).error());
  }
  return loop;
}

AgreementHooks hooks_to(const std::shared_ptr<AgreementLoop>& agreement) {
  return {
      .on_stream = [agreement](AgreementStream stream) { agreement->on_stream(std::move(stream)); },
      .on_faults = [agreement](StreamFaults faults) { agreement->on_faults(std::move(faults)); },
      .on_peers = [agreement](consensus::Peers peers) { agreement->on_peers(std::move(peers)); }};
}

NodeHooks hooks_to(const std::shared_ptr<NodeLoop>& node_loop) {
  const std::weak_ptr<NodeLoop> weak = node_loop;
  return {.command =
              [weak](member::Command command) {
                if (const auto loop = weak.lock()) loop->submit(std::move(command));
              },
          .tell =
              [weak](std::vector<AgreementNews> news) {
                if (const auto loop = weak.lock()) loop->tell(std::move(news));
              }};
}

}  // namespace rollcall::runtime

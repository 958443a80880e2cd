// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/agent_impl.hpp"

#include <filesystem>
#include <future>
#include <utility>

#include <boost/asio/dispatch.hpp>

#include "base/check.hpp"
#include "base/schema/errors.hpp"
#include "embedded/runtime/embedding/agent_agreement.hpp"
#include "embedded/runtime/embedding/checked_options.hpp"
#include "embedded/runtime/embedding/loopback_check.hpp"
#include "embedded/runtime/network/bound_sockets.hpp"
#include "embedded/runtime/storage/raft_store.hpp"
#include "embedded/runtime/storage/store.hpp"
#include "protocol/gossip/transport/routes.hpp"
#include "system/io/process/exceptions.hpp"
#include "system/io/process/random_seed.hpp"

namespace rollcall {
namespace {

using runtime::NodeLoop;

/// Opens the data directory and begins a new life in it.
std::expected<runtime::Store, Error> open_member_store(const Options& options,
                                                       member::Setup& setup) {
  // A restored directory has only a log. A start under the wrong name must not claim the rest.
  if (options.agreement.enabled && !runtime::Store::is_in(options.data_dir)) {
    const std::string cluster = runtime::RaftStore::cluster_in(options.data_dir);
    if (!cluster.empty() && cluster != options.cluster) {
      return std::unexpected(
          storage_error("the log in " + std::filesystem::path(options.data_dir).string() +
                        " belongs to cluster '" + cluster + "', not '" + options.cluster +
                        "'; give --cluster " + cluster + ", or another --data-dir"));
    }
  }
  auto store =
      runtime::Store::open(options.data_dir, {.cluster = options.cluster, .name = options.name});
  if (!store) return store;
  if (store->is_clone()) {
    return std::unexpected(storage_error(std::filesystem::path(options.data_dir).string() + ": " +
                                         std::string(member::clone_text)));
  }
  setup.boot = store->boot() + 1;
  const auto saved = store->save_boot(setup.boot);
  if (!saved && !runtime::is_disk_full(saved.error())) return std::unexpected(saved.error());
  setup.is_boot_stored = saved.has_value();
  return store;
}

/// Kept settings that this member can follow; otherwise a warning that says why not.
void take_kept_settings(const runtime::Store& store, const std::string& directory,
                        runtime::NodeSetup& setup) {
  std::string trouble = store.settings_trouble();
  if (store.settings()) {
    const auto problems = gossip::validate(store.settings()->settings, setup.member.config.profile);
    if (problems.empty()) {
      setup.member.saved_settings = store.settings();
      return;
    }
    trouble = problems.front().field + ": " + problems.front().message;
  }
  if (trouble.empty()) return;
  setup.warning = "the cluster's settings saved in " + directory + " are ignored (" + trouble +
                  "); the configuration applies until this member meets others";
}

void describe_member(runtime::CheckedOptions& checked, member::Setup& setup) {
  setup.may_be_first =
      checked.options.agreement.is_introducer || checked.options.agreement.bootstrap_expect > 0;
  setup.may_vote = checked.options.agreement.vote != VotePolicy::never;
  setup.has_log = checked.options.agreement.enabled;
  setup.services = std::move(checked.services);
  setup.keys.keys = checked.keys;
  setup.keys.has_file = !checked.options.key_file.empty();
  setup.keys.refuses_open = !checked.options.insecure && runtime::is_exposed(checked);
  setup.identity = {.own = checked.identity, .accepts_unsigned = checked.options.accept_unsigned};
  setup.config.accepts_unsigned = checked.options.accept_unsigned;
}

void take_saved_state(const runtime::Store& store, member::Setup& setup) {
  setup.has_directory = true;
  setup.saved_peers = store.peers();
  setup.saved_services = store.services();
  setup.saved_lineage = store.lineage();
  setup.keys.changes = store.key_changes();
}

}  // namespace

// --- Life ------------------------------------------------------------------------------------

std::expected<std::shared_ptr<Agent::Impl>, Error> Agent::Impl::create(Options options) {
  const bool defaults_to_loopback = runtime::defaults_to_loopback(options);
  auto checked = runtime::check_options(std::move(options));
  if (!checked) return std::unexpected(checked.error());
  auto sockets = runtime::bind_sockets(checked->bind);
  if (!sockets) return std::unexpected(sockets.error());
  const auto advertise =
      runtime::choose_advertise(checked->advertise, sockets->address, checked->named());
  if (!advertise) return std::unexpected(advertise.error());
  checked->config.advertise = *advertise;
  checked->config.bound = sockets->address;
  sockets->source.set(runtime::source_for(sockets->address, *advertise));
  const Address own = {.ip = sockets->source.get().value_or(sockets->address).ip,
                       .port = sockets->address.port};
  if (checked->config.transport == Transport::tcp && own != *advertise) {
    checked->config.tags.emplace(gossip::proxy_tag, "1");
  }
  sockets->allowed = std::move(checked->allowed);
  checked->options.bind = to_text(sockets->address);
  checked->options.advertise = to_text(*advertise);

  runtime::NodeSetup setup;
  setup.chooses_address = !checked->advertise && sockets->address.is_unspecified();
  if (checked->options.broadcast) {
    auto lan = runtime::listen_on_lan(sockets->address, checked->options.broadcast_port);
    if (!lan) return std::unexpected(lan.error());
    setup.lan = std::move(*lan);
  }
  setup.member.config = std::move(checked->config);
  consensus::LogId kept_log;
  if (!checked->options.data_dir.empty()) {
    auto store = open_member_store(checked->options, setup.member);
    if (!store) return std::unexpected(store.error());
    take_saved_state(*store, setup.member);
    take_kept_settings(*store, checked->options.data_dir, setup);
    kept_log = store->log();
    setup.store = std::move(*store);
  }
  if (defaults_to_loopback) {
    if (auto error = runtime::check_saved_peers(setup.member.saved_peers)) {
      return std::unexpected(*std::move(error));
    }
  }
  setup.member.seed = random_seed();
  setup.member.seeds = std::move(checked->seeds);
  setup.hosts_file = checked->options.hosts_file;
  setup.hosts = std::move(checked->hosts);
  setup.sockets = std::move(*sockets);
  setup.allow_faults = checked->options.allow_faults;
  if (checked->keys) setup.keys = std::make_shared<runtime::KeysInForce>(checked->keys);
  setup.key_file = checked->options.key_file;
  describe_member(*checked, setup.member);

  std::shared_ptr<runtime::AgreementLoop> agreement;
  if (checked->options.agreement.enabled) {
    auto opened = runtime::open_agreement(checked->options, kept_log, setup.sockets.local_end(),
                                          setup.keys, setup.member.identity);
    if (!opened) return std::unexpected(opened.error());
    agreement = std::move(*opened);
    setup.member.saved_log = agreement->stored_log();
  }

  auto loop = checked->options.loop ? checked->options.loop : std::make_shared<Loop>();
  if (auto error = loop->impl().fail_stop().error()) return std::unexpected(*std::move(error));
  auto impl = io::owned_by_this_process(new Impl(std::move(loop), std::move(checked->options),
                                                 std::move(setup), std::move(agreement)));
  impl->start();
  return impl;
}

Agent::Impl::Impl(std::shared_ptr<Loop> loop, Options options, runtime::NodeSetup setup,
                  std::shared_ptr<runtime::AgreementLoop> agreement)
    : loop_(std::move(loop)),
      options_(std::move(options)),
      keys_(setup.keys),
      board_(std::make_shared<runtime::NoticeBoard>(options_.events_kept,
                                                    options_.events_list_services)),
      node_loop_(std::make_shared<NodeLoop>(loop_->impl(), std::move(setup), board_)),
      agreement_(std::move(agreement)),
      groups_(agreement_ ? new runtime::GroupsImpl(agreement_, [this] { return may_wait(); })
                         : nullptr),
      dispatcher_(board_->shared_events()) {
  if (agreement_) node_loop_->set_agreement(runtime::hooks_to(agreement_));
}

Agent::Impl::~Impl() {
  close();
}

/// Waits until this member lists itself, so that no reader finds an empty list.
void Agent::Impl::start() {
  on_loop_failure_.emplace(loop_->impl().fail_stop().token(), [this] { halt(); });
  std::packaged_task<void()> start_node([this] {
    try {
      node_loop_->start();
    } catch (...) {
      node_loop_->halt();
      throw;
    }
  });
  auto started = start_node.get_future();
  boost::asio::dispatch(loop_->impl().io(), [task = std::move(start_node)]() mutable { task(); });
  started.get();
  if (!agreement_) return;
  on_agreement_failure_.emplace(agreement_->fail_stop().token(), [this] { halt(); });
  agreement_->start(runtime::hooks_to(node_loop_));
}

std::optional<Error> Agent::Impl::failure() const {
  auto cause = loop_->impl().fail_stop().error();
  if (!cause && agreement_) cause = agreement_->fail_stop().error();
  if (!cause) return std::nullopt;
  return Error{ErrorCode::closed, "this member has stopped: " + cause->message};
}

/// Both loops stop if one fails, or the cluster would take a member that does not work for alive.
void Agent::Impl::halt() noexcept {
  closing_.request_stop();
  try {
    if (loop_->impl().is_current()) {
      node_loop_->halt();
    } else {
      boost::asio::post(loop_->impl().io(), [node_loop = node_loop_] { node_loop->halt(); });
    }
    if (agreement_) agreement_->halt(failure().value_or(closed_error()).message);
  } catch (...) {
    io::report_exception("this member could not stop completely");
  }
}

void Agent::Impl::close() {
  if (fork_.is_inherited() || is_closed_.exchange(true)) return;
  closing_.request_stop();
  if (agreement_) agreement_->close();
  auto stopped = std::make_shared<std::promise<void>>();
  const auto is_stopped = stopped->get_future();  // also ready if an exception drops the promise
  boost::asio::dispatch(loop_->impl().io(), [node_loop = node_loop_, stopped = std::move(stopped)] {
    node_loop->stop([stopped] { stopped->set_value(); });
  });
  is_stopped.wait();
  dispatcher_.close();
}

}  // namespace rollcall

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "rollcall/language.hpp"
#ifdef ROLLCALL_HAS_CXX23

#include <chrono>
#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "rollcall/candidate.hpp"
#include "rollcall/event.hpp"
#include "rollcall/group_membership.hpp"
#include "rollcall/lock.hpp"
#include "rollcall/lookup.hpp"
#include "rollcall/member.hpp"
#include "rollcall/serving.hpp"
#include "rollcall/shards.hpp"

namespace rollcall {

/// Empty fields come from the same variables as for the command line: ROLLCALL_HTTP,
/// ROLLCALL_TOKEN, ROLLCALL_CA_FILE, ROLLCALL_CERT_FILE and ROLLCALL_CERT_KEY_FILE.
struct ClientOptions {
  /// "[https://]HOST:PORT" or "unix:PATH" of the agent; by default 127.0.0.1:7480. With several,
  /// separated by commas, the client moves on when one fails. Its services belong to the first.
  /// An agent before 0.4.0 is refused for leases, services and watches, as not_allowed. While
  /// another one may be newer, the client warns once on standard error and moves on.
  std::string http = {};
  /// The token, or "@FILE" for a file that begins with it and is read for each request. While
  /// that file is missing or empty, the last token is used.
  std::string token = {};
  /// PEM files for https.
  std::string ca_file = {};
  std::string cert_file = {};
  std::string cert_key_file = {};
  /// For each request, and for an agent that restarts: 100 ms to 1 min.
  std::chrono::nanoseconds timeout = std::chrono::seconds(5);
};

/// What Client::serving() does if the agent cannot be reached. In C, the details of
/// rollcall_serving_create() choose the second with "wait_for_agent":true.
enum class AbsentAgent : std::uint8_t {
  fail,  // it returns an error after the client's timeout
  wait  // it warns on standard error and returns; the service is registered when the agent is there
};

/// Uses the agent on this host. It is no member: it needs no cluster key, and never votes. See
/// Agent for what the functions do.
///
/// Threads: any function may be called from any thread. Watches and candidates reconnect by
///          themselves until they, or the client, are destroyed.
///          A client has one thread for its connections, and one for callbacks. Another starts only
///          while a callback blocks. The callbacks of one watch or candidate never overlap.
/// Fork:    new calls work in a child. Watches and candidates stay with the parent.
/// Errors:  those of Agent, and unreachable and denied.
class Client {
 public:
  /// Called when a watch begins to fail, or fails for another reason. Without one,
  /// that is reported on standard error.
  using OnError = std::function<void(const Error&)>;

  /// Does not need the agent yet. Errors: invalid_option, with the field; overloaded.
  static std::expected<Client, Error> create(const ClientOptions& options = {});

  /// The other can then only be assigned or destroyed.
  Client(Client&&) noexcept;
  Client& operator=(Client&&) noexcept;
  ~Client();

  /// Needs a token with the role `operate`.
  std::expected<void, Error> bootstrap(std::chrono::nanoseconds timeout = std::chrono::seconds(30));
  /// Also waits for the agent to start.
  std::expected<void, Error> wait_until_ready(
      std::chrono::nanoseconds timeout = std::chrono::seconds(30));
  /// With the fields of the HTTP API, here and in events: use lookup() for services.
  [[nodiscard]] std::expected<MemberList, Error> members() const;
  /// After a restart of the agent, a protocol_warning says that events may be missing.
  [[nodiscard]] std::expected<Subscription, Error> watch_events(
      std::optional<std::uint64_t> since, std::function<void(const Event&)> callback,
      OnError on_error = {});
  /// The same with each event as the agent's JSON, which is faster for those who pass it on.
  [[nodiscard]] std::expected<Subscription, Error> watch_events_as_json(
      std::optional<std::uint64_t> since, std::function<void(const std::string&)> callback,
      OnError on_error = {});
  std::expected<void, Error> send_event(const std::string& name, const std::string& payload = {});

  [[nodiscard]] std::expected<ServiceInstances, Error> lookup(const std::string& service) const;
  [[nodiscard]] std::expected<Subscription, Error> watch(const std::string& service,
                                                         OnInstances callback,
                                                         OnError on_error = {});
  /// The service belongs to the agent, and outlives this process: give it a check or a TTL.
  std::expected<void, Error> register_service(const Service& service);
  std::expected<void, Error> deregister_service(const std::string& id);
  /// A report about a service from this client's serving() is remembered, and repeated if the agent
  /// has missed it. With AbsentAgent::wait, that is not an error.
  std::expected<void, Error> report_service(const std::string& id, Health health,
                                            const std::string& note = {});
  /// Registers a service until the result is destroyed, the client is closed or this process ends.
  /// The client renews it, also after a restart of the agent. If this process is paused or cut off,
  /// the service ends after Service::ttl (1 s to 24 h; zero means 10 s) and returns afterwards, as
  /// last reported. Later refusals are reported on standard error.
  /// With AbsentAgent::wait, it waits only for the first attempt, and at most 2 s. Bad fields are
  /// still refused, but only the agent judges a service's checks and size.
  [[nodiscard]] std::expected<Serving, Error> serving(const Service& service,
                                                      PortCheck port_check = PortCheck::tcp,
                                                      AbsentAgent absent_agent = AbsentAgent::fail);

  [[nodiscard]] std::expected<Group, Error> group(
      const std::string& name, Consistency consistency = Consistency::local) const;
  [[nodiscard]] std::expected<Subscription, Error> watch_group(const std::string& name,
                                                               OnGroup callback,
                                                               OnError on_error = {});
  std::expected<GroupOutcome, Error> join_group(const std::string& name,
                                                const GroupMemberSpec& member);
  /// See Groups::leave().
  std::expected<GroupOutcome, Error> leave_group(const std::string& name, const std::string& id);
  [[nodiscard]] std::expected<Candidate, Error> lead(const CandidateOptions& options,
                                                     Candidate::OnChange on_change = {});

  /// Waits until this process holds the lock, first come first served. A name is as for a group.
  ///
  /// Errors: timeout, with Error::is_held if others hold the lock; not_allowed, if the lock is in
  ///         use with another limit, or if a member is too old for that name or limit;
  ///         invalid_option; denied.
  [[nodiscard]] std::expected<Lock, Error> lock(const std::string& name,
                                                const LockOptions& options = {});
  /// Waits until this process is in the group. Errors: as for lock().
  [[nodiscard]] std::expected<GroupMembership, Error> member_of(
      const std::string& group, const MembershipOptions& options = {});
  /// Waits until this process is a worker of the group. Errors: as for lock().
  [[nodiscard]] std::expected<ShardWorker, Error> shards(const std::string& group,
                                                         const ShardOptions& options = {});
  /// Joins as shards() does, and calls `work` for each shard that this process owns, on a thread of
  /// its own. After a stop request, it stops all calls, waits for them, and leaves the group.
  ///
  /// Errors: as for shards() and ShardWorker::take(). All calls have returned then, too.
  std::expected<void, Error> run_shards(const std::string& group, const ShardWork& work,
                                        const ShardOptions& options = {},
                                        const std::stop_token& stop = {});
  /// Errors: unknown_member, if there is no such group; not_allowed, if it has no shards.
  [[nodiscard]] std::expected<ShardMap, Error> shard_map(
      const std::string& group, Consistency consistency = Consistency::local) const;
  /// The map never goes back. The watch needs a majority to start and to reconnect.
  [[nodiscard]] std::expected<Subscription, Error> watch_shards(const std::string& group,
                                                                OnShardMap callback,
                                                                OnError on_error = {});

  /// Ends all waits, watches and renewals. Later calls return ErrorCode::closed. If a candidate
  /// could not leave yet, this and the destructor wait for that, up to the timeout.
  void close();

 private:
  class Impl;
  explicit Client(std::shared_ptr<Impl> impl);
  std::shared_ptr<Impl> impl_;
};

}  // namespace rollcall

#endif

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "base/time.hpp"
#include "embedded/runtime/etcd/api.hpp"
#include "embedded/runtime/etcd/config.hpp"
#include "embedded/runtime/etcd/refusals.hpp"
#include "embedded/runtime/etcd/scope.hpp"
#include "embedded/runtime/etcd/transport.hpp"

namespace rollcall::runtime::etcd {

/// Why a call has no answer.
struct Failure {
  /// etcd itself said no, and will again. Else nobody answered in time: what was asked may be done.
  bool is_refused = false;
  /// It was refused because its answer is long; a part of it may be asked for.
  bool is_too_long = false;
  std::string message;
};

/// How long one try of a call, and all together, may take.
struct Patience {
  Duration attempt = std::chrono::seconds(3);
  Duration total = std::chrono::seconds(10);
};

/// A client of an etcd cluster, using whichever server answers. Each address of a host name counts
/// as a server.
///
/// A call without an answer is repeated at the next server until it times out. It may therefore
/// take effect more than once, so all calls must be idempotent.
///
/// Order:   each callback runs once, later, and never after stop(). Calls overtake each other.
/// Errors:  a server that does not answer, or is not of etcd 3.4 or later, is skipped for the next
///          one. A token that etcd no longer knows is renewed. trouble() also says what an operator
///          must change in etcd's configuration.
/// Limits:  connections kept without a call: idle_links_max; one more for each call under way.
/// Threads: the io_context's.
class EtcdClient {
 public:
  static constexpr std::size_t idle_links_max = 4;
  static constexpr Duration connect_timeout = std::chrono::milliseconds(1500);
  static constexpr Duration retry_delay = std::chrono::milliseconds(10);
  static constexpr Duration round_delay = std::chrono::milliseconds(100);
  static constexpr Duration silence_tolerated = std::chrono::seconds(1);
  static constexpr std::size_t token_tries_max = 3;

  template <class Result>
  using Done = std::function<void(std::expected<Result, Failure>)>;

  EtcdClient(boost::asio::io_context& io, const EtcdConfig& config,
             std::shared_ptr<io::TlsContext> tls);
  ~EtcdClient();
  EtcdClient(const EtcdClient&) = delete;
  EtcdClient& operator=(const EtcdClient&) = delete;

  void txn(const Txn& txn, const Patience& patience, Done<TxnResult> done);
  void grant_lease(Duration ttl, const Patience& patience, Done<LeaseGrant> done);
  void keep_alive(LeaseId lease, const Patience& patience, Done<LeaseGrant> done);
  /// Not waited for: what is lost here ends by itself.
  void revoke(LeaseId lease);

  /// The one stream of changes, from the server that answered last; ended is called when it is
  /// over, once, unless unwatch() came first. It also ends when a call gives its server up.
  void watch(const std::string& key, const std::string& end, Revision since,
             std::function<void(WatchNews)> news, std::function<void()> ended);
  void unwatch();

  void stop();
  /// A sentence that says why no server executes requests; empty as long as one does.
  [[nodiscard]] std::string trouble() const;

 private:
  struct Call;
  using CallPtr = std::shared_ptr<Call>;
  using LinkPtr = std::shared_ptr<io::HttpConnection>;
  using Faults = std::map<std::size_t, ServerFault>;  // by server

  void call(std::string path, std::string body, const Patience& patience, Done<std::string> done);
  void attempt(const CallPtr& call);
  [[nodiscard]] LinkPtr open_link(Duration timeout, io::HttpConnection::OnOpen on_open);
  void prepare(const CallPtr& call);
  void ask_version(const CallPtr& call);
  void on_version(const CallPtr& call, const io::HttpResponse& answer);
  void authenticate(const CallPtr& call);
  void on_authenticated(const CallPtr& call, std::expected<io::HttpResponse, io::HttpError> answer);
  void on_no_token(const CallPtr& call, const io::HttpError& failure);
  void on_user_refused(const CallPtr& call, const io::HttpResponse& answer);
  void send(const CallPtr& call);
  void on_answer(const CallPtr& call, io::HttpResponse answer);
  void on_refusal(const CallPtr& call, const io::HttpResponse& answer);
  bool drop_token(const CallPtr& call);
  void on_link_failure(const CallPtr& call, const io::HttpError& failure);
  void give_server_up(const CallPtr& call, const ServerFault& fault);
  void move_stranded_calls();
  void finish(const CallPtr& call, std::expected<std::string, Failure> result);
  void keep_link(const CallPtr& call);
  static void drop_link(const CallPtr& call);
  void next_server(std::uint64_t round, std::size_t server, const ServerFault& fault);
  void begin_watch(const io::HttpRequest& request, std::function<void(WatchNews)> news);
  void end_watch();
  [[nodiscard]] std::string text_of(const Faults& faults) const;
  [[nodiscard]] bool needs_token() const { return !user_.empty() && token_.empty() && !is_open_; }

  boost::asio::io_context& io_;
  Scope scope_;
  const std::vector<HostPort> entries_;
  const std::shared_ptr<io::ServerList> servers_;
  const std::string user_;
  const std::string password_;
  const std::shared_ptr<io::TlsContext> tls_;

  std::size_t server_ = 0;
  /// Counts the changes of the server, so that calls that fail together change it once.
  std::uint64_t round_ = 0;
  std::set<std::size_t> checked_;  // servers whose version is known to be right
  std::vector<LinkPtr> idle_;
  std::set<CallPtr> calls_;

  std::string token_;
  bool is_open_ = false;  // etcd knows no users
  bool is_authenticating_ = false;
  std::vector<CallPtr> waiting_for_token_;

  LinkPtr watch_;
  Scope watch_scope_;
  std::function<void()> watch_ended_;

  Faults faults_;  // since somebody answered last
  std::chrono::steady_clock::time_point failing_since_;
};

}  // namespace rollcall::runtime::etcd

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/etcd/client.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/numbers.hpp"
#include "base/phrases.hpp"

namespace rollcall::runtime::etcd {
namespace {

using Clock = std::chrono::steady_clock;
using namespace std::chrono_literals;

constexpr unsigned ok_status = 200;
constexpr unsigned misdirected_status = 421;

constexpr std::string_view version_needed = "3.4";

bool is_new_enough(std::string_view version) {
  const auto major = take_number<int>(version);
  const auto minor =
      version.starts_with('.') ? leading_number<int>(version.substr(1)) : std::nullopt;
  return major && minor && (*major > 3 || (*major == 3 && *minor >= 4));
}

template <class Result>
std::expected<Result, Failure> understood(std::expected<std::string, Failure> answer,
                                          std::optional<Result> (*read)(std::string_view)) {
  if (!answer) return std::unexpected(std::move(answer).error());
  std::optional<Result> result = read(*answer);
  if (result) return *std::move(result);
  return std::unexpected(
      Failure{.is_refused = true, .message = "etcd gave an answer that its API does not define"});
}

}  // namespace

struct EtcdClient::Call {
  explicit Call(boost::asio::io_context& io) : timer(io) {}

  std::string path;
  std::string body;
  Duration attempt_timeout{};
  Clock::time_point deadline;
  Done<std::string> done;

  Timer timer;
  LinkPtr link;
  bool is_reused = false;
  std::size_t server = 0;
  std::uint64_t round = 0;
  std::size_t failures = 0;
  std::string token;  // that it was sent with
  std::size_t token_tries = 0;
};

EtcdClient::EtcdClient(boost::asio::io_context& io, const EtcdConfig& config,
                       std::shared_ptr<io::TlsContext> tls)
    : io_(io),
      entries_(config.servers),
      servers_(std::make_shared<io::ServerList>(entries_.size())),
      user_(config.user),
      password_(config.password),
      tls_(std::move(tls)) {}

EtcdClient::~EtcdClient() {
  stop();
}

void EtcdClient::txn(const Txn& txn, const Patience& patience, Done<TxnResult> done) {
  const std::size_t then = txn.then.size();
  const std::size_t otherwise = txn.otherwise.size();
  call("/v3/kv/txn", txn_json(txn), patience,
       [done = std::move(done), then, otherwise](std::expected<std::string, Failure> answer) {
         auto result = understood<TxnResult>(std::move(answer), read_txn);
         if (result && result->results.size() != (result->is_met ? then : otherwise)) {
           result = std::unexpected(
               Failure{.is_refused = true, .message = "etcd left out a part of its answer"});
         }
         done(std::move(result));
       });
}

void EtcdClient::grant_lease(Duration ttl, const Patience& patience, Done<LeaseGrant> done) {
  call("/v3/lease/grant", lease_grant_json(ttl), patience,
       [done = std::move(done)](std::expected<std::string, Failure> answer) {
         done(understood<LeaseGrant>(std::move(answer), read_lease_grant));
       });
}

void EtcdClient::keep_alive(LeaseId lease, const Patience& patience, Done<LeaseGrant> done) {
  call("/v3/lease/keepalive", lease_json(lease), patience,
       [done = std::move(done)](std::expected<std::string, Failure> answer) {
         done(understood<LeaseGrant>(std::move(answer), read_keep_alive));
       });
}

void EtcdClient::revoke(LeaseId lease) {
  call("/v3/lease/revoke", lease_json(lease), {.attempt = 1s, .total = 2s}, [](const auto&) {});
}

void EtcdClient::call(std::string path, std::string body, const Patience& patience,
                      Done<std::string> done) {
  auto call = std::make_shared<Call>(io_);
  call->path = std::move(path);
  call->body = std::move(body);
  call->attempt_timeout = patience.attempt;
  call->deadline = Clock::now() + patience.total;
  call->done = std::move(done);
  calls_.insert(call);
  attempt(call);
}

void EtcdClient::attempt(const CallPtr& call) {
  call->server = server_;
  call->round = round_;
  call->token.clear();
  call->is_reused = !idle_.empty();
  if (call->is_reused) {
    call->link = std::move(idle_.back());
    idle_.pop_back();
    return prepare(call);
  }
  call->link =
      open_link(std::min(connect_timeout, call->attempt_timeout),
                scope_.wrap([this, call](const std::expected<void, io::HttpError>& opened) {
                  if (!opened) return on_link_failure(call, opened.error());
                  prepare(call);
                }));
}

EtcdClient::LinkPtr EtcdClient::open_link(Duration timeout, io::HttpConnection::OnOpen on_open) {
  LinkPtr link = io::make_http_connection(io_, tls_);
  link->set_listed({.list = servers_, .index = server_});
  link->open(entries_[servers_->entry_of(server_)], timeout, std::move(on_open));
  return link;
}

void EtcdClient::prepare(const CallPtr& call) {
  if (!checked_.contains(call->server)) return ask_version(call);
  if (needs_token()) return authenticate(call);
  send(call);
}

void EtcdClient::ask_version(const CallPtr& call) {
  call->link->request(
      gateway_request("/version"), call->attempt_timeout,
      scope_.wrap([this, call](const std::expected<io::HttpResponse, io::HttpError>& answer) {
        if (!answer) return on_link_failure(call, answer.error());
        on_version(call, *answer);
      }));
}

void EtcdClient::on_version(const CallPtr& call, const io::HttpResponse& answer) {
  const std::optional<std::string> version = read_version(answer.body);
  if (!version) {
    const bool is_name_refused = answer.status == misdirected_status;
    return give_server_up(call,
                          is_name_refused ? fault_in(answer) : ServerFault{.why = "is not etcd"});
  }
  if (!is_new_enough(*version)) {
    return give_server_up(call, {.why = "is etcd " + *version + ", and " +
                                        std::string(version_needed) + " or later is needed"});
  }
  checked_.insert(call->server);
  prepare(call);
}

void EtcdClient::authenticate(const CallPtr& call) {
  if (is_authenticating_) {
    keep_link(call);
    waiting_for_token_.push_back(call);
    return;
  }
  is_authenticating_ = true;
  call->link->request(
      gateway_request("/v3/auth/authenticate", authenticate_json(user_, password_)),
      call->attempt_timeout,
      scope_.wrap([this, call](const std::expected<io::HttpResponse, io::HttpError>& answer) {
        on_authenticated(call, answer);
      }));
}

void EtcdClient::on_authenticated(const CallPtr& call,
                                  std::expected<io::HttpResponse, io::HttpError> answer) {
  is_authenticating_ = false;
  if (!answer) {
    on_no_token(call, answer.error());
  } else if (const auto token = read_token(answer->body)) {
    token_ = *token;
    send(call);
  } else {
    on_user_refused(call, *answer);
  }
  for (const CallPtr& waiting : std::exchange(waiting_for_token_, {})) attempt(waiting);
}

void EtcdClient::on_no_token(const CallPtr& call, const io::HttpError& failure) {
  const bool is_idle_link = call->is_reused;
  if (!was_closed_unanswered(failure) || is_idle_link) return on_link_failure(call, failure);
  give_server_up(call,
                 {.why = "closes the connection when asked for a token; some versions do so if the "
                         "user or password is wrong, or if authentication is disabled"});
}

void EtcdClient::on_user_refused(const CallPtr& call, const io::HttpResponse& answer) {
  const std::optional<Refusal> refusal = read_refusal(answer.body);
  if (refusal && says_users_are_off(*refusal)) {
    is_open_ = true;
    return send(call);
  }
  if (!refusal || cure_of(*refusal) == Cure::other_server) {
    return give_server_up(call, fault_in(answer));
  }
  finish(call, std::unexpected(Failure{
                   .is_refused = true,
                   .message = "etcd refuses the user \"" + user_ + "\": " + refusal->message}));
}

void EtcdClient::send(const CallPtr& call) {
  call->token = token_;
  call->link->request(
      gateway_request(call->path, call->body, token_), call->attempt_timeout,
      scope_.wrap([this, call](std::expected<io::HttpResponse, io::HttpError> answer) {
        if (!answer) return on_link_failure(call, answer.error());
        on_answer(call, *std::move(answer));
      }));
}

void EtcdClient::on_answer(const CallPtr& call, io::HttpResponse answer) {
  // A stream's error may come with status 200.
  if (answer.status != ok_status || answer.body.starts_with("{\"error\"")) {
    return on_refusal(call, answer);
  }
  keep_link(call);
  faults_.clear();
  if (call->round == round_) move_stranded_calls();
  finish(call, std::move(answer.body));
}

void EtcdClient::on_refusal(const CallPtr& call, const io::HttpResponse& answer) {
  const std::optional<Refusal> refusal = read_refusal(answer.body);
  const Cure cure = refusal ? cure_of(*refusal) : Cure::other_server;
  if (cure == Cure::new_token && drop_token(call)) return prepare(call);
  if (cure == Cure::other_server) return give_server_up(call, fault_in(answer));
  keep_link(call);
  faults_.clear();
  const bool needs_user = cure == Cure::new_token && user_.empty();
  const std::string advice = needs_user ? "; set registry-user and registry-password-file" : "";
  finish(call, std::unexpected(Failure{.is_refused = true,
                                       .is_too_long = says_answer_is_too_long(*refusal),
                                       .message = "etcd refuses: " + refusal->message + advice}));
}

/// Whether the call is worth another try, with a new token.
bool EtcdClient::drop_token(const CallPtr& call) {
  if (user_.empty() || call->token_tries >= token_tries_max) return false;
  ++call->token_tries;
  is_open_ = false;
  // Another call may have fetched a new one since this was sent.
  if (token_ == call->token) token_.clear();
  return true;
}

void EtcdClient::on_link_failure(const CallPtr& call, const io::HttpError& failure) {
  // Servers close connections that nobody uses, and those of some versions do so in place of
  // refusing a token.
  const bool may_be_token = !call->is_reused && !call->token.empty();
  if (was_closed_unanswered(failure) && (call->is_reused || (may_be_token && drop_token(call)))) {
    drop_link(call);
    return attempt(call);
  }
  give_server_up(call, {.why = error_text(failure)});
}

void EtcdClient::give_server_up(const CallPtr& call, const ServerFault& fault) {
  drop_link(call);
  next_server(call->round, call->server, fault);
  ++call->failures;
  const Duration delay =
      call->failures % servers_->distinct_count() == 0 ? round_delay : retry_delay;
  if (Clock::now() + delay >= call->deadline) {
    return finish(call,
                  std::unexpected(Failure{.message = text_of(Faults{{call->server, fault}})}));
  }
  call->timer.after(delay, scope_.wrap([this, call] { attempt(call); }));
}

/// The current server works, so no call needs to wait any longer for one that was given up.
void EtcdClient::move_stranded_calls() {
  if (is_authenticating_) return;  // other calls wait for the outcome of that one
  for (const CallPtr& call : calls_) {
    if (!call->link || call->server == server_) continue;
    drop_link(call);
    attempt(call);
  }
}

void EtcdClient::finish(const CallPtr& call, std::expected<std::string, Failure> result) {
  drop_link(call);
  calls_.erase(call);
  const Done<std::string> done = std::move(call->done);
  done(std::move(result));
}

void EtcdClient::keep_link(const CallPtr& call) {
  if (call->round == round_ && idle_.size() < idle_links_max) {
    idle_.push_back(std::exchange(call->link, nullptr));
  }
  drop_link(call);
}

void EtcdClient::drop_link(const CallPtr& call) {
  if (const LinkPtr link = std::exchange(call->link, nullptr)) link->close();
}

void EtcdClient::next_server(std::uint64_t round, std::size_t server, const ServerFault& fault) {
  if (faults_.empty()) failing_since_ = Clock::now();
  faults_[server] = fault;
  if (round != round_) return;  // another call has left it already
  ++round_;
  servers_->on_failure(server_);
  server_ = servers_->next(server_);
  for (const LinkPtr& link : std::exchange(idle_, {})) link->close();
  end_watch();
}

std::string EtcdClient::trouble() const {
  if (faults_.empty() || Clock::now() - failing_since_ < silence_tolerated) return {};
  return text_of(faults_);
}

std::string EtcdClient::text_of(const Faults& faults) const {
  std::map<std::string, std::string> servers_by_reason;
  bool is_setup = false;
  for (const auto& [server, fault] : faults) {
    std::string& names = servers_by_reason[fault.why];
    names += (names.empty() ? "" : ", ") + to_text(entries_[servers_->entry_of(server)]);
    const std::string address = servers_->distinguishing_address(server);
    if (!address.empty()) names += " at " + address;
    is_setup = is_setup || fault.is_setup;
  }
  const std::string tried = joined(
      servers_by_reason, ", ", [](const auto& one) { return one.second + " (" + one.first + ")"; });
  if (is_setup) return "etcd cannot be used in its present configuration: " + tried;
  return "etcd does not answer: tried " + tried +
         "; check that a majority of its servers run and are reachable from here";
}

void EtcdClient::stop() {
  scope_.reset();
  unwatch();
  for (const CallPtr& call : std::exchange(calls_, {})) {
    call->timer.cancel();
    drop_link(call);
  }
  waiting_for_token_.clear();
  for (const LinkPtr& link : std::exchange(idle_, {})) link->close();
}

// --- the stream of changes ----------------------------------------------------------------------

void EtcdClient::watch(const std::string& key, const std::string& end, Revision since,
                       std::function<void(WatchNews)> news, std::function<void()> ended) {
  unwatch();
  watch_ended_ = std::move(ended);
  const io::HttpRequest request = gateway_request("/v3/watch", watch_json(key, end, since), token_);
  watch_ = open_link(
      connect_timeout,
      watch_scope_.wrap([this, request, news = std::move(news), round = round_,
                         server = server_](const std::expected<void, io::HttpError>& opened) {
        if (opened) return begin_watch(request, news);
        next_server(round, server, {.why = error_text(opened.error())});
        end_watch();
      }));
}

void EtcdClient::begin_watch(const io::HttpRequest& request, std::function<void(WatchNews)> news) {
  read_lines(*watch_, request, 3s,
             watch_scope_.wrap([this, news = std::move(news)](std::string_view line) {
               std::optional<WatchNews> read = read_watch(line);
               if (read) return news(*std::move(read));
               end_watch();
             }),
             watch_scope_.wrap([this](const std::string&) { end_watch(); }));
}

void EtcdClient::end_watch() {
  const auto ended = std::exchange(watch_ended_, nullptr);
  unwatch();
  if (ended) ended();
}

void EtcdClient::unwatch() {
  watch_scope_.reset();
  watch_ended_ = nullptr;
  if (const LinkPtr link = std::exchange(watch_, nullptr)) link->close();
}

}  // namespace rollcall::runtime::etcd

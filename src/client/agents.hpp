// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <vector>

#include "client/agent_versions.hpp"
#include "client/api/types/status.hpp"
#include "client/election/agent_choice.hpp"
#include "client/own_cluster.hpp"
#include "client/tokens.hpp"
#include "system/http/client_connection.hpp"
#include "system/io/process/event_loop.hpp"

namespace rollcall::client {

/// A failed request, with the library's error.
struct Refusal {
  Error error;
  /// Of the agent's answer; 0 if none came.
  unsigned status = 0;
  bool is_unsent = false;
  /// An agent has answered that it lacks the operation.
  bool is_unknown_path = false;
};
/// The body of a 2xx answer.
using Reply = std::expected<std::string, Refusal>;
using OnReply = std::function<void(Reply)>;

/// What an error in an agent's answer means.
Error error_of(unsigned status, const api::ErrorDetail& told);

class Channel;

/// A client's agents: which of them is in use, and a pool of connections for ordinary requests.
/// Each address of a host name is an agent, numbered as in io::ServerList.
///
/// Threads: the event loop's. No callback runs within the call that was given it.
class Agents {
 public:
  struct Config {
    std::vector<http::ServerAddress> servers;
    /// As in ClientOptions. If it is empty, `fallback_token` is asked for each connection.
    std::string token;
    TokenSource fallback_token;
    /// What `token` gave when the client was created.
    std::string first_token;
  };

  /// `on_working`: current() has served a request. Watches move only then, so that they stay where
  /// they are while no agent has a majority. So do renewals that still wait at another agent.
  Agents(io::EventLoop& loop, Config config, std::function<void()> on_working);
  ~Agents();
  Agents(const Agents&) = delete;
  Agents& operator=(const Agents&) = delete;

  [[nodiscard]] io::EventLoop& loop() const { return loop_; }
  /// All agents' numbers are below this. It grows as names are looked up. Any thread may ask.
  [[nodiscard]] std::size_t count() const { return list_->size(); }
  /// After this many failures, each agent has been tried. Any thread may ask.
  [[nodiscard]] std::size_t distinct_count() const { return list_->distinct_count(); }
  [[nodiscard]] std::size_t current() const { return choice_.current(); }
  [[nodiscard]] http::ServerAddress server(std::size_t agent) const;
  [[nodiscard]] OwnCluster& cluster() { return cluster_; }
  [[nodiscard]] AgentVersions& versions() { return versions_; }
  /// Gives the request its header, and has its answer judged.
  OwnCluster::Attempt prepare(http::ClientRequest& request, std::size_t agent);
  /// Moves on to the next agent, if another might do better.
  void on_failure(std::size_t agent, ErrorCode code);
  /// Moves to another agent, but only if that one has a majority.
  void on_stale();
  void on_answer(std::size_t agent);

  /// `in_use` is the token of the open connection, if there is one.
  Token token_for(std::size_t agent, const std::optional<std::string>& in_use);
  /// Uses an idle connection, or opens another, so that a slow request holds up no other.
  void fetch(std::size_t agent, http::ClientRequest request, Duration timeout, OnReply done);

 private:
  void plan_probes();
  void send_probes();

  io::EventLoop& loop_;
  Config config_;
  std::shared_ptr<io::ServerList> list_;
  OwnCluster cluster_{list_};
  AgentVersions versions_{*this};
  std::function<void()> on_working_;
  election::AgentChoice choice_;
  std::string latest_token_;
  std::list<Channel> idle_;
  std::list<Channel> busy_;
  io::Alarm trim_alarm_;
  io::Alarm probe_alarm_;
};

/// One kept connection to any of the agents. It adds the token and the cluster's id, and reports
/// failures to Agents.
///
/// Order: as for http::ClientConnection.
class Channel {
 public:
  using OnEnd = std::function<void(std::optional<Refusal>)>;

  Channel(Agents& agents, http::ClientConnection::Use use);

  void fetch(std::size_t agent, http::ClientRequest request, Duration timeout, OnReply done);
  void follow(std::size_t agent, std::string target,
              std::function<void(const http::StreamEvent&)> on_event, OnEnd on_end,
              std::function<void()> on_open = {});
  struct Reader {
    std::function<void(const http::StreamEvent&)> on_event;
    OnEnd on_end;
    std::function<void()> on_open = {};
  };
  /// The same for any request.
  void follow(std::size_t agent, http::ClientRequest request, const http::FollowTimeouts& timeouts,
              Reader reader);
  [[nodiscard]] bool is_local() const { return connection_.is_local(); }

 private:
  using OnError = std::function<void(const http::ClientError&)>;

  /// False if there is no token; `on_error` then runs later.
  bool authorise(std::size_t agent, http::ClientRequest& request, const OnError& on_error);

  Agents& agents_;
  http::ClientConnection connection_;
  std::optional<std::string> token_;
  std::shared_ptr<OnError> on_token_error_;
};

}  // namespace rollcall::client

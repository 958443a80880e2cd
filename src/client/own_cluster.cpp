// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/own_cluster.hpp"

#include <cstdio>

#include "base/cluster_header.hpp"
#include "client/api/operations.hpp"

namespace rollcall::client {

void OwnCluster::prepare(http::ClientRequest& request, const http::ServerAddress& server) {
  const std::lock_guard lock(mutex_);
  // The others go on refusing until the first has had its chance, as after the program's start.
  request.cluster = server.listed.index == 0 && have_all_refused() ? "" : id_;
  request.objection = [this, server, sent = request.cluster](const http::ClientResponse& answer) {
    return objection(server, sent, answer);
  };
}

void OwnCluster::on_failure(std::size_t agent, const std::string& sent) {
  const std::lock_guard lock(mutex_);
  forget_if_gone(agent, sent);
}

std::string OwnCluster::id() const {
  const std::lock_guard lock(mutex_);
  return id_;
}

bool OwnCluster::is_refused_by(std::size_t agent) const {
  const std::lock_guard lock(mutex_);
  return refusers_.contains(agent);
}

bool OwnCluster::is_gone() const {
  const std::lock_guard lock(mutex_);
  return have_all_refused();
}

bool OwnCluster::have_all_refused() const {
  for (std::size_t agent = 0; refusers_.contains(agent);) {
    agent = list_->next(agent);
    if (agent == 0) return true;
  }
  return false;
}

void OwnCluster::forget_if_gone(std::size_t agent, const std::string& sent) {
  if (agent != 0 || !sent.empty() || !have_all_refused()) return;
  id_.clear();
  refusers_.clear();
}

std::optional<http::ClientError> OwnCluster::objection(const http::ServerAddress& server,
                                                       const std::string& sent,
                                                       const http::ClientResponse& answer) {
  using Code = http::ClientErrorCode;
  const std::size_t agent = server.listed.index;
  const api::ErrorDetail told = answer.status == 421 || answer.status == 503
                                    ? api::answer_or_default<api::Error>(answer.body).error
                                    : api::ErrorDetail();
  std::unique_lock lock(mutex_);
  forget_if_gone(agent, sent);
  if (told.field == cluster_header) {
    if (told.code == other_cluster_code && sent == id_) {
      refusers_.insert(agent);
      const bool is_news = reported_.insert(agent).second;
      lock.unlock();
      if (is_news) {
        std::fprintf(stderr, "rollcall: the agent at %s is in another cluster: %s\n",
                     http::server_text(server).c_str(), told.message.c_str());
      }
    }
    return http::ClientError{.code = Code::refused, .message = told.message, .is_unsent = true};
  }
  const bool is_other = !answer.cluster.empty() && answer.cluster != id_;
  // The request was under way when the client learnt its id, so the agent could not compare them.
  if (is_other && !id_.empty() && sent != id_) {
    return http::ClientError{.code = Code::broken, .message = "it belongs to another cluster"};
  }
  const bool is_served = answer.status / 100 == 2 || answer.status == 404;
  if (is_served && is_other) {
    id_ = answer.cluster;
    reported_.clear();
  }
  if (is_served || answer.cluster == id_) refusers_.clear();
  return std::nullopt;
}

}  // namespace rollcall::client

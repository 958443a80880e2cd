// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/own_cluster.hpp"

#include <algorithm>
#include <cstdio>

#include "base/cluster_header.hpp"
#include "client/api/operations.hpp"

namespace rollcall::client {

OwnCluster::Attempt OwnCluster::prepare(http::ClientRequest& request,
                                        const http::ServerAddress& server) {
  const std::scoped_lock lock(mutex_);
  // The others go on refusing until the first has had its chance, as after the program's start.
  request.cluster = server.listed.index == 0 && have_all_refused() ? "" : id_;
  Attempt attempt{.agent = server.listed.index, .sent = request.cluster, .began_at = clock_()};
  request.objection = [this, server, attempt](const http::ClientResponse& answer) {
    return objection(server, attempt, answer);
  };
  return attempt;
}

void OwnCluster::on_failure(const Attempt& attempt) {
  const std::scoped_lock lock(mutex_);
  forget_if_gone(attempt);
  note_miss(attempt.agent, {.began_at = attempt.began_at});
}

std::string OwnCluster::id() const {
  const std::scoped_lock lock(mutex_);
  return id_;
}

bool OwnCluster::is_refused_by(std::size_t agent) const {
  const std::scoped_lock lock(mutex_);
  return refusers_.contains(agent);
}

bool OwnCluster::is_gone() const {
  const std::scoped_lock lock(mutex_);
  return have_all_refused();
}

bool OwnCluster::have_all_refused() const {
  for (std::size_t agent = 0; refusers_.contains(agent);) {
    agent = list_->next(agent);
    if (agent == 0) return true;
  }
  return false;
}

void OwnCluster::forget_if_gone(const Attempt& attempt) {
  if (attempt.agent == 0 && attempt.sent.empty() && have_all_refused()) set_id("");
}

void OwnCluster::set_id(std::string id) {
  id_ = std::move(id);
  refusers_.clear();
  reported_.clear();
  search_.reset();
}

void OwnCluster::note_miss(std::size_t agent, const Miss& miss) {
  if (!search_ || miss.began_at < search_->began_at) return;
  if (const Duration pause = miss.began_at - search_->missed_at; pause > search_time) {
    search_->began_at += pause;
    search_->misses.clear();  // those agents may be back
  }
  search_->missed_at = clock_();
  // An offer is also reported as a failure, which must not replace it.
  Miss& latest = search_->misses.try_emplace(agent, miss).first->second;
  if (miss.began_at > latest.began_at) latest = miss;
}

bool OwnCluster::weigh_offer(const Attempt& attempt) {
  const Instant now = clock_();
  if (!search_) search_ = Search{.began_at = now, .missed_at = now};
  note_miss(attempt.agent, {.began_at = attempt.began_at, .is_offer = true});
  if (now - search_->began_at < search_time) return false;
  const auto& misses = search_->misses;
  for (std::size_t agent = list_->next(0); agent != 0; agent = list_->next(agent)) {
    if (!misses.contains(agent)) return false;
  }
  // Clients with the same list must choose the same of several copies.
  const auto first =
      std::ranges::find_if(misses, [](const auto& one) { return one.second.is_offer; });
  return misses.contains(0) && first != misses.end() && first->first == attempt.agent;
}

std::optional<http::ClientError> OwnCluster::objection(const http::ServerAddress& server,
                                                       const Attempt& attempt,
                                                       const http::ClientResponse& answer) {
  using Code = http::ClientErrorCode;
  const api::ErrorDetail told = answer.status == 421 || answer.status == 503
                                    ? api::answer_or_default<api::Error>(answer.body).error
                                    : api::ErrorDetail();
  std::unique_lock lock(mutex_);
  forget_if_gone(attempt);
  if (told.field == cluster_header) {
    if (answer.status == 421 && attempt.sent == id_) {
      refusers_.insert(attempt.agent);
      const bool is_news = reported_.insert(attempt.agent).second;
      const bool follows =
          told.code == related_cluster_code && !answer.cluster.empty() && weigh_offer(attempt);
      if (follows) set_id(answer.cluster);
      lock.unlock();
      if (follows) {
        std::fprintf(stderr,
                     "rollcall: following the restored or recovered cluster %s at %s, because no "
                     "agent of the cluster %s answers\n",
                     answer.cluster.c_str(), http::server_text(server).c_str(),
                     attempt.sent.c_str());
      } else if (is_news) {
        std::fprintf(stderr, "rollcall: the agent at %s is in another cluster: %s\n",
                     http::server_text(server).c_str(), told.message.c_str());
      }
    }
    return http::ClientError{.code = Code::refused, .message = told.message, .is_unsent = true};
  }
  const bool is_other = !answer.cluster.empty() && answer.cluster != id_;
  const bool is_served = answer.status / 100 == 2 || answer.status == 404;
  // The request was under way when the client learnt its id, or when the agent changed its own.
  if (is_other && !id_.empty() && (is_served || attempt.sent != id_)) {
    return http::ClientError{.code = Code::broken, .message = "it belongs to another cluster"};
  }
  if (is_served && is_other) set_id(answer.cluster);
  if (is_served || answer.cluster == id_) {
    refusers_.clear();
    search_.reset();
  }
  return std::nullopt;
}

}  // namespace rollcall::client

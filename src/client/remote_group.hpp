// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "api/conversions.hpp"
#include "base/leading.hpp"
#include "client/agent_link.hpp"
#include "client/feeds.hpp"
#include "client/lease_requests.hpp"
#include "io/system/exceptions.hpp"
#include "io/system/worker.hpp"

namespace rollcall::client {

/// An answer as the library's own type.
template <class T>
auto converted(const AgentLink::Result<Answer<T>>& answer)
    -> AgentLink::Result<decltype(api::from_api(*answer))> {
  if (!answer) return std::unexpected(answer.error());
  return api::from_api(*answer);
}

/// A candidate's group at an agent. Requests wait on another thread, so that the candidate can tell
/// of a lost lease on time.
class RemoteGroup final : public runtime::GroupAccess {
 public:
  RemoteGroup(AgentLink link, const CandidateOptions& options)
      : link_(std::move(link)),
        group_(options.group),
        timeout_(LeaseTerms{options.ttl}.request_timeout()) {}
  ~RemoteGroup() override { ending_.request_stop(); }

  void listen(Listener listener) override {
    listener_ = std::move(listener);
    worker_.start();
  }
  std::expected<Subscription, Error> follow(std::uint64_t view) override {
    return link_.follow(view_feed(group_, view, listener_));
  }
  void read(Groups::Callback<Group> done) override {
    ask(api::get_group, read_request(group_, Consistency::linearizable, timeout_), done);
  }
  void join(const GroupMemberSpec& member, Groups::Callback<GroupOutcome> done) override {
    ask(api::join_group, join_request(group_, member, timeout_), done);
  }
  void renew(const LeaseHolder& holder, Groups::Callback<GroupOutcome> done) override {
    ask(api::renew_lease, renewal_request(holder, timeout_), done);
  }
  void release(const LeaseHolder& holder, Groups::Callback<GroupOutcome> done) override {
    link_ = link_.detached();  // closing the client is a way to stop its leaders
    ask(api::leave_group, release_request(holder, ReleaseCause::left, timeout_), done);
  }

 private:
  /// A candidate has one request open at a time, and one more when it ends.
  static constexpr std::size_t requests_max = 4;

  template <class T, class Body, class Done>
  void ask(const api::Operation<T, Body>& operation, Request<Body> request, const Done& done) {
    request.stop = ending_.get_token();
    const auto job = [=, link = link_] {
      done(runtime::or_error([&] { return converted(link.call_once(operation, request)); }));
    };
    if (worker_.post(job)) return;
    done(std::unexpected(Error{ErrorCode::overloaded, "earlier requests are still open"}));
  }

  AgentLink link_;
  std::string group_;
  Duration timeout_;
  Listener listener_;
  std::stop_source ending_;
  runtime::Worker worker_{"rollcall-ask", requests_max, runtime::Worker::AtEnd::finish};
};

}  // namespace rollcall::client

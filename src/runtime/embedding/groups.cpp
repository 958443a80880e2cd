// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "rollcall/groups.hpp"

#include <future>
#include <memory>
#include <utility>

#include "runtime/embedding/groups_impl.hpp"

namespace rollcall {
namespace {

/// Starts something that calls back with the result, and waits for it.
template <class T, class Start>
std::expected<T, Error> wait_for_groups(const Groups& groups, Start start) {
  const auto* const impl = dynamic_cast<const runtime::GroupsImpl*>(&groups);
  if (impl != nullptr && !impl->may_wait()) {
    return std::unexpected(
        Error{ErrorCode::not_allowed, "this call would block the protocol; pass a callback", {}});
  }
  const auto promise = std::make_shared<std::promise<std::expected<T, Error>>>();
  auto future = promise->get_future();
  start([promise](std::expected<T, Error> result) { promise->set_value(std::move(result)); });
  return future.get();
}

}  // namespace

void Groups::set_voters(std::size_t, Timeout, Callback<void> done) {
  const auto answer = std::move(done);
  answer(std::unexpected(Error{ErrorCode::not_allowed, "nobody votes here", "voters"}));
}

void Groups::backup(Timeout, Callback<std::string> done) {
  const auto answer = std::move(done);
  answer(std::unexpected(Error{ErrorCode::not_allowed, "nothing is kept here", ""}));
}

std::expected<GroupOutcome, Error> Groups::join(const std::string& group,
                                                const GroupMemberSpec& member, Timeout timeout) {
  return wait_for_groups<GroupOutcome>(
      *this, [&](auto done) { join(group, member, timeout, std::move(done)); });
}

std::expected<GroupOutcome, Error> Groups::leave(const std::string& group, const std::string& id,
                                                 Timeout timeout) {
  return wait_for_groups<GroupOutcome>(
      *this, [&](auto done) { leave(group, id, timeout, std::move(done)); });
}

std::expected<void, Error> Groups::heartbeat(const std::string& group, const std::string& id,
                                             Timeout timeout) {
  return wait_for_groups<void>(*this,
                               [&](auto done) { heartbeat(group, id, timeout, std::move(done)); });
}

std::expected<std::vector<View>, Error> Groups::list(Consistency consistency, Timeout timeout) {
  return wait_for_groups<std::vector<View>>(
      *this, [&](auto done) { list(consistency, timeout, std::move(done)); });
}

std::expected<Group, Error> Groups::get(const std::string& group, Consistency consistency,
                                        Timeout timeout) {
  return wait_for_groups<Group>(
      *this, [&](auto done) { get(group, consistency, timeout, std::move(done)); });
}

}  // namespace rollcall

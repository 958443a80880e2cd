// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/lease_server/refusal_texts.hpp"

#include <utility>

#include "protocol/registry/limits.hpp"

namespace rollcall::lease_server {
namespace {

Error refused_in_group(std::string message) {
  return {ErrorCode::not_allowed, std::move(message), "group"};
}

Error other_terms_error(const std::string& group, const registry::Group* found) {
  if (found == nullptr) return refused_in_group("the group '" + group + "' has other terms");
  const registry::Terms terms = found->terms();
  const std::string has = terms.shards > 0
                              ? std::to_string(terms.shards) + " shards"
                              : "a limit of " + std::to_string(terms.limit) + " and no shards";
  return {ErrorCode::not_allowed,
          "the group '" + group + "' has " + has +
              "; that can change only when all its members have left",
          terms.shards > 0 ? "shards" : "limit"};
}

Error other_kind_error(const std::string& group, const std::string& id,
                       const registry::Group* found) {
  if (found != nullptr && !found->takes_turns()) {
    return refused_in_group(
        "the group '" + group +
        "' has plain members, which take no turns, so it cannot be an election or a lock too; use "
        "one name for member_of or a plain join, and another for lead or lock");
  }
  return refused_in_group(
      "'" + id + "' has no lease in '" + group +
      "', which is an election or a lock, and a plain member would block it. A leader changes its "
      "meta with set_meta, and a candidate joins with a ttl and the meta auto=off; for plain "
      "members, use another name");
}

Error id_in_use_error(const std::string& group, const std::string& id,
                      const registry::Group* found) {
  const registry::Member* const member = found == nullptr ? nullptr : found->find(id);
  std::string text = id + " is in " + group + " already; waiting for its lease to end";
  if (member != nullptr && member->state.is_drained) text = drained_text(group, id);
  if (found != nullptr && found->terms().shards > 0) {
    text = "'" + id + "' is a worker of '" + group +
           "' already; renew its lease with a heartbeat, or wait for that lease to end";
  }
  return {ErrorCode::name_in_use, std::move(text), "id"};
}

Error group_full_error(const std::string& group, const registry::Group* found) {
  if (found != nullptr && found->terms().shards > 0) {
    return refused_in_group("the group '" + group + "' has " +
                            std::to_string(registry::workers_per_group_max) +
                            " workers, which is the limit");
  }
  return refused_in_group("the group '" + group + "' has " +
                          std::to_string(registry::members_per_group_max) +
                          " members, which is the limit; join another one");
}

Error no_successor_error(const std::string& group, const std::string& id,
                         const registry::Group* found) {
  std::string why = "the successor must be another member of '" + group + "' that is not drained";
  if (found != nullptr && !found->terms().is_plain()) {
    why = "only an election or a lock has a successor, but '" + group + "' " +
          (found->terms().shards > 0 ? "has shards" : "is a semaphore");
  } else if (found != nullptr && found->leader() != found->find(id)) {
    why = "only a leader has a successor, but '" + id + "' does not lead '" + group + "'";
  }
  return {ErrorCode::not_allowed, why + "; nothing was drained", "to"};
}

}  // namespace

std::string drained_text(const std::string& group, const std::string& id) {
  return id + " was drained from " + group +
         "; it must stop its work and leave, and can then join again";
}

Error unknown_group(const std::string& group) {
  return {ErrorCode::unknown_member,
          "there is no group '" + group + "'; a group is created when its first member joins",
          "group"};
}

Error unknown_client(const std::string& group, const std::string& id) {
  return {ErrorCode::unknown_member,
          "the group '" + group + "' has no member '" + id + "'; it must join first", "id"};
}

Error no_shards_error(const std::string& group) {
  return {ErrorCode::not_allowed, "the group '" + group + "' has no shards", "group"};
}

Error refusal_error(registry::Status status, const std::string& group, const std::string& id,
                    const registry::Group* found) {
  using registry::Status;
  switch (status) {
    case Status::no_such_group:
      return unknown_group(group);
    case Status::lease_renewed:
      return {ErrorCode::not_allowed, "'" + id + "' has just joined again; try again", "id"};
    case Status::too_many_groups:
      return refused_in_group("no more groups can be in use at once: the limit is " +
                              std::to_string(registry::groups_max) + "; release locks");
    case Status::too_many_members:
      return refused_in_group("all groups together have " + std::to_string(registry::members_max) +
                              " members, which is the limit; have some leave");
    case Status::group_full:
      return group_full_error(group, found);
    case Status::registry_full:
      return refused_in_group("the details of all members together would exceed " +
                              std::to_string(registry::content_bytes_max >> 20U) +
                              " MiB, which is the limit; use less meta, or have some leave");
    case Status::other_terms:
      return other_terms_error(group, found);
    case Status::other_kind:
      return other_kind_error(group, id, found);
    case Status::id_in_use:
      return id_in_use_error(group, id, found);
    case Status::no_lease:
      return {ErrorCode::not_allowed,
              "'" + id + "' has no lease in the group '" + group +
                  "', so nothing shows when its work has ended; stop it, and then use "
                  "'rollcall group remove'",
              "id"};
    case Status::no_successor:
      return no_successor_error(group, id, found);
    case Status::needs_upgrade:
      return {ErrorCode::not_allowed,
              "needs-upgrade: this works once all members of the cluster have release 0.5; "
              "'rollcall doctor' says what the upgrade waits for"};
    case Status::too_many_shards:
      return refused_in_group("all groups together would have more than " +
                              std::to_string(registry::shards_max) + " shards, or more than " +
                              std::to_string(registry::sharded_groups_max) +
                              " groups would have shards; these are the limits");
    case Status::too_many_requests:
      return {
          ErrorCode::overloaded, "too many requests of this agent are in progress; try again", {}};
    case Status::unknown_session:
    case Status::already_answered:
    case Status::malformed:
    case Status::old_version:
      return {ErrorCode::timeout,
              "it is unknown whether this took effect; read the group and retry if needed",
              {}};
    case Status::done:
    case Status::unchanged:
    case Status::no_such_member:
    case Status::stale_life:
    case Status::removed_life:
      break;
  }
  return unknown_client(group, id);
}

}  // namespace rollcall::lease_server

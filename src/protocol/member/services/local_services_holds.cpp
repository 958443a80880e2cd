// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <memory>
#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "protocol/member/services/local_services.hpp"

/// The services of LocalServices that last only while programs hold them.
namespace rollcall::member {
namespace {

std::string endpoint_text(const Service& service) {
  return "'" + service.name + "' at " + (service.address.empty() ? "" : service.address + ", ") +
         "port " + std::to_string(service.port);
}

}  // namespace

LocalServices::Result LocalServices::refuse_if_held(const std::string& id) const {
  if (!holds_.has_holder(id)) return {};
  return std::unexpected(Error{ErrorCode::not_allowed,
                               "a running program serves '" + id +
                                   "', and the service ends with that program; to take it out of "
                                   "lookups, drain it",
                               "id"});
}

/// A hold may take over a registration of the same endpoint, and whatever has lost its holders.
LocalServices::Result LocalServices::may_hold(const Service& service) const {
  if (holds_.is_full()) {
    return std::unexpected(
        Error{ErrorCode::overloaded, "too many programs serve at this member; allowed: " +
                                         std::to_string(ServiceHolds::holds_max) + " holds"});
  }
  const auto found = services_.find(service.id);
  if (found == services_.end()) return {};
  const OwnService& other = found->second;
  const auto endpoint = [](const Service& one) {
    return std::tie(one.name, one.address, one.port);
  };
  const bool is_left = other.tenure != Tenure::registered && !holds_.has_holder(service.id);
  if (!other.is_configured && (is_left || endpoint(other.service) == endpoint(service))) return {};
  return std::unexpected(Error{ErrorCode::name_in_use,
                               "the id '" + service.id + "' belongs to " +
                                   (other.is_configured ? "the configured service " : "") +
                                   endpoint_text(other.service) + "; choose another id",
                               "id"});
}

LocalServices::Result LocalServices::begin_hold(const HoldService& change) {
  if (auto allowed = may_hold(change.service); !allowed) return allowed;
  const std::string& id = change.service.id;
  Service service = change.service;
  service.ttl = {};
  const bool is_report = service.annotations.erase(reported_annotation) > 0;
  const OwnCheck report{{.health = service.health, .note = service.note}};
  if (is_report) service.note.clear();  // it must not replace the note of a newer report
  OwnService next(std::move(service), false);
  next.tenure = change.outlasts_restart ? Tenure::held : Tenure::held_in_process;
  const auto definition = std::make_shared<OwnService>(next);
  for (OwnCheck& one : definition->checks) one.note.clear();
  const Says says = services_.contains(id) ? Says::nothing : Says::health;
  if (auto done = enrol(std::move(next), says); !done) return done;
  for (const OwnCheck& old : lapsed_holds_.take({change.holder, change.key}, id)) {
    restore_report(*find(id), old);
  }
  if (is_report) restore_report(*find(id), report);
  holds_.put({change.holder, change.key}, {id, change.service.ttl, definition}, context_.now);
  return {};
}

/// Returns whether that has ended the service. Otherwise it gets the fields of its newest holder.
bool LocalServices::end_hold(const ServiceHolds::Key& key) {
  const ServiceHolds::Hold ended = *holds_.find(key);
  if (holds_.erase(key)) {
    remove(ended.id);
    return true;
  }
  const ServiceHolds::Hold* const newest = holds_.newest(ended.id);
  if (newest == nullptr || newest->number > ended.number) return false;
  const OwnService& wanted = *newest->definition;
  const bool is_same = wanted.tenure == ended.definition->tenure &&
                       wanted.definition() == ended.definition->definition();
  if (is_same) return false;
  if (const Result done = replace(wanted, Says::nothing); !done) {
    context_.warn("the service '" + ended.id +
                  "' keeps the fields of a program that has ended: " + done.error().message);
  }
  return false;
}

/// A renewal leaves the definition alone, or workers of two versions would change it in turn.
LocalServices::Result LocalServices::apply(const HoldService& change) {
  const ServiceHolds::Key key{change.holder, change.key};
  const std::string& id = change.service.id;
  const ServiceHolds::Hold* const known = holds_.find(key);
  if (known == nullptr) return begin_hold(change);
  if (known->id != id) {
    return std::unexpected(Error{
        ErrorCode::not_allowed,
        "the key '" + shown(change.key) + "' holds '" + known->id + "'; choose another", "key"});
  }
  holds_.put(key, {id, change.service.ttl, known->definition}, context_.now);
  return {};
}

LocalServices::Result LocalServices::apply(const ReleaseService& change) {
  if (change.holder.empty()) return {};
  lapsed_holds_.erase({change.holder, change.key});
  for (const ServiceHolds::Key& key : holds_.matching({change.holder, change.key})) {
    const std::string id = holds_.find(key)->id;
    if (change.may_return) holds_.await_return(id, context_.now);
    end_hold(key);
  }
  return {};
}

void LocalServices::end_lapsed_holds() {
  while (holds_.next_deadline() <= context_.now) {
    const bool was_stopped = context_.now - holds_.next_deadline() > ttl_lateness_max;
    const ServiceHolds::Key key = *holds_.take_lapsed(context_.now);
    const ServiceHolds::Hold hold = *holds_.find(key);
    // A program that was drained for a debugger stays listed, however long it is paused.
    const bool keeps_drain = !key.is_stand_in() && services_.at(hold.id).service.drained;
    if (was_stopped || keeps_drain) {
      holds_.put(key, hold, context_.now);
      continue;
    }
    lapsed_holds_.add(key, hold.id);
    if (end_hold(key)) {
      context_.warn("no program has renewed the service '" + hold.id + "' for " +
                    duration_text(hold.ttl) + ", so this member no longer offers it");
    }
  }
}

}  // namespace rollcall::member

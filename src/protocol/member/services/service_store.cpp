// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/services/service_store.hpp"

#include <algorithm>
#include <utility>

#include "protocol/member/services/service_facts.hpp"

namespace rollcall::member {
namespace {

/// The row with the state of a service whose definition is in the configuration.
constexpr std::string_view configured_prefix = "rollcall.configured.";
/// The annotation of a row with Tenure::held.
constexpr const char* held_key = "held";
/// The row of a WaitingDrain, and the annotation with its end.
constexpr std::string_view drain_prefix = "rollcall.drained.";
constexpr const char* until_key = "until";

std::string drain_row_key(const std::string& id) {
  return std::string(drain_prefix) + id;
}

std::string row_key(const std::string& id, bool is_configured) {
  return is_configured ? std::string(configured_prefix) + id : id;
}

std::string due_key(const OwnCheck& one) {
  return "due." + one.id;
}

}  // namespace

OwnServices ServiceStore::load() const {
  OwnServices services;
  for (const auto& [key, encoded] : rows_) {
    const bool is_configured = key.starts_with(configured_prefix);
    const std::string id = key.substr(is_configured ? configured_prefix.size() : 0);
    auto service = decode_service(id, encoded);
    if (!service) continue;
    OwnService own(std::move(*service), is_configured);
    for (OwnCheck& one : own.checks) {
      const auto due = own.service.annotations.extract(due_key(one));
      if (due) one.stored_due = one.due = context_.deadline_in(due.mapped(), one.ttl);
    }
    if (own.service.annotations.erase(held_key) > 0) own.tenure = Tenure::held;
    if (fits(own.service)) services.emplace(id, std::move(own));
  }
  return services;
}

bool ServiceStore::put(const OwnService& own) {
  const Service& service = own.service;
  const bool has_row = own.tenure != Tenure::held_in_process;
  const bool has_drain_changed =
      service.drained && !has_row
          ? put_drain(service.id, {.name = service.name, .reason = *service.drained})
          : erase_drain(service.id);
  if (!has_row) return erase(service.id) || has_drain_changed;
  Service row = own.definition();
  if (own.tenure == Tenure::held) row.annotations[held_key] = "true";
  const std::string key = row_key(row.id, own.is_configured);
  for (const OwnCheck& one : own.checks) {
    if (one.stored_due != never) {
      row.annotations[due_key(one)] = context_.deadline_text(one.stored_due);
    }
  }
  set(row_key(row.id, !own.is_configured), "");
  return set(key, encode_service(row, Reader::own_disk));
}

bool ServiceStore::erase(const std::string& id) {
  const bool was_configured = set(row_key(id, true), "");
  return set(id, "") || was_configured;
}

bool ServiceStore::is_erasing(const std::string& id) const {
  return unstored_.contains(id) || unstored_.contains(row_key(id, true));
}

std::map<std::string, WaitingDrain> ServiceStore::load_drains() const {
  std::map<std::string, WaitingDrain> drains;
  for (const auto& [key, encoded] : rows_) {
    if (!key.starts_with(drain_prefix)) continue;
    const auto row = decode_service(key.substr(drain_prefix.size()), encoded);
    if (!row) continue;
    const auto until = row->annotations.find(until_key);
    drains[row->id] = {.name = row->name,
                       .reason = row->drained.value_or(""),
                       .until = until == row->annotations.end()
                                    ? context_.now + WaitingDrain::lifetime
                                    : context_.deadline_in(until->second, WaitingDrain::lifetime)};
  }
  return drains;
}

bool ServiceStore::put_drain(const std::string& id, const WaitingDrain& drain) {
  Service row{.name = drain.name, .drained = drain.reason};
  if (drain.until != never) row.annotations[until_key] = context_.deadline_text(drain.until);
  return set(drain_row_key(id), encode_service(row, Reader::own_disk));
}

bool ServiceStore::erase_drain(const std::string& id) {
  return set(drain_row_key(id), "");
}

bool ServiceStore::is_erasing_drain(const std::string& id) const {
  return unstored_.contains(drain_row_key(id));
}

bool ServiceStore::set(const std::string& key, const std::string& encoded) {
  const auto row = rows_.find(key);
  if (!context_.persister.has_directory()) return false;
  if (encoded == (row == rows_.end() ? "" : row->second)) return false;
  if (encoded.empty()) {
    rows_.erase(row);
  } else {
    rows_.insert_or_assign(key, encoded);
  }
  unstored_.insert_or_assign(key, encoded);
  has_news_ = true;
  return true;
}

void ServiceStore::flush() {
  if (std::exchange(has_news_, false)) context_.persister.put(PersistServices{unstored_});
}

void ServiceStore::on_stored(const ServiceRows& rows) {
  for (const auto& [key, encoded] : rows) {
    const auto row = unstored_.find(key);
    if (row != unstored_.end() && row->second == encoded) unstored_.erase(row);
  }
}

}  // namespace rollcall::member

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <string>
#include <string_view>
#include <utility>

#include <boost/asio/post.hpp>

#include "base/text.hpp"
#include "core/facts/topics.hpp"
#include "runtime/node/node_loop.hpp"
#include "runtime/system/errors.hpp"

/// What a running member offers.
namespace rollcall::runtime {
namespace {

std::string ids_text(const Services& services) {
  std::string text;
  for (const auto& [id, service] : services) text += (text.empty() ? "" : ", ") + id;
  return text.empty() ? "there is none" : "allowed: " + text;
}

constexpr Duration note_rest = std::chrono::minutes(1);
constexpr std::string_view unchecked_note = "not checked yet";

bool is_looked_at_alike(const Service& a, const Service& b) {
  return a.check.type != CheckType::none && a.check == b.check && a.address == b.address &&
         a.port == b.port;
}

}  // namespace

void NodeLoop::register_service(Service service, OnServiceDone done) {
  boost::asio::post(loop_.io(), [self = shared_from_this(), service = std::move(service),
                                 done = std::move(done)]() mutable {
    if (self->is_stopped_) return done(std::unexpected(closed_error()));
    if (self->is_frozen()) return done(std::unexpected(frozen_error()));
    Services services = self->services_;
    const auto before = services.find(service.id);
    // What its check has found goes on to count.
    const bool is_known = before != services.end() && is_looked_at_alike(before->second, service);
    if (is_known) {
      service.health = before->second.health;
      service.note = before->second.note;
    }
    services.insert_or_assign(service.id, service);
    if (auto problem = problem_with(services)) {
      return done(std::unexpected(std::move(*problem)));
    }
    self->services_ = std::move(services);
    self->keep_service(service.id, encode_service(service, Reader::own_disk));
    // Whoever registers it again is back.
    self->service_removals_.forget(service.id);
    if (!is_known) self->check(service.id);
    self->service_removals_.look_at(self->services_.at(service.id));
    self->tell_services();
    self->answer_when_stored(done);
  });
}

void NodeLoop::deregister_service(std::string id, OnServiceDone done) {
  boost::asio::post(loop_.io(),
                    [self = shared_from_this(), id = std::move(id), done = std::move(done)] {
                      if (self->is_stopped_) return done(std::unexpected(closed_error()));
                      if (self->is_frozen()) return done(std::unexpected(frozen_error()));
                      if (auto error = self->objection_to_service(id)) {
                        return done(std::unexpected(*error));
                      }
                      self->drop_service(id);
                      self->answer_when_stored(done);
                    });
}

void NodeLoop::report_service(std::string id, Health health, std::string note, OnServiceDone done) {
  boost::asio::post(loop_.io(), [self = shared_from_this(), id = std::move(id), health,
                                 note = std::move(note), done = std::move(done)] {
    if (self->is_stopped_) return done(std::unexpected(closed_error()));
    if (self->is_frozen()) return done(std::unexpected(frozen_error()));
    if (auto error = self->objection_to_service(id)) return done(std::unexpected(*error));
    const Service& service = self->services_.at(id);
    if (service.check.type != CheckType::none) {
      return done(std::unexpected(
          Error{ErrorCode::not_allowed,
                "a check reports the health of '" + id + "', so clients cannot", "id"}));
    }
    self->service_checks_.begin(service, self->node_.config().advertise);
    // A heartbeat that always says something else is no news for the whole cluster each time.
    if (service.ttl == Duration::zero()) self->noted_services_.erase(id);
    self->on_service_health(id, health, note);
    self->answer_when_stored(done);
  });
}

void NodeLoop::answer_when_stored(OnServiceDone done) {
  service_writes_.wait(std::move(done), current_instant());
  if (service_writes_.deadline() == never) return;
  // The write that it waits for may have failed already.
  store_->retry();
  watch_store();
}

std::optional<Error> NodeLoop::objection_to_service(const std::string& id) const {
  if (services_.contains(id)) return std::nullopt;
  return invalid_option(
      "id", "this member offers no service with the id '" + id + "'; " + ids_text(services_));
}

void NodeLoop::drop_service(const std::string& id) {
  service_checks_.end(id);
  service_removals_.forget(id);
  noted_services_.erase(id);
  services_.erase(id);
  keep_service(id, "");
  tell_services();
}

/// What is checked counts as critical until it answers.
void NodeLoop::check(const std::string& id) {
  Service& service = services_.at(id);
  service_checks_.end(id);
  if (service.check.type != CheckType::none) {
    service.health = Health::critical;
    service.note = unchecked_note;
  }
  service_checks_.begin(service, node_.config().advertise);
  service_removals_.look_at(service);
}

/// Why it is so may change while the health does not: that is told at most every note_rest.
void NodeLoop::on_service_health(const std::string& id, Health health, const std::string& note) {
  if (is_stopped_) return;
  Service& service = services_.at(id);
  const std::string told = fitting_note(note);
  const Instant now = current_instant();
  if (service.health == health && service.note != unchecked_note) {
    const auto noted = noted_services_.find(id);
    const bool is_early = noted != noted_services_.end() && now - noted->second < note_rest;
    if (service.note == told || is_early) return;
  }
  noted_services_.insert_or_assign(id, now);
  const bool is_changed = std::exchange(service.health, health) != health;
  service.note = told;
  // Its own word counts until the next, also after a restart; a check asks again.
  if (is_changed && service.check.type == CheckType::none && registered_.contains(id)) {
    keep_service(id, encode_service(service, Reader::own_disk));
  }
  service_removals_.look_at(service);
  tell_services();
}

void NodeLoop::on_service_given_up(const std::string& id) {
  if (is_stopped_) return;
  const Service service = services_.at(id);
  drop_service(id);
  add_warning("the service '" + id + "' was critical for " + duration_text(service.remove_after) +
              ", so this member no longer offers it (" + service.note + ")");
  publish();
}

/// Empty: no more. One that is only registered again, to say that it is well, costs no write.
void NodeLoop::keep_service(const std::string& id, const std::string& encoded) {
  const auto kept = registered_.find(id);
  if (encoded == (kept == registered_.end() ? "" : kept->second)) return;
  if (encoded.empty()) {
    registered_.erase(kept);
  } else {
    registered_.insert_or_assign(id, encoded);
  }
  if (!store_) return;
  store_->save_services(registered_, [weak = weak_from_this(), &io = loop_.io(),
                                      write = service_writes_.begin_write()](const auto& result) {
    boost::asio::post(io, [weak, write, result] {
      if (const auto self = weak.lock()) self->service_writes_.on_result(write, result);
    });
  });
}

/// What a frozen member finds out about its services is told when it is back.
void NodeLoop::tell_services() {
  if (is_frozen()) {
    return faults_->after_thaw([self = shared_from_this()] {
      boost::asio::post(self->loop_.io(), [self] { self->tell_services(); });
    });
  }
  // Others are not told how a service is checked, so a change of that alone is no news to them.
  if (const auto self = node_.members().find(node_.config().name)) changed_.push_back(*self);
  execute(core::SetFactsCommand{core::Topic::services, to_facts(services_)}, [](const Outcome&) {});
}

}  // namespace rollcall::runtime

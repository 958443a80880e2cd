// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/auth/audit.hpp"

#include <tuple>

#include "agent/auth/service_access.hpp"
#include "base/phrases.hpp"
#include "http/target.hpp"
#include "io/system/clock.hpp"

namespace rollcall::agent {
namespace {

constexpr std::size_t audited_text_bytes_max = 512;
constexpr std::size_t holder_slots = 16'384;
constexpr std::size_t remembered_max = 4096;

LogLine shortened_line(LogLine line) {
  for (LogFields& value : line.fields) {
    const auto* const text = value.get_ptr<const std::string*>();
    if (text == nullptr || text->size() <= audited_text_bytes_max) continue;
    value = text->substr(0, audited_text_bytes_max) + "...";
  }
  return line;
}

class AuditTicket final : public http::Responder::Ticket {
 public:
  AuditTicket(std::shared_ptr<LogQueue> log, LogLine line, LogFields details, http::Responder next)
      : log_(std::move(log)),
        line_(std::move(line)),
        details_(std::move(details)),
        next_(std::move(next)) {}

  void respond(http::Response response) override {
    write(response.status);
    next_.respond(std::move(response));
  }
  void stream(std::unique_ptr<http::StreamSource> source) override {
    write(200);
    next_.stream(std::move(source));
  }
  /// The client may be gone before there is an answer, so this logs 202, "accepted".
  void wait(http::WaitingAnswer answer) override {
    write(202);
    next_.wait(std::move(answer));
  }

 private:
  void write(unsigned status) const {
    LogLine line = line_;
    if (status / 100 != 4 && details_.is_object()) line.fields.update(details_);
    line.fields["status"] = status;
    log_->add(shortened_line(std::move(line)));
  }

  std::shared_ptr<LogQueue> log_;
  LogLine line_;
  LogFields details_;
  http::Responder next_;
};

LogLine audit_line(const Token& token, const std::string& request) {
  LogLine line{.message = "audit"};
  line.fields["token"] = token.name.empty() ? "unnamed" : token.name;
  if (!token.hash.empty()) line.fields["token_hash"] = token.hash.substr(0, 8);
  line.fields["request"] = request;
  return line;
}

/// The slot depends on the member alone, so the token that joined it last counts.
std::pair<std::size_t, std::uint32_t> holder_entry(const Token& token, std::string_view group,
                                                   std::string_view id) {
  const std::hash<std::string_view> hash;
  const std::size_t member = (hash(group) * 31) + hash(id);
  return {member % holder_slots,
          static_cast<std::uint32_t>((member / holder_slots) ^ hash(token.hash))};
}

}  // namespace

std::optional<LogLine> Audit::begin_line(AuditKind kind, const Token& token,
                                         const http::Request& request) {
  std::uint64_t omitted = 0;
  if (kind != AuditKind::important) {
    if (allowances_.size() > remembered_max) allowances_.clear();
    Allowance& allowance = allowances_[{token.hash, kind}];
    if (!allowance.limit.allow(runtime::current_instant())) {
      ++allowance.omitted;
      return std::nullopt;
    }
    omitted = std::exchange(allowance.omitted, 0);
  }
  const auto path = http::percent_decode(request.raw_path, http::Plus::literal);
  LogLine line = audit_line(token, request.method + " " + path.value_or(request.raw_path));
  if (kind == AuditKind::denied) line.level = LogLevel::warn;
  if (omitted > 0) line.fields["omitted"] = omitted;
  return line;
}

http::Responder Audit::record(AuditKind kind, const Token& token, const http::Request& request,
                              const http::Responder& responder, LogFields details) {
  auto line = begin_line(kind, token, request);
  if (!line) return responder;
  return http::Responder(
      std::make_shared<AuditTicket>(log_, *std::move(line), std::move(details), responder));
}

http::Responder Audit::record_registration(const Token& token, const http::Request& request,
                                           const http::Responder& responder, const Member& self,
                                           const Service& service) {
  const auto endpoint = [](const Service& one) {
    return std::tie(one.name, one.address, one.port);
  };
  const Service* const present = find_service(self, service.id);
  const bool has_stayed = present != nullptr && endpoint(*present) == endpoint(service);
  if (registrations_.size() > remembered_max) registrations_.clear();
  const std::hash<std::string> hash;
  const std::size_t body = hash(request.body);
  if (std::exchange(registrations_[hash(service.id)], body) == body && has_stayed) return responder;
  LogFields details = {{"service", service.name}, {"id", service.id}, {"port", service.port}};
  if (!service.address.empty()) details["address"] = service.address;
  if (!service.tags.empty()) details["tags"] = joined(service.tags, ",");
  return record(has_stayed ? AuditKind::routine : AuditKind::important, token, request, responder,
                std::move(details));
}

void Audit::record_denial(const Token& token, const http::Request& request,
                          const std::string& reason) {
  auto line = begin_line(AuditKind::denied, token, request);
  if (!line) return;
  line->fields.update({{"reason", reason.substr(0, reason.find(';'))}, {"status", 403}});
  log_->add(shortened_line(*std::move(line)));
}

void Audit::record_takeover(const Token& token, const std::string& group,
                            const std::string& id) const {
  LogLine line = audit_line(token, "PUT /v1/groups/" + group + "/members/" + id);
  line.fields.update({{"cause", "updated"}, {"status", 200}});
  log_->add(std::move(line));
}

void Audit::note_holder(const Token& token, std::string_view group, std::string_view id) {
  if (token.hash.empty()) return;
  holders_.resize(holder_slots);
  const auto [slot, fingerprint] = holder_entry(token, group, id);
  holders_[slot] = fingerprint;
}

bool Audit::is_holder(const Token& token, std::string_view group, std::string_view id) const {
  if (token.hash.empty()) return true;  // without tokens, all clients look the same
  const auto [slot, fingerprint] = holder_entry(token, group, id);
  return !holders_.empty() && holders_[slot] == fingerprint;
}

}  // namespace rollcall::agent

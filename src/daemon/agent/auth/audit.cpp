// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/auth/audit.hpp"

#include <tuple>

#include "base/phrases.hpp"
#include "daemon/agent/auth/service_access.hpp"
#include "system/http/target.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::agent {
namespace {

constexpr std::size_t audited_text_bytes_max = 512;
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

/// The name that a refusal quotes may have a semicolon of its own.
std::string without_advice(const std::string& reason) {
  const std::size_t limits = reason.rfind("; it is limited to names");
  return reason.substr(0, limits == std::string::npos ? reason.find(';') : limits);
}

LogLine audit_line(const Token& token, const std::string& request) {
  LogLine line{.message = "audit"};
  line.fields["token"] = token.name.empty() ? "unnamed" : token.name;
  if (!token.hash.empty()) line.fields["token_hash"] = token.hash.substr(0, 8);
  line.fields["request"] = request;
  return line;
}

}  // namespace

std::optional<AuditKind> kind_of_change(const Token& token,
                                        const std::expected<GroupOutcome, Error>& outcome) {
  if (token.hash.empty()) return std::nullopt;  // without tokens, all clients look the same
  if (!outcome) {
    const ErrorCode code = outcome.error().code;
    const bool may_take_effect = code == ErrorCode::timeout || code == ErrorCode::no_quorum;
    return may_take_effect ? std::optional(AuditKind::routine) : std::nullopt;
  }
  if (!outcome->token_name) return AuditKind::routine;
  if (outcome->token_name == token.stored_name()) return std::nullopt;
  return AuditKind::important;
}

std::string request_text(const http::Request& request) {
  const auto path = http::percent_decode(request.raw_path, http::Plus::literal);
  return request.method + " " + path.value_or(request.raw_path);
}

std::optional<LogLine> Audit::begin_line(AuditKind kind, const Token& token,
                                         const std::string& request) {
  std::uint64_t omitted = 0;
  if (kind != AuditKind::important) {
    const std::scoped_lock lock(allowances_mutex_);
    if (allowances_.size() > remembered_max) allowances_.clear();
    Allowance& allowance = allowances_[{token.hash, kind}];
    if (!allowance.limit.allow(io::current_instant())) {
      ++allowance.omitted;
      return std::nullopt;
    }
    omitted = std::exchange(allowance.omitted, 0);
  }
  LogLine line = audit_line(token, request);
  if (kind == AuditKind::denied) line.level = LogLevel::warn;
  if (omitted > 0) line.fields["omitted"] = omitted;
  return line;
}

http::Responder Audit::record(AuditKind kind, const Token& token, const http::Request& request,
                              const http::Responder& responder, LogFields details) {
  auto line = begin_line(kind, token, request_text(request));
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
  auto line = begin_line(AuditKind::denied, token, request_text(request));
  if (!line) return;
  line->fields.update({{"reason", without_advice(reason)}, {"status", 403}});
  line->fields["peer"] = request.peer;
  log_->add(shortened_line(*std::move(line)));
}

void Audit::record_change(AuditKind kind, const Token& token, const std::string& request,
                          const LogFields& details) {
  auto line = begin_line(kind, token, request);
  if (!line) return;
  line->fields.update(details);
  log_->add(shortened_line(*std::move(line)));
}

}  // namespace rollcall::agent

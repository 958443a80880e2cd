// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/auth/audit.hpp"

#include <tuple>

#include "agent/auth/service_access.hpp"
#include "http/target.hpp"
#include "io/system/clock.hpp"

namespace rollcall::agent {
namespace {

constexpr std::size_t audited_text_bytes_max = 512;
constexpr std::size_t holder_slots = 16'384;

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
    for (LogFields& value : line.fields) {
      const auto* const text = value.get_ptr<const std::string*>();
      if (text != nullptr && text->size() > audited_text_bytes_max)
        value = text->substr(0, audited_text_bytes_max) + "...";
    }
    log_->add(std::move(line));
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

http::Responder Audit::record(AuditKind kind, const Token& token, const http::Request& request,
                              const http::Responder& responder, LogFields details) {
  std::uint64_t omitted = 0;
  if (kind != AuditKind::important) {
    constexpr std::size_t allowances_max = 4096;
    if (allowances_.size() > allowances_max) allowances_.clear();
    Allowance& allowance = allowances_[{token.hash, kind}];
    if (!allowance.limit.allow(runtime::current_instant())) {
      ++allowance.omitted;
      return responder;
    }
    omitted = std::exchange(allowance.omitted, 0);
  }
  const auto path = http::percent_decode(request.raw_path, http::Plus::literal);
  LogLine line = audit_line(token, request.method + " " + path.value_or(request.raw_path));
  if (kind == AuditKind::denied) line.level = LogLevel::warn;
  if (omitted > 0) line.fields["omitted"] = omitted;
  return http::Responder(
      std::make_shared<AuditTicket>(log_, std::move(line), std::move(details), responder));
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

LogFields registration_details(const Member& self, const Service& service) {
  const auto endpoint = [](const Service& one) {
    return std::tie(one.name, one.address, one.port);
  };
  const Service* const present = find_service(self, service.id);
  if (present != nullptr && endpoint(*present) == endpoint(service)) return nullptr;
  LogFields details = {{"service", service.name}, {"id", service.id}, {"port", service.port}};
  if (!service.address.empty()) details["address"] = service.address;
  return details;
}

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/auth/certificate_watch.hpp"

#include <cerrno>
#include <cstring>
#include <utility>

#include <fcntl.h>
#include <unistd.h>

#include "daemon/agent/api/routing/api_json.hpp"
#include "system/io/process/unique_fd.hpp"

namespace rollcall::agent {
namespace {

using schema::Settings;

constexpr auto warning_interval = std::chrono::hours(24);

/// Why a file cannot even be looked into; empty: it can.
std::string problem_of_file(const std::string& file) {
  // What is no file could keep its reader waiting.
  const io::UniqueFd opened(::open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  struct stat status{};
  if (!opened.is_open() || ::fstat(opened.get(), &status) != 0) {
    return file + " cannot be read: " + std::strerror(errno) + "; name a file in PEM form";
  }
  return S_ISREG(status.st_mode) ? std::string() : file + " is not a regular file";
}

bool is_for_everybody(const std::string& file) {
  struct stat status{};
  return ::stat(file.c_str(), &status) == 0 && (status.st_mode & S_IROTH) != 0;
}

std::optional<FieldProblem> problem_of_files(const Settings& settings) {
  for (const auto& [key, file] : {std::pair{"http-cert-file", &settings.http_cert_file},
                                  {"http-key-file", &settings.http_key_file},
                                  {"http-client-ca-file", &settings.http_client_ca_file}}) {
    if (file->empty()) continue;
    if (std::string problem = problem_of_file(*file); !problem.empty()) {
      return FieldProblem{key, std::move(problem)};
    }
  }
  if (is_for_everybody(settings.http_key_file)) {
    return FieldProblem{"http-key-file",
                        settings.http_key_file +
                            " can be read by every user of this host; run chmod 600 " +
                            settings.http_key_file};
  }
  return std::nullopt;
}

FieldProblem problem_of_content(const Settings& settings, const io::TlsProblem& problem) {
  using About = io::TlsProblem::About;
  const std::string why = " (" + problem.what + ")";
  switch (problem.about) {
    case About::certificate:
      return {"http-cert-file",
              settings.http_cert_file + " has no usable certificate" + why +
                  "; allowed: PEM, with the agent's certificate first, then intermediate ones"};
    case About::key:
      return {"http-key-file",
              settings.http_key_file + " does not contain the key of the certificate in " +
                  settings.http_cert_file + why +
                  "; allowed: the certificate's private key, in PEM, without a passphrase"};
    case About::authorities:
      return {"http-client-ca-file", settings.http_client_ca_file + " contains no CA certificate" +
                                         why + "; allowed: certificates in PEM"};
    case About::openssl:
      break;
  }
  return {"http-cert-file", "TLS is not available here: " + problem.what +
                                "; install OpenSSL 3 (Debian's package libssl3)"};
}

std::optional<FieldProblem> problem_of_dates(const Settings& settings,
                                             const io::TlsIdentity& identity,
                                             std::chrono::system_clock::time_point now) {
  const std::string clock =
      "this machine's clock says " + time_text(now) + ", so correct it if that is wrong";
  if (now < identity.valid_from) {
    return FieldProblem{"http-cert-file", settings.http_cert_file + " is only valid from " +
                                              time_text(identity.valid_from) + "; " + clock};
  }
  if (now >= identity.valid_until) {
    return FieldProblem{"http-cert-file", settings.http_cert_file + " expired on " +
                                              time_text(identity.valid_until) + "; renew it; " +
                                              clock};
  }
  return std::nullopt;
}

}  // namespace

std::vector<FieldProblem> problems_of_certificate(const Settings& settings) {
  const bool has_certificate = !settings.http_cert_file.empty();
  const bool has_key = !settings.http_key_file.empty();
  std::vector<FieldProblem> problems;
  if (has_certificate && !has_key) {
    problems.push_back({"http-cert-file", "found without http-key-file; allowed: both, or none"});
  }
  if (has_key && !has_certificate) {
    problems.push_back({"http-key-file", "found without http-cert-file; allowed: both, or none"});
  }
  if (!settings.http_client_ca_file.empty() && !has_certificate) {
    problems.push_back({"http-client-ca-file",
                        "found without http-cert-file; allowed: only together with http-cert-file "
                        "and http-key-file, because client certificates need TLS"});
  }
  return problems;
}

std::expected<io::TlsIdentity, FieldProblem> read_certificate(
    const Settings& settings, std::chrono::system_clock::time_point now) {
  if (auto problem = problem_of_files(settings)) return std::unexpected(*std::move(problem));
  auto identity = io::make_server_identity({.certificate = settings.http_cert_file,
                                            .key = settings.http_key_file,
                                            .authorities = settings.http_client_ca_file});
  if (!identity) return std::unexpected(problem_of_content(settings, identity.error()));
  if (auto problem = problem_of_dates(settings, *identity, now)) {
    return std::unexpected(*std::move(problem));
  }
  return *std::move(identity);
}

CertificateWatch::CertificateWatch(Settings settings, const io::TlsIdentity& identity, Show show,
                                   Say say)
    : settings_(std::move(settings)),
      show_(std::move(show)),
      say_(std::move(say)),
      valid_until_(identity.valid_until),
      read_(versions()),
      seen_(read_),
      in_use_(read_) {
  show_(identity.context, Authorities::same);
}

CertificateWatch::Versions CertificateWatch::versions() const {
  return {version_of(settings_.http_cert_file), version_of(settings_.http_key_file),
          version_of(settings_.http_client_ca_file)};
}

void CertificateWatch::look(Clock::time_point now, WallTime wall_now) {
  const Versions found = versions();
  const bool has_rested = std::exchange(seen_, found) == found;
  const bool is_new = found != read_;
  // A certificate may become valid without a change of its file.
  if (has_rested && (is_new || is_refused_)) {
    read_ = found;
    read_again(wall_now, is_new);
  }
  tell_expiry(now, wall_now);
}

void CertificateWatch::read_again(WallTime wall_now, bool is_new) {
  const auto identity = read_certificate(settings_, wall_now);
  is_refused_ = !identity;
  if (!identity) {
    if (!is_new) return;
    return say_(LogLevel::error, identity.error().field + ": " + identity.error().message +
                                     "; the previous certificate stays in use");
  }
  const bool has_new_authorities = std::exchange(in_use_, read_).back() != read_.back();
  show_(identity->context, has_new_authorities ? Authorities::changed : Authorities::same);
  valid_until_ = identity->valid_until;
  next_warning_ = Clock::time_point::min();
  say_(LogLevel::info, "the HTTP API now uses the new certificate in " + settings_.http_cert_file +
                           ", valid until " + time_text(valid_until_));
}

void CertificateWatch::tell_expiry(Clock::time_point now, WallTime wall_now) {
  if (wall_now < valid_until_ - warned_before || now < next_warning_) return;
  next_warning_ = now + warning_interval;
  const bool is_over = wall_now >= valid_until_;
  say_(is_over ? LogLevel::error : LogLevel::warn,
       "the certificate of the HTTP API " + std::string(is_over ? "has expired" : "expires") +
           " on " + time_text(valid_until_) + "; put a new one into " + settings_.http_cert_file +
           " and its key into " + settings_.http_key_file);
}

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <memory>
#include <string>

namespace rollcall::io {

/// The certificate and the trusted authorities of one side of TLS. Opaque, so that other code does
/// not depend on OpenSSL.
class TlsContext;

/// Files in PEM form; an empty name is none.
struct TlsFiles {
  /// What this side shows: its certificate, and behind it those that vouch for it.
  std::string certificate = {};
  std::string key = {};
  /// The other side's certificate must come from one of these authorities.
  std::string authorities = {};

  bool operator==(const TlsFiles&) const = default;
};

/// Why files cannot be used.
struct TlsProblem {
  enum class About : std::uint8_t { openssl, certificate, key, authorities } about{};
  /// OpenSSL's words for it, or the system's.
  std::string what = {};
  /// The errno if a file could not be opened, otherwise 0.
  int os_error = 0;
};

/// For a client. Without authorities, those that the system trusts are believed.
std::expected<std::shared_ptr<TlsContext>, TlsProblem> make_client_context(const TlsFiles& files);

/// What a server shows, and when it is valid.
struct TlsIdentity {
  std::shared_ptr<TlsContext> context = {};
  std::chrono::sys_seconds valid_from = {};
  std::chrono::sys_seconds valid_until = {};
};
/// For a server, which needs a certificate and its key. With authorities, every client must show a
/// certificate of theirs.
std::expected<TlsIdentity, TlsProblem> make_server_identity(const TlsFiles& files);

}  // namespace rollcall::io

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <string>

/// Certificates of a test's own, made with the program openssl.
namespace rollcall::test {

struct CertificateFiles {
  std::filesystem::path certificate;
  std::filesystem::path key;
};

struct Wanted {
  std::string subject = "/O=test";
  std::string usage = "serverAuth,clientAuth";
  std::string names = "DNS:localhost,IP:127.0.0.1";
  /// Below zero, it has expired.
  int days = 2;
};

/// A certificate authority.
class Authority {
 public:
  /// Its files are DIRECTORY/NAME.pem and so on. With an issuer, it is an intermediate CA.
  Authority(std::filesystem::path directory, const std::string& name,
            const Authority* issuer = nullptr);

  [[nodiscard]] const std::filesystem::path& certificate() const { return own_.certificate; }
  /// Writes NAME.pem and NAME.key, over those that are there.
  [[nodiscard]] CertificateFiles sign(const std::string& name, const Wanted& wanted = {}) const;

 private:
  std::filesystem::path directory_;
  CertificateFiles own_;
};

/// The files of an authority, and of what it has signed, all for "localhost" and 127.0.0.1.
struct TestCertificates {
  explicit TestCertificates(const std::filesystem::path& directory);

  std::filesystem::path ca;
  std::filesystem::path server;
  std::filesystem::path server_key;
  std::filesystem::path client;
  std::filesystem::path client_key;
  /// For servers, not for clients.
  CertificateFiles server_only;
  /// With a CommonName, which the others have not.
  CertificateFiles named_client;
  /// An authority that has signed nothing here.
  std::filesystem::path other_ca;
};

}  // namespace rollcall::test

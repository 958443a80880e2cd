// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "support/certificates.hpp"

#include <fstream>
#include <stdexcept>
#include <tuple>
#include <utility>
#include <vector>

#include "support/process.hpp"

namespace rollcall::test {
namespace {

void openssl(const std::vector<std::string>& arguments) {
  std::vector<std::string> command = {"openssl"};
  command.insert(command.end(), arguments.begin(), arguments.end());
  const RunResult result = test::run(command);
  if (result.status != 0) throw std::runtime_error("openssl: " + result.err);
}

std::pair<std::filesystem::path, std::filesystem::path> as_pair(const CertificateFiles& files) {
  return {files.certificate, files.key};
}

/// Only `openssl ca` takes dates in the past in every version of OpenSSL 3.
void sign_as_expired(const CertificateFiles& authority, const std::string& request,
                     const std::string& certificate) {
  std::ofstream(request + ".index").close();
  std::ofstream(request + ".cnf")
      << "[signer]\ndatabase=" << request << ".index\n"
      << "rand_serial=yes\ncopy_extensions=copyall\npolicy=any\n[any]\n";
  openssl({"ca", "-batch", "-notext", "-preserveDN", "-md=sha256", "-name=signer",
           "-config=" + request + ".cnf", "-cert=" + authority.certificate.string(),
           "-keyfile=" + authority.key.string(), "-outdir=" + authority.key.parent_path().string(),
           "-startdate=20200101000000Z", "-enddate=20200103000000Z", "-in=" + request,
           "-out=" + certificate});
}

}  // namespace

Authority::Authority(std::filesystem::path directory, const std::string& name,
                     const Authority* issuer)
    : directory_(std::move(directory)),
      own_{directory_ / (name + ".pem"), directory_ / (name + ".key")} {
  std::vector<std::string> arguments = {"req",
                                        "-x509",
                                        "-newkey",
                                        "ec",
                                        "-pkeyopt",
                                        "ec_paramgen_curve:P-256",
                                        "-nodes",
                                        "-days",
                                        "2",
                                        "-subj",
                                        "/CN=test authority " + name,
                                        "-keyout",
                                        own_.key,
                                        "-out",
                                        own_.certificate};
  // Python 3.13 refuses an authority without this.
  arguments.insert(arguments.end(), {"-addext", "keyUsage=critical,keyCertSign"});
  if (issuer != nullptr) {
    arguments.insert(arguments.end(),
                     {"-CA", issuer->own_.certificate, "-CAkey", issuer->own_.key});
  }
  openssl(arguments);
}

CertificateFiles Authority::sign(const std::string& name, const Wanted& wanted) const {
  CertificateFiles files{directory_ / (name + ".pem"), directory_ / (name + ".key")};
  const std::string request = files.certificate.string() + ".csr";
  openssl({"req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
           wanted.subject, "-addext", "subjectAltName=" + wanted.names, "-addext",
           "extendedKeyUsage=" + wanted.usage, "-keyout", files.key, "-out", request});
  if (wanted.days < 0) {
    sign_as_expired(own_, request, files.certificate);
    return files;
  }
  openssl({"x509", "-req", "-in", request, "-CA", own_.certificate, "-CAkey", own_.key,
           "-CAcreateserial", "-days", std::to_string(wanted.days), "-copy_extensions", "copyall",
           "-out", files.certificate});
  return files;
}

TestCertificates::TestCertificates(const std::filesystem::path& directory) {
  const Authority authority(directory, "ca");
  ca = authority.certificate();
  other_ca = Authority(directory, "other").certificate();
  std::tie(server, server_key) = as_pair(authority.sign("server"));
  std::tie(client, client_key) = as_pair(authority.sign("client"));
  server_only = authority.sign("server_only", {.usage = "serverAuth"});
  named_client = authority.sign("named", {.subject = "/CN=agent"});
}

}  // namespace rollcall::test

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/auth/certificate_watch.hpp"

#include <chrono>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "tests/support/certificates.hpp"
#include "tests/support/process.hpp"

namespace rollcall::agent {
namespace {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using WallClock = std::chrono::system_clock;

class CertificateWatchTest : public testing::Test {
 protected:
  CertificateWatchTest() {
    const test::CertificateFiles files = authority_.sign("agent");
    settings_.http_cert_file = files.certificate;
    settings_.http_key_file = files.key;
  }
  [[nodiscard]] std::string problem_at(WallClock::time_point now) const {
    const auto read = read_certificate(settings_, now);
    return read ? "" : read.error().field + ": " + read.error().message;
  }
  [[nodiscard]] std::string problem() const { return problem_at(WallClock::now()); }

  /// Over the agent's own, as whoever renews it does.
  void replace(const std::string& name, const std::string& with) const {
    std::filesystem::rename(directory_.path() / with, directory_.path() / name);
  }
  CertificateWatch watch() {
    return {settings_, *read_certificate(settings_, WallClock::now()),
            [this](const auto&, auto) { ++shown_; },
            [this](LogLevel, const std::string& text) { said_.push_back(text); }};
  }

  test::TempDirectory directory_;
  test::Authority authority_{directory_.path(), "ca"};
  schema::Settings settings_;
  int shown_ = 0;
  std::vector<std::string> said_;
};

TEST_F(CertificateWatchTest, ReadsACertificateWithItsKey) {
  EXPECT_EQ(problem(), "");
}

TEST_F(CertificateWatchTest, SaysWhichFileIsMissing) {
  settings_.http_key_file = "/none.key";
  EXPECT_THAT(problem(), HasSubstr("http-key-file: /none.key cannot be read: No such file"));
  settings_.http_cert_file = directory_.path();
  EXPECT_THAT(problem(), HasSubstr("is not a regular file"));
}

TEST_F(CertificateWatchTest, SaysThatTheKeyIsOfAnotherCertificate) {
  settings_.http_key_file = authority_.sign("other").key;

  EXPECT_THAT(problem(),
              AllOf(HasSubstr("http-key-file: "),
                    HasSubstr("other.key does not contain the key of the certificate in"),
                    HasSubstr("agent.pem")));
}

TEST_F(CertificateWatchTest, SaysThatAFileHasNoCertificateOrNoKey) {
  std::swap(settings_.http_cert_file, settings_.http_key_file);
  std::filesystem::permissions(settings_.http_key_file, std::filesystem::perms(0600));
  EXPECT_THAT(problem(), HasSubstr("agent.key has no usable certificate"));
  settings_.http_cert_file = settings_.http_key_file;
  EXPECT_THAT(problem(), HasSubstr("does not contain the key of the certificate"));
}

TEST_F(CertificateWatchTest, RefusesAKeyThatEverybodyMayRead) {
  std::filesystem::permissions(settings_.http_key_file, std::filesystem::perms(0644));

  EXPECT_THAT(problem(), HasSubstr("can be read by every user of this host; run chmod 600"));
}

/// Else OpenSSL would ask for the passphrase at the terminal, and wait.
TEST_F(CertificateWatchTest, RefusesAKeyWithAPassphrase) {
  const std::string locked = directory_.path() / "locked.key";
  const auto made = test::run({"openssl", "ec", "-in", settings_.http_key_file, "-aes256",
                               "-passout", "pass:secret", "-out", locked});
  ASSERT_EQ(made.status, 0) << made.err;
  settings_.http_key_file = locked;

  EXPECT_THAT(problem(), HasSubstr("without a passphrase"));
}

TEST_F(CertificateWatchTest, NamesTheClockWhereTheDatesAreWrong) {
  EXPECT_THAT(problem_at(WallClock::now() - 24h),
              AllOf(HasSubstr("is only valid from"), HasSubstr("this machine's clock says")));
  EXPECT_THAT(problem_at(WallClock::now() + 72h),
              AllOf(HasSubstr("expired on"), HasSubstr("this machine's clock says")));
}

TEST_F(CertificateWatchTest, WantsBothFilesOrNone) {
  EXPECT_THAT(problems_of_certificate(settings_), IsEmpty());
  schema::Settings lone;
  lone.http_client_ca_file = authority_.certificate();
  EXPECT_EQ(problems_of_certificate(lone).at(0).field, "http-client-ca-file");
  lone.http_key_file = "a";
  EXPECT_EQ(problems_of_certificate(lone).at(0).field, "http-key-file");
  std::swap(lone.http_key_file, lone.http_cert_file);
  EXPECT_EQ(problems_of_certificate(lone).at(0).field, "http-cert-file");
}

/// A certificate and its key are replaced one after the other.
TEST_F(CertificateWatchTest, ReadsFilesAgainOnceTheyRest) {
  CertificateWatch watched = watch();
  const auto begin = CertificateWatch::Clock::now();
  said_.clear();
  static_cast<void>(authority_.sign("new"));

  replace("agent.pem", "new.pem");
  watched.look(begin + 1s, WallClock::now() - 30 * 24h);
  replace("agent.key", "new.key");
  watched.look(begin + 2s, WallClock::now() - 30 * 24h);
  EXPECT_EQ(shown_, 1);
  EXPECT_THAT(said_, IsEmpty());

  watched.look(begin + 3s, WallClock::now());
  EXPECT_EQ(shown_, 2);
  EXPECT_THAT(said_.at(0), HasSubstr("now uses the new certificate"));
}

TEST_F(CertificateWatchTest, KeepsTheCertificateOfBeforeWhileTheFilesAreWrong) {
  CertificateWatch watched = watch();
  const auto begin = CertificateWatch::Clock::now();
  std::ofstream(settings_.http_cert_file) << "nonsense";

  for (const auto after : {1s, 2s, 3s}) watched.look(begin + after, WallClock::now() - 30 * 24h);

  EXPECT_EQ(shown_, 1);
  EXPECT_THAT(said_, ElementsAre(HasSubstr("the previous certificate stays in use")));
}

/// The clock of the authority may be ahead, and rights are corrected without a change of the text.
TEST_F(CertificateWatchTest, TakesACertificateOnceNothingIsWrongWithIt) {
  CertificateWatch watched = watch();
  const auto begin = CertificateWatch::Clock::now();
  const WallClock::time_point early = WallClock::now() - 400 * 24h;
  static_cast<void>(authority_.sign("new"));
  replace("agent.pem", "new.pem");
  replace("agent.key", "new.key");
  said_.clear();

  for (const auto after : {1s, 2s, 3s}) watched.look(begin + after, early);
  EXPECT_THAT(said_, ElementsAre(HasSubstr("is only valid from")));
  watched.look(begin + 4s, WallClock::now());
  EXPECT_EQ(shown_, 2);

  said_.clear();
  std::filesystem::permissions(settings_.http_key_file, std::filesystem::perms(0644));
  for (const auto after : {5s, 6s}) watched.look(begin + after, WallClock::now());
  EXPECT_THAT(said_, ElementsAre(HasSubstr("the previous certificate stays in use")));
  std::filesystem::permissions(settings_.http_key_file, std::filesystem::perms(0600));
  for (const auto after : {7s, 8s}) watched.look(begin + after, WallClock::now());
  EXPECT_EQ(shown_, 3);
}

TEST_F(CertificateWatchTest, WarnsOnceADayFromTwoWeeksBeforeTheEnd) {
  CertificateWatch watched = watch();
  const auto begin = CertificateWatch::Clock::now();
  const auto end = read_certificate(settings_, WallClock::now())->valid_until;

  watched.look(begin, end - 15 * 24h);
  EXPECT_THAT(said_, IsEmpty());
  watched.look(begin + 1s, end - 13 * 24h);
  watched.look(begin + 2s, end - 13 * 24h);
  EXPECT_THAT(said_, ElementsAre(HasSubstr("expires on")));
  watched.look(begin + 24h + 2s, end);
  EXPECT_THAT(said_, ElementsAre(HasSubstr("expires on"), HasSubstr("has expired on")));
}

}  // namespace
}  // namespace rollcall::agent

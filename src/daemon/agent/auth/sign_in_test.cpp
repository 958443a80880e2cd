// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/auth/sign_in.hpp"

#include <filesystem>
#include <fstream>
#include <memory>

#include <gmock/gmock.h>

#include "protocol/seal/token.hpp"

namespace rollcall::agent {
namespace {

using namespace std::chrono_literals;
using http::Pairs;
using http::Right;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

TEST(SessionsTest, KeepATokensNewestAndLeaveTheOthersAlone) {
  BrowserSessions sessions;
  const auto now = BrowserSessions::Clock::now();
  const std::string other = sessions.begin("other", now);
  const std::string first = sessions.begin("mine", now);
  std::string last;
  for (std::size_t at = 0; at < BrowserSessions::per_token_max; ++at) {
    last = sessions.begin("mine", now);
  }

  EXPECT_EQ(sessions.size(), 1 + BrowserSessions::per_token_max);
  EXPECT_EQ(sessions.token_hash_of(first, now), "");
  EXPECT_EQ(sessions.token_hash_of(last, now), "mine");
  EXPECT_EQ(sessions.token_hash_of(other, now), "other");
}

TEST(SessionsTest, AreBoundedInAll) {
  BrowserSessions sessions;
  const auto now = BrowserSessions::Clock::now();
  const std::string first = sessions.begin("0", now);
  for (std::size_t at = 1; at <= BrowserSessions::sessions_max; ++at) {
    sessions.begin(std::to_string(at), now);
  }

  EXPECT_EQ(sessions.size(), BrowserSessions::sessions_max);
  EXPECT_EQ(sessions.token_hash_of(first, now), "");
}

TEST(SessionsTest, EndByThemselvesAndAreForgotten) {
  BrowserSessions sessions;
  const auto now = BrowserSessions::Clock::now();
  const std::string id = sessions.begin("a", now);

  EXPECT_EQ(sessions.token_hash_of(id, now + BrowserSessions::lifetime - 1s), "a");
  EXPECT_EQ(sessions.token_hash_of(id, now + BrowserSessions::lifetime), "");
  sessions.begin("b", now + BrowserSessions::lifetime);
  EXPECT_EQ(sessions.size(), 1U);
}

class SignInTest : public testing::Test {
 protected:
  SignInTest() { write({{"read", reader_}, {"operate", owner_}}); }
  ~SignInTest() override { std::filesystem::remove(path()); }

  void write(const Pairs& roles) const {
    std::ofstream file(path());
    for (const auto& [role, token] : roles) file << role << " " << seal::token_hash(token) << "\n";
  }
  [[nodiscard]] std::string path() const { return testing::TempDir() + reader_; }

  void start(SignIn::Transport transport = SignIn::Transport::plain) {
    gate_.emplace(path(), [](const std::string&) {}, now_);
    sign_in_.emplace(*gate_,
                     SignIn::Setup{.bound_address = "127.0.0.1:7480",
                                   .transport = transport,
                                   .kept = saved_,
                                   .save = [this](std::string text) { saved_ = std::move(text); }},
                     now_);
  }
  http::Response begin(const std::string& token, Pairs headers = {}) {
    headers.emplace_back("Content-Type", "application/json");
    http::Request request;
    request.method = "POST";
    request.headers = std::move(headers);
    request.body = R"({"token":")" + token + "\"}";
    return sign_in_->begin(request, now_);
  }
  static std::string set_cookie(const http::Response& response) {
    for (const auto& [name, value] : response.headers) {
      if (name == "Set-Cookie") return value;
    }
    return {};
  }
  /// What a browser sends back.
  std::string cookie_for(const std::string& token) {
    const std::string set = set_cookie(begin(token));
    return set.substr(0, set.find(';'));
  }
  /// 0: it passes.
  unsigned status(const std::string& method, Pairs headers, Right needed) {
    http::Request request;
    request.method = method;
    request.headers = std::move(headers);
    const auto refusal = sign_in_->objection(request, needed, now_);
    return refusal ? refusal->status : 0;
  }

  std::string reader_ = seal::new_token();
  std::string owner_ = seal::new_token();
  TokenGate::Clock::time_point now_ = TokenGate::Clock::now();
  std::string saved_;
  std::optional<TokenGate> gate_;
  std::optional<SignIn> sign_in_;
};

TEST_F(SignInTest, GivesACookieThatScriptsAndOtherSitesDoNotGet) {
  start();
  const http::Response response = begin(reader_);

  EXPECT_EQ(response.status, 200U);
  EXPECT_EQ(*response.body, "{\"tokens\":true,\"role\":\"read\"}\n");
  EXPECT_THAT(
      set_cookie(response),
      AllOf(StartsWith("rollcall-7480="), HasSubstr("; HttpOnly"), HasSubstr("; SameSite=Strict"),
            HasSubstr("; Max-Age=43200"), Not(HasSubstr("Secure")), Not(HasSubstr(reader_))));
}

/// Two agents, reached through tunnels to 127.0.0.1, must not end each other's session.
TEST_F(SignInTest, NamesTheCookieAfterThePortThatTheBrowserSees) {
  start();
  EXPECT_THAT(set_cookie(begin(reader_, {{"Host", "127.0.0.1:7481"}})),
              StartsWith("rollcall-7481="));
  EXPECT_THAT(set_cookie(begin(reader_, {{"Host", "rollcall.example"}})),
              StartsWith("rollcall-80="));
}

TEST_F(SignInTest, KeepsTheCookieToTls) {
  start();
  EXPECT_THAT(set_cookie(begin(reader_, {{"Origin", "https://proxy"}})), HasSubstr("; Secure"));

  start(SignIn::Transport::tls);
  EXPECT_THAT(set_cookie(begin(reader_)), AllOf(StartsWith("__Host-rollcall-7480="),
                                                HasSubstr("; Path=/;"), HasSubstr("; Secure")));
}

TEST_F(SignInTest, RefusesWhatIsNoTokenAndWhatAFormCanSend) {
  start();
  EXPECT_EQ(begin("wrong").status, 401U);

  http::Request form;
  form.method = "POST";
  form.headers = {{"Content-Type", "text/plain"}};
  form.body = R"({"token":")" + reader_ + "\"}";
  EXPECT_EQ(sign_in_->begin(form, now_).status, 415U);
  form.headers = {{"Content-Type", "application/json; charset=utf-8"}};
  EXPECT_EQ(sign_in_->begin(form, now_).status, 200U);
  for (const auto* const body : {"", "[]", "{}", R"({"token":7})"}) {
    form.body = body;
    EXPECT_EQ(sign_in_->begin(form, now_).status, 400U) << body;
  }
}

TEST_F(SignInTest, LetsABrowserDoWhatItsTokenMay) {
  start();
  const std::string reader = cookie_for(reader_);
  const std::string owner = cookie_for(owner_);
  const Pairs page = {{"Origin", "http://127.0.0.1:7480"}};
  const auto with = [&page](const std::string& cookie) {
    Pairs headers = page;
    headers.emplace_back("Cookie", "theme=dark; " + cookie + "; x=1");
    return headers;
  };

  EXPECT_EQ(status("GET", with(reader), Right::read), 0U);
  EXPECT_EQ(status("PUT", with(reader), Right::operate), 403U);
  EXPECT_EQ(status("PUT", with(owner), Right::operate), 0U);
  EXPECT_EQ(status("GET", page, Right::read), 401U);
  EXPECT_EQ(status("GET", with("rollcall-7480=" + seal::new_token()), Right::read), 401U);
  EXPECT_EQ(status("GET", with("rollcall-7481=" + owner.substr(14)), Right::read), 401U);
}

TEST_F(SignInTest, ChangesNothingForACookieAloneThatNoPageVouchesFor) {
  start();
  const std::string owner = cookie_for(owner_);

  EXPECT_EQ(status("POST", {{"Cookie", owner}}, Right::operate), 403U);
  EXPECT_EQ(status("GET", {{"Cookie", owner}}, Right::operate), 403U) << "older clients' /leave";
  EXPECT_EQ(
      status("GET", {{"Cookie", owner}, {"Authorization", "Bearer " + owner_}}, Right::operate),
      0U);
  EXPECT_EQ(
      status("GET", {{"Cookie", owner}, {"Authorization", "Bearer " + reader_}}, Right::operate),
      403U);
}

TEST_F(SignInTest, OutlivesTheAgentWithoutASecretBeingKept) {
  start();
  const std::string reader = cookie_for(reader_);
  EXPECT_THAT(saved_, AllOf(Not(HasSubstr(reader.substr(14))), Not(HasSubstr(reader_))));

  now_ += 1h;
  start();
  EXPECT_EQ(status("GET", {{"Cookie", reader}}, Right::read), 0U);
  now_ += BrowserSessions::lifetime;
  EXPECT_EQ(status("GET", {{"Cookie", reader}}, Right::read), 401U);
}

TEST(SessionsTest, PassOverWhatIsNoSessionOrTooLong) {
  BrowserSessions sessions;
  const auto now = BrowserSessions::Clock::now();
  sessions.read("a b 1\nc d 99999999999\ne\n", now);
  EXPECT_EQ(sessions.size(), 0U);
  sessions.read("\x01\xff 1 2 3 4 5 6", now);
  EXPECT_EQ(sessions.size(), 0U);
}

TEST_F(SignInTest, EndsWithItsToken) {
  start();
  const std::string reader = cookie_for(reader_);
  EXPECT_EQ(status("GET", {{"Cookie", reader}}, Right::read), 0U);

  write({{"operate", owner_}});
  now_ += TokenGate::look_interval;
  EXPECT_EQ(status("GET", {{"Cookie", reader}}, Right::read), 401U);

  write({{"operate", owner_}, {"read", reader_}});
  now_ += TokenGate::look_interval;
  EXPECT_EQ(status("GET", {{"Cookie", reader}}, Right::read), 401U) << "it stays ended";
}

TEST_F(SignInTest, EndsWhenTheBrowserSignsOutOrInAgain) {
  start();
  const std::string first = cookie_for(reader_);
  const std::string second = set_cookie(begin(owner_, {{"Cookie", first}}));
  const std::string cookie = second.substr(0, second.find(';'));
  EXPECT_EQ(status("GET", {{"Cookie", first}}, Right::read), 401U);
  EXPECT_EQ(status("GET", {{"Cookie", cookie}}, Right::read), 0U);

  http::Request request;
  request.headers = {{"Cookie", cookie}};
  EXPECT_EQ(*sign_in_->tell(request, now_).body, "{\"tokens\":true,\"role\":\"operate\"}\n");
  EXPECT_THAT(set_cookie(sign_in_->end(request, now_)), HasSubstr("Max-Age=0"));
  EXPECT_EQ(status("GET", {{"Cookie", cookie}}, Right::read), 401U);
  EXPECT_EQ(*sign_in_->tell(request, now_).body, "{\"tokens\":true,\"role\":null}\n");
}

}  // namespace
}  // namespace rollcall::agent

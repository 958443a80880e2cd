// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/auth/token_gate.hpp"

#include <filesystem>
#include <fstream>
#include <vector>

#include <gmock/gmock.h>

#include "protocol/seal/token.hpp"

namespace rollcall::agent {
namespace {

using http::Right;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class TokenGateTest : public testing::Test {
 protected:
  TokenGateTest() { write(line("read", reader_) + "# a comment\n\n" + line("write", writer_)); }
  ~TokenGateTest() override { std::filesystem::remove(path()); }

  static std::string line(const std::string& role, const std::string& token) {
    return role + " " + seal::token_hash(token) + " who has it\n";
  }
  void write(const std::string& text) const { std::ofstream(path()) << text; }
  /// With a time in the future, the file counts as new however slowly the test runs.
  void empty_file(std::chrono::hours from_now) const {
    write("");
    std::filesystem::last_write_time(path(),
                                     std::filesystem::file_time_type::clock::now() + from_now);
  }
  [[nodiscard]] std::string path() const { return testing::TempDir() + reader_; }
  /// After that the gate looks at the file again.
  void let_it_look() { now_ += TokenGate::look_interval; }

  /// 0: it passes.
  unsigned status(TokenGate& gate, const std::string& authorization, Right needed) const {
    http::Request request;
    if (!authorization.empty()) request.headers.emplace_back("Authorization", authorization);
    const auto refusal = gate.objection(request, needed, now_);
    return refusal ? refusal->status : 0;
  }

  std::string reader_ = seal::new_token();
  std::string writer_ = seal::new_token();
  std::vector<std::string> complaints_;
  TokenGate::Clock::time_point now_ = TokenGate::Clock::now();
};

TEST_F(TokenGateTest, LetsEachTokenDoWhatItsRoleMay) {
  TokenGate gate(path(), [this](const std::string& text) { complaints_.push_back(text); }, now_);

  EXPECT_EQ(status(gate, "", Right::open), 0U);
  EXPECT_EQ(status(gate, "", Right::read), 401U);
  EXPECT_EQ(status(gate, "Bearer " + seal::new_token(), Right::read), 401U);
  EXPECT_EQ(status(gate, "Basic " + reader_, Right::read), 401U);
  EXPECT_EQ(status(gate, "Bearer " + reader_, Right::read), 0U);
  EXPECT_EQ(status(gate, "Bearer " + reader_, Right::write), 403U);
  EXPECT_EQ(status(gate, "bearer " + writer_, Right::read), 0U);
  EXPECT_EQ(status(gate, "bearer " + writer_, Right::write), 0U);
  EXPECT_EQ(status(gate, "bearer " + writer_, Right::operate), 403U);
  EXPECT_THAT(complaints_, IsEmpty());
}

TEST_F(TokenGateTest, FollowsTheFileAndKeepsTheTokensWhileItIsWrong) {
  TokenGate gate(path(), [this](const std::string& text) { complaints_.push_back(text); }, now_);
  const std::string operator_token = seal::new_token();

  write(line("operate", operator_token));
  let_it_look();
  EXPECT_EQ(status(gate, "Bearer " + operator_token, Right::operate), 0U);
  EXPECT_EQ(status(gate, "Bearer " + reader_, Right::read), 401U);

  write("operate " + operator_token + "\n");
  let_it_look();
  EXPECT_EQ(status(gate, "Bearer " + operator_token, Right::operate), 0U);
  EXPECT_THAT(complaints_, ElementsAre(HasSubstr("line 1: malformed line")));
  EXPECT_THAT(complaints_.front(), Not(HasSubstr(operator_token.substr(0, 16))));
}

TEST_F(TokenGateTest, AdmitsANewTokenAtOnce) {
  TokenGate gate(path(), [](const std::string&) {}, now_);
  const std::string rotated = seal::new_token();
  ASSERT_EQ(status(gate, "Bearer " + rotated, Right::write), 401U);

  write(line("write", rotated));
  EXPECT_EQ(status(gate, "Bearer " + seal::new_token(), Right::write), 401U);

  EXPECT_EQ(status(gate, "Bearer " + rotated, Right::write), 0U);
  EXPECT_EQ(status(gate, "Bearer " + writer_, Right::write), 401U);
}

TEST_F(TokenGateTest, TakesNoUnfinishedFileBecauseOfAnUnknownToken) {
  TokenGate gate(path(), [this](const std::string& text) { complaints_.push_back(text); }, now_);

  for (const std::string& unfinished :
       {std::string(), line("read", reader_), line("read", reader_) + "wri"}) {
    write(unfinished);
    EXPECT_EQ(status(gate, "Bearer " + seal::new_token(), Right::read), 401U);
    EXPECT_EQ(status(gate, "Bearer " + seal::new_token(), Right::read), 401U);
    EXPECT_EQ(gate.generation(now_), 1U) << unfinished;
  }

  EXPECT_EQ(status(gate, "Bearer " + writer_, Right::write), 0U);
  EXPECT_THAT(complaints_, IsEmpty());
}

TEST_F(TokenGateTest, KeepsTheTokensWhileTheFileIsRewrittenInPlace) {
  TokenGate gate(path(), [](const std::string&) {}, now_);

  empty_file(std::chrono::hours(1));
  let_it_look();
  EXPECT_EQ(status(gate, "Bearer " + writer_, Right::write), 0U);

  write(line("write", writer_));
  let_it_look();
  EXPECT_EQ(status(gate, "Bearer " + writer_, Right::write), 0U);
  EXPECT_EQ(status(gate, "Bearer " + reader_, Right::read), 401U);
}

TEST_F(TokenGateTest, RevokesAllTokensIfTheFileStaysEmpty) {
  TokenGate gate(path(), [](const std::string&) {}, now_);

  empty_file(std::chrono::hours(1));
  let_it_look();
  gate.generation(now_);
  let_it_look();

  EXPECT_EQ(status(gate, "Bearer " + writer_, Right::write), 401U);
}

TEST_F(TokenGateTest, RevokesAllTokensAtOnceIfTheFileHasLongBeenEmpty) {
  TokenGate gate(path(), [](const std::string&) {}, now_);

  empty_file(-std::chrono::hours(1));
  let_it_look();

  EXPECT_EQ(status(gate, "Bearer " + writer_, Right::write), 401U);
}

TEST_F(TokenGateTest, RevokesAndDemotesTokensThatAreInUse) {
  TokenGate gate(path(), [](const std::string&) {}, now_);
  ASSERT_EQ(status(gate, "Bearer " + reader_, Right::read), 0U);
  ASSERT_EQ(status(gate, "Bearer " + writer_, Right::write), 0U);

  write(line("read", writer_));
  let_it_look();

  EXPECT_EQ(status(gate, "Bearer " + reader_, Right::read), 401U);
  EXPECT_EQ(status(gate, "Bearer " + writer_, Right::write), 403U);
}

TEST(Tokens, AreAsRandomAsKeysAndKnownByTheirBeginning) {
  EXPECT_EQ(seal::new_token().size(), 9 + 43U);
  EXPECT_TRUE(seal::new_token().starts_with("rollcall_"));
  EXPECT_NE(seal::new_token(), seal::new_token());
  // The hash as every tool makes it: printf abc | sha256sum.
  EXPECT_EQ(seal::token_hash("abc"),
            "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
}

}  // namespace
}  // namespace rollcall::agent

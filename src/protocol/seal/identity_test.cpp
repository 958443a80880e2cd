// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/seal/identity.hpp"

#include <gtest/gtest.h>

#include "protocol/seal/keys_test.hpp"

namespace rollcall::seal {
namespace {

class IdentityTest : public ::testing::Test {
 protected:
  static std::string parse_error(std::string_view text, std::string_view name = "db1") {
    const auto identity = Identity::parse(text, "default", name);
    return identity ? "it was taken" : identity.error();
  }
  [[nodiscard]] std::string text_of(std::string_view name) const {
    return new_identity(authority_, "default", name).value();
  }

  std::string authority_ = new_authority();
};

TEST_F(IdentityTest, ProvesWhatItsMemberSaidAndNothingElse) {
  const auto one = identity_of("db1", authority_);
  const auto other = identity_of("db2", authority_);
  const std::string proof = one->prove("record", as_bytes("here I am"));

  EXPECT_TRUE(other->is_proven("record", "db1", as_bytes("here I am"), proof));
  EXPECT_FALSE(other->is_proven("record", "db1", as_bytes("here I was"), proof));
  EXPECT_FALSE(other->is_proven("facts", "db1", as_bytes("here I am"), proof));
  EXPECT_FALSE(other->is_proven("record", "db2", as_bytes("here I am"), proof));
  EXPECT_FALSE(other->is_proven("record", "db1", as_bytes("here I am"), proof.substr(1)));
  EXPECT_FALSE(other->is_proven("record", "db1", as_bytes("here I am"), {}));
  for (std::size_t byte = 0; byte < proof.size(); ++byte) {
    std::string bad = proof;
    bad[byte] = static_cast<char>(bad[byte] ^ 1);
    EXPECT_FALSE(other->is_proven("record", "db1", as_bytes("here I am"), bad)) << "byte " << byte;
  }
}

TEST_F(IdentityTest, ItsAuthorityMustBeKnown) {
  const auto one = identity_of("db1", authority_);
  const std::string second = new_authority();
  const auto stranger = identity_of("db2", second);
  const std::string proof = one->prove("record", as_bytes("here I am"));
  EXPECT_FALSE(stranger->is_proven("record", "db1", as_bytes("here I am"), proof));

  // While an authority is replaced, members believe both.
  std::string both = new_identity(second, "default", "db2").value();
  const std::string first_text = text_of("db1");
  const std::size_t line = first_text.find("authority ");
  both += first_text.substr(line, first_text.find('\n', line) - line);
  const auto bridge = Identity::parse(both, "default", "db2");
  ASSERT_TRUE(bridge.has_value()) << bridge.error();
  EXPECT_TRUE((*bridge)->is_proven("record", "db1", as_bytes("here I am"), proof));
}

TEST_F(IdentityTest, SaysWhatIsWrongWithAFileAndNoSecret) {
  const std::string text = text_of("db1");
  const std::string key = text.substr(text.find("\nkey ") + 5, 44);

  EXPECT_EQ(parse_error(text), "it was taken");
  EXPECT_EQ(parse_error(text, "web1"),
            "it was made for member 'db1' of cluster 'default', but this is 'web1' of 'default'");
  EXPECT_EQ(parse_error("# nothing\n"),
            "a line is missing; it needs an authority, a certificate and a key, as `rollcall "
            "identity create` prints them");
  EXPECT_EQ(parse_error(text + "keys " + key),
            "line 7: an unknown word; allowed: member, cluster, authority, certificate, key, each "
            "followed by its value");
  EXPECT_EQ(parse_error(text + "key " + key.substr(1)),
            "line 7: this is not a key, which is 32 bytes in base64");
  const std::string others = text_of("db1");
  const std::size_t at = others.find("certificate ");
  EXPECT_EQ(parse_error(text + others.substr(at, others.find('\n', at) - at)),
            "none of its CAs issued this certificate");
}

TEST_F(IdentityTest, TwoMembersShareASecretThatNobodyElseHas) {
  const auto one = identity_of("db1", authority_);
  const auto other = identity_of("db2", authority_);
  const auto third = identity_of("db3", authority_);
  EXPECT_EQ(one->secret_with(other->key()), other->secret_with(one->key()));
  EXPECT_NE(one->secret_with(other->key()), third->secret_with(one->key()));
  EXPECT_FALSE(one->secret_with(PublicKey{}).has_value()) << "everybody would know it";
}

TEST(Authority, RefusesWhatIsNone) {
  EXPECT_EQ(new_identity("open", "default", "db1").error(),
            "this is not a CA; one has a single line with the word authority-key, as "
            "`rollcall identity authority` prints it");
  EXPECT_EQ(new_identity("authority-key AAAA", "default", "db1").error(),
            "line 1: this is not a key, which is 32 bytes in base64");
}

}  // namespace
}  // namespace rollcall::seal

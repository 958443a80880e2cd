// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/keys/key_keeper.hpp"

#include <map>

#include <gmock/gmock.h>

#include "base/sample_names_test.hpp"
#include "protocol/gossip/facts/topics.hpp"
#include "protocol/gossip/membership/own_word.hpp"
#include "protocol/member/keys/identity_notary.hpp"
#include "protocol/seal/keys_test.hpp"

namespace rollcall::member {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

// NOLINTBEGIN(bugprone-throwing-static-initialization): that would only fail the tests
const std::string text_one = seal::key_id_text(seal::ring(seal::key_one).first().id);
const std::string text_two = seal::key_id_text(seal::ring(seal::key_two).first().id);
// NOLINTEND(bugprone-throwing-static-initialization)

/// Members that hear each other at once, and as often as the test wants.
class KeyKeeperTest : public testing::Test {
 protected:
  struct Host {
    KeyKeeper keeper;
    LifeId life;
  };

  /// With an identity, if it is given one.
  void start(const std::string& name, const std::string& keys,
             const seal::SharedIdentity& identity = nullptr) {
    hosts_.erase(name);
    identities_[name] = identity;
    const auto in_force = std::make_shared<const seal::KeyRing>(seal::ring(keys));
    hosts_.emplace(
        name, Host{KeyKeeper(in_force, "default", name, identity), {.high = 1, .low = ++lives_}});
    set_state(name, wire::State::alive);
    tell(name);
  }
  void set_state(const std::string& name, wire::State state) {
    gossip::Record record{.name = name, .life = {.id = hosts_.at(name).life}, .state = state};
    record.address = Address::v4(10, 0, 0, 1, 7420);
    if (const seal::SharedIdentity& identity = identities_[name]) {
      record.tags = gossip::signed_tags(record, IdentityNotary(identity));
    }
    members_.put(std::move(record));
  }
  void tell(const std::string& name) {
    gossip::FactList list(static_cast<std::uint8_t>(gossip::Topic::keys), true);
    list.set(hosts_.at(name).keeper.facts());
    members_.put_facts(*members_.find(name), list);
  }
  /// The error's message; "" if it was done.
  std::string change(const std::string& name, const KeyChange& wanted) {
    Host& host = hosts_.at(name);
    const auto done = host.keeper.change(wanted, members_, now_);
    tell(name);
    return done ? "" : done.error().message;
  }
  /// Everybody hears of everybody.
  void spread() {
    for (auto& [name, host] : hosts_) {
      for (const auto& [other, ignored] : hosts_) {
        if (other != name) static_cast<void>(host.keeper.follow(members_, other));
      }
      tell(name);
    }
  }
  /// With what its data directory has, and this key file.
  void restart(const std::string& name, const std::string& keys) {
    const std::string kept = hosts_.at(name).keeper.kept();
    start(name, keys, identities_[name]);
    static_cast<void>(hosts_.at(name).keeper.restore(kept));
    tell(name);
  }
  std::vector<std::string> keys(const std::string& name) {
    return hosts_.at(name).keeper.report(members_).keys;
  }

  std::map<std::string, Host> hosts_;
  std::map<std::string, seal::SharedIdentity> identities_;
  gossip::MemberTable members_;
  std::uint64_t lives_ = 0;
  std::uint64_t now_ = 1'000;
};

TEST_F(KeyKeeperTest, ChangesTheKeyOfAllInThreeSteps) {
  for (const std::string& name : {"a"_host, "b"_host, "c"_host}) start(name, seal::key_one);

  EXPECT_EQ(change("a"_host, {.step = KeyStep::add, .key = seal::key_two}), "");
  EXPECT_THAT(change("a"_host, {.step = KeyStep::use, .key = text_two}),
              HasSubstr("<b>, <c> would be cut off"_named));
  spread();
  EXPECT_EQ(change("b"_host, {.step = KeyStep::use, .key = text_two}), "") << "at any member";
  EXPECT_THAT(change("b"_host, {.step = KeyStep::remove, .key = text_one}),
              HasSubstr("<a>, <c> would be cut off"_named));
  spread();
  EXPECT_THAT(keys("c"_host), ElementsAre(text_two, text_one));
  EXPECT_EQ(change("c"_host, {.step = KeyStep::remove, .key = text_one}), "");
  spread();

  for (const std::string& name : {"a"_host, "b"_host, "c"_host}) {
    EXPECT_THAT(keys(name), ElementsAre(text_two)) << name;
  }
  EXPECT_THAT(change("a"_host, {.step = KeyStep::remove, .key = text_two}),
              HasSubstr("members encrypt with key"));
  EXPECT_THAT(change("a"_host, {.step = KeyStep::use, .key = text_one}),
              HasSubstr("allowed: " + text_two));
}

TEST_F(KeyKeeperTest, AMemberThatRefusesOpenKeepsAKeyWhateverTheOthersDo) {
  for (const std::string& name : {"a"_host, "b"_host}) start(name, seal::key_one);
  hosts_.at("b"_host).keeper.refuse_open();

  EXPECT_THAT(change("b"_host, {.step = KeyStep::add, .key = "open"}), HasSubstr("--insecure"));
  for (const KeyChange& step :
       {KeyChange{.step = KeyStep::add, .key = "open"},
        KeyChange{.step = KeyStep::use, .key = "open", .cut_off = {"b"_host}},
        KeyChange{.step = KeyStep::remove, .key = text_one, .cut_off = {"b"_host}}}) {
    EXPECT_EQ(change("a"_host, step), "");
    spread();
    EXPECT_THAT(keys("b"_host), ElementsAre(text_one));
  }
}

TEST_F(KeyKeeperTest, AMemberWithoutADataDirectoryDoesNotGoBackToAnOutdatedChange) {
  for (const std::string& name : {"a"_host, "b"_host}) start(name, seal::key_one);
  ASSERT_EQ(change("a"_host, {.step = KeyStep::use, .key = text_one}), "");
  ASSERT_EQ(change("b"_host, {.step = KeyStep::add, .key = seal::key_two}), "");
  start("c"_host, std::string(seal::key_two) + "\n" + seal::key_one);

  EXPECT_FALSE(hosts_.at("c"_host).keeper.follow(members_, "a"_host));

  EXPECT_THAT(keys("c"_host), ElementsAre(text_two, text_one));
}

TEST_F(KeyKeeperTest, CuttingOffTheAbsentSparesMembersThatRun) {
  for (const std::string& name : {"a"_host, "b"_host, "c"_host}) start(name, seal::key_one);
  set_state("c"_host, wire::State::failed);
  hosts_.erase("c"_host);
  const KeyChange use{.step = KeyStep::use, .key = text_two, .cut_off = {"@absent"}};

  EXPECT_EQ(change("a"_host, {.step = KeyStep::add, .key = seal::key_two}), "");
  EXPECT_THAT(change("a"_host, use), HasSubstr("<b> would be cut off"_named));
  spread();
  EXPECT_EQ(change("a"_host, use), "");
  spread();

  KeyChange removal{.step = KeyStep::remove, .key = text_one, .cut_off = {"@short-lived"}};
  EXPECT_THAT(change("a"_host, removal), HasSubstr(" only: <c>;"_named));
  removal.cut_off = {"@absent"};
  EXPECT_EQ(change("a"_host, removal), "");
}

TEST_F(KeyKeeperTest, AMemberThatWasDownComesBack) {
  for (const std::string& name : {"a"_host, "b"_host, "c"_host}) start(name, seal::key_one);
  set_state("c"_host, wire::State::failed);
  auto down = hosts_.extract("c"_host);
  EXPECT_EQ(change("a"_host, {.step = KeyStep::add, .key = seal::key_two}), "");
  spread();
  EXPECT_EQ(change("a"_host, {.step = KeyStep::use, .key = text_two}), "")
      << "what is down keeps its file";
  spread();
  EXPECT_FALSE(hosts_.at("a"_host).keeper.report(members_).members[2].running);
  const KeyChange removal{.step = KeyStep::remove, .key = text_one};
  EXPECT_THAT(change("a"_host, removal),
              HasSubstr("may come back with key " + text_one + " only: <c>;"_named));

  members_.put({.name = "c"_host, .life = {.id = down.mapped().life}, .state = wire::State::left});
  EXPECT_THAT(change("a"_host, removal), HasSubstr(" only: <c>;"_named))
      << "stopped to be restarted";

  hosts_.insert(std::move(down));
  start("c"_host, seal::key_one);
  spread();
  EXPECT_THAT(keys("c"_host), ElementsAre(text_two, text_one));
  EXPECT_EQ(change("a"_host, removal), "");

  set_state("c"_host, wire::State::failed);
  EXPECT_EQ(change("b"_host, {.step = KeyStep::add, .key = seal::key_one}), "");
}

TEST_F(KeyKeeperTest, NoKeyIsRemovedBeforeTheNextIsSaved) {
  const std::string both = std::string(seal::key_two) + "\n" + seal::key_one;
  for (const std::string& name : {"a"_host, "b"_host}) start(name, both);
  hosts_.at("b"_host).keeper.set_saved(false);
  tell("b"_host);

  const KeyChange removal{.step = KeyStep::remove, .key = text_one};
  EXPECT_THAT(change("a"_host, removal), HasSubstr("<b> would be cut off by a restart"_named));
  hosts_.at("b"_host).keeper.set_saved(true);
  tell("b"_host);
  EXPECT_EQ(change("a"_host, removal), "");
}

/// Members learn each other's keys a moment later than each other's names.
TEST_F(KeyKeeperTest, AMemberThatHasJustJoinedWaitsUntilItKnowsTheOthers) {
  start("a"_host, seal::key_one);
  start("b"_host, seal::key_one);
  members_.put_facts(*members_.find("a"_host),
                     gossip::FactList(static_cast<std::uint8_t>(gossip::Topic::keys), true));

  const KeyChange addition{.step = KeyStep::add, .key = seal::key_two};
  EXPECT_THAT(change("b"_host, addition),
              HasSubstr("the keys of <a> are not known here yet"_named));
  tell("a"_host);
  EXPECT_EQ(change("b"_host, addition), "");
}

TEST_F(KeyKeeperTest, ALaterChangeCountsWhateverItsMakerHasHeardOf) {
  for (const std::string& name : {"a"_host, "b"_host}) {
    start(name, std::string(seal::key_one) + "\nopen");
  }
  EXPECT_EQ(change("a"_host, {.step = KeyStep::add, .key = seal::key_two}), "");
  members_.put_facts(*members_.find("a"_host),
                     gossip::FactList(static_cast<std::uint8_t>(gossip::Topic::keys), true));
  now_ += 10;
  EXPECT_EQ(change("b"_host, {.step = KeyStep::remove, .key = "open", .cut_off = {"a"_host}}), "");
  tell("a"_host);
  spread();

  EXPECT_EQ(keys("a"_host), keys("b"_host));
  EXPECT_THAT(keys("a"_host), ElementsAre(text_one));
}

TEST_F(KeyKeeperTest, AnEarlierChangeThatIsHeardLaterUndoesNothing) {
  for (const std::string& name : {"a"_host, "b"_host}) start(name, seal::key_one);
  EXPECT_EQ(change("a"_host, {.step = KeyStep::add, .key = seal::key_two}), "");
  now_ += 10;
  EXPECT_EQ(change("b"_host, {.step = KeyStep::add, .key = "open"}), "");

  EXPECT_FALSE(hosts_.at("b"_host).keeper.follow(members_, "a"_host));
  EXPECT_TRUE(hosts_.at("a"_host).keeper.follow(members_, "b"_host));

  EXPECT_THAT(keys("a"_host), ElementsAre(text_one, "open"));
  EXPECT_EQ(keys("a"_host), keys("b"_host));
}

TEST_F(KeyKeeperTest, OnlyNamedMembersAreCutOff) {
  for (const std::string& name : {"a"_host, "b"_host, "c"_host}) start(name, seal::key_one);
  EXPECT_EQ(change("a"_host, {.step = KeyStep::add, .key = seal::key_two}), "");

  EXPECT_THAT(change("a"_host, {.step = KeyStep::use, .key = text_two, .cut_off = {"b"_host}}),
              HasSubstr("<c> would be cut off"_named));
  EXPECT_EQ(
      change("a"_host, {.step = KeyStep::use, .key = text_two, .cut_off = {"b"_host, "c"_host}}),
      "");
}

TEST_F(KeyKeeperTest, OfTwoChangesMadeAtOnceAllFollowTheSame) {
  for (const std::string& name : {"a"_host, "b"_host, "c"_host}) start(name, seal::key_one);
  EXPECT_EQ(change("a"_host, {.step = KeyStep::add, .key = seal::key_two}), "");
  EXPECT_EQ(change("b"_host, {.step = KeyStep::add, .key = "open"}), "");
  spread();
  spread();

  EXPECT_EQ(keys("a"_host), keys("b"_host));
  EXPECT_EQ(keys("a"_host), keys("c"_host));
}

TEST_F(KeyKeeperTest, OfTwoChangesMadeAtOnceAllFollowTheSameAlthoughAMakerRestarts) {
  for (const std::string& name : {"a"_host, "b"_host, "c"_host}) start(name, seal::key_one);
  KeyKeeper& unaware = hosts_.at("b"_host).keeper;
  ASSERT_TRUE(unaware.change({.step = KeyStep::add, .key = "open"}, members_, now_));
  EXPECT_EQ(change("a"_host, {.step = KeyStep::add, .key = seal::key_two}), "");
  tell("b"_host);
  ASSERT_EQ(unaware.latest(), hosts_.at("a"_host).keeper.latest());

  restart("a"_host, std::string(seal::key_one) + "\n" + seal::key_two);
  // Their news cross on the way.
  static_cast<void>(unaware.follow(members_, "a"_host));
  static_cast<void>(hosts_.at("a"_host).keeper.follow(members_, "b"_host));
  spread();
  spread();

  EXPECT_EQ(keys("a"_host), keys("b"_host));
  EXPECT_EQ(keys("a"_host), keys("c"_host));
}

/// Files are also changed by hand, machine by machine. What was changed earlier must not undo that.
TEST_F(KeyKeeperTest, AStartedMemberKeepsWhatItsFileHasBeside) {
  for (const std::string& name : {"a"_host, "b"_host}) start(name, seal::key_one);
  EXPECT_EQ(change("a"_host, {.step = KeyStep::add, .key = "open"}), "");
  EXPECT_EQ(change("a"_host, {.step = KeyStep::remove, .key = "open"}), "");

  start("b"_host, std::string(seal::key_one) + "\n" + seal::key_two);
  spread();
  EXPECT_THAT(keys("b"_host), ElementsAre(text_one, text_two));

  start("b"_host, std::string(seal::key_two) + "\n" + seal::key_one);
  spread();
  EXPECT_THAT(keys("b"_host), ElementsAre(text_one))
      << "nobody else knows the key that it would seal with";
}

/// The one that made the change, and all that followed it, may have been restarted before a key is
/// removed, or before the last member hears of the new one.
TEST_F(KeyKeeperTest, AChangeOutlivesRestarts) {
  const std::string both = std::string(seal::key_two) + "\n" + seal::key_one;
  for (const std::string& name : {"a"_host, "b"_host, "c"_host}) start(name, seal::key_one);
  EXPECT_EQ(change("a"_host, {.step = KeyStep::add, .key = seal::key_two, .cut_off = {"c"_host}}),
            "");
  static_cast<void>(hosts_.at("b"_host).keeper.follow(members_, "a"_host));
  tell("b"_host);
  EXPECT_EQ(change("a"_host, {.step = KeyStep::use, .key = text_two, .cut_off = {"c"_host}}), "");
  static_cast<void>(hosts_.at("b"_host).keeper.follow(members_, "a"_host));
  restart("a"_host, both);
  restart("b"_host, both);
  spread();
  EXPECT_THAT(keys("c"_host), ElementsAre(text_two, text_one))
      << "it was down, and still hears of it";

  EXPECT_EQ(change("b"_host, {.step = KeyStep::remove, .key = text_one}), "");
  spread();
  for (const std::string& name : {"a"_host, "b"_host, "c"_host}) {
    EXPECT_THAT(keys(name), ElementsAre(text_two)) << name;
  }
}

/// Without a data directory, the number of the latest change is forgotten.
TEST_F(KeyKeeperTest, ARemovalCountsForAMemberThatRemembersNothing) {
  const std::string both = std::string(seal::key_two) + "\n" + seal::key_one;
  for (const std::string& name : {"a"_host, "b"_host}) start(name, both);
  EXPECT_EQ(change("a"_host, {.step = KeyStep::remove, .key = text_one}), "");
  spread();
  EXPECT_THAT(keys("b"_host), ElementsAre(text_two));
}

/// It may have been removed by hand. A backup of the file looks the same.
TEST_F(KeyKeeperTest, AKeyThatTheFileLacksComesBackWithTheNextChange) {
  for (const std::string& name : {"a"_host, "b"_host}) start(name, seal::key_one);
  const KeyChange add{.step = KeyStep::add, .key = seal::key_two};
  EXPECT_EQ(change("a"_host, add), "");
  spread();

  restart("b"_host, seal::key_one);
  spread();
  EXPECT_THAT(keys("b"_host), ElementsAre(text_one));
  EXPECT_THAT(change("a"_host, {.step = KeyStep::use, .key = text_two}),
              HasSubstr("<b> would be cut off"_named));
  EXPECT_EQ(change("a"_host, add), "");
  spread();
  EXPECT_THAT(keys("b"_host), ElementsAre(text_one, text_two));
}

TEST_F(KeyKeeperTest, AKeyFileFromABackupDoesNotHideTheLatestChange) {
  const std::string both = std::string(seal::key_two) + "\n" + seal::key_one;
  const std::string turned = std::string(seal::key_one) + "\n" + seal::key_two;
  for (const std::string& name : {"a"_host, "b"_host}) start(name, both);
  EXPECT_EQ(change("a"_host, {.step = KeyStep::remove, .key = text_one}), "");
  spread();
  for (const std::string& file : {both, turned}) {
    restart("b"_host, file);
    spread();
    EXPECT_THAT(keys("b"_host), ElementsAre(text_two));
  }
}

/// Also the one that made the last change, which nobody tells it again.
TEST_F(KeyKeeperTest, ABackupOfTheMakersKeyFileBringsNoRemovedKeyBack) {
  const std::string both = std::string(seal::key_one) + "\n" + seal::key_two;
  for (const std::string& name : {"a"_host, "b"_host}) start(name, both);
  EXPECT_EQ(change("a"_host, {.step = KeyStep::use, .key = text_two}), "");
  spread();
  EXPECT_EQ(change("a"_host, {.step = KeyStep::remove, .key = text_one}), "");
  spread();
  restart("a"_host, both);
  EXPECT_THAT(keys("a"_host), ElementsAre(text_two));
}

/// In three rounds, while the member that made the last change is down, and comes back at last.
TEST_F(KeyKeeperTest, AnOldChangeUndoesNoRotationByHand) {
  const std::string three = seal::new_key();
  const std::string text_three = seal::key_id_text(seal::ring(three).first().id);
  const std::string both = std::string(seal::key_two) + "\n" + seal::key_one;
  for (const std::string& name : {"a"_host, "b"_host}) start(name, both);
  EXPECT_EQ(change("a"_host, {.step = KeyStep::remove, .key = text_one}), "");
  spread();
  const std::string kept = hosts_.at("a"_host).keeper.kept();
  hosts_.erase("a"_host);

  restart("b"_host, std::string(seal::key_two) + "\n" + three);
  restart("b"_host, three + "\n" + seal::key_two);
  start("a"_host, seal::key_two);
  static_cast<void>(hosts_.at("a"_host).keeper.restore(kept));
  tell("a"_host);
  spread();
  EXPECT_THAT(keys("b"_host), ElementsAre(text_three, text_two));
}

/// The maker tells its change again after a restart. It is the same one still.
TEST_F(KeyKeeperTest, ARestartedMakerUndoesNoKeyThatWasGivenByHand) {
  for (const std::string& name : {"a"_host, "b"_host}) start(name, seal::key_one);
  EXPECT_EQ(change("a"_host, {.step = KeyStep::add, .key = "open"}), "");
  EXPECT_EQ(change("a"_host, {.step = KeyStep::remove, .key = "open"}), "");
  spread();
  restart("b"_host, std::string(seal::key_one) + "\n" + seal::key_two);
  spread();
  for (int i = 0; i < 3; ++i) {
    restart("a"_host, seal::key_one);
    spread();
    EXPECT_THAT(keys("b"_host), ElementsAre(text_one, text_two));
  }
}

TEST_F(KeyKeeperTest, AnExpulsionOutlivesARestart) {
  const std::string authority = seal::new_authority();
  for (const std::string& name : {"a"_host, "thief"_host}) {
    start(name, seal::key_one, seal::identity_of(name, authority));
  }
  EXPECT_EQ(change("a"_host, {.step = KeyStep::add, .key = seal::key_two, .expel = {"thief"_host}}),
            "");
  restart("a"_host, std::string(seal::key_one) + "\n" + seal::key_two);
  EXPECT_EQ(change("a"_host, {.step = KeyStep::add}), "");
  spread();
  EXPECT_THAT(keys("thief"_host), ElementsAre(text_one));
}

TEST_F(KeyKeeperTest, AnExpelledMemberLearnsNoKeyAndChangesNone) {
  const std::string authority = seal::new_authority();
  for (const std::string& name : {"a"_host, "b"_host, "thief"_host}) {
    start(name, seal::key_one, seal::identity_of(name, authority));
  }
  start("old"_host, seal::key_one);
  set_state("old"_host, wire::State::failed);
  hosts_.erase("old"_host);
  KeyChange expulsion{.step = KeyStep::add, .key = seal::key_two, .expel = {"thief"_host}};
  EXPECT_THAT(change("a"_host, expulsion),
              HasSubstr("sent to them individually: <old>; restart them"_named));
  expulsion.cut_off = {"old"_host};
  EXPECT_EQ(change("a"_host, expulsion), "");
  spread();
  EXPECT_THAT(keys("b"_host), ElementsAre(text_one, text_two));
  EXPECT_THAT(keys("thief"_host), ElementsAre(text_one));

  // Until it is cut off it can still speak, but not about keys; and any other goes on.
  EXPECT_EQ(change("thief"_host, {.step = KeyStep::add, .cut_off = {"old"_host}}), "");
  spread();
  EXPECT_THAT(keys("b"_host), ElementsAre(text_one, text_two));
  EXPECT_EQ(change("b"_host, {.step = KeyStep::use, .key = text_two, .cut_off = {"old"_host}}), "");
  spread();
  EXPECT_EQ(change("b"_host, {.step = KeyStep::remove, .key = text_one, .cut_off = {"old"_host}}),
            "");
  spread();
  EXPECT_THAT(keys("a"_host), ElementsAre(text_two));
}

TEST_F(KeyKeeperTest, ExpellingNeedsIdentities) {
  for (const std::string& name : {"a"_host, "b"_host}) start(name, seal::key_one);
  EXPECT_THAT(change("a"_host, {.step = KeyStep::add, .expel = {"b"_host}}),
              HasSubstr("members have no identities"));
  start("a"_host, seal::key_one, seal::identity_of("a"_host, seal::new_authority()));
  EXPECT_THAT(change("a"_host, {.step = KeyStep::add, .expel = {"a"_host}}),
              HasSubstr("another member"));
  EXPECT_THAT(change("a"_host, {.step = KeyStep::add, .expel = {"b"_host}}),
              HasSubstr("no member '<b>' with an identity is known here"_named));
}

TEST_F(KeyKeeperTest, NoKeyIsToldInTheOpen) {
  start("a"_host, "open");

  EXPECT_THAT(change("a"_host, {.step = KeyStep::add, .key = seal::key_one}),
              HasSubstr("could be read in transit"));
}

TEST_F(KeyKeeperTest, AWrongKeyIsRefusedAndNotShown) {
  start("a"_host, seal::key_one);

  const std::string why = change("a"_host, {.step = KeyStep::add, .key = "c2VjcmV0"});
  EXPECT_THAT(why, HasSubstr("line 1: this is not a key (8 characters)"));
  EXPECT_THAT(why, Not(HasSubstr("c2Vj")));
  EXPECT_THAT(change("a"_host, {.step = KeyStep::use, .key = "c2VjcmV0"}),
              AllOf(HasSubstr("give the key's id, 8 hexadecimal digits; allowed: " + text_one),
                    Not(HasSubstr("c2Vj"))));
}

}  // namespace
}  // namespace rollcall::member

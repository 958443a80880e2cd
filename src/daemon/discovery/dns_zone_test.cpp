// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/discovery/dns_zone.hpp"

#include <array>
#include <set>

#include <arpa/inet.h>
#include <arpa/nameser.h>
#include <gmock/gmock.h>
#include <resolv.h>

#include "daemon/discovery/members_test.hpp"

namespace rollcall::discovery {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;
using testing::UnorderedElementsAre;

using Texts = std::vector<std::string>;

/// One answer, read by the C library, as any client reads it.
struct Answered {
  int code = -1;
  bool is_cut = false;
  bool is_authority = false;
  Texts answers;  // "web.service.rollcall A 10.0.0.1"
  Texts authorities;
  Texts additionals;
  std::size_t size = 0;
};

class DnsZoneTest : public testing::Test {
 protected:
  DnsZoneTest() {
    set({.name = "asked", .address = "10.0.0.100:7420"});
    set({.name = "db1",
         .address = "10.0.0.1:7420",
         .tags = {{"rack", "r1"}},
         .services = {{.id = "web", .name = "web", .port = 80, .tags = {"eu"}}}});
    set({.name = "db2.eu",
         .address = "10.0.0.2:7420",
         .services = {{.id = "web", .name = "web", .port = 81},
                      {.id = "own", .name = "own", .address = "10.9.9.9", .port = 5},
                      {.id = "far", .name = "far", .address = "far.example", .port = 6},
                      {.id = "bad", .name = "bad", .port = 7, .health = Health::critical}}});
    set({.name = "six",
         .address = "[fd00::6]:7420",
         .services = {{.id = "web", .name = "web", .port = 82}}});
  }
  void set(Member member) { members_.set(std::move(member)); }

  static std::string name_at(const ns_msg& message, const unsigned char* at) {
    std::array<char, NS_MAXDNAME> text{};
    const int size =
        ns_name_uncompress(ns_msg_base(message), ns_msg_end(message), at, text.data(), text.size());
    return size < 0 ? "malformed" : text.data();
  }
  static std::string ip_at(int family, const unsigned char* at) {
    std::array<char, INET6_ADDRSTRLEN> text{};
    return inet_ntop(family, at, text.data(), text.size());
  }
  static std::string text_of(const ns_msg& message, const ns_rr& record) {
    const unsigned char* const data = ns_rr_rdata(record);
    switch (ns_rr_type(record)) {
      case ns_t_a:
        return "A " + ip_at(AF_INET, data);
      case ns_t_aaaa:
        return "AAAA " + ip_at(AF_INET6, data);
      case ns_t_srv:
        return "SRV " + std::to_string(ns_get16(data + 4)) + " " + name_at(message, data + 6);
      case ns_t_txt:
        return "TXT " + std::string(reinterpret_cast<const char*>(data + 1), data[0]);
      case ns_t_soa:
        return "SOA " + name_at(message, data);
      default:
        return "name " + name_at(message, data);
    }
  }
  static Texts records(ns_msg& message, ns_sect section) {
    Texts texts;
    for (int i = 0; i < ns_msg_count(message, section); ++i) {
      ns_rr record{};
      if (ns_parserr(&message, section, i, &record) != 0) return {"malformed"};
      if (ns_rr_type(record) == ns_t_opt) continue;
      const std::string line = std::string(ns_rr_name(record)) + " " + text_of(message, record);
      texts.push_back(line);
    }
    return texts;
  }

  Answered ask(const std::string& name, int type, std::uint16_t payload = 0,
               DnsZone::Transport transport = DnsZone::Transport::datagram) {
    std::array<unsigned char, 512> query{};
    int size = res_mkquery(ns_o_query, name.c_str(), ns_c_in, type, nullptr, 0, nullptr,
                           query.data(), query.size());
    if (payload > 0) {
      const std::array<unsigned char, 11> opt = {0, 0, 41,
                                                 static_cast<unsigned char>(payload >> 8U),
                                                 static_cast<unsigned char>(payload & 0xFFU)};
      std::ranges::copy(opt, query.begin() + size);
      size += static_cast<int>(opt.size());
      query[11] = 1;
    }
    zone_.update();
    std::vector<std::byte> out(65'535);
    const std::size_t length = zone_.answer(
        Bytes(reinterpret_cast<const std::byte*>(query.data()), static_cast<std::size_t>(size)),
        transport, out);
    Answered answered;
    ns_msg message{};
    if (ns_initparse(reinterpret_cast<const unsigned char*>(out.data()), static_cast<int>(length),
                     &message) != 0) {
      return answered;
    }
    answered.code = ns_msg_getflag(message, ns_f_rcode);
    answered.is_cut = ns_msg_getflag(message, ns_f_tc) != 0;
    answered.is_authority = ns_msg_getflag(message, ns_f_aa) != 0;
    answered.answers = records(message, ns_s_an);
    answered.authorities = records(message, ns_s_ns);
    answered.additionals = records(message, ns_s_ar);
    answered.size = length;
    return answered;
  }

  bool is_complete_ = true;
  MembersForTest members_;
  DnsZone zone_{{.domain = {"rollcall"},
                 .cluster = "prod.eu",
                 .seed = 3,
                 .members = [this] { return members_.list(); },
                 .leader = [](const std::string& group) -> std::expected<std::string, ErrorCode> {
                   if (group == "empty") return "";
                   if (group == "early") return std::unexpected(ErrorCode::no_quorum);
                   if (group != "workers") return std::unexpected(ErrorCode::unknown_member);
                   return "10.0.0.7:99";
                 },
                 .is_complete = [this] { return is_complete_; }}};
};

TEST_F(DnsZoneTest, TellsWhereAServiceIs) {
  // A dot within a label is not one between labels, and must not be remembered as one.
  EXPECT_EQ(ask(R"(eu\.web.service.rollcall)", ns_t_a).code, ns_r_nxdomain);
  const Answered web = ask("web.service.rollcall", ns_t_a);
  EXPECT_EQ(web.code, ns_r_noerror);
  EXPECT_TRUE(web.is_authority);
  EXPECT_THAT(web.answers, UnorderedElementsAre("web.service.rollcall A 10.0.0.1",
                                                "web.service.rollcall A 10.0.0.2"));
  EXPECT_THAT(ask("WEB.Service.rollcall", ns_t_aaaa).answers,
              ElementsAre("WEB.Service.rollcall AAAA fd00::6"));
  EXPECT_THAT(ask("eu.web.service.rollcall", ns_t_a).answers,
              ElementsAre("eu.web.service.rollcall A 10.0.0.1"));
  EXPECT_THAT(ask("web.service.prod.eu.rollcall", ns_t_a).answers, SizeIs(2));
}

TEST_F(DnsZoneTest, TellsPortsAndHostsOfServices) {
  for (const char* const name : {"eu.web.service.rollcall", "_web._eu.service.rollcall"}) {
    const Answered web = ask(name, ns_t_srv);
    EXPECT_THAT(web.answers, ElementsAre(std::string(name) + " SRV 80 db1.node.rollcall"));
    EXPECT_THAT(web.additionals, ElementsAre("db1.node.rollcall A 10.0.0.1"));
  }
  EXPECT_THAT(ask("_web._tcp.service.rollcall", ns_t_srv).answers, SizeIs(3));
  EXPECT_THAT(ask("own.service.rollcall", ns_t_srv).answers,
              ElementsAre("own.service.rollcall SRV 5 0a090909.addr.rollcall"));
  EXPECT_THAT(ask("0a090909.addr.rollcall", ns_t_a).answers,
              ElementsAre("0a090909.addr.rollcall A 10.9.9.9"));
  EXPECT_THAT(ask("far.service.rollcall", ns_t_srv).answers,
              ElementsAre("far.service.rollcall SRV 6 far.example"));
  EXPECT_THAT(ask("far.service.rollcall", ns_t_a).answers,
              ElementsAre("far.service.rollcall name far.example"));
}

TEST_F(DnsZoneTest, SaysWhatIsNotThere) {
  for (const char* const name :
       {"no.service.rollcall", "bad.service.rollcall", "us.web.service.rollcall",
        "no.node.rollcall", "no.group.rollcall", "zz.addr.rollcall", "else.rollcall"}) {
    const Answered nothing = ask(name, ns_t_a);
    EXPECT_EQ(nothing.code, ns_r_nxdomain) << name;
    EXPECT_THAT(nothing.authorities, SizeIs(1)) << name;
  }
  // There is something below these, or of another type.
  for (const char* const name : {"rollcall", "service.rollcall", "_tcp.service.rollcall",
                                 "node.rollcall", "eu.node.rollcall", "group.rollcall",
                                 "workers.group.rollcall", "leader.empty.group.rollcall"}) {
    const Answered empty = ask(name, ns_t_txt);
    EXPECT_EQ(empty.code,
              name == std::string("leader.empty.group.rollcall") ? ns_r_nxdomain : ns_r_noerror)
        << name;
    EXPECT_THAT(empty.answers, IsEmpty()) << name;
    EXPECT_THAT(empty.authorities, SizeIs(1)) << name;
  }
  EXPECT_EQ(ask("example.com", ns_t_a).code, ns_r_refused);
}

TEST_F(DnsZoneTest, TellsWhereMembersAndLeadersAre) {
  EXPECT_THAT(ask("db1.node.rollcall", ns_t_a).answers,
              ElementsAre("db1.node.rollcall A 10.0.0.1"));
  EXPECT_THAT(ask("db2.eu.node.rollcall", ns_t_a).answers,
              ElementsAre("db2.eu.node.rollcall A 10.0.0.2"));
  EXPECT_THAT(ask("db1.node.rollcall", ns_t_txt).answers,
              ElementsAre("db1.node.rollcall TXT rack=r1"));
  EXPECT_THAT(ask("2.0.0.10.in-addr.arpa", ns_t_ptr).answers,
              ElementsAre("2.0.0.10.in-addr.arpa name db2.eu.node.rollcall"));
  EXPECT_EQ(ask("3.0.0.10.in-addr.arpa", ns_t_ptr).code, ns_r_refused);
  is_complete_ = false;
  EXPECT_EQ(ask("3.0.0.10.in-addr.arpa", ns_t_ptr).code, ns_r_servfail);
  is_complete_ = true;
  EXPECT_THAT(
      ask("6.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.d.f.ip6.arpa", ns_t_ptr)
          .answers,
      SizeIs(1));
  EXPECT_THAT(ask("leader.workers.group.rollcall", ns_t_a).answers,
              ElementsAre("leader.workers.group.rollcall A 10.0.0.7"));
  EXPECT_THAT(ask("leader.workers.group.rollcall", ns_t_srv).answers,
              ElementsAre("leader.workers.group.rollcall SRV 99 "
                          "0a000007.addr.rollcall"));
  EXPECT_THAT(ask("rollcall", ns_t_ns).answers, SizeIs(1));
  EXPECT_THAT(ask("rollcall", ns_t_soa).answers, SizeIs(1));
  EXPECT_THAT(ask("ns.rollcall", ns_t_a).answers, SizeIs(1));
}

TEST_F(DnsZoneTest, CutsWhatHasNoRoomAndSaysSo) {
  for (int i = 0; i < 100; ++i) {
    set({.name = "many" + std::to_string(i),
         .address = "10.1.0." + std::to_string(i) + ":7420",
         .services = {{.id = "m", .name = "many", .port = 80}}});
  }
  const Answered least = ask("many.service.rollcall", ns_t_a);
  EXPECT_FALSE(least.is_cut) << "HAProxy would throw it away";
  EXPECT_LE(least.size, 512U);
  EXPECT_GT(least.answers.size(), 25U);
  const Answered more = ask("many.service.rollcall", ns_t_srv, 2048);
  EXPECT_TRUE(more.is_cut);
  EXPECT_LE(more.size, 2048U);
  EXPECT_GT(more.answers.size(), 40U);
  const Answered all = ask("many.service.rollcall", ns_t_srv, 0, DnsZone::Transport::stream);
  EXPECT_FALSE(all.is_cut);
  EXPECT_THAT(all.answers, SizeIs(100));
  EXPECT_THAT(all.additionals, SizeIs(100));

  std::set<std::string> firsts;
  for (int i = 0; i < 200; ++i) firsts.insert(ask("many.service.rollcall", ns_t_a).answers.front());
  EXPECT_GT(firsts.size(), 50U) << "each has its turn";
}

TEST_F(DnsZoneTest, DoesNotSayThatThereIsNothingBeforeItKnows) {
  EXPECT_EQ(ask("leader.early.group.rollcall", ns_t_a).code, ns_r_servfail);
  is_complete_ = false;
  for (const char* const name : {"web.service.rollcall", "no.service.rollcall"}) {
    EXPECT_EQ(ask(name, ns_t_a).code, ns_r_servfail) << name;
  }
}

TEST_F(DnsZoneTest, KnowsNothingAfterItHasLeft) {
  set({.name = "asked", .address = "10.0.0.100:7420", .state = MemberState::left});
  EXPECT_EQ(ask("no.service.rollcall", ns_t_a).code, ns_r_servfail);
}

TEST_F(DnsZoneTest, FollowsTheCluster) {
  EXPECT_THAT(ask("web.service.rollcall", ns_t_a).answers, SizeIs(2));
  set({.name = "db1",
       .address = "10.0.0.1:7420",
       .state = MemberState::failed,
       .services = {{.id = "web", .name = "web", .port = 80}}});
  EXPECT_THAT(ask("web.service.rollcall", ns_t_a).answers, SizeIs(1));
  EXPECT_THAT(ask("db1.node.rollcall", ns_t_a).answers, SizeIs(1)) << "where it was";
  members_.remove("db1");
  EXPECT_EQ(ask("db1.node.rollcall", ns_t_a).code, ns_r_nxdomain);
}

TEST_F(DnsZoneTest, AnswersNoAnswerAndRefusesWhatItDoesNotUnderstand) {
  std::array<std::byte, 1232> out{};
  const auto answer = [&](std::vector<unsigned char> query) {
    const std::size_t size =
        zone_.answer(Bytes(reinterpret_cast<const std::byte*>(query.data()), query.size()),
                     DnsZone::Transport::datagram, out);
    return size == 0 ? -1 : std::to_integer<int>(out[3]) & 0xF;
  };
  zone_.update();
  EXPECT_EQ(answer({1, 2, 3}), -1);
  EXPECT_EQ(answer({0, 1, 0x80, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 1}), -1) << "an answer";
  EXPECT_EQ(answer({0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0}), ns_r_formerr) << "no question";
  EXPECT_EQ(answer({0, 1, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 1, 0, 0, 1, 0, 1}),
            ns_r_formerr)
      << "two questions";
  EXPECT_EQ(answer({0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0xC0, 12, 0, 1, 0, 1}), ns_r_formerr)
      << "a name that points to itself";
  EXPECT_EQ(answer({0, 1, 0x28, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 1}), ns_r_notimpl)
      << "an update";
  EXPECT_EQ(answer({0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 3}), ns_r_refused)
      << "another class";
}

TEST_F(DnsZoneTest, ANameThatDiffersOnlyInCaseIsTheLiveMembers) {
  set({.name = "dB1", .address = "10.0.0.66:7420", .state = MemberState::failed});

  EXPECT_THAT(ask("db1.node.rollcall", ns_t_a).answers,
              ElementsAre("db1.node.rollcall A 10.0.0.1"));
}

TEST_F(DnsZoneTest, TwoLiveNamesThatDifferOnlyInCaseAreReachedByAddress) {
  set({.name = "dB1", .address = "10.0.0.66:7420"});

  EXPECT_EQ(ask("db1.node.rollcall", ns_t_a).code, ns_r_servfail);
  EXPECT_THAT(ask("eu.web.service.rollcall", ns_t_srv).answers,
              ElementsAre("eu.web.service.rollcall SRV 80 0a000001.addr.rollcall"));
}

TEST_F(DnsZoneTest, FindsDottedNamesAndDeniesNothingAboveThem) {
  set({.name = "grpc-01",
       .address = "10.0.0.7:7420",
       .services = {{.id = "g", .name = "helloworld.Greeter", .port = 50051, .tags = {"v1.2"}}}});
  for (const std::string name :
       {"helloworld.greeter", "v1.2.helloworld.Greeter", "_helloworld.Greeter._tcp"}) {
    EXPECT_THAT(ask(name + ".service.rollcall", ns_t_srv).answers, SizeIs(1)) << name;
  }
  for (const std::string name : {"greeter", "2.helloworld.Greeter", "Greeter._tcp"}) {
    const Answered above = ask(name + ".service.rollcall", ns_t_a);
    EXPECT_EQ(above.code, ns_r_noerror) << name;
    EXPECT_THAT(above.answers, IsEmpty());
  }
  EXPECT_EQ(ask("3.helloworld.Greeter.service.rollcall", ns_t_a).code, ns_r_nxdomain);
}

TEST_F(DnsZoneTest, GivesResolversNoAliasThatHidesAPort) {
  set({.name = "pg-01",
       .address = "10.0.0.8:7420",
       .services = {{.id = "pg", .name = "pg", .address = "db1.node.rollcall", .port = 5432}}});
  EXPECT_THAT(ask("_far._tcp.service.rollcall", ns_t_a).answers, IsEmpty());
  EXPECT_THAT(ask("far.service.rollcall", ns_t_cname).answers, SizeIs(1));
  EXPECT_THAT(ask("pg.service.rollcall", ns_t_a).answers,
              ElementsAre("pg.service.rollcall A 10.0.0.1"));
  EXPECT_THAT(ask("db1.node.rollcall", ns_t_srv).answers, IsEmpty());
  EXPECT_EQ(ask("rollcall", ns_t_axfr).code, ns_r_refused);
}

}  // namespace
}  // namespace rollcall::discovery

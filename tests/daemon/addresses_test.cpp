// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "daemon/machines.hpp"

/// Hosts with two addresses, and with two address families.
namespace rollcall::test {
namespace {

/// The IP addresses of one member. Empty: it advertises what it is bound to.
struct HostAddresses {
  std::string bind;
  std::string advertise = {};
};

struct AddressLayout {
  std::string name;
  std::vector<HostAddresses> hosts;
  /// Exactly the members' addresses, so a stream that leaves from any other is dropped.
  std::string allow;
};

class AddressesTest : public MachinesTest, public testing::WithParamInterface<AddressLayout> {};

TEST_P(AddressesTest, EveryMemberJoinsVotesAndTakesWrites) {
  Agents agents;
  for (const auto& [bind, advertise] : GetParam().hosts) {
    AgentSetup setup{.name = host_name(agents.size() + 1),
                     .flags = {"--allow", GetParam().allow},
                     .bind_ip = bind,
                     .advertise_ip = advertise};
    if (!agents.empty()) setup.join = {agents.front()->bind()};
    agents.push_back(&start(setup));
  }

  ASSERT_TRUE(eventually([&] { return are_whole(agents); })) << state_of_all(agents);

  for (const AgentProcess* agent : agents) {
    EXPECT_TRUE(eventually([&] { return is_done(join(*agent, "workers", agent->name())); }));
    EXPECT_EQ(agent->get("/v1/status")["streams_not_allowed"], 0) << agent->name();
    EXPECT_EQ(agent->get("/v1/status")["datagrams_not_allowed"], 0) << agent->name();
  }
}

INSTANTIATE_TEST_SUITE_P(
    Hosts, AddressesTest,
    testing::Values(AddressLayout{"BoundToTheirSecondAddress",
                                  {{"127.0.0.2"}, {"127.0.0.3"}, {"127.0.0.4"}},
                                  "127.0.0.2,127.0.0.3,127.0.0.4"},
                    AddressLayout{"AdvertisingTheirSecondAddress",
                                  {{"0.0.0.0", "127.0.0.2"},
                                   {"0.0.0.0", "127.0.0.3"},
                                   {"0.0.0.0", "127.0.0.4"}},
                                  "127.0.0.2,127.0.0.3,127.0.0.4"},
                    AddressLayout{"WithIpv6Alone", {{"[::1]"}, {"[::1]"}, {"[::1]"}}, "::1"},
                    AddressLayout{"AdvertisingIpv4ToIpv6",
                                  {{"[::]", "[::1]"}, {"[::]", "127.0.0.1"}, {"[::]", "127.0.0.1"}},
                                  "::1,127.0.0.1"},
                    AddressLayout{"AdvertisingIpv6ToIpv4",
                                  {{"[::]", "127.0.0.1"}, {"[::]", "[::1]"}, {"[::]", "[::1]"}},
                                  "::1,127.0.0.1"}),
    [](const auto& layout) { return layout.param.name; });

}  // namespace
}  // namespace rollcall::test

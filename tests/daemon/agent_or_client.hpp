// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <concepts>
#include <optional>
#include <string>
#include <vector>

#include "daemon/agreement_cluster.hpp"
#include "rollcall/agent.hpp"
#include "rollcall/client.hpp"

namespace rollcall::test {

/// What holds for a program whether it embeds a member or is the client of an agent. Either is a
/// cluster of one.
template <class Access>
class AgentOrClient : public AgreementTest {
 protected:
  /// Of a lease that a busy machine does not lose.
  static constexpr std::chrono::hours lasting{1};

  void SetUp() override {
    auto opened = open();
    ASSERT_TRUE(opened) << opened.error().message;
    access_.emplace(*std::move(opened));
    ASSERT_TRUE(access_->wait_until_ready(patience));
  }

  Access& cluster() { return access_.value(); }
  void destroy() { access_.reset(); }

  std::vector<std::string> ids_in(const std::string& name) {
    return cluster().group(name, Consistency::linearizable).value_or(Group()).view.members;
  }

 private:
  std::expected<Access, Error> open() {
    if constexpr (std::same_as<Access, rollcall::Client>) {
      return Access::create(
          {.http = start_voters(1)[0]->http(), .timeout = std::chrono::minutes(1)});
    } else {
      Options options;
      options.name = host_name(1);
      options.bind = "127.0.0.1:0";
      options.data_dir = directory() / "data";
      options.agreement.enabled = true;
      options.agreement.is_introducer = true;
      options.agreement.begin_after = {};
      return Access::create(options);
    }
  }

  std::optional<Access> access_;
};

using AgentAndClient = testing::Types<rollcall::Agent, rollcall::Client>;

}  // namespace rollcall::test

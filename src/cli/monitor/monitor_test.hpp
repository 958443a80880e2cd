// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "cli/monitor/picture.hpp"
#include "system/terminal/json.hpp"

/// A cluster as an agent tells of it, for the tests of what the monitor makes of that.
namespace rollcall::cli::monitor {

inline const WallTime noon = parse_time("2025-01-31T12:00:00Z").value();

/// As the client reads it.
template <class T>
T as(const terminal::Json& json) {
  return api::answer_or_default<T>(json.dump());
}

inline terminal::Json member_json(const std::string& name, const std::string& state,
                                  const std::string& since = "2025-01-31T11:59:00Z") {
  return {{"name", name},
          {"id", "life-of-" + name},
          {"address", "10.0.0.1:7420"},
          {"state", state},
          {"incarnation", 2},
          {"since", since},
          {"tags", {{"zone", "eu"}}},
          {"version", "0.2.0"},
          {"rtt_ms", 0.25}};
}

inline terminal::Json event_json(std::uint64_t index, const std::string& type,
                                 terminal::Json member) {
  return {{"index", index},
          {"time", "2025-01-31T11:59:58Z"},
          {"type", type},
          {"member", std::move(member)},
          {"by", "node1"}};
}

inline terminal::Json status_json() {
  return {{"cluster", "default"},
          {"name", "node1"},
          {"phase", "joined"},
          {"health", 0},
          {"agreement", {{"engine", "raft"}, {"trouble", ""}}}};
}

/// Five members: node2 has failed, node10 is suspected.
inline Picture picture_of_five() {
  Picture picture{.agent = "127.0.0.1:7480"};
  const terminal::Json members = {member_json("node10", "suspect", "2025-01-31T11:59:58Z"),
                                  member_json("node1", "alive"), member_json("node2", "failed"),
                                  member_json("node3", "alive", "2025-01-31T11:59:30Z"),
                                  member_json("node4", "alive")};
  take(picture, Members{as<api::MemberList>({{"members", members}})}, noon);
  take(picture, as<ClusterLeader>({{"name", "node3"}, {"view", 7}}), noon);
  take(picture, as<api::Protocol>({{"detector", "pingack"}, {"suspicion", "enabled"}}), noon);
  take(picture, as<api::Status>(status_json()), noon);
  return picture;
}

}  // namespace rollcall::cli::monitor

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <rapidcheck.h>

#include "base/leading.hpp"
#include "base/samples.hpp"
#include "protocol/registry/commands.hpp"
#include "protocol/registry/registry.hpp"
#include "protocol/registry/upgrade/previous_commands.hpp"

/// Commands for tests: short ways to write them, and random ones.
namespace rollcall::registry {

using namespace std::chrono_literals;

inline ByteVector encode_as_read(const Command& command) {
  return command.is_old ? upgrade::encode_old(command) : encode(command);
}

inline Life life(std::uint64_t boot) {
  return {.boot = boot, .id = {0xA, boot}};
}

inline MemberSpec client(std::string id, Duration ttl = 0s) {
  MemberSpec spec;
  spec.id = std::move(id);
  spec.address = "10.0.0.1:80";
  spec.ttl = ttl;
  return spec;
}
inline MemberSpec candidate(std::string id, std::string claim, Duration ttl = 10s) {
  MemberSpec spec = client(std::move(id), ttl);
  spec.meta = {{std::string(auto_meta_key), std::string(auto_meta_off)}};
  spec.claim = std::move(claim);
  return spec;
}
inline MemberSpec server(std::string id, std::uint64_t boot) {
  MemberSpec spec = client(std::move(id));
  spec.life = life(boot);
  return spec;
}

/// A client that says all that one can.
inline MemberSpec whole_spec() {
  MemberSpec spec = client("worker-1", 5s);
  spec.life = life(3);
  spec.meta = {{"rack", "r1"}, {"zone", "eu"}};
  spec.check = {.kind = CheckKind::http,
                .target = "http://10.0.0.1:80/health",
                .interval = 1s,
                .timeout = 200ms,
                .misses = 3};
  return spec;
}

/// Few names, so that random commands meet.
inline rc::Gen<std::string> any_name() {
  return rc::gen::element<std::string>(sample::client_id(1), sample::client_id(2),
                                       sample::host_name(1), sample::host_name(9),
                                       sample::host_name_of_size(2, 128));
}
inline rc::Gen<std::string> any_group() {
  return rc::gen::element<std::string>("nightly-billing-export", "Orders.v2", "db", "auto");
}
inline rc::Gen<Meta> any_meta() {
  return rc::gen::exec([] {
    Meta meta;
    for (const char* key : {"k\xc3\xa4se", "rack", "zone"}) {
      const auto value = *rc::gen::element<std::string>("-", "", "1", "two words");
      if (value != "-") meta.push_back({key, value});
    }
    return meta;
  });
}
inline rc::Gen<Life> any_life() {
  return rc::gen::map(rc::gen::inRange(1, 5), life);
}

inline rc::Gen<MemberSpec> any_client() {
  return rc::gen::exec([] {
    MemberSpec spec = client(*any_name(), *rc::gen::element<Duration>(0s, 100ms, 10s));
    if (*rc::gen::arbitrary<bool>()) spec.life = *any_life();
    spec.meta = *any_meta();
    if (*rc::gen::inRange(0, 3) == 0) {
      spec.check = {.kind = CheckKind::tcp,
                    .target = "10.0.0.1:80",
                    .interval = 1s,
                    .timeout = 500ms,
                    .misses = *rc::gen::inRange<std::uint16_t>(1, 4)};
    }
    return spec;
  });
}
inline rc::Gen<RequestId> any_request() {
  return rc::gen::exec([] {
    if (*rc::gen::inRange(0, 3) == 0) return RequestId{};
    const auto below = *rc::gen::inRange<std::uint64_t>(1, 4);
    return RequestId{.client = {0, *rc::gen::inRange<std::uint64_t>(1, 4)},
                     .sequence = below + *rc::gen::inRange<std::uint64_t>(0, 6),
                     .answered_below = below};
  });
}

/// One entry a name at most.
template <class Entry>
void keep_each_once(std::vector<Entry>& entries) {
  std::ranges::stable_sort(entries, {}, &Entry::id);
  const auto rest = std::ranges::unique(entries, {}, &Entry::id);
  entries.erase(rest.begin(), rest.end());
}
inline rc::Gen<ChangeCluster> any_change() {
  return rc::gen::exec([] {
    ChangeCluster change;
    const int removed = *rc::gen::inRange(0, 3);
    for (int i = 0; i < removed; ++i) {
      change.removed.push_back({*any_name(), *any_life(),
                                *rc::gen::element(Cause::left, Cause::failed, Cause::removed)});
    }
    const int joined = *rc::gen::inRange(removed == 0 ? 1 : 0, 3);
    for (int i = 0; i < joined; ++i) {
      MemberSpec spec = server(*any_name(), 1);
      spec.life = *any_life();
      spec.meta = *any_meta();
      change.joined.push_back(std::move(spec));
    }
    keep_each_once(change.removed);
    keep_each_once(change.joined);
    return change;
  });
}
/// The commands that only version 7 has, and a join with its fields.
inline rc::Gen<Action> any_lease_action() {
  return rc::gen::exec([]() -> Action {
    const MemberName name{*any_group(), *any_name(), *rc::gen::inRange<std::uint64_t>(0, 4)};
    const int kind = *rc::gen::inRange(0, 8);
    if (kind == 0) return Dismiss{name, static_cast<Dismiss::Reason>(*rc::gen::inRange(0, 6))};
    if (kind == 1) return Drain{name, *rc::gen::arbitrary<bool>() ? *any_name() : ""};
    if (kind == 2) return SetMeta{{name.group, name.id, name.incarnation + 1}, *any_meta()};
    if (kind == 3) return ReportLapse{name};
    MemberSpec spec = candidate(name.id, *rc::gen::element<std::string>("", "first", "second"));
    spec.agent = spec.ends_with = *any_name();
    spec.token_name = *rc::gen::element<std::string>("", "on call");
    return Join{name.group, spec};
  });
}
inline rc::Gen<Command> any_command() {
  return rc::gen::exec([] {
    Command command;
    command.request = *any_request();
    const int kind = *rc::gen::inRange(0, 8);
    if (kind < 4) {
      command.action = Join{*any_group(), *any_client()};
    } else if (kind == 4) {
      Leave leave{*any_group(), *any_name(), {}};
      if (*rc::gen::arbitrary<bool>()) leave.life = *any_life();
      command.action = leave;
    } else if (kind == 5) {
      Evict evict{*rc::gen::element(Cause::expired, Cause::check_failed), {}};
      const int count = *rc::gen::inRange(1, 5);
      for (int i = 0; i < count; ++i) {
        evict.leases.push_back(
            {*any_group(), *any_name(), *rc::gen::inRange<std::uint64_t>(1, 60)});
      }
      command.action = evict;
    } else {
      command.action = *any_change();
    }
    return command;
  });
}

}  // namespace rollcall::registry

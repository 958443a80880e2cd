// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>

#include "client/api/json.hpp"
#include "rollcall/faults.hpp"

namespace rollcall {

BOOST_DESCRIBE_ENUM(FaultDirection, in, out, both);
BOOST_DESCRIBE_STRUCT(Fault, (),
                      (peer, direction, drop, delay, jitter, duplicate, reorder, cut, lasts));
BOOST_DESCRIBE_STRUCT(Freeze, (), (lasts));
BOOST_DESCRIBE_STRUCT(FaultPlan, (), (faults, freeze));
BOOST_DESCRIBE_STRUCT(FaultInForce, (), (fault, address, left));
BOOST_DESCRIBE_STRUCT(FaultCounts, (), (dropped, delayed, duplicated, reordered, overflowed));
BOOST_DESCRIBE_STRUCT(FaultsInForce::FreezeInForce, (), (freeze, left));
BOOST_DESCRIBE_STRUCT(FaultsInForce, (), (faults, freeze, counts));

}  // namespace rollcall

/// Injected faults. The agent checks the ranges of their values.
namespace rollcall::api {

inline constexpr std::string_view share_rule = "a share from 0 to 1, as a number";
inline constexpr std::string_view delay_rule = "a duration from 0s to 1m, as in \"50ms\"";

ROLLCALL_API_FIELD(Fault::peer,
                   .allowed = "the name of a member, its IP:PORT, or * for all, as text",
                   .is_required = true);
ROLLCALL_API_FIELD(Fault::drop, .allowed = share_rule);
ROLLCALL_API_FIELD(Fault::delay, .allowed = delay_rule);
ROLLCALL_API_FIELD(Fault::jitter, .allowed = delay_rule);
ROLLCALL_API_FIELD(Fault::duplicate, .allowed = share_rule);
ROLLCALL_API_FIELD(Fault::reorder, .allowed = share_rule);
ROLLCALL_API_FIELD(Fault::lasts, .name = "for",
                   .allowed = "a duration above 0s, up to 24h, as in \"30s\"; or null, for no end");
ROLLCALL_API_FIELD(Freeze::lasts, .name = "for");
ROLLCALL_API_FIELD(FaultPlan::freeze,
                   .allowed = "a duration above 0s, up to 1h, as in \"5s\"; or true, for no end",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(FaultInForce::fault, .is_flat = true);
ROLLCALL_API_FIELD(FaultInForce::address, .if_default = Default::null);
ROLLCALL_API_FIELD(FaultsInForce::FreezeInForce::freeze, .is_flat = true);

/// In a request, a freeze is its duration, or true or false.
template <>
struct Codec<std::optional<Freeze>> {
  static void write(std::string& out, const std::optional<Freeze>& freeze, const Field& field) {
    if (freeze && freeze->lasts) return Codec<Duration>::write(out, *freeze->lasts, field);
    Codec<bool>::write(out, freeze.has_value(), field);
  }
  static void read(const Reader& in, std::optional<Freeze>& freeze, const Field& field) {
    if (in.is_null() || in.boolean() == false) return;
    freeze.emplace();
    if (!in.boolean()) Codec<Duration>::read(in, freeze->lasts.emplace(), field);
  }
  static Schema schema(const Field&) {
    return {.one_of = {{.type = "string"}, {.type = "boolean"}}};
  }
};

struct Faults {
  bool allowed = false;
  FaultsInForce in_force = {};
};
BOOST_DESCRIBE_STRUCT(Faults, (), (allowed, in_force));
ROLLCALL_API_FIELD(Faults::in_force, .is_flat = true);

}  // namespace rollcall::api

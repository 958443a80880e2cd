// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <variant>

#include "client/api/reader.hpp"
#include "rollcall/lookup.hpp"
#include "rollcall/rollcall.h"
#include "rollcall/shards.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): a name of rollcall.h
struct rollcall_result {
  std::string json;
  /// The field that has the items.
  std::string list;
  std::variant<rollcall::ServiceInstances, rollcall::Group, rollcall::ShardMap> owners;
  /// Parsed when a field is first asked for; bindings take the text.
  mutable std::once_flag parsing;
  mutable std::shared_ptr<const rollcall::api::Reader::Json> tree;
};

namespace rollcall::capi {

using Result = std::unique_ptr<rollcall_result>;

Result result_of(std::string json, std::string_view list = {});
Result result_of(const ServiceInstances& instances);
Result result_of(const Group& group);
Result result_of(const ShardMap& map);

}  // namespace rollcall::capi

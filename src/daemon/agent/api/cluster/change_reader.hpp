// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "base/schema/cluster.hpp"
#include "base/schema/settings.hpp"
#include "rollcall/error.hpp"
#include "rollcall/settings.hpp"

namespace rollcall::agent {

/// A change of the cluster's settings as somebody wrote it, key by key.
class ChangeReader {
 public:
  /// A value as JSON: text as in a configuration file, or a number.
  void read(const std::string& name, const nlohmann::ordered_json& value);

  /// Everything that is wrong with it, in the order read; fields are called as they were written.
  [[nodiscard]] const std::vector<FieldProblem>& problems() const { return problems_; }
  /// Of the keys that nothing is wrong with.
  [[nodiscard]] SettingsChange change() const {
    return schema::change_of(schema::cluster_settings(settings_), keys_);
  }

 private:
  schema::Settings settings_;
  std::set<std::string_view, std::less<>> keys_;
  std::vector<FieldProblem> problems_;
};

}  // namespace rollcall::agent

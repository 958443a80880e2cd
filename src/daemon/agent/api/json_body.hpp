// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include <boost/container/small_vector.hpp>
#include <nlohmann/json_fwd.hpp>

#include "client/api/json_view.hpp"

namespace rollcall::agent {

/// Owns the parsed body of a request. A view lasts until the next call.
class JsonBody {
 public:
  using Nodes = boost::container::small_vector<api::JsonNode, 16>;

  /// Parses with Boost.JSON, without copying a string, so the text must outlive the view.
  ///
  /// Takes only what json_in() would read the same way. Empty for the rest, which is for json_in()
  /// to read or to explain: errors, escapes, negative numbers, fractions and very large objects.
  std::optional<api::JsonView> parse_in_place(std::string_view text);
  api::JsonView adopt(nlohmann::ordered_json tree);

 private:
  Nodes nodes_;
  std::shared_ptr<const nlohmann::ordered_json> tree_;
};

}  // namespace rollcall::agent

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <expected>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <yaml-cpp/anchor.h>
#include <yaml-cpp/yaml.h>

#include "base/documents/problem.hpp"

/// Aliases and merge keys are dealt with here, so that readers of a document can walk it as a tree.
namespace rollcall::documents {

/// Follows the parser and measures the document as it is with all aliases expanded.
class TreeLimits {
 public:
  void open_list(Place place, YAML::anchor_t anchor);
  void open_map(Place place, YAML::anchor_t anchor);
  void close();
  void add_scalar(Place place, YAML::anchor_t anchor, std::size_t bytes);
  void add_alias(Place place, YAML::anchor_t anchor);

  /// The first limit that was exceeded.
  [[nodiscard]] const std::optional<Problem>& problem() const { return problem_; }

 private:
  struct Size {
    std::size_t bytes = 0;
    std::size_t depth = 0;
  };
  struct Collection {
    Place place{};
    YAML::anchor_t anchor = YAML::NullAnchor;
    bool is_map = false;
    std::size_t children = 0;
    Size content{};
  };

  void add(Place place, YAML::anchor_t anchor, Size size);
  void check_depth(Place place, std::size_t below);
  void refuse(Place place, std::string message);

  std::vector<Collection> open_;
  std::map<YAML::anchor_t, Size> anchors_;
  std::size_t repeated_bytes_ = 0;
  std::optional<Problem> problem_;
};

/// Replaces each "<<: *other" by those entries of the other map that its own map lacks. The
/// document must be within TreeLimits.
std::expected<void, Problem> resolve_merge_keys(YAML::Node node);

}  // namespace rollcall::documents

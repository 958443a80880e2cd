// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/documents/yaml_aliases.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/documents/map_reader.hpp"

namespace rollcall::documents {
namespace {

constexpr std::size_t tree_depth_max = 64;
constexpr std::size_t map_keys_max = 4096;
constexpr std::size_t repeated_mebibytes_max = 8;
/// What a value counts for besides its text.
constexpr std::size_t node_bytes = 16;

/// In quotes, "<<" is an ordinary key.
bool is_merge_key(const YAML::Node& key) {
  return key.Scalar() == "<<" && key.Tag() != "!";
}

/// Of several maps, the first that has a key wins.
std::expected<void, Problem> merge_into(YAML::Node& map, const YAML::Node& key,
                                        const YAML::Node& value) {
  map.remove(key);
  std::set<std::string> names;
  for (const auto& entry : map) names.insert(entry.first.Scalar());
  const auto sources = value.IsSequence() ? std::vector<YAML::Node>(value.begin(), value.end())
                                          : std::vector<YAML::Node>(1, value);
  for (const YAML::Node& source : sources) {
    if (!source.IsMap()) {
      return std::unexpected(Problem{
          .place = place_of(key.Mark()),
          .message = "found no map after '<<'; allowed: *name of a map, or a list of these"});
    }
    for (const auto& entry : source) {
      if (names.insert(entry.first.Scalar()).second) map.force_insert(entry.first, entry.second);
    }
  }
  return {};
}

}  // namespace

void TreeLimits::open_list(Place place, YAML::anchor_t anchor) {
  check_depth(place, 1);
  open_.push_back({.place = place, .anchor = anchor});
}

void TreeLimits::open_map(Place place, YAML::anchor_t anchor) {
  check_depth(place, 1);
  open_.push_back({.place = place, .anchor = anchor, .is_map = true});
}

void TreeLimits::close() {
  const Collection closed = open_.back();
  open_.pop_back();
  if (const std::size_t keys = closed.children / 2; closed.is_map && keys > map_keys_max) {
    refuse(closed.place, "found a map of " + std::to_string(keys) + " keys; allowed: at most " +
                             std::to_string(map_keys_max));
  }
  add(closed.place, closed.anchor,
      {.bytes = closed.content.bytes + node_bytes, .depth = closed.content.depth + 1});
}

void TreeLimits::add_scalar(Place place, YAML::anchor_t anchor, std::size_t bytes) {
  add(place, anchor, {.bytes = bytes + node_bytes});
}

void TreeLimits::add_alias(Place place, YAML::anchor_t anchor) {
  const auto target = anchors_.find(anchor);
  if (target == anchors_.end()) {
    return refuse(place,
                  "this alias refers to a value that contains it, which is then nested too deeply; "
                  "allowed: an alias after the end of its value");
  }
  repeated_bytes_ += target->second.bytes;
  if (repeated_bytes_ > repeated_mebibytes_max << 20U) {
    return refuse(place, "the aliases up to here repeat too much; allowed: " +
                             std::to_string(repeated_mebibytes_max) + " MiB in all");
  }
  add(place, YAML::NullAnchor, target->second);
}

void TreeLimits::add(Place place, YAML::anchor_t anchor, Size size) {
  check_depth(place, size.depth);
  if (anchor != YAML::NullAnchor) anchors_[anchor] = size;
  if (open_.empty()) return;
  Collection& parent = open_.back();
  ++parent.children;
  parent.content.bytes += size.bytes;
  parent.content.depth = std::max(parent.content.depth, size.depth);
}

void TreeLimits::check_depth(Place place, std::size_t below) {
  if (open_.size() + below <= tree_depth_max) return;
  refuse(place, "lists and maps are nested too deeply; allowed: " + std::to_string(tree_depth_max) +
                    " levels");
}

void TreeLimits::refuse(Place place, std::string message) {
  if (!problem_) problem_ = Problem{.place = place, .message = std::move(message)};
}

std::expected<void, Problem> resolve_merge_keys(YAML::Node node) {
  std::vector<std::pair<YAML::Node, YAML::Node>> merges;
  for (const auto& entry : node) {
    const YAML::Node& item = entry;
    if (auto done = resolve_merge_keys(node.IsMap() ? entry.second : item); !done) return done;
    if (node.IsMap() && is_merge_key(entry.first)) merges.emplace_back(entry.first, entry.second);
  }
  if (merges.empty()) return {};
  if (merges.size() == 1) return merge_into(node, merges[0].first, merges[0].second);
  return std::unexpected(Problem{.place = place_of(merges[1].first.Mark()),
                                 .message = "found '<<' twice; allowed: once, as in <<: [*a, *b]"});
}

}  // namespace rollcall::documents

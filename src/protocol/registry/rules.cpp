// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/rules.hpp"

#include <algorithm>

#include "base/leading.hpp"
#include "base/text.hpp"
#include "protocol/registry/limits.hpp"

namespace rollcall::registry {
namespace {

/// Text that is shown: UTF-8 without control characters.
bool is_shown_text(std::string_view text) {
  return is_utf8(text) && std::ranges::none_of(text, [](char c) {
           const auto byte = static_cast<unsigned char>(c);
           return byte < 0x20 || byte == 0x7F;
         });
}

bool is_meta_key(std::string_view key) {
  return !key.empty() && key.size() <= meta_key_bytes_max && is_shown_text(key);
}

}  // namespace

std::optional<SpecProblem> problem_with(const Meta& meta) {
  const auto has_auto = [&meta] {
    return std::ranges::contains(meta, auto_meta_key, &MetaEntry::key);
  };
  if (meta.size() > meta_entries_max) {
    return SpecProblem{"meta", has_auto() ? "at most 64 keys, including auto, which rollcall adds "
                                            "for a leader or a lock"
                                          : "at most 64 keys"};
  }
  std::size_t bytes = 0;
  for (const MetaEntry& entry : meta) {
    if (!is_meta_key(entry.key)) {
      return SpecProblem{"meta", "keys of 1 to 128 bytes of UTF-8 without control characters"};
    }
    if (!is_meta_value(entry.value)) {
      return SpecProblem{"meta", "values of at most 1024 bytes of UTF-8"};
    }
    bytes += entry.key.size() + entry.value.size();
  }
  if (bytes > meta_bytes_max) {
    return SpecProblem{"meta", has_auto() ? "at most 4096 bytes of keys and values, including "
                                            "auto, which rollcall adds for a leader or a lock"
                                          : "at most 4096 bytes of keys and values"};
  }
  const auto out_of_order = [](const MetaEntry& a, const MetaEntry& b) { return a.key >= b.key; };
  if (std::ranges::adjacent_find(meta, out_of_order) != meta.end()) {
    return SpecProblem{"meta", "each key once, sorted by their bytes"};
  }
  return std::nullopt;
}

bool is_meta_value(std::string_view value) {
  return value.size() <= meta_value_bytes_max && is_utf8(value);
}

std::optional<SpecProblem> problem_with(const Check& check) {
  if (check.kind == CheckKind::none) {
    if (check == Check{}) return std::nullopt;
    return SpecProblem{"check.kind", "tcp or http if any other field of a check is given"};
  }
  if (check.target.empty() || check.target.size() > check_target_bytes_max ||
      !is_shown_text(check.target)) {
    return SpecProblem{"check.target", "1 to 512 bytes of UTF-8 without control characters"};
  }
  if (check.interval < check_interval_min || check.interval > check_interval_max) {
    return SpecProblem{"check.interval", "100ms to 1h"};
  }
  if (check.timeout <= Duration::zero() || check.timeout > check.interval) {
    return SpecProblem{"check.timeout", "above 0, and at most the interval"};
  }
  if (check.misses < 1 || check.misses > check_misses_max) {
    return SpecProblem{"check.misses", "1 to 100"};
  }
  return std::nullopt;
}

std::optional<SpecProblem> problem_with(const Terms& terms) {
  if (terms.limit < 1 || terms.limit > holders_max) return SpecProblem{"limit", "1 to 4096"};
  if (terms.shards > shards_per_group_max) return SpecProblem{"shards", "1 to 4096"};
  if (terms.shards == 0) {
    if (terms == Terms{.limit = terms.limit}) return std::nullopt;
    return SpecProblem{"shards", "1 to 4096, if hand_over_time or balance_after is given"};
  }
  if (terms.limit != 1) return SpecProblem{"limit", "only 1 in a group with shards"};
  if (terms.hand_over_time < hand_over_time_min || terms.hand_over_time > hand_over_time_max) {
    return SpecProblem{"hand_over_time", "100ms to 24h"};
  }
  if (terms.balance_after < Duration::zero() || terms.balance_after > balance_after_max) {
    return SpecProblem{"balance_after", "0 to 1h"};
  }
  return std::nullopt;
}

std::optional<SpecProblem> problem_with_terms(const Join& join) {
  if (const auto problem = problem_with(join.terms)) return problem;
  if (join.terms.is_plain()) return std::nullopt;
  if (join.group == auto_group) {
    return SpecProblem{"group", "a name other than 'auto', if there is a limit or shards"};
  }
  if (join.terms.shards == 0) return std::nullopt;
  if (join.member.ttl == Duration::zero()) {
    return SpecProblem{"ttl", "100ms to 24h, because a worker with shards needs a lease"};
  }
  if (join.member.check.kind != CheckKind::none) {
    return SpecProblem{"check", "none for a worker with shards, which may work on after it fails"};
  }
  return std::nullopt;
}

std::optional<SpecProblem> problem_with_id(std::string_view id) {
  if (is_valid_name(id)) return std::nullopt;
  return SpecProblem{"id", name_rule};
}

std::optional<SpecProblem> problem_with_group_name(std::string_view group) {
  if (!is_valid_group_name(group)) return SpecProblem{"group", group_name_rule};
  if (group == cluster_group) {
    return SpecProblem{"group",
                       "any name except 'cluster', whose members are the agents themselves"};
  }
  return std::nullopt;
}

std::optional<SpecProblem> problem_with(const MemberSpec& spec) {
  if (const auto problem = problem_with_id(spec.id)) return problem;
  if (spec.life.id.is_nobody() && spec.life.boot != 0) {
    return SpecProblem{"life", "a boot counter only together with an id"};
  }
  if (spec.address.size() > address_bytes_max || !is_shown_text(spec.address)) {
    return SpecProblem{"address", "at most 256 bytes of UTF-8 without control characters"};
  }
  if (spec.ttl != Duration::zero() && (spec.ttl < ttl_min || spec.ttl > ttl_max)) {
    return SpecProblem{"ttl", "0 (no lease), or 100ms to 24h"};
  }
  if (const auto problem = problem_with(spec.meta)) return problem;
  if (!is_meta_value(spec.ends_with) || !is_meta_value(spec.agent) ||
      !is_meta_value(spec.token_name) || (spec.claim && !is_meta_value(*spec.claim))) {
    return SpecProblem{"claim", "at most 1024 bytes of UTF-8"};
  }
  return problem_with(spec.check);
}

}  // namespace rollcall::registry

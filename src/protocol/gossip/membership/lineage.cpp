// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/membership/lineage.hpp"

#include <algorithm>
#include <charconv>

#include "base/ids.hpp"
#include "protocol/gossip/membership/record.hpp"
#include "protocol/wire/tags.hpp"

namespace rollcall::gossip {
namespace {

constexpr std::size_t lineage_word_digits = 16;

/// 0 unless the text begins with a whole word.
std::uint64_t lineage_word(std::string_view text) {
  if (text.size() < lineage_word_digits) return 0;
  std::uint64_t word = 0;
  const char* const end = text.data() + lineage_word_digits;
  return std::from_chars(text.data(), end, word, 16).ptr == end ? word : 0;
}

Lineage::Ids lineage_ids(std::string_view text) {
  const std::uint64_t word = lineage_word(text);
  return {static_cast<std::uint32_t>(word >> 32U), static_cast<std::uint32_t>(word)};
}

Lineage::Ids lineage_in(Bytes tags) {
  return lineage_ids(wire::find_tag(tags, Lineage::tag).value_or(""));
}

}  // namespace

Lineage::Lineage(std::string_view self, std::string_view saved)
    : self_(hash_bytes(self)),
      ids_(lineage_ids(saved)) {
  constexpr std::size_t step = lineage_word_digits + 1;
  for (std::size_t at = step; at < saved.size() && names_.size() < names_max; at += step) {
    names_.push_back(lineage_word(saved.substr(at)));
  }
}

void Lineage::establish(const LifeId& log) {
  if (!is_established()) {
    ids_.own = static_cast<std::uint32_t>(hash_combine(log.high, log.low)) | 1U;
  }
}

bool Lineage::differs(const wire::Update& record) const {
  const std::uint32_t other = lineage_in(record.tags).own;
  return other != 0 && other != ids_.own;
}

bool Lineage::knows(std::string_view name) const {
  const std::uint64_t hash = hash_bytes(name);
  return hash == self_ || std::ranges::find(names_, hash) != names_.end();
}

bool Lineage::is_related(const wire::Update& record) const {
  const Ids other = lineage_in(record.tags);
  const auto is_ours = [this](std::uint32_t id) {
    return id != 0 && (id == ids_.own || id == ids_.absorbed);
  };
  return !is_established() || is_ours(other.own) || is_ours(other.absorbed) ||
         (is_live(record.state) && knows(record.name));
}

bool Lineage::tells_of_merge(const wire::Update& record) const {
  if (!is_established() || ids_.absorbed != 0) return false;
  const Ids other = lineage_in(record.tags);
  return other.own == ids_.own && other.absorbed != 0;
}

void Lineage::merge(const wire::Update& record) {
  const Ids other = lineage_in(record.tags);
  if (!is_established() || other.own == ids_.own) {
    ids_ = other;
  } else {
    ids_ = {std::min(ids_.own, other.own), std::max(ids_.own, other.own)};
  }
}

/// A new machine may ask seeds of two clusters at once, so its name counts only once it has chosen.
bool Lineage::remember(std::string_view name, Bytes tags) {
  if ((is_established() && lineage_in(tags).own == 0) || knows(name)) return false;
  if (names_.size() >= names_max) names_.erase(names_.begin());
  names_.push_back(hash_bytes(name));
  return true;
}

bool Lineage::forget(std::string_view name) {
  return std::erase(names_, hash_bytes(name)) > 0;
}

std::string Lineage::tag_text() const {
  return hex_text((std::uint64_t{ids_.own} << 32U) | ids_.absorbed);
}

std::string Lineage::encoded() const {
  std::string text = tag_text();
  for (const std::uint64_t name : names_) text += " " + hex_text(name);
  return text;
}

std::string foreign_cluster_text(const std::string& cluster) {
  return "belongs to another cluster that is also called '" + cluster +
         "', so the two stay apart. Look for a reused address in 'join' or among the failed "
         "members. 'rollcall join' would merge them, and one would lose its groups";
}

}  // namespace rollcall::gossip

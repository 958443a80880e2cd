// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/system_tags.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "base/ids.hpp"
#include "base/numbers.hpp"
#include "base/version.hpp"
#include "protocol/wire/messages.hpp"
#include "protocol/wire/tags.hpp"

namespace rollcall::member {
namespace {

constexpr std::size_t voter_digits = 16;

std::optional<consensus::LogId> parse_log(std::string_view text) {
  return text.empty() ? consensus::LogId{} : parse_life_id(text);
}

}  // namespace

void add_version_tag(Tags& tags) {
  tags.insert_or_assign(std::string(wire::version_tag),
                        std::to_string(wire::protocol_oldest) + "-" +
                            std::to_string(wire::protocol_latest) + " " + std::string(version()));
}

std::string advertisement_text(const Advertisement& vote) {
  std::string text = hex_text(vote.voter) + ".";
  if (!vote.log.is_nobody()) text += to_text(vote.log);
  text += "." + std::to_string(vote.expects) + ".";
  if (vote.votes_from_memory) text += 'm';
  if (vote.gives_up_vote) text += 'g';
  if (vote.knows_a_log) text += 'k';
  if (vote.is_stopping) text += 's';
  if (vote.is_preferred) text += 'p';
  // Release 0.4 uses its oldest rules beside a member without these.
  text += vote.voter != 0 ? "r3456" : "3456";
  if (vote.knows_version_7) text += '7';
  if (vote.avoids_leading) text += 'n';
  if (vote.cannot_store) text += 'd';
  if (vote.has_seen_fork) text += 'f';
  if (vote.cannot_apply) text += 'a';
  return text;
}

std::optional<Advertisement> parse_advertisement(std::string_view text) {
  const auto next = [&text] {
    const std::string_view part = text.substr(0, text.find('.'));
    text.remove_prefix(std::min(part.size() + 1, text.size()));
    return part;
  };
  const std::string_view digits = next();
  const auto voter = parse_number<std::uint64_t>(digits, 16);
  const auto log = parse_log(next());
  const auto expects = parse_number<std::uint16_t>(next(), 10);
  // A later release may add letters and parts.
  const std::string_view flags = next();
  if (digits.size() != voter_digits || !voter || !log || !expects) return std::nullopt;
  return Advertisement{.voter = *voter,
                       .log = *log,
                       .expects = *expects,
                       .votes_from_memory = flags.contains('m'),
                       .gives_up_vote = flags.contains('g'),
                       .knows_a_log = flags.contains('k'),
                       .is_stopping = flags.contains('s'),
                       .is_preferred = flags.contains('p'),
                       .avoids_leading = flags.contains('n'),
                       .cannot_store = flags.contains('d'),
                       .has_seen_fork = flags.contains('f'),
                       .cannot_apply = flags.contains('a'),
                       .knows_version_7 = flags.contains('7')};
}

bool is_short_lived(Bytes tags) {
  const auto vote = parse_advertisement(wire::find_tag(tags, advertisement_tag).value_or(""));
  return vote && vote->avoids_leading;
}

}  // namespace rollcall::member

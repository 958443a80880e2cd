// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/api/json.hpp"
#include "rollcall/query.hpp"

namespace rollcall {

BOOST_DESCRIBE_ENUM(AnswerState, heard, answered, failed, unknown, silent);
BOOST_DESCRIBE_STRUCT(QueryAnswer, (), (member, state, text, time));

}  // namespace rollcall

/// Queries to several members, and those that search and write logs.
namespace rollcall::api {

ROLLCALL_API_FIELD(QueryAnswer::time, .is_exact = true);

struct QueryResult {
  std::string query = {};
  std::uint64_t asked = 0;
  std::uint64_t answered = 0;
  std::vector<QueryAnswer> answers = {};
};
BOOST_DESCRIBE_STRUCT(QueryResult, (), (query, asked, answered, answers));

/// The last event of a stream of answers.
struct QueryEnd {
  std::uint64_t asked = 0;
  std::uint64_t answered = 0;
  std::string error = {};
};
BOOST_DESCRIBE_STRUCT(QueryEnd, (), (asked, answered, error));
ROLLCALL_API_FIELD(QueryEnd::error, .if_default = Default::omitted);

struct CountedText {
  std::string text = {};
  std::uint64_t count = 0;
};
BOOST_DESCRIBE_STRUCT(CountedText, (), (text, count));
ROLLCALL_API_FIELD(CountedText::text, .is_required = true);
ROLLCALL_API_FIELD(CountedText::count, .is_required = true);

struct LogOrder {
  std::uint64_t bytes = 0;
  std::uint64_t bytes_per_second = 0;
  std::vector<CountedText> texts = {};
  std::uint64_t seed = 1;
  std::int64_t begin_ms = 0;
};
BOOST_DESCRIBE_STRUCT(LogOrder, (), (bytes, bytes_per_second, texts, seed, begin_ms));
ROLLCALL_API_FIELD(LogOrder::bytes, .help = "The length of the log of each member.",
                   .is_required = true);
ROLLCALL_API_FIELD(LogOrder::bytes_per_second, .help = "0: as fast as possible.");
ROLLCALL_API_FIELD(LogOrder::texts, .help = "Each text is put into this many lines.");
ROLLCALL_API_FIELD(LogOrder::seed, .help = "The same seed makes the same logs.");
ROLLCALL_API_FIELD(LogOrder::begin_ms,
                   .help = "The time of the first line, in milliseconds since 1970.");

struct GeneratedLog {
  std::string file = {};
  std::uint64_t bytes = 0;
  std::uint64_t lines = 0;
  std::vector<CountedText> texts = {};
};
BOOST_DESCRIBE_STRUCT(GeneratedLog, (), (file, bytes, lines, texts));

struct FoundLine {
  std::string file = {};
  std::uint64_t line = 0;
  std::string text = {};
  bool cut = false;
};
BOOST_DESCRIBE_STRUCT(FoundLine, (), (file, line, text, cut));
ROLLCALL_API_FIELD(FoundLine::line, .if_default = Default::omitted);
ROLLCALL_API_FIELD(FoundLine::cut, .if_default = Default::omitted);

struct FoundCount {
  std::string file = {};
  std::uint64_t count = 0;
};
BOOST_DESCRIBE_STRUCT(FoundCount, (), (file, count));

/// The event "found" of a search.
struct Found {
  std::string member = {};
  std::vector<FoundLine> lines = {};
  std::vector<FoundCount> counts = {};
};
BOOST_DESCRIBE_STRUCT(Found, (), (member, lines, counts));
ROLLCALL_API_FIELD(Found::lines, .if_default = Default::omitted);
ROLLCALL_API_FIELD(Found::counts, .if_default = Default::omitted);

/// The fields of a search's result that commands read.
struct SearchResult {
  std::uint64_t found = 0;
  std::vector<std::string> notes = {};
};
BOOST_DESCRIBE_STRUCT(SearchResult, (), (found, notes));

/// The event "answer" of a search, or of writing logs.
struct LogAnswer {
  std::string member = {};
  AnswerState state = {};
  /// A SearchResult or a GeneratedLog, as the member sent it.
  std::optional<RawJson> result = {};
  std::optional<std::string> reason = {};
};
BOOST_DESCRIBE_STRUCT(LogAnswer, (), (member, state, result, reason));
ROLLCALL_API_FIELD(LogAnswer::result, .if_default = Default::omitted);
ROLLCALL_API_FIELD(LogAnswer::reason, .if_default = Default::omitted);

}  // namespace rollcall::api

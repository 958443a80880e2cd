// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/frames.hpp"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "base/check.hpp"
#include "base/text.hpp"
#include "protocol/consensus/raft/codec.hpp"
#include "protocol/consensus/raft/fields.hpp"
#include "protocol/registry/limits.hpp"

namespace rollcall::consensus {
namespace {

using Reader = raft::FrameReader;
using Writer = raft::FrameWriter;

enum class Kind : std::uint8_t {
  raft = 1,
  begin_ask = 2,
  begin_reply = 3,
  propose = 4,
  propose_refused = 5,
  read = 6,
  read_reply = 7,
  fetch = 8,
  fetch_reply = 9,
  renew = 10,
  renew_reply = 11,
  cut_report = 12,
  check_failed = 13,
  want_voters = 14,
  meet = 15,      // retired
  log_over = 16,  // retired
  relay = 17,
  raft_all_clear = 18,
  fetch_reply_all_clear = 19,
  history_request = 20,
  history_reply = 21,
  paced_fetch = 22,
  fetch_with_topics = 23
};
enum class Fetched : std::uint8_t { entries = 1, piece = 2, elsewhere = 3 };

constexpr std::size_t entry_head_bytes = 8 + 8 + 4;
constexpr std::size_t failed_head_bytes = 2 + 8 + 16;

static_assert(raft::message_bytes_max + raft::message_head_bytes_max <= frame_bytes_max);

/// A member's; whoever shows it can be sure that it is one.
std::string read_name(Reader& in) {
  std::string name(in.text(frame_text_bytes_max));
  in.require(is_valid_name(name));
  return name;
}

void write(Writer& out, const RaftFrame& frame) {
  out.choice(frame.is_all_clear ? Kind::raft_all_clear : Kind::raft);
  out.life_id(frame.log);
  out.voter(frame.from);
  out.voter(frame.to);
  raft::encode(frame.message, out.out());
}
Frame read_raft(Reader& in, bool is_all_clear) {
  RaftFrame frame;
  frame.is_all_clear = is_all_clear;
  frame.log = in.life_id();
  frame.from = in.voter();
  frame.to = in.voter();
  auto message = raft::decode_message(in.rest());
  in.require(message.has_value());
  if (message) frame.message = std::move(*message);
  return frame;
}

void write(Writer& out, const BeginAsk& frame) {
  out.choice(Kind::begin_ask);
  out.voter(frame.from);
  out.word(frame.token);
  out.flag(frame.is_withdrawn);
}
Frame read_begin_ask(Reader& in) {
  const raft::VoterId from = in.voter();
  const auto token = in.word<std::uint64_t>();
  return BeginAsk{.from = from, .token = token, .is_withdrawn = in.flag()};
}

void write(Writer& out, const BeginReply& frame) {
  out.choice(Kind::begin_reply);
  out.flag(frame.granted);
  out.life_id(frame.log);
  out.word(frame.token);
}
Frame read_begin_reply(Reader& in) {
  BeginReply frame;
  frame.granted = in.flag();
  frame.log = in.life_id();
  frame.token = in.word<std::uint64_t>();
  in.require(!frame.granted || frame.log.is_nobody());
  return frame;
}

void write(Writer& out, const ProposeFrame& frame) {
  out.choice(Kind::propose);
  out.life_id(frame.log);
  out.word(static_cast<std::uint64_t>(frame.token));
  out.payload(frame.command);
}
Frame read_propose(Reader& in) {
  ProposeFrame frame;
  frame.log = in.life_id();
  frame.token = ProposalToken{in.word<std::uint64_t>()};
  frame.command = in.shared_payload();
  return frame;
}

void write(Writer& out, const ProposeRefused& frame) {
  out.choice(Kind::propose_refused);
  out.word(static_cast<std::uint64_t>(frame.token));
  out.choice(frame.why);
}
Frame read_propose_refused(Reader& in) {
  const ProposalToken token{in.word<std::uint64_t>()};
  return ProposeRefused{.token = token, .why = in.choice(LogRefusal::too_large)};
}

void write(Writer& out, const ReadFrame& frame) {
  out.choice(Kind::read);
  out.life_id(frame.log);
  out.word(static_cast<std::uint64_t>(frame.token));
}
Frame read_read(Reader& in) {
  const LogId log = in.life_id();
  return ReadFrame{.log = log, .token = ReadToken{in.word<std::uint64_t>()}};
}

void write(Writer& out, const ReadReply& frame) {
  out.choice(Kind::read_reply);
  out.word(static_cast<std::uint64_t>(frame.token));
  out.flag(frame.confirmed);
  out.index(frame.index);
}
Frame read_read_reply(Reader& in) {
  ReadReply frame;
  frame.token = ReadToken{in.word<std::uint64_t>()};
  frame.confirmed = in.flag();
  frame.index = in.index();
  return frame;
}

void write(Writer& out, const Fetch& frame) {
  ROLLCALL_CHECK(frame.topics.size() <= (frame.is_paced ? topics_max : 0));
  const Kind paced = frame.topics.empty() ? Kind::paced_fetch : Kind::fetch_with_topics;
  out.choice(frame.is_paced ? paced : Kind::fetch);
  out.life_id(frame.log);
  out.word(frame.token);
  out.index(frame.after);
  out.word(frame.patience_ms);
  out.position(frame.snapshot);
  out.word(frame.offset);
  if (frame.topics.empty()) return;
  out.count<std::uint16_t>(frame.topics.size());
  for (const Topic topic : frame.topics) out.word(static_cast<std::uint32_t>(topic));
}
Frame read_fetch(Reader& in, Kind kind) {
  Fetch frame;
  frame.is_paced = kind != Kind::fetch;
  frame.log = in.life_id();
  frame.token = in.word<std::uint64_t>();
  frame.after = in.index();
  frame.patience_ms = in.word<std::uint32_t>();
  frame.snapshot = in.position();
  frame.offset = in.number();
  if (kind != Kind::fetch_with_topics) return frame;
  frame.topics.resize(in.count<std::uint16_t>(topics_max, sizeof(Topic)));
  for (Topic& topic : frame.topics) topic = Topic{in.word<std::uint32_t>()};
  in.require(!frame.topics.empty() && std::ranges::is_sorted(frame.topics));
  return frame;
}

void write(Writer& out, const FetchedEntries& fetched) {
  ROLLCALL_CHECK(fetched.entries.size() <= raft::Config::entries_max);
  out.reserve_for(fetched.entries);
  out.choice(Fetched::entries);
  out.index(fetched.upto);
  out.index(fetched.applied);
  out.count<std::uint16_t>(fetched.entries.size());
  for (const raft::Entry& entry : fetched.entries) {
    ROLLCALL_CHECK(entry.kind == raft::EntryKind::command);
    out.position({.term = entry.term, .index = entry.index});
    out.payload(entry.payload);
  }
}
FetchedEntries read_entries(Reader& in) {
  FetchedEntries fetched;
  fetched.upto = in.index();
  fetched.applied = in.index();
  const std::size_t count = in.count<std::uint16_t>(raft::Config::entries_max, entry_head_bytes);
  fetched.entries.reserve(count);
  raft::Index before{};
  for (std::size_t i = 0; i < count && in.is_good(); ++i) {
    const raft::Position at = in.position();
    in.require(at.index > before && at.index <= fetched.upto);
    before = at.index;
    fetched.entries.push_back({.index = at.index,
                               .term = at.term,
                               .kind = raft::EntryKind::command,
                               .payload = in.shared_payload()});
  }
  return fetched;
}

void write(Writer& out, const FetchedPiece& fetched) {
  out.choice(Fetched::piece);
  out.position(fetched.snapshot);
  out.word(fetched.size);
  out.word(fetched.offset);
  out.payload(fetched.data);
}
FetchedPiece read_piece(Reader& in) {
  FetchedPiece fetched;
  fetched.snapshot = in.position();
  fetched.size = in.number();
  fetched.offset = in.number();
  fetched.data = in.payload();
  in.require(fetched.size <= registry::snapshot_bytes_max && fetched.offset <= fetched.size &&
             fetched.data.size() <= fetched.size - fetched.offset);
  return fetched;
}

void write(Writer& out, const FetchElsewhere&) {
  out.choice(Fetched::elsewhere);
}

void write(Writer& out, const FetchReply& frame) {
  ROLLCALL_CHECK(frame.voters.size() <= raft::Membership::members_max);
  out.choice(frame.is_all_clear ? Kind::fetch_reply_all_clear : Kind::fetch_reply);
  out.life_id(frame.log);
  out.word(frame.token);
  out.term(frame.term);
  out.text(frame.leader, frame_text_bytes_max);
  out.count<std::uint16_t>(frame.voters.size());
  for (const std::string& voter : frame.voters) out.text(voter, frame_text_bytes_max);
  out.word(frame.voters_wanted);
  out.word(frame.stale_ms);
  std::visit([&](const auto& what) { write(out, what); }, frame.what);
}
Frame read_fetch_reply(Reader& in, bool is_all_clear) {
  FetchReply frame;
  frame.is_all_clear = is_all_clear;
  frame.log = in.life_id();
  frame.token = in.word<std::uint64_t>();
  frame.term = in.term();
  frame.leader = in.text(frame_text_bytes_max);
  in.require(frame.leader.empty() || is_valid_name(frame.leader));
  const std::size_t voters =
      in.count<std::uint16_t>(raft::Membership::members_max, sizeof(std::uint16_t));
  for (std::size_t i = 0; i < voters && in.is_good(); ++i) frame.voters.push_back(read_name(in));
  frame.voters_wanted = in.word<std::uint8_t>();
  frame.stale_ms = in.word<std::uint32_t>();
  switch (static_cast<Fetched>(in.word<std::uint8_t>())) {
    case Fetched::entries:
      frame.what = read_entries(in);
      return frame;
    case Fetched::piece:
      frame.what = read_piece(in);
      return frame;
    case Fetched::elsewhere:
      frame.what = FetchElsewhere{};
      return frame;
  }
  in.refuse();
  return frame;
}

void write(Writer& out, const WantVoters& frame) {
  out.choice(Kind::want_voters);
  out.life_id(frame.log);
  out.word(frame.wanted);
}
Frame read_want_voters(Reader& in) {
  const LogId log = in.life_id();
  const auto wanted = in.word<std::uint8_t>();
  in.require(wanted == 1 || wanted == 3 || wanted == 5);
  return WantVoters{.log = log, .wanted = wanted};
}

void write(Writer& out, const Renew& frame) {
  out.choice(Kind::renew);
  out.word(frame.token);
  out.text(frame.group, frame_text_bytes_max);
  out.text(frame.id, frame_text_bytes_max);
  if (frame.incarnation != 0) out.word(frame.incarnation);
}
Frame read_renew(Reader& in) {
  Renew frame;
  frame.token = in.word<std::uint64_t>();
  frame.group = in.text(frame_text_bytes_max);
  frame.id = in.text(frame_text_bytes_max);
  if (in.left() > 0) {
    frame.incarnation = in.word<std::uint64_t>();
    in.require(frame.incarnation != 0);
  }
  return frame;
}

void write(Writer& out, const RenewReply& frame) {
  out.choice(Kind::renew_reply);
  out.word(frame.token);
  out.choice(frame.outcome);
}
Frame read_renew_reply(Reader& in) {
  const auto token = in.word<std::uint64_t>();
  return RenewReply{.token = token, .outcome = in.choice(registry::Heartbeat::expiring)};
}

void write(Writer& out, const CutReport& frame) {
  ROLLCALL_CHECK(frame.failed.size() <= cut_reports_max);
  out.choice(Kind::cut_report);
  out.count<std::uint16_t>(frame.failed.size());
  for (const CutReport::Failed& failed : frame.failed) {
    out.text(failed.name, frame_text_bytes_max);
    out.life(failed.life);
  }
}
Frame read_cut_report(Reader& in) {
  CutReport frame;
  const std::size_t count = in.count<std::uint16_t>(cut_reports_max, failed_head_bytes);
  frame.failed.reserve(count);
  for (std::size_t i = 0; i < count && in.is_good(); ++i) {
    CutReport::Failed failed;
    failed.name = read_name(in);
    failed.life = in.life();
    frame.failed.push_back(std::move(failed));
  }
  return frame;
}

void write(Writer& out, const CheckFailed& frame) {
  out.choice(Kind::check_failed);
  out.text(frame.lease.group, frame_text_bytes_max);
  out.text(frame.lease.id, frame_text_bytes_max);
  out.word(frame.lease.granted);
}
Frame read_check_failed(Reader& in) {
  CheckFailed frame;
  frame.lease.group = in.text(frame_text_bytes_max);
  frame.lease.id = in.text(frame_text_bytes_max);
  frame.lease.granted = in.word<std::uint64_t>();
  return frame;
}

void write(Writer& out, const Relay& frame) {
  out.choice(Kind::relay);
  out.text(frame.member, frame_text_bytes_max);
  out.flag(frame.is_passed_on);
  out.count(frame.frame.size());
  out.bytes(frame.frame);
}

Frame read_relay(Reader& in) {
  Relay frame;
  frame.member = read_name(in);
  frame.is_passed_on = in.flag();
  const Bytes inner = in.bytes(in.word<std::uint32_t>());
  frame.frame.assign(inner.begin(), inner.end());
  return frame;
}

void write(Writer& out, const HistoryRequest& frame) {
  out.choice(Kind::history_request);
  out.life_id(frame.log);
  out.word(frame.token);
  out.word(frame.upto);
}
Frame read_history_request(Reader& in) {
  return HistoryRequest{
      .log = in.life_id(), .token = in.word<std::uint64_t>(), .upto = in.number()};
}

void write(Writer& out, const HistoryReply& frame) {
  out.choice(Kind::history_reply);
  out.word(frame.token);
  out.payload(frame.deltas);
}
Frame read_history_reply(Reader& in) {
  return HistoryReply{.token = in.word<std::uint64_t>(), .deltas = in.shared_payload()};
}

std::optional<Frame> read(Kind kind, Reader& in) {
  switch (kind) {
    case Kind::raft:
    case Kind::raft_all_clear:
      return read_raft(in, kind == Kind::raft_all_clear);
    case Kind::begin_ask:
      return read_begin_ask(in);
    case Kind::begin_reply:
      return read_begin_reply(in);
    case Kind::propose:
      return read_propose(in);
    case Kind::propose_refused:
      return read_propose_refused(in);
    case Kind::read:
      return read_read(in);
    case Kind::read_reply:
      return read_read_reply(in);
    case Kind::fetch:
    case Kind::paced_fetch:
    case Kind::fetch_with_topics:
      return read_fetch(in, kind);
    case Kind::fetch_reply:
    case Kind::fetch_reply_all_clear:
      return read_fetch_reply(in, kind == Kind::fetch_reply_all_clear);
    case Kind::meet:
    case Kind::log_over:
      break;
    case Kind::renew:
      return read_renew(in);
    case Kind::renew_reply:
      return read_renew_reply(in);
    case Kind::cut_report:
      return read_cut_report(in);
    case Kind::check_failed:
      return read_check_failed(in);
    case Kind::want_voters:
      return read_want_voters(in);
    case Kind::relay:
      return read_relay(in);
    case Kind::history_request:
      return read_history_request(in);
    case Kind::history_reply:
      return read_history_reply(in);
  }
  return std::nullopt;
}

}  // namespace

void encode_frame(const Frame& frame, ByteVector& out) {
  constexpr std::size_t short_frame_bytes = 128;
  out.reserve(short_frame_bytes);
  Writer writer(out);
  std::visit([&](const auto& concrete) { write(writer, concrete); }, frame);
}

std::expected<Frame, FrameError> decode_frame(Bytes bytes) {
  if (bytes.empty() || bytes.size() > frame_bytes_max) {
    return std::unexpected(FrameError::malformed);
  }
  Reader reader(bytes);
  const auto kind = static_cast<Kind>(reader.word<std::uint8_t>());
  if (kind == Kind::meet || kind == Kind::log_over) return std::unexpected(FrameError::retired);
  auto frame = read(kind, reader);
  if (!frame) return std::unexpected(FrameError::unknown_kind);
  if (!reader.is_whole()) return std::unexpected(FrameError::malformed);
  return std::move(*frame);
}

std::string_view to_text(FrameError error) {
  switch (error) {
    case FrameError::unknown_kind:
    case FrameError::retired:
      return "unknown frame";
    case FrameError::malformed:
      return "the frame is truncated, too long, or has an invalid value";
  }
  return "unknown";
}

}  // namespace rollcall::consensus

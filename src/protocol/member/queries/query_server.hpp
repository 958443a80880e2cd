// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/consensus/coordinator/alarms.hpp"
#include "protocol/member/extension.hpp"
#include "protocol/seal/stream_identity.hpp"

namespace rollcall::member {

/// Behind the name of a query whose asker takes the answer in parts. No query can have such a name,
/// so it reaches no handler that answers at once, and the other way round.
inline constexpr std::string_view in_parts_suffix = "/parts";

/// Answers the queries of members, this one included, with the handlers of this process.
///
/// Order:   one query per stream. Its arrival is confirmed first; the answer, or each part of it,
/// is
///          sent when it exists and the asker fetches it.
/// Limits:  calls_max queries of other members at a time; further ones are refused.
/// Source:  PROTOCOL.md, "Queries".
class QueryServer final : public Extension {
 public:
  static constexpr std::size_t calls_max = 256;
  /// An asker that waits gets a reply at least this often.
  static constexpr Duration keepalive_interval = std::chrono::seconds(5);

  QueryServer(Context& context, const seal::StreamIdentity& identity)
      : Extension(context),
        identity_(identity) {}

  /// A frame for which wire::is_question() holds.
  void on_request(gossip::StreamId id, Bytes frame, Bytes handshake);

  using LocalReply = std::function<void(wire::AnswerState, std::string)>;
  /// A query of this member itself, under an id that no stream has. Replies come in later inputs.
  void call_locally(gossip::StreamId id, ReceivedQuery query, LocalReply reply);
  void fetch(gossip::StreamId id);
  /// False: no query came on that stream.
  bool close(gossip::StreamId id);

  bool on_command(CommandId id, const Command& command) override;
  void on_deadline() override;
  [[nodiscard]] Instant next_deadline() const override { return keepalives_.next(); }

 private:
  struct Call {
    /// That this member is at its end of the stream.
    std::string proof = {};
    LocalReply local = nullptr;
    bool in_parts = false;
    std::optional<std::expected<AnswerPart, std::string>> result = {};
    bool is_fetched = false;      // the asker waits for a reply
    bool is_making_part = false;  // MakePart is not answered yet
  };

  void on_question(gossip::StreamId id, const wire::Question& question, std::string proof);
  void open(gossip::StreamId id, ReceivedQuery query, Call call);
  void reply_with_result(gossip::StreamId id);
  void reply(gossip::StreamId id, wire::AnswerState state, std::string text = {});
  void refuse(gossip::StreamId id, const wire::StreamMessage& why);

  const seal::StreamIdentity& identity_;
  std::map<gossip::StreamId, Call> calls_;
  consensus::Alarms<gossip::StreamId> keepalives_;
};

}  // namespace rollcall::member

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <deque>
#include <expected>
#include <map>
#include <string>

#include "protocol/member/extension.hpp"
#include "protocol/member/queries/query_server.hpp"
#include "protocol/seal/stream_identity.hpp"

namespace rollcall::member {

/// Errors: invalid_option, with the field.
std::expected<void, Error> check_query(const Query& query);

/// Whether the exchange is of a query. Its gossip::StartExchange has no frame then, because that
/// signs the stream's handshake: LocalMember::question() makes it.
constexpr bool is_query(gossip::ExchangeId id) {
  return (static_cast<std::uint64_t>(id) >> 63U) != 0;
}

/// Asks the programs on members, each over a stream of its own. This member is asked without one,
/// since it may not reach its own address.
///
/// Order:   members are asked in parallel, and their answers are passed on as they arrive. A query
///          ends when all have answered, or at its timeout.
/// Limits:  streams_max members are asked at a time, whatever the number of queries; the others
///          wait. queries_max queries.
/// Source:  PROTOCOL.md, "Queries".
class QueryClient final : public Extension {
 public:
  static constexpr std::size_t streams_max = 256;
  /// Of one query, so that a slow one leaves places to others.
  static constexpr std::size_t streams_of_query_max = 192;
  static constexpr std::size_t queries_max = 64;

  QueryClient(Context& context, const seal::StreamIdentity& identity, QueryServer& server)
      : Extension(context),
        identity_(identity),
        server_(server) {}

  /// Empty if the exchange has ended.
  [[nodiscard]] ByteVector question(gossip::ExchangeId id, Bytes handshake, Instant now) const;
  void on_reply(gossip::ExchangeId id, Bytes frame, Bytes handshake);
  void on_failed(gossip::ExchangeId id, gossip::ExchangeError error);

  bool on_command(CommandId id, const Command& command) override;
  void on_gone(const LifeId& life) override;
  void on_deadline() override;
  [[nodiscard]] Instant next_deadline() const override { return timeouts_.next(); }

 private:
  struct Target {
    std::string name;
    Address address;
    LifeId life;
  };
  struct Running {
    /// As it is sent: the name has in_parts_suffix if `in_parts`.
    Query query;
    bool in_parts = false;
    Instant end{};
    std::deque<Target> waiting;
    std::size_t targets = 0;
    std::size_t unanswered = 0;
    std::size_t streams = 0;
  };
  struct Stream {
    CommandId query{};
    Target target;
    bool is_local = false;
    bool is_heard = false;
  };

  void start_query(CommandId id, const StartQuery& start);
  [[nodiscard]] std::expected<std::deque<Target>, Error> targets_of(const Query& query) const;
  void ask_waiting();
  void ask(CommandId query, Running& running);
  void on_answer(gossip::ExchangeId id, wire::AnswerState state, std::string text);
  void fetch(gossip::ExchangeId id);
  void end_stream(gossip::ExchangeId id, AnswerState state, std::string text);
  template <class Which>
  void end_streams(Which which, const std::string& why);
  void end_query(CommandId query, const std::string& why);
  void report(CommandId query, QueryAnswer answer);

  const seal::StreamIdentity& identity_;
  QueryServer& server_;
  std::map<CommandId, Running> queries_;
  std::map<gossip::ExchangeId, Stream> streams_;
  consensus::Alarms<CommandId> timeouts_;
  std::uint64_t next_stream_ = std::uint64_t{1} << 63U;
};

}  // namespace rollcall::member

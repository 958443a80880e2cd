// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "base/address.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"
#include "rollcall/query.hpp"
#include "runtime/network/exchanges.hpp"
#include "runtime/network/stream_host.hpp"
#include "runtime/network/stream_identity.hpp"
#include "runtime/node/query_handlers.hpp"
#include "runtime/system/post_gate.hpp"

namespace rollcall::runtime {

/// Errors: invalid_option, with the field.
std::expected<void, Error> check_query(const Query& query);

/// Asks programs on other members, each over a stream of its own.
///
/// Order:   members are asked in parallel, and their answers are passed on as they arrive. A query
///          ends when all have answered, or at its timeout.
/// Limits:  streams_max members are asked at a time, whatever the number of queries; the others
///          wait. queries_max queries.
/// Threads: the io_context's. Hooks are called from no call that was made to this.
/// Source:  PROTOCOL.md, "Queries".
class Inquiries final : private ExchangeHost {
 public:
  static constexpr std::size_t streams_max = 256;
  /// Of one query, so that a slow one leaves places to others.
  static constexpr std::size_t streams_of_query_max = 192;
  static constexpr std::size_t queries_max = 64;

  struct Asked {
    std::string name;
    Address address;
    LifeId life;
  };

  /// `host` is the node loop, which knows this member's name and how streams are sealed.
  Inquiries(boost::asio::io_context& io, const LocalEnd& from, std::string self, StreamHost& host,
            const StreamIdentity& identity, QueryHandlers& handlers);
  ~Inquiries() { close_all(); }
  Inquiries(const Inquiries&) = delete;
  Inquiries& operator=(const Inquiries&) = delete;

  [[nodiscard]] bool has_room() const { return queries_.size() < queries_max; }
  void start(const Query& query, std::deque<Asked> members, QueryHooks hooks);
  /// That life has ended: it will not answer.
  void on_gone(const LifeId& life);
  /// Ends all queries in progress with `error`.
  void close_all(const Error& error = {});

 private:
  struct Running {
    explicit Running(boost::asio::io_context& io) : own_timer(io), timer(io) {}

    Query query;
    QueryHooks hooks;
    std::size_t asked = 0;
    std::size_t open = 0;     // have not said their last word
    std::size_t streams = 0;  // of these, are being asked
    std::deque<Asked> waiting;
    /// This member's own answer in parts.
    std::shared_ptr<AnswerSource> own_parts;
    boost::asio::steady_timer own_timer;  // while one is being made
    Instant end;
    /// True once the hooks must not be called any more: what was posted for them is dropped.
    std::shared_ptr<bool> is_closed = std::make_shared<bool>(false);
    boost::asio::steady_timer timer;
  };
  struct Talk {
    std::uint64_t query = 0;
    Asked member;
    bool is_heard = false;
  };

  void on_exchange_reply(core::ExchangeId id, Bytes frame) override;
  void on_exchange_failed(core::ExchangeId id, core::ExchangeError error) override;
  [[nodiscard]] std::shared_ptr<KeysInForce> keys() const override { return host_.keys(); }
  [[nodiscard]] FaultLayer* faults() override { return host_.faults(); }

  void ask_next();
  void ask(std::uint64_t number, Running& running, Asked member);
  void ask_self(std::uint64_t number);
  bool open_own_parts(std::uint64_t number, const ReceivedQuery& query);
  void make_own_part(std::uint64_t number);
  void watch_own_reader(std::uint64_t number);
  void on_own_part(std::uint64_t number, const std::expected<AnswerPart, std::string>& part);
  [[nodiscard]] ByteVector question_for(const Running& running, Bytes greetings) const;
  [[nodiscard]] bool is_wanted(std::uint64_t number) const;
  void go_on(core::ExchangeId id, Talk& talk);
  void want(core::ExchangeId id);
  void on_part(core::ExchangeId id, const Talk& talk, std::string text);
  /// Hands a part to the reader, who calls `next` for another one.
  void tell_part(std::uint64_t number, const std::string& member, std::string text,
                 std::function<void()> next);
  void end(core::ExchangeId id, AnswerState state, std::string text);
  void tell(std::uint64_t number, QueryAnswer answer);
  void on_time_over(std::uint64_t number);
  void end_all_of(std::uint64_t number, const std::string& why);
  void finish(std::uint64_t number);

  boost::asio::io_context& io_;
  std::string self_;
  StreamHost& host_;
  const StreamIdentity& identity_;
  QueryHandlers& handlers_;
  Exchanges exchanges_;
  using Queries = std::map<std::uint64_t, std::unique_ptr<Running>>;
  Queries queries_;
  Queries finished_;  // all is said but for hooks.done
  std::map<core::ExchangeId, Talk> talks_;
  std::uint64_t next_number_ = 1;
  std::uint64_t next_exchange_ = 1;
  std::shared_ptr<PostGate> gate_;
};

}  // namespace rollcall::runtime

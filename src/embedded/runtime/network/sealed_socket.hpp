// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <span>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "base/address.hpp"
#include "base/bytes.hpp"
#include "embedded/runtime/network/keys_in_force.hpp"
#include "protocol/seal/stream_seal.hpp"
#include "system/io/process/unique_fd.hpp"

namespace rollcall::runtime {

/// The seal of a connection: the keys that both ends agreed on, and the data in transit.
struct SealedLine {
  seal::StreamSeal seal;
  ByteVector incoming;  // one record; its text lies from `begin` to `end`
  std::size_t begin = 0;
  std::size_t end = 0;
  ByteVector outgoing;
};

/// A connection that is taken from one place to another.
struct Connection {
  io::UniqueFd socket;                    // does not block
  std::unique_ptr<SealedLine> line = {};  // null where nothing is sealed
  HeldKey key = {};
};

/// A TCP socket that seals its traffic if it has keys, and is a plain socket otherwise. If the
/// first key is the word "open", streams that this end opens are not sealed; if any key is, peers
/// may open unsealed streams.
///
/// Order:   one read and one write at a time. The opening side sends its greeting first; the
///          accepting side answers it within its first read.
/// Errors:  as the socket's own; no_common_key() if the other side has another key or none, in
///          which case it can still be told why, unsealed; EBADMSG for a forged record; ECONNRESET
///          when the key that the stream was opened with is no longer valid.
/// Threads: none; the loop's thread only. The callbacks must keep this object alive.
class SealedSocket {
 public:
  using Error = boost::system::error_code;
  using Done = std::move_only_function<void(const Error&, std::size_t)>;

  explicit SealedSocket(boost::asio::io_context& io) : socket_(io) {}
  /// Before anything is read or written; null: nothing is sealed. The peer is known to the opener.
  void set_keys(std::shared_ptr<KeysInForce> keys, const std::optional<Address>& to = std::nullopt);

  /// For connecting, options and ending.
  [[nodiscard]] boost::asio::ip::tcp::socket& raw() { return socket_; }

  /// The opener's part, once it is connected.
  void greet(Done done);
  /// At least one byte.
  void read_some(std::span<std::byte> into, Done done);
  /// All of it.
  void read(std::span<std::byte> into, Done done);
  /// All of it; the bytes must stay in place until then.
  void write(Bytes bytes, Done done);

  /// What the stream began with, as both ends know it; empty where it is not sealed.
  [[nodiscard]] Bytes greetings() const { return line_ ? line_->seal.greetings() : Bytes(); }

  /// No operation may be under way.
  [[nodiscard]] Connection release();
  /// Gives away only the descriptor. The buffers stay, for handlers that are already queued.
  [[nodiscard]] io::UniqueFd release_descriptor();
  [[nodiscard]] bool assign(Connection connection, bool is_v4);

  static Error no_common_key();

 private:
  [[nodiscard]] bool is_open() const { return !keys_ && !line_; }
  void read_greeting(Done done);
  void open_plainly();
  void refuse(Done done);
  void on_open_text(Done done);
  void on_greeting(Done done);
  void read_record(Done done);
  void on_record(std::size_t size, Done done);
  void give(std::span<std::byte> into, Done done);
  void read_plainly(std::span<std::byte> into, Done done);
  void give_ahead(std::span<std::byte> into, Done done);
  void read_rest(std::span<std::byte> into, std::size_t filled, Done done);
  void write_rest(Bytes bytes, std::size_t written, Done done);
  void finish(const Error& error, std::size_t bytes, Done done);

  boost::asio::ip::tcp::socket socket_;
  std::shared_ptr<KeysInForce> in_force_;
  std::optional<Address> to_;
  SharedKeys keys_;  // until both have greeted
  HeldKey key_;
  std::unique_ptr<SealedLine> line_;
  std::unique_ptr<seal::StreamSeal> greeting_seal_;  // until both have greeted
  seal::StreamSeal::Greeting greeting_{};
  std::size_t ahead_ = 0;  // the last bytes of greeting_'s start that turned out to be text
  bool is_opener_ = false;
  /// The other side has none of our keys: it is told so, unsealed, and no longer read.
  bool is_foreign_ = false;
};

}  // namespace rollcall::runtime

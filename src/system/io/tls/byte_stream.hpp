// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "system/io/tls/tls_context.hpp"

namespace rollcall::io {

using SocketError = boost::system::error_code;

/// The bytes of a connected socket, plain or under TLS. Its handlers have one type, so the
/// operations of Asio are compiled once for each of the two.
///
/// Order:   one operation at a time in each direction. Closing the socket ends them, and each
///          handler runs once in any case; the stream, the socket and the buffers must live until
///          then.
/// Threads: the socket's.
class ByteStream {
 public:
  using Done = std::function<void(SocketError, std::size_t)>;
  using Buffers = std::array<boost::asio::const_buffer, 2>;

  ByteStream() = default;
  ByteStream(const ByteStream&) = delete;
  ByteStream& operator=(const ByteStream&) = delete;
  virtual ~ByteStream() = default;

  /// Comes before everything else. At a client, the server's certificate must be for `host`; a
  /// server leaves it empty.
  virtual void shake_hands(const std::string& host, Done done) = 0;
  virtual void read_some(boost::asio::mutable_buffer to, Done done) = 0;
  virtual void write_all(const Buffers& from, Done done) = 0;
  void write_all(boost::asio::const_buffer from, Done done) {
    write_all(Buffers{from}, std::move(done));
  }
  /// Tells the other side that nothing more comes. Afterwards only the socket itself can be read,
  /// to throw away what still arrives.
  virtual void finish(Done done) = 0;
  /// After a handshake that failed: why the other side's certificate was refused, as half a
  /// sentence; empty if it was not.
  [[nodiscard]] virtual std::string objection() const { return {}; }
};

std::unique_ptr<ByteStream> make_plain_stream(boost::asio::ip::tcp::socket& socket);
/// What a client asks of its server beside what the context says.
struct TlsTerms {
  enum class Certificate : std::uint8_t { verified, unverified } certificate{};
  /// The protocol that follows, by its name in ALPN, as "h2"; empty: none is named.
  std::string protocol = {};
};
/// A client or a server, as the context is.
std::unique_ptr<ByteStream> make_tls_stream(boost::asio::ip::tcp::socket& socket,
                                            std::shared_ptr<TlsContext> tls,
                                            const TlsTerms& terms = {});

/// What the error of a stream says about TLS.
enum class TlsFault : std::uint8_t {
  none,                 // it is not about TLS
  speaks_plain,         // the other side does not speak TLS
  refuses_certificate,  // the other side asks for one, and was shown none that it accepts
  cut,                  // the connection ended without the last word of TLS
  other
};
TlsFault tls_fault_of(const SocketError& code);

}  // namespace rollcall::io

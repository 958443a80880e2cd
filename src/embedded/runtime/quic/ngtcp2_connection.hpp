// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <vector>

#include "embedded/runtime/network/udp_socket.hpp"
#include "embedded/runtime/quic/halves.hpp"
#include "embedded/runtime/quic/ngtcp2_library.hpp"
#include "protocol/seal/key_ring.hpp"

namespace rollcall::runtime {

/// One QUIC connection that carries only datagrams. Its handshake is TLS 1.3 with a pre-shared key.
///
/// Errors:  after any, has_ended() holds and calls do nothing.
/// Threads: none.
class QuicConnection {
 public:
  /// The connection ids that a member issues: a prefix for the connection, and a random rest.
  static constexpr std::size_t id_bytes = 12;
  /// The id that a client's first packets go to: a nonce, and the key's mark of it.
  static constexpr std::size_t nonce_bytes = 8;
  static constexpr std::size_t first_id_bytes = 20;

  /// Opens a connection, or accepts the one that begins with that packet.
  QuicConnection(UdpSocket& socket, const Address& peer, const seal::Key& key,
                 const ngtcp2_pkt_hd* initial);
  ~QuicConnection();
  QuicConnection(const QuicConnection&) = delete;
  QuicConnection& operator=(const QuicConnection&) = delete;

  /// Whether a client with that key made this first id. It costs far less than a handshake.
  static bool is_marked(const ngtcp2_cid& id, const seal::Key& key);
  [[nodiscard]] bool is_for(const Address& from, std::span<const std::uint8_t> id) const;

  /// Returns the datagrams that the packet brought.
  std::vector<ByteVector> receive(Bytes packet);
  /// False: too much is waiting.
  bool queue(Bytes datagram);
  /// Handles what is due, and sends what congestion control allows.
  void flush();
  /// Tells an established peer, with the reason that follows from this error of ngtcp2.
  void close(int error = 0);

  [[nodiscard]] Instant next_deadline() const;
  [[nodiscard]] bool is_established() const;
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  [[nodiscard]] std::uint32_t key_id() const { return key_.id; }

 private:
  struct Waiting {
    ByteVector piece;
    Instant until{};
  };
  struct SharedTls;

  static ngtcp2_callbacks callbacks();
  static int give_key(gnutls_session_t session, gnutls_datum_t* key);
  [[nodiscard]] ngtcp2_path path();
  [[nodiscard]] bool begin(const ngtcp2_pkt_hd* initial);
  [[nodiscard]] bool begin_tls(bool is_server);
  ngtcp2_ssize write(std::span<std::uint8_t> packet, ngtcp2_tstamp now);
  void transmit(std::span<const std::uint8_t> packet, ngtcp2_ssize size);

  const QuicLibrary& lib_ = quic_library();
  UdpSocket& socket_;
  Address peer_;
  io::RawAddress raw_peer_;
  seal::Key key_;
  ngtcp2_cid own_id_{};
  ngtcp2_cid first_id_{};
  ngtcp2_conn* connection_ = nullptr;
  gnutls_session_t session_ = nullptr;
  ngtcp2_crypto_conn_ref reference_{};
  Halves halves_;
  std::deque<Waiting> waiting_;
  std::size_t waiting_bytes_ = 0;
  std::vector<ByteVector> received_;
  bool has_ended_ = false;
};

}  // namespace rollcall::runtime

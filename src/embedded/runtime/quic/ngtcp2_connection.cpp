// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/quic/ngtcp2_connection.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include "base/check.hpp"
#include "embedded/runtime/network/link_transport.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::runtime {
namespace {

/// Every path that carries QUIC carries this much, so there is no MTU to discover.
constexpr std::size_t quic_packet_bytes = 1200;
constexpr std::size_t quic_prefix_bytes = 8;
/// The ALPN protocol, and the identity of the key.
constexpr std::array<unsigned char, 9> quic_protocol{"rollcall"};
constexpr const char* quic_ciphers =
    "NORMAL:-VERS-ALL:+VERS-TLS1.3:-CIPHER-ALL:+AES-128-GCM:+CHACHA20-POLY1305:-GROUP-ALL:"
    "+GROUP-X25519:-KX-ALL:+ECDHE-PSK:%DISABLE_TLS13_COMPAT_MODE";

ngtcp2_tstamp quic_now() {
  return static_cast<ngtcp2_tstamp>(io::current_instant().time_since_epoch().count());
}

void quic_random(std::uint8_t* bytes, std::size_t size) {
  const int result = quic_library().gnutls_rnd(GNUTLS_RND_RANDOM, bytes, size);
  ROLLCALL_CHECK(result == 0);
}

/// GnuTLS frees it.
unsigned char* tls_copy(std::span<const unsigned char> bytes) {
  auto* const copy = static_cast<unsigned char*>((*quic_library().gnutls_malloc)(bytes.size()));
  ROLLCALL_CHECK(copy != nullptr);
  std::ranges::copy(bytes, copy);
  return copy;
}

ngtcp2_cid with_mark(ngtcp2_cid id, const seal::Key& key) {
  constexpr std::size_t nonce = QuicConnection::nonce_bytes;
  const auto mark = key.quic_mark(as_text(std::as_bytes(std::span(id.data, nonce))));
  id.datalen = QuicConnection::first_id_bytes;
  std::copy_n(mark.begin(), id.datalen - nonce, &id.data[nonce]);
  return id;
}

std::span<const std::uint8_t> id_span(const ngtcp2_cid& id) {
  return {id.data, id.datalen};
}

}  // namespace

/// What all sessions of the process have in common.
struct QuicConnection::SharedTls {
  explicit SharedTls(const QuicLibrary& lib) {
    if (lib.gnutls_psk_allocate_client_credentials(&client) != 0) return;
    if (lib.gnutls_psk_allocate_server_credentials(&server) != 0) return;
    lib.gnutls_psk_set_client_credentials_function(
        client, [](gnutls_session_t session, char** name, gnutls_datum_t* key) {
          *name = reinterpret_cast<char*>(tls_copy(quic_protocol));
          return give_key(session, key);
        });
    lib.gnutls_psk_set_server_credentials_function(
        server, [](gnutls_session_t session, const char*, gnutls_datum_t* key) {
          return give_key(session, key);
        });
    is_ready = lib.gnutls_priority_init(&ciphers, quic_ciphers, nullptr) == 0;
  }

  gnutls_psk_client_credentials_t client = nullptr;
  gnutls_psk_server_credentials_t server = nullptr;
  gnutls_priority_t ciphers = nullptr;
  bool is_ready = false;
};

QuicConnection::QuicConnection(UdpSocket& socket, const Address& peer, const seal::Key& key,
                               const ngtcp2_pkt_hd* initial)
    : socket_(socket),
      peer_(peer),
      raw_peer_(io::to_raw(peer, io::family_of(peer))),
      key_(key),
      has_ended_(!begin(initial) || !begin_tls(initial != nullptr)) {}

QuicConnection::~QuicConnection() {
  if (connection_ != nullptr) lib_.ngtcp2_conn_del(connection_);
  if (session_ != nullptr) lib_.gnutls_deinit(session_);
}

// --- Handshake -------------------------------------------------------------------------------

int QuicConnection::give_key(gnutls_session_t session, gnutls_datum_t* key) {
  const auto* const reference =
      static_cast<ngtcp2_crypto_conn_ref*>(quic_library().gnutls_session_get_ptr(session));
  *key = {tls_copy(static_cast<QuicConnection*>(reference->user_data)->key_.quic),
          seal::secret_bytes};
  return 0;
}

ngtcp2_callbacks QuicConnection::callbacks() {
  const QuicLibrary& lib = quic_library();
  ngtcp2_callbacks calls{};
  calls.client_initial = lib.ngtcp2_crypto_client_initial_cb;
  calls.recv_client_initial = lib.ngtcp2_crypto_recv_client_initial_cb;
  calls.recv_crypto_data = lib.ngtcp2_crypto_recv_crypto_data_cb;
  calls.encrypt = lib.ngtcp2_crypto_encrypt_cb;
  calls.decrypt = lib.ngtcp2_crypto_decrypt_cb;
  calls.hp_mask = lib.ngtcp2_crypto_hp_mask_cb;
  calls.recv_retry = lib.ngtcp2_crypto_recv_retry_cb;
  calls.update_key = lib.ngtcp2_crypto_update_key_cb;
  calls.delete_crypto_aead_ctx = lib.ngtcp2_crypto_delete_crypto_aead_ctx_cb;
  calls.delete_crypto_cipher_ctx = lib.ngtcp2_crypto_delete_crypto_cipher_ctx_cb;
  calls.get_path_challenge_data = lib.ngtcp2_crypto_get_path_challenge_data_cb;
  calls.version_negotiation = lib.ngtcp2_crypto_version_negotiation_cb;
  calls.rand = [](std::uint8_t* bytes, std::size_t size, const ngtcp2_rand_ctx*) {
    quic_random(bytes, size);
  };
  calls.get_new_connection_id = [](ngtcp2_conn*, ngtcp2_cid* id, std::uint8_t* token, std::size_t,
                                   void* self) {
    *id = static_cast<QuicConnection*>(self)->own_id_;
    quic_random(&id->data[quic_prefix_bytes], id_bytes - quic_prefix_bytes);
    quic_random(token, NGTCP2_STATELESS_RESET_TOKENLEN);
    return 0;
  };
  calls.recv_datagram = [](ngtcp2_conn*, std::uint32_t, const std::uint8_t* bytes, std::size_t size,
                           void* user) {
    auto& self = *static_cast<QuicConnection*>(user);
    auto whole = self.halves_.join(std::as_bytes(std::span(bytes, size)));
    if (whole) self.received_.push_back(std::move(*whole));
    return 0;
  };
  return calls;
}

/// A connection never migrates, so its path only has to stay the same.
ngtcp2_path QuicConnection::path() {
  const ngtcp2_addr peer{raw_peer_.data(), raw_peer_.size};
  return {.local = peer, .remote = peer, .user_data = nullptr};
}

bool QuicConnection::begin(const ngtcp2_pkt_hd* initial) {
  own_id_.datalen = id_bytes;
  quic_random(own_id_.data, id_bytes);
  own_id_.data[0] |= 0x80U;  // a packet may begin with 'R', but never with "RC"
  ngtcp2_settings settings{};
  lib_.ngtcp2_settings_default(&settings);
  settings.initial_ts = quic_now();
  settings.initial_rtt = 20 * NGTCP2_MILLISECONDS;  // or a lost first packet takes a second
  settings.handshake_timeout = gossip::OpenLink::delay_max.count();
  settings.max_tx_udp_payload_size = quic_packet_bytes;
  settings.no_pmtud = 1;
  ngtcp2_transport_params terms{};
  lib_.ngtcp2_transport_params_default(&terms);
  terms.max_datagram_frame_size = quic_packet_bytes;
  terms.disable_active_migration = 1;
  const ngtcp2_callbacks calls = callbacks();
  const ngtcp2_path way = path();
  if (initial != nullptr) {
    terms.original_dcid = first_id_ = initial->dcid;
#if NGTCP2_VERSION_NUM >= 0x010000
    terms.original_dcid_present = 1;
#endif
    return lib_.ngtcp2_conn_server_new(&connection_, &initial->scid, &own_id_, &way,
                                       initial->version, &calls, &settings, &terms, nullptr,
                                       this) == 0;
  }
  ngtcp2_cid first{};
  quic_random(first.data, nonce_bytes);
  first = with_mark(first, key_);
  return lib_.ngtcp2_conn_client_new(&connection_, &first, &own_id_, &way, 1, &calls, &settings,
                                     &terms, nullptr, this) == 0;
}

bool QuicConnection::begin_tls(bool is_server) {
  static const SharedTls shared(lib_);
  unsigned flags = is_server ? GNUTLS_SERVER : GNUTLS_CLIENT;
  flags |= unsigned{GNUTLS_NO_TICKETS} | unsigned{GNUTLS_NO_END_OF_EARLY_DATA};
  if (!shared.is_ready || lib_.gnutls_init(&session_, flags) != 0) return false;
  reference_.user_data = this;
  reference_.get_conn = [](ngtcp2_crypto_conn_ref* reference) {
    return static_cast<QuicConnection*>(reference->user_data)->connection_;
  };
  lib_.gnutls_session_set_ptr(session_, &reference_);
  lib_.ngtcp2_conn_set_tls_native_handle(connection_, session_);
  const auto configure = is_server ? lib_.ngtcp2_crypto_gnutls_configure_server_session
                                   : lib_.ngtcp2_crypto_gnutls_configure_client_session;
  void* const credentials = is_server ? static_cast<void*>(shared.server) : shared.client;
  auto name = quic_protocol;
  const gnutls_datum_t protocol{name.data(), name.size() - 1};
  return configure(session_) == 0 && lib_.gnutls_priority_set(session_, shared.ciphers) == 0 &&
         lib_.gnutls_credentials_set(session_, GNUTLS_CRD_PSK, credentials) == 0 &&
         lib_.gnutls_alpn_set_protocols(session_, &protocol, 1, GNUTLS_ALPN_MANDATORY) == 0;
}

bool QuicConnection::is_marked(const ngtcp2_cid& id, const seal::Key& key) {
  return !key.is_open() && std::ranges::equal(id_span(id), id_span(with_mark(id, key)));
}

bool QuicConnection::is_for(const Address& from, std::span<const std::uint8_t> id) const {
  if (from != peer_ || id.empty()) return false;
  if (id.size() != id_bytes) return std::ranges::equal(id, id_span(first_id_));
  return std::ranges::equal(id.first(quic_prefix_bytes), id_span(own_id_).first(quic_prefix_bytes));
}

bool QuicConnection::is_established() const {
  return !has_ended_ && lib_.ngtcp2_conn_get_handshake_completed(connection_) != 0;
}

// --- Packets ---------------------------------------------------------------------------------

std::vector<ByteVector> QuicConnection::receive(Bytes packet) {
  if (has_ended_) return {};
  const ngtcp2_path way = path();
  const auto* const bytes = reinterpret_cast<const std::uint8_t*>(packet.data());
  const int error =
      lib_.ngtcp2_conn_read_pkt(connection_, &way, nullptr, bytes, packet.size(), quic_now());
  // After these, ngtcp2 forbids a CONNECTION_CLOSE.
  has_ended_ =
      error == NGTCP2_ERR_DRAINING || error == NGTCP2_ERR_DROP_CONN || error == NGTCP2_ERR_RETRY;
  if (error != 0) close(error);
  return std::exchange(received_, {});
}

bool QuicConnection::queue(Bytes datagram) {
  if (waiting_bytes_ + datagram.size() > LinkTransport::queued_bytes_max) return false;
  for (ByteVector& piece : halves_.split(datagram)) {
    waiting_bytes_ += piece.size();
    waiting_.push_back({std::move(piece), io::current_instant() + gossip::OpenLink::delay_max});
  }
  return true;
}

ngtcp2_ssize QuicConnection::write(std::span<std::uint8_t> packet, ngtcp2_tstamp now) {
  if (waiting_.empty() || !is_established()) {
    return lib_.ngtcp2_conn_write_pkt(connection_, nullptr, nullptr, packet.data(), packet.size(),
                                      now);
  }
  ByteVector& piece = waiting_.front().piece;
  const ngtcp2_vec data{reinterpret_cast<std::uint8_t*>(piece.data()), piece.size()};
  int is_taken = 0;
  const ngtcp2_ssize size = lib_.ngtcp2_conn_writev_datagram(
      connection_, nullptr, nullptr, packet.data(), packet.size(), &is_taken, 0, 0, &data, 1, now);
  if (is_taken != 0) {
    waiting_bytes_ -= piece.size();
    waiting_.pop_front();
  }
  return size;
}

void QuicConnection::transmit(std::span<const std::uint8_t> packet, ngtcp2_ssize size) {
  socket_.send(peer_, std::as_bytes(packet.first(static_cast<std::size_t>(size))));
  socket_.flush();
}

void QuicConnection::flush() {
  // ngtcp2 0.12 stalls for good once lost datagrams fill the congestion window.
  if (!waiting_.empty() && waiting_.front().until <= io::current_instant()) close();
  if (has_ended_) return;
  const ngtcp2_tstamp now = quic_now();
  if (lib_.ngtcp2_conn_get_expiry(connection_) <= now &&
      lib_.ngtcp2_conn_handle_expiry(connection_, now) != 0) {
    return close();
  }
  std::array<std::uint8_t, quic_packet_bytes> packet{};
  ngtcp2_ssize size = write(packet, now);
  for (; size > 0; size = write(packet, now)) transmit(packet, size);
  if (size < 0) return close();
  lib_.ngtcp2_conn_update_pkt_tx_time(connection_, now);
}

void QuicConnection::close(int error) {
  const bool says_so = is_established();
  has_ended_ = true;
  if (!says_so) return;
  std::array<std::uint8_t, quic_packet_bytes> packet{};
#if NGTCP2_VERSION_NUM >= 0x010000
  ngtcp2_ccerr reason{};
#else
  ngtcp2_connection_close_error reason{};
#endif
  reason.error_code = lib_.ngtcp2_err_infer_quic_transport_error_code(error);
  const ngtcp2_ssize size = lib_.ngtcp2_conn_write_connection_close(
      connection_, nullptr, nullptr, packet.data(), packet.size(), &reason, quic_now());
  if (size > 0) transmit(packet, size);
}

Instant QuicConnection::next_deadline() const {
  if (has_ended_) return io::current_instant();
  const ngtcp2_tstamp expiry = lib_.ngtcp2_conn_get_expiry(connection_);
  const Instant due =
      expiry == UINT64_MAX ? never : Instant(Duration(static_cast<Duration::rep>(expiry)));
  return waiting_.empty() ? due : std::min(due, waiting_.front().until);
}

}  // namespace rollcall::runtime

// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include <gnutls/crypto.h>
#include <gnutls/gnutls.h>
#include <ngtcp2/ngtcp2.h>
#include <ngtcp2/ngtcp2_crypto.h>
#include <ngtcp2/ngtcp2_crypto_gnutls.h>

// NOLINTBEGIN(cppcoreguidelines-macro-usage,bugprone-macro-parentheses)
#define ROLLCALL_QUIC_SYMBOLS(X)                   \
  X(gnutls_alpn_set_protocols)                     \
  X(gnutls_credentials_set)                        \
  X(gnutls_deinit)                                 \
  X(gnutls_init)                                   \
  X(gnutls_malloc)                                 \
  X(gnutls_priority_init)                          \
  X(gnutls_priority_set)                           \
  X(gnutls_psk_allocate_client_credentials)        \
  X(gnutls_psk_allocate_server_credentials)        \
  X(gnutls_psk_set_client_credentials_function)    \
  X(gnutls_psk_set_server_credentials_function)    \
  X(gnutls_rnd)                                    \
  X(gnutls_session_get_ptr)                        \
  X(gnutls_session_set_ptr)                        \
  X(ngtcp2_accept)                                 \
  X(ngtcp2_conn_client_new_versioned)              \
  X(ngtcp2_conn_del)                               \
  X(ngtcp2_conn_get_expiry)                        \
  X(ngtcp2_conn_get_handshake_completed)           \
  X(ngtcp2_conn_handle_expiry)                     \
  X(ngtcp2_conn_read_pkt_versioned)                \
  X(ngtcp2_conn_server_new_versioned)              \
  X(ngtcp2_conn_set_tls_native_handle)             \
  X(ngtcp2_conn_update_pkt_tx_time)                \
  X(ngtcp2_conn_write_connection_close_versioned)  \
  X(ngtcp2_conn_write_pkt_versioned)               \
  X(ngtcp2_conn_writev_datagram_versioned)         \
  X(ngtcp2_crypto_client_initial_cb)               \
  X(ngtcp2_crypto_decrypt_cb)                      \
  X(ngtcp2_crypto_delete_crypto_aead_ctx_cb)       \
  X(ngtcp2_crypto_delete_crypto_cipher_ctx_cb)     \
  X(ngtcp2_crypto_encrypt_cb)                      \
  X(ngtcp2_crypto_get_path_challenge_data_cb)      \
  X(ngtcp2_crypto_gnutls_configure_client_session) \
  X(ngtcp2_crypto_gnutls_configure_server_session) \
  X(ngtcp2_crypto_hp_mask_cb)                      \
  X(ngtcp2_crypto_recv_client_initial_cb)          \
  X(ngtcp2_crypto_recv_crypto_data_cb)             \
  X(ngtcp2_crypto_recv_retry_cb)                   \
  X(ngtcp2_crypto_update_key_cb)                   \
  X(ngtcp2_crypto_version_negotiation_cb)          \
  X(ngtcp2_err_infer_quic_transport_error_code)    \
  X(ngtcp2_pkt_decode_version_cid)                 \
  X(ngtcp2_settings_default_versioned)             \
  X(ngtcp2_transport_params_default_versioned)
#define ROLLCALL_QUIC_FIELD(name) decltype(&::name) name = nullptr;
// NOLINTEND(cppcoreguidelines-macro-usage,bugprone-macro-parentheses)

namespace rollcall::runtime {

/// ngtcp2 and GnuTLS, loaded at first use. Linked, they would cost every agent 4 MB.
struct QuicLibrary {
  ROLLCALL_QUIC_SYMBOLS(ROLLCALL_QUIC_FIELD)
  /// Why they could not be loaded; empty if they were.
  std::string error;
};

/// Threads: any.
const QuicLibrary& quic_library();

}  // namespace rollcall::runtime

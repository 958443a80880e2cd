// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// OpenSSL for the program `rollcall`, loaded when TLS is first used. Linked the ordinary way, it
// costs every agent 1.7 MB of resident memory at start, and only those whose HTTP API or registry
// has TLS ever call it. So the program answers for the functions it needs by itself, and each
// hands its caller on to the one of the same name in the system's library.
//
// Part of the program alone (CMakeLists.txt): the library leaves OpenSSL to whoever embeds it. A
// function that is missing here makes the linker take the system's library as it always does:
// nothing breaks, only the memory is spent again.
// Errors: std::runtime_error from the first call where the library cannot be loaded.
// Threads: any.
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>

#include <dlfcn.h>
#include <openssl/bio.h>
#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

namespace {

constexpr int libssl_version = OPENSSL_SHLIB_VERSION;

[[noreturn]] void refuse(const std::string& what) {
  const char* why = dlerror();
  throw std::runtime_error(what + ": " + (why == nullptr ? "unknown reason" : why));
}

/// libssl, and libcrypto which it brings along. Never unloaded: it runs code at exit.
void* library() {
  static void* const handle = [] {
    const std::string name = "libssl.so." + std::to_string(libssl_version);
    void* opened = dlopen(name.c_str(), RTLD_NOW | RTLD_LOCAL);
    if (opened == nullptr) refuse(name + " cannot be loaded");
    return opened;
  }();
  return handle;
}

template <class Function>
Function* find(const char* name) {
  void* found = dlsym(library(), name);
  if (found == nullptr) refuse(std::string(name) + " is not in the OpenSSL of this machine");
  return reinterpret_cast<Function*>(found);
}

}  // namespace

// The compiler holds each of these against OpenSSL's own declaration, whose names they use.
// NOLINTBEGIN(cppcoreguidelines-macro-usage,bugprone-macro-parentheses)
#define ROLLCALL_ON_DEMAND(result, name, parameters, arguments) \
  extern "C" result name parameters {                           \
    static auto* const function = find<decltype(name)>(#name);  \
    return function arguments;                                  \
  }
// NOLINTEND(cppcoreguidelines-macro-usage,bugprone-macro-parentheses)

// clang-format off
ROLLCALL_ON_DEMAND(int, ASN1_TIME_to_tm, (const ASN1_TIME* s, struct tm* tm), (s, tm))
ROLLCALL_ON_DEMAND(long, BIO_ctrl, (BIO* bp, int cmd, long larg, void* parg), (bp, cmd, larg, parg))
ROLLCALL_ON_DEMAND(size_t, BIO_ctrl_pending, (BIO* bio), (bio))
ROLLCALL_ON_DEMAND(int, BIO_free, (BIO* a), (a))
ROLLCALL_ON_DEMAND(int, BIO_new_bio_pair, (BIO** bio1, size_t writebuf1, BIO** bio2, size_t writebuf2), (bio1, writebuf1, bio2, writebuf2))
ROLLCALL_ON_DEMAND(int, BIO_read, (BIO* bio, void* data, int dlen), (bio, data, dlen))
ROLLCALL_ON_DEMAND(int, BIO_write, (BIO* bio, const void* data, int dlen), (bio, data, dlen))
ROLLCALL_ON_DEMAND(void, CRYPTO_free, (void* ptr, const char* file, int line), (ptr, file, line))
ROLLCALL_ON_DEMAND(void, ERR_clear_error, (), ())
ROLLCALL_ON_DEMAND(unsigned long, ERR_get_error, (), ())
ROLLCALL_ON_DEMAND(const char*, ERR_lib_error_string, (unsigned long error), (error))
ROLLCALL_ON_DEMAND(const char*, ERR_reason_error_string, (unsigned long error), (error))
ROLLCALL_ON_DEMAND(int, SSL_CTX_check_private_key, (const SSL_CTX* ctx), (ctx))
ROLLCALL_ON_DEMAND(long, SSL_CTX_ctrl, (SSL_CTX* ctx, int cmd, long larg, void* parg), (ctx, cmd, larg, parg))
ROLLCALL_ON_DEMAND(void, SSL_CTX_free, (SSL_CTX* context), (context))
ROLLCALL_ON_DEMAND(X509*, SSL_CTX_get0_certificate, (const SSL_CTX* ctx), (ctx))
ROLLCALL_ON_DEMAND(X509_VERIFY_PARAM*, SSL_CTX_get0_param, (SSL_CTX* ctx), (ctx))
ROLLCALL_ON_DEMAND(void*, SSL_CTX_get_default_passwd_cb_userdata, (SSL_CTX* ctx), (ctx))
ROLLCALL_ON_DEMAND(void*, SSL_CTX_get_ex_data, (const SSL_CTX* ssl, int idx), (ssl, idx))
ROLLCALL_ON_DEMAND(SSL_verify_cb, SSL_CTX_get_verify_callback, (const SSL_CTX* ctx), (ctx))
ROLLCALL_ON_DEMAND(int, SSL_CTX_load_verify_locations, (SSL_CTX* ctx, const char* file, const char* CApath), (ctx, file, CApath))  // NOLINT(readability-identifier-naming)
ROLLCALL_ON_DEMAND(SSL_CTX*, SSL_CTX_new, (const SSL_METHOD* method), (method))
ROLLCALL_ON_DEMAND(void, SSL_CTX_set_default_passwd_cb, (SSL_CTX* ctx, pem_password_cb* cb), (ctx, cb))
ROLLCALL_ON_DEMAND(void, SSL_CTX_set_default_passwd_cb_userdata, (SSL_CTX* ctx, void* u), (ctx, u))
ROLLCALL_ON_DEMAND(int, SSL_CTX_set_default_verify_paths, (SSL_CTX* ctx), (ctx))
ROLLCALL_ON_DEMAND(int, SSL_CTX_set_ex_data, (SSL_CTX* ssl, int idx, void* data), (ssl, idx, data))
ROLLCALL_ON_DEMAND(int, SSL_CTX_set_num_tickets, (SSL_CTX* ctx, size_t num_tickets), (ctx, num_tickets))
ROLLCALL_ON_DEMAND(uint64_t, SSL_CTX_set_options, (SSL_CTX* ctx, uint64_t options), (ctx, options))
ROLLCALL_ON_DEMAND(void, SSL_CTX_set_verify, (SSL_CTX* ctx, int mode, SSL_verify_cb callback), (ctx, mode, callback))
ROLLCALL_ON_DEMAND(int, SSL_CTX_use_PrivateKey_file, (SSL_CTX* ctx, const char* file, int type), (ctx, file, type))
ROLLCALL_ON_DEMAND(int, SSL_CTX_use_certificate_chain_file, (SSL_CTX* ctx, const char* file), (ctx, file))
ROLLCALL_ON_DEMAND(int, SSL_accept, (SSL* ssl), (ssl))
ROLLCALL_ON_DEMAND(int, SSL_connect, (SSL* ssl), (ssl))
ROLLCALL_ON_DEMAND(long, SSL_ctrl, (SSL* ssl, int cmd, long larg, void* parg), (ssl, cmd, larg, parg))
ROLLCALL_ON_DEMAND(void, SSL_free, (SSL* ssl), (ssl))
ROLLCALL_ON_DEMAND(int, SSL_get_error, (const SSL* ssl, int ret_code), (ssl, ret_code))
ROLLCALL_ON_DEMAND(void*, SSL_get_ex_data, (const SSL* ssl, int idx), (ssl, idx))
ROLLCALL_ON_DEMAND(int, SSL_get_ex_data_X509_STORE_CTX_idx, (), ())
ROLLCALL_ON_DEMAND(int, SSL_get_shutdown, (const SSL* ssl), (ssl))
ROLLCALL_ON_DEMAND(SSL_verify_cb, SSL_get_verify_callback, (const SSL* ssl), (ssl))
ROLLCALL_ON_DEMAND(int, SSL_get_verify_mode, (const SSL* ssl), (ssl))
ROLLCALL_ON_DEMAND(SSL*, SSL_new, (SSL_CTX* ctx), (ctx))
ROLLCALL_ON_DEMAND(int, SSL_read, (SSL* ssl, void* buf, int num), (ssl, buf, num))
ROLLCALL_ON_DEMAND(int, SSL_set_alpn_protos, (SSL* ssl, const unsigned char* protos, unsigned int protos_len), (ssl, protos, protos_len))
ROLLCALL_ON_DEMAND(void, SSL_set_bio, (SSL* ssl, BIO* rbio, BIO* wbio), (ssl, rbio, wbio))
ROLLCALL_ON_DEMAND(int, SSL_set_ex_data, (SSL* ssl, int idx, void* data), (ssl, idx, data))
ROLLCALL_ON_DEMAND(void, SSL_set_verify, (SSL* ssl, int mode, SSL_verify_cb callback), (ssl, mode, callback))
ROLLCALL_ON_DEMAND(int, SSL_shutdown, (SSL* ssl), (ssl))
ROLLCALL_ON_DEMAND(int, SSL_write, (SSL* ssl, const void* buf, int num), (ssl, buf, num))
ROLLCALL_ON_DEMAND(const SSL_METHOD*, TLS_client_method, (), ())
ROLLCALL_ON_DEMAND(const SSL_METHOD*, TLS_method, (), ())
ROLLCALL_ON_DEMAND(const SSL_METHOD*, TLS_server_method, (), ())
ROLLCALL_ON_DEMAND(X509*, X509_STORE_CTX_get_current_cert, (const X509_STORE_CTX* ctx), (ctx))
ROLLCALL_ON_DEMAND(int, X509_STORE_CTX_get_error, (const X509_STORE_CTX* ctx), (ctx))
ROLLCALL_ON_DEMAND(int, X509_STORE_CTX_get_error_depth, (const X509_STORE_CTX* ctx), (ctx))
ROLLCALL_ON_DEMAND(void*, X509_STORE_CTX_get_ex_data, (const X509_STORE_CTX* ctx, int idx), (ctx, idx))
ROLLCALL_ON_DEMAND(int, X509_VERIFY_PARAM_set_flags, (X509_VERIFY_PARAM* param, unsigned long flags), (param, flags))
ROLLCALL_ON_DEMAND(int, X509_check_host, (X509* x, const char* chk, size_t chklen, unsigned int flags, char** peername), (x, chk, chklen, flags, peername))
ROLLCALL_ON_DEMAND(int, X509_check_ip_asc, (X509* x, const char* ipasc, unsigned int flags), (x, ipasc, flags))
ROLLCALL_ON_DEMAND(const ASN1_TIME*, X509_get0_notAfter, (const X509* x), (x))
ROLLCALL_ON_DEMAND(const ASN1_TIME*, X509_get0_notBefore, (const X509* x), (x))
ROLLCALL_ON_DEMAND(const char*, X509_get_default_cert_dir, (), ())
ROLLCALL_ON_DEMAND(const char*, X509_get_default_cert_file, (), ())
ROLLCALL_ON_DEMAND(const char*, X509_verify_cert_error_string, (long n), (n))
// clang-format on

#undef ROLLCALL_ON_DEMAND

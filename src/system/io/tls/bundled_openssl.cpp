// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Only the static program and the wheel link this file, because they carry their own OpenSSL.
#include <openssl/crypto.h>

namespace {

/// The host's openssl.cnf is for another build. It may name providers, engines and options that
/// this one lacks. The wheel does not export OpenSSL, so Python's own copy still reads the file.
[[gnu::constructor]] void ignore_openssl_configuration() {
  OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, nullptr);
}

}  // namespace

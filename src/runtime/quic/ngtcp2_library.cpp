// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "runtime/quic/ngtcp2_library.hpp"

#include <dlfcn.h>

#include "runtime/quic/quic.hpp"

namespace rollcall::runtime {
namespace {

QuicLibrary open_quic_library() {
  QuicLibrary library;
  // It brings the other two along. Never unloaded: GnuTLS runs code at exit.
  void* const handle = dlopen("libngtcp2_crypto_gnutls.so.2", RTLD_NOW | RTLD_LOCAL);
  if (handle == nullptr) {
    library.error = std::string("quic needs the package libngtcp2-crypto-gnutls2: ") + dlerror();
    return library;
  }
  const auto find = [&]<class Symbol>(Symbol*& symbol, const char* name) {
    symbol = reinterpret_cast<Symbol*>(dlsym(handle, name));
    if (symbol == nullptr) {
      library.error = std::string("the QUIC libraries of this machine lack ") + name;
    }
  };
// NOLINTNEXTLINE(cppcoreguidelines-macro-usage)
#define ROLLCALL_QUIC_FIND(name) find(library.name, #name);
  ROLLCALL_QUIC_SYMBOLS(ROLLCALL_QUIC_FIND)
#undef ROLLCALL_QUIC_FIND
  return library;
}

}  // namespace

const QuicLibrary& quic_library() {
  static const QuicLibrary library = open_quic_library();
  return library;
}

std::string load_quic() {
  return quic_library().error;
}

}  // namespace rollcall::runtime

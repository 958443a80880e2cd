// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/quic/ngtcp2_library.hpp"

#include <string_view>

#include <dlfcn.h>

#include "embedded/runtime/quic/quic.hpp"
#include "system/os/static_program.hpp"

namespace rollcall::runtime {
namespace {

/// The library's ABI must be that of the headers.
#if NGTCP2_VERSION_NUM >= 0x010000
constexpr std::string_view quic_abi = "8";
#else
constexpr std::string_view quic_abi = "2";
#endif

QuicLibrary open_quic_library() {
  QuicLibrary library;
  if (os::is_static_program()) {
    library.error =
        "this static program has no QUIC; run rollcall-quic from the same tarball, or choose auto, "
        "udp or tcp";
    return library;
  }
  const std::string file = "libngtcp2_crypto_gnutls.so." + std::string(quic_abi);
  // It brings the other two along. Never unloaded: GnuTLS runs code at exit.
  void* const handle = dlopen(file.c_str(), RTLD_NOW | RTLD_LOCAL);
  if (handle == nullptr) {
    library.error = "quic needs the package libngtcp2-crypto-gnutls" + std::string(quic_abi) +
                    ", or a rollcall that was built on this system: " + dlerror();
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

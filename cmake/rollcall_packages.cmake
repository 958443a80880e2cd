# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# Third-party parts, all from Debian 12 (scripts/packages.txt); nothing is downloaded by the build.
find_package(Threads REQUIRED)
find_package(Boost 1.81 REQUIRED)
# A lean program carries the few parts that it uses of SQLite, yaml-cpp, nghttp2, RE2, zlib and the C++
# library inside itself: an agent is then two megabytes smaller in memory than with the shared ones.
if(ROLLCALL_LEAN)
  find_library(SQLite3_LIBRARY NAMES libsqlite3.a REQUIRED)
  set(rollcall_nghttp2 -l:libnghttp2.a)
  set(rollcall_re2 -l:libre2.a)
  set(rollcall_zlib -l:libz.a)
else()
  set(rollcall_nghttp2 nghttp2)
  set(rollcall_re2 re2)
  set(rollcall_zlib z)
endif()
find_package(SQLite3 3.40 REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)
find_package(OpenSSL 3.0 REQUIRED)
# Only headers: the libraries are loaded by the members that use QUIC.
set(rollcall_has_quic OFF)
if(ROLLCALL_QUIC)
  try_compile(rollcall_has_quic SOURCE_FROM_CONTENT quic.cpp
    "#include <ngtcp2/ngtcp2_crypto_gnutls.h>
     static_assert(NGTCP2_VERSION_NUM >> 8 == 12, \"\");
     int main() {}" NO_CACHE)
  if(NOT rollcall_has_quic)
    message(STATUS "rollcall: no transport quic, which needs libngtcp2-crypto-gnutls-dev 0.12")
  endif()
endif()
if(ROLLCALL_PROGRAMS)
  find_package(yaml-cpp 0.7 REQUIRED)
  add_library(rollcall_yaml INTERFACE)
  if(ROLLCALL_LEAN)
    find_library(YAML_CPP_ARCHIVE NAMES libyaml-cpp.a REQUIRED)
    target_link_libraries(rollcall_yaml INTERFACE "${YAML_CPP_ARCHIVE}")
    target_compile_definitions(rollcall_yaml INTERFACE YAML_CPP_STATIC_DEFINE)
  else()
    target_link_libraries(rollcall_yaml INTERFACE yaml-cpp)
  endif()
  find_package(spdlog 1.10 REQUIRED)
  # Logging is compiled into the one file that uses it; the shared libraries would be loaded whole.
  add_library(rollcall_log INTERFACE)
  target_compile_definitions(rollcall_log INTERFACE SPDLOG_FMT_EXTERNAL FMT_HEADER_ONLY)
  find_package(CLI11 2.1 REQUIRED)
endif()
if(ROLLCALL_TESTS)
  find_package(GTest 1.12 REQUIRED)
  find_package(rapidcheck REQUIRED)
endif()
if(ROLLCALL_BENCH)
  find_package(benchmark 1.7 REQUIRED)
endif()

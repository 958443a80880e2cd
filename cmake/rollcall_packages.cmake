# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# Finds the third-party libraries; the build downloads nothing. If any is missing, the error lists all
# of them, each with its Debian package (scripts/packages.txt).
set(rollcall_missing "")
macro(rollcall_note_missing what debian_package)
  list(APPEND rollcall_missing "${what} (Debian: ${debian_package})")
endmacro()

# rollcall_find_package(NAME VERSION DEBIAN_PACKAGE): a library that CMake has a description of.
macro(rollcall_find_package name version debian_package)
  # Some packages refuse a request for an older major version, so the version is compared here.
  find_package(${name} QUIET)
  if(NOT ${name}_FOUND OR "${${name}_VERSION}" VERSION_LESS ${version})
    rollcall_note_missing("${name} ${version} or later" ${debian_package})
  endif()
endmacro()

# rollcall_find_library(NAME HEADER DEBIAN_PACKAGE): a library that is linked as -lNAME.
macro(rollcall_find_library name header debian_package)
  find_path(ROLLCALL_${name}_HEADERS ${header})
  find_library(ROLLCALL_${name}_LIBRARY ${name})
  if(ROLLCALL_${name}_HEADERS AND ROLLCALL_${name}_LIBRARY)
    include_directories(SYSTEM "${ROLLCALL_${name}_HEADERS}")
    cmake_path(GET ROLLCALL_${name}_LIBRARY PARENT_PATH rollcall_library_directory)
    link_directories("${rollcall_library_directory}")
  else()
    rollcall_note_missing("the library ${name}, with ${header}" ${debian_package})
  endif()
endmacro()

# --- for the library ---------------------------------------------------------------------------
# clang uses GCC's library too, so that is what is checked. conda-forge's newest cross compiler is GCC 15.
set(rollcall_gcc_version 16)
if(CMAKE_CROSSCOMPILING)
  set(rollcall_gcc_version 15)
endif()
try_compile(rollcall_has_gcc SOURCE_FROM_CONTENT gcc.cpp
  "#include <version>
   static_assert(_GLIBCXX_RELEASE >= ${rollcall_gcc_version});
   int main() {}" NO_CACHE)
if(NOT rollcall_has_gcc)
  list(APPEND rollcall_missing
       "GCC ${rollcall_gcc_version} or later, or clang with its C++ library (scripts/toolchain fetches it)")
endif()
find_package(Threads REQUIRED)

# Only Boost's headers are used, and some systems install them without a description for CMake.
find_package(Boost 1.81 QUIET CONFIG)
if(NOT Boost_FOUND)
  find_path(rollcall_boost_headers boost/version.hpp HINTS ${BOOST_ROOT} ${Boost_ROOT} ${Boost_INCLUDE_DIR}
            PATH_SUFFIXES include NO_CACHE)
  set(rollcall_boost_version 0)
  if(rollcall_boost_headers)
    file(STRINGS "${rollcall_boost_headers}/boost/version.hpp" rollcall_boost_version
         REGEX "^#define BOOST_VERSION ")
    string(REGEX MATCH "[0-9]+" rollcall_boost_version "${rollcall_boost_version}")
  endif()
  if(rollcall_boost_version LESS 108100)
    rollcall_note_missing("the headers of Boost 1.81 or later" "libboost1.81-dev on 12, libboost-dev on 13")
  elseif(NOT TARGET Boost::headers)
    add_library(Boost::headers INTERFACE IMPORTED)
    target_include_directories(Boost::headers INTERFACE "${rollcall_boost_headers}")
  endif()
endif()

# A lean program carries the few parts that it uses of SQLite, yaml-cpp, nghttp2, RE2, zlib and the C++
# library inside itself: an agent is then two megabytes smaller in memory than with the shared ones.
if(ROLLCALL_LEAN)
  find_library(SQLite3_LIBRARY NAMES libsqlite3.a)
  if(NOT SQLite3_LIBRARY)
    rollcall_note_missing("libsqlite3.a, for ROLLCALL_LEAN" libsqlite3-dev)
  endif()
  set(rollcall_nghttp2 -l:libnghttp2.a)
  set(rollcall_zlib -l:libz.a)
else()
  set(rollcall_nghttp2 nghttp2)
  set(rollcall_zlib z)
endif()
rollcall_find_package(SQLite3 3.40 libsqlite3-dev)
rollcall_find_package(nlohmann_json 3.11 nlohmann-json3-dev)
find_package(OpenSSL 3.0 QUIET)
if(NOT OpenSSL_FOUND)
  rollcall_note_missing("OpenSSL 3.0 or later" libssl-dev)
endif()
rollcall_find_library(sodium sodium.h libsodium-dev)
rollcall_find_library(nghttp2 nghttp2/nghttp2.h libnghttp2-dev)

# Only headers: the libraries are loaded by the members that use QUIC.
set(rollcall_has_quic OFF)
if(ROLLCALL_QUIC)
  try_compile(rollcall_has_quic SOURCE_FROM_CONTENT quic.cpp
    "#include <ngtcp2/ngtcp2_crypto_gnutls.h>
     static_assert(NGTCP2_VERSION_NUM >> 8 == 12 || NGTCP2_VERSION_NUM >> 16 == 1, \"\");
     int main() {}" NO_CACHE)
  if(NOT rollcall_has_quic)
    message(STATUS "rollcall: no transport quic, which needs ngtcp2 0.12 or 1.x with GnuTLS")
  endif()
endif()

# --- for the programs --------------------------------------------------------------------------
if(ROLLCALL_PROGRAMS)
  rollcall_find_package(yaml-cpp 0.7 libyaml-cpp-dev)
  add_library(rollcall_yaml INTERFACE)
  if(ROLLCALL_LEAN)
    target_link_libraries(rollcall_yaml INTERFACE -l:libyaml-cpp.a)
    target_compile_definitions(rollcall_yaml INTERFACE YAML_CPP_STATIC_DEFINE)
  elseif(TARGET yaml-cpp::yaml-cpp)
    target_link_libraries(rollcall_yaml INTERFACE yaml-cpp::yaml-cpp)
  else()
    target_link_libraries(rollcall_yaml INTERFACE yaml-cpp)
  endif()
  rollcall_find_package(CLI11 2.1 libcli11-dev)
  rollcall_find_library(z zlib.h zlib1g-dev)
  rollcall_find_library(re2 re2/re2.h libre2-dev)

  # Since 2023, RE2 needs dozens of Abseil's libraries, and only pkg-config knows which.
  find_package(PkgConfig QUIET)
  if(PkgConfig_FOUND)
    pkg_check_modules(ROLLCALL_RE2 QUIET re2)
  else()
    rollcall_note_missing(pkg-config pkgconf)
  endif()
  set(rollcall_re2 re2 ${ROLLCALL_RE2_LIBRARIES})
  if(ROLLCALL_LEAN)
    set(rollcall_re2 re2 ${ROLLCALL_RE2_STATIC_LIBRARIES})
    list(TRANSFORM rollcall_re2 REPLACE "^(re2|absl_.+)$" "-l:lib\\1.a")
  endif()
endif()

# --- for tests and benchmarks ------------------------------------------------------------------
if(ROLLCALL_TESTS)
  rollcall_find_package(GTest 1.12 libgtest-dev)
  if(GTest_FOUND AND NOT TARGET GTest::gmock)
    rollcall_note_missing(GoogleMock libgmock-dev)
  endif()
  find_package(rapidcheck QUIET)
  if(NOT rapidcheck_FOUND)
    rollcall_note_missing(RapidCheck librapidcheck-dev)
  else()
    # It uses std::aligned_storage, which clang blames on the tests.
    target_compile_options(rapidcheck INTERFACE $<$<CXX_COMPILER_ID:Clang>:-Wno-deprecated-declarations>)
  endif()
endif()
if(ROLLCALL_BENCH)
  rollcall_find_package(benchmark 1.7 libbenchmark-dev)
endif()

if(rollcall_missing)
  list(JOIN rollcall_missing "\n  missing: " rollcall_missing)
  message(FATAL_ERROR "rollcall cannot be built on this system yet:\n  missing: ${rollcall_missing}")
endif()

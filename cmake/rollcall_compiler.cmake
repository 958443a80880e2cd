# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# Language, warnings, sanitizers, and the tools that make a build fast when they are installed.
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
if(PROJECT_IS_TOP_LEVEL)
  set(CMAKE_EXPORT_COMPILE_COMMANDS ON)  # one file for the whole build
endif()
# C++20 modules are not used; scanning for them would only cost time.
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)

# The archives also go into shared objects. For all targets, because they share precompiled headers.
add_compile_options(-fPIC -fno-semantic-interposition)
# Arm would fuse multiplications with additions and round differently, so a seed would be another run there.
add_compile_options(-ffp-contract=off)

# A libstdc++ that was built for an old glibc, such as conda-forge's, times the waits on a condition variable by
# the wall clock. If that is set back by an hour, a wait for the end of a lease would take an hour longer.
try_compile(rollcall_waits_by_wall_clock SOURCE_FROM_CONTENT clockwait.cpp
  "#include <pthread.h>
   #include <version>
   #ifdef _GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT
   #error it uses the monotonic clock already
   #endif
   int main() { return sizeof(&pthread_cond_clockwait); }" NO_CACHE)
if(rollcall_waits_by_wall_clock)
  add_compile_definitions(_GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1)
endif()

# --- warnings ----------------------------------------------------------------------------------
add_library(rollcall_warnings INTERFACE)
target_compile_options(rollcall_warnings INTERFACE
  -Wall -Wextra -Wpedantic -Wconversion -Wold-style-cast -Wnon-virtual-dtor
  # In a batch a name can shadow one of another file, which is none of its business; g++ can tell the
  # two apart, and scripts/tidy compiles each file alone.
  $<IF:$<BOOL:${ROLLCALL_UNITY}>,$<$<CXX_COMPILER_ID:GNU>:-Wshadow=local>,-Wshadow>
  $<$<BOOL:${ROLLCALL_WERROR}>:-Werror>
  # A designated initialiser names what differs from the defaults; the rest is meant.
  -Wno-missing-field-initializers
  # In optimised batches g++ takes the unused alternatives of a variant for values that are read
  # before they are set (GCC bug 80635); clang's analysis and the sanitizers look at the same.
  $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)

# --- sanitizers --------------------------------------------------------------------------------
if(ROLLCALL_SANITIZE)
  add_compile_options(-fsanitize=${ROLLCALL_SANITIZE} -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${ROLLCALL_SANITIZE})
  if(ROLLCALL_SANITIZE MATCHES "undefined")
    add_compile_options(-fno-sanitize-recover=all)
  endif()
endif()
if(ROLLCALL_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()

# --- coverage ----------------------------------------------------------------------------------
if(ROLLCALL_COVERAGE)
  # Processes of the same program add their counts to one of four files.
  set(count_lines "-fprofile-instr-generate=${PROJECT_BINARY_DIR}/counts/%4m.profraw")
  add_compile_options(${count_lines} -fcoverage-mapping)
  add_link_options(${count_lines})
endif()

# --- size in memory ----------------------------------------------------------------------------
if(ROLLCALL_LEAN)
  # Every function in a section of its own, so that the link can drop what nobody calls.
  add_compile_options(-ffunction-sections -fdata-sections)
endif()

# --- speed of the build ------------------------------------------------------------------------
find_program(ROLLCALL_CCACHE ccache)
if(ROLLCALL_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  # The sloppiness is what ccache asks for when headers are precompiled; the base directory lets
  # two checkouts share one cache. In depend mode, a miss does not run the preprocessor as well.
  set(CMAKE_CXX_COMPILER_LAUNCHER
      /usr/bin/env CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_NOHASHDIR=1 CCACHE_DEPEND=1
      "CCACHE_BASEDIR=${PROJECT_SOURCE_DIR}" "${ROLLCALL_CCACHE}")
  if(ROLLCALL_PCH AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    add_compile_options(-fpch-preprocess)
  elseif(ROLLCALL_PCH)
    add_compile_options("SHELL:-Xclang -fno-pch-timestamp")
  endif()
endif()

find_program(ROLLCALL_MOLD mold)
find_program(ROLLCALL_LLD NAMES ld.lld-22 ld.lld)
if(ROLLCALL_IPO)
  set(CMAKE_INTERPROCEDURAL_OPTIMIZATION ON)
elseif(CMAKE_CROSSCOMPILING)
  # The cross compiler finds only its own linker.
elseif(ROLLCALL_MOLD)
  add_link_options(-fuse-ld=mold)
elseif(ROLLCALL_LLD)
  add_link_options(-fuse-ld=lld)
endif()

# Many sources are one compilation, because most of the time goes into the templates of Asio, CLI11 and
# nlohmann/json, once for each compilation. So a name in an anonymous namespace is seen by the module's
# other files, and must be unique in its module.
if(ROLLCALL_UNITY)
  set(CMAKE_UNITY_BUILD ON)
  set(CMAKE_UNITY_BUILD_BATCH_SIZE ${ROLLCALL_BATCH_SIZE})
  # g++ collects its garbage when its heap has doubled from this size, in KB. With the default of 128 MB
  # that is an eighth of a batch's time. The code is the same.
  if(PROJECT_IS_TOP_LEVEL AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    add_compile_options(--param=ggc-min-heapsize=1000000)
  endif()
endif()

# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# Every switch of the build. CMakePresets.json sets them; nothing else needs to. In another project
# rollcall is only its library, and leaves that project's own variables, tests and install rules alone.
option(ROLLCALL_WERROR "Treat warnings as errors, as the presets for developers do" OFF)
option(ROLLCALL_PROGRAMS "Build the daemon and the simulator" ${PROJECT_IS_TOP_LEVEL})
option(ROLLCALL_INSTALL "Install what is built" ${PROJECT_IS_TOP_LEVEL})
option(ROLLCALL_TESTS "Build the tests" ${PROJECT_IS_TOP_LEVEL})
option(ROLLCALL_BENCH "Build the benchmarks" OFF)
option(ROLLCALL_EXAMPLES "Build the examples" ${PROJECT_IS_TOP_LEVEL})
option(ROLLCALL_FUZZ "Build libFuzzer targets (clang only) in place of their corpus replays" OFF)
option(ROLLCALL_QUIC "Support transport quic, if the headers of ngtcp2 and GnuTLS are there" ON)
set(ROLLCALL_STATIC OFF CACHE STRING "Also link static programs: ON, OFF, or AUTO where that is possible")
set(ROLLCALL_OPTIMISE "computes;waits" CACHE STRING
    "The kinds of code that are optimised: computes, waits, tests (cmake/rollcall_effort.cmake)")
option(ROLLCALL_COVERAGE "Count the lines that run, for llvm-cov (clang only)" OFF)
option(ROLLCALL_IPO "Optimise across translation units" OFF)
option(ROLLCALL_UNITY "Compile the sources of a target in batches, not each file alone" ON)
set(ROLLCALL_BATCH_SIZE 60 CACHE STRING
    "Sources in a batch; a smaller one needs less memory and rebuilds sooner after a change")
option(ROLLCALL_PCH "Precompile the headers that nearly every file includes" ON)
set(ROLLCALL_SANITIZE "" CACHE STRING "Sanitizers: 'address,undefined' or 'thread'")
set(ROLLCALL_COMMIT "" CACHE STRING "The commit that --version names; by default git is asked")

# These are made of the programs' parts.
if(ROLLCALL_TESTS OR ROLLCALL_BENCH OR ROLLCALL_FUZZ)
  set(ROLLCALL_PROGRAMS ON)
endif()

if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "Build type" FORCE)
endif()
if(ROLLCALL_FUZZ AND NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  message(FATAL_ERROR "ROLLCALL_FUZZ needs clang (found ${CMAKE_CXX_COMPILER_ID}): "
                      "use the preset 'fuzz'")
endif()
option(ROLLCALL_LEAN "Link SQLite, yaml-cpp and the C++ library into the program" OFF)

# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# Toolchain file of the presets demo and dev. Without optimisation, clang compiles rollcall in half the
# time of g++, so it is taken if nobody has chosen a compiler and it belongs to the same system as g++.
if(NOT CMAKE_CXX_COMPILER AND NOT DEFINED ENV{CXX})
  find_program(system_compiler g++ NO_CACHE)
  cmake_path(REPLACE_FILENAME system_compiler clang++-19 OUTPUT_VARIABLE system_clang)
  if(EXISTS "${system_clang}")
    set(CMAKE_CXX_COMPILER "${system_clang}" CACHE FILEPATH "The C++ compiler")
  endif()
endif()

# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# Toolchain file of the presets that prefer clang, which compiles rollcall without optimisation in half the
# time of g++. Debian's clang is taken if nobody has chosen a compiler and g++ builds for this system.
find_program(rollcall_clang clang++-22 NO_CACHE)
execute_process(COMMAND g++ -print-sysroot OUTPUT_VARIABLE rollcall_sysroot ERROR_QUIET)
if(NOT CMAKE_CXX_COMPILER AND NOT DEFINED ENV{CXX} AND rollcall_clang AND rollcall_sysroot MATCHES "^/?\n?$")
  set(CMAKE_CXX_COMPILER "${rollcall_clang}" CACHE FILEPATH "The C++ compiler")
endif()

# By itself, clang would use the C++ library of Debian's own GCC, which is older than that of g++.
if(CMAKE_CXX_COMPILER MATCHES "clang\\+\\+-22$")
  execute_process(COMMAND g++ -print-libgcc-file-name OUTPUT_VARIABLE rollcall_libgcc COMMAND_ERROR_IS_FATAL ANY)
  cmake_path(GET rollcall_libgcc PARENT_PATH rollcall_gcc_directory)
  cmake_path(NORMAL_PATH rollcall_gcc_directory)
  set(CMAKE_CXX_FLAGS_INIT "--gcc-install-dir=${rollcall_gcc_directory}")
  set(CMAKE_BUILD_RPATH "${rollcall_gcc_directory}")
endif()

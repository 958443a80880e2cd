# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# A project that uses an installed rollcall. The test puts examples/hello.cpp beside it.
cmake_minimum_required(VERSION 3.25)
project(app LANGUAGES CXX)
find_package(rollcall 0.2 REQUIRED)
add_executable(app hello.cpp)
target_link_libraries(app PRIVATE rollcall::rollcall)

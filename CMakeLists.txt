# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# One target a module; the links between the targets are the dependency rule of ARCHITECTURE.md.
# scripts/check enforces the same rule on every #include.
cmake_minimum_required(VERSION 4.4)
project(rollcall LANGUAGES CXX DESCRIPTION "Membership and failure detection")
# Not by project(): that makes it the version of a parent project, too, if it has none.
set(PROJECT_VERSION 0.5.0)

list(APPEND CMAKE_MODULE_PATH "${CMAKE_CURRENT_SOURCE_DIR}/cmake")
include(rollcall_options)
if(ROLLCALL_INSTALL)
  include(GNUInstallDirs)
endif()
include(rollcall_compiler)
include(rollcall_packages)
include(rollcall_effort)
include(rollcall_rooms)
include(rollcall_embed)

# --- the library -------------------------------------------------------------------------------
rollcall_room(base WITHOUT schema documents charts LINKS Boost::headers)
set_source_files_properties(src/base/version.cpp PROPERTIES
  COMPILE_DEFINITIONS ROLLCALL_VERSION="${PROJECT_VERSION}")
set(commit_source "${PROJECT_BINARY_DIR}/generated/build_commit.cpp")
add_custom_target(rollcall_commit BYPRODUCTS "${commit_source}" COMMENT "Looking up the commit" VERBATIM
  COMMAND "${CMAKE_COMMAND}" "-DSOURCE=${PROJECT_SOURCE_DIR}" "-DOUTPUT=${commit_source}"
          "-DCOMMIT=${ROLLCALL_COMMIT}" -P "${PROJECT_SOURCE_DIR}/cmake/write_commit.cmake")
set_source_files_properties("${commit_source}" PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_sources(rollcall_base PRIVATE "${commit_source}")
add_dependencies(rollcall_base rollcall_commit)
rollcall_room(base/schema DEPENDS base)
rollcall_room(protocol/wire DEPENDS base)
rollcall_room(protocol/gossip DEPENDS wire schema)
rollcall_room(protocol/registry DEPENDS base)
rollcall_room(protocol/consensus DEPENDS registry)
rollcall_room(client/election DEPENDS registry)
rollcall_room(protocol/seal DEPENDS base LINKS sodium)
rollcall_room(system/os DEPENDS base)
rollcall_room(protocol/member DEPENDS gossip consensus seal)
rollcall_room(system/io DEPENDS schema os PCH asio LINKS Boost::headers Threads::Threads OpenSSL::SSL)
rollcall_room(client/lease DEPENDS election io)
rollcall_room(embedded/lease_server DEPENDS member election)
rollcall_room(embedded/runtime DEPENDS lease_server lease PCH asio
              LINKS Boost::headers SQLite3::SQLite3 Threads::Threads resolv nlohmann_json::nlohmann_json
                    ${rollcall_nghttp2})
rollcall_room(system/http DEPENDS io PCH asio
              LINKS Boost::headers nlohmann_json::nlohmann_json Threads::Threads)
rollcall_room(client/api DEPENDS schema PCH json LINKS nlohmann_json::nlohmann_json Boost::headers)
rollcall_room(client WITHOUT api election lease DEPENDS api http lease PCH asio
              LINKS nlohmann_json::nlohmann_json Boost::headers)
# In the order in which a linker wants them.
set(client_rooms client api http lease io election registry os schema base)
set(library_rooms client api http runtime lease_server lease io election member gossip consensus registry seal os wire schema base)
if(NOT rollcall_has_quic)
  set_source_files_properties(src/embedded/runtime/quic/without_quic.cpp PROPERTIES
    COMPILE_DEFINITIONS ROLLCALL_WITHOUT_QUIC)
endif()

# What a program links: the public headers, and the rooms behind them.
function(rollcall_public_library target name)
  add_library(${target} INTERFACE)
  add_library(rollcall::${name} ALIAS ${target})
  set_target_properties(${target} PROPERTIES EXPORT_NAME ${name})
  target_include_directories(${target} INTERFACE
    "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>"
    "$<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>")
  target_compile_features(${target} INTERFACE cxx_std_23)
  foreach(room IN LISTS ARGN)
    target_link_libraries(${target} INTERFACE "$<LINK_ONLY:rollcall_${room}>")
  endforeach()
endfunction()
rollcall_public_library(rollcall_library rollcall client runtime)
rollcall_public_library(rollcall_client_only client_only client)

rollcall_room(embedded/capi DEPENDS client runtime PCH json LINKS nlohmann_json::nlohmann_json Boost::headers)
include(rollcall_shared)

# --- the daemon, the simulator and their command lines -----------------------------------------
if(ROLLCALL_PROGRAMS)
  rollcall_room(base/documents DEPENDS base LINKS rollcall_yaml)
  rollcall_room(base/charts DEPENDS base)
  rollcall_room(cli/launcher DEPENDS base os PCH json LINKS nlohmann_json::nlohmann_json Threads::Threads)
  rollcall_room(daemon/discovery DEPENDS runtime PCH asio LINKS Boost::headers Threads::Threads resolv)
  rollcall_room(daemon/agent DEPENDS runtime api http documents discovery PCH json
                LINKS rollcall_yaml nlohmann_json::nlohmann_json CLI11::CLI11
                      Boost::headers ${rollcall_re2} ${rollcall_zlib})
  # It compiles Boost.JSON, which should not be repeated for a change in a neighbour.
  set_source_files_properties(src/daemon/agent/api/routing/json_body.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  rollcall_embed(rollcall_agent daemon/agent/files/dashboard_files "${PROJECT_SOURCE_DIR}/web/dist"
                 index.html app.js app.css)
  rollcall_embed(rollcall_agent daemon/agent/files/unit_files "${PROJECT_SOURCE_DIR}/deploy/systemd"
                 rollcall.service)
  rollcall_room(system/terminal DEPENDS base documents PCH json LINKS CLI11::CLI11 nlohmann_json::nlohmann_json)
  rollcall_room(cli WITHOUT launcher DEPENDS agent client http launcher terminal documents charts PCH json
                LINKS rollcall_yaml CLI11::CLI11 nlohmann_json::nlohmann_json Boost::headers)
  rollcall_program(rollcall src/cli/main.cpp LINKS rollcall_cli)

  # What needs no agent but a simulator is a program of its own, so that agents do not carry one.
  rollcall_room(lab/sim DEPENDS member)
  rollcall_room(lab WITHOUT sim cli DEPENDS sim documents charts
                LINKS rollcall_yaml nlohmann_json::nlohmann_json)
  rollcall_room(lab/cli AS lab_cli DEPENDS lab terminal PCH json
                LINKS CLI11::CLI11 nlohmann_json::nlohmann_json)
  rollcall_program(rollcall-lab src/lab/cli/main.cpp LINKS rollcall_lab_cli)
endif()
include(rollcall_lean)
include(rollcall_static)

# --- what proves it ----------------------------------------------------------------------------
if(ROLLCALL_TESTS OR ROLLCALL_FUZZ)
  enable_testing()
  include(rollcall_tests)
endif()
include(rollcall_programs)
if(ROLLCALL_TESTS)
  include(rollcall_conformance)
endif()
if(ROLLCALL_INSTALL)
  include(rollcall_install)
  include(rollcall_package)
endif()

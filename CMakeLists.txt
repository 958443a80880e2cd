# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# One target a folder; the links between the targets are the dependency rule of ARCHITECTURE.md.
# scripts/check enforces the same rule on every #include.
cmake_minimum_required(VERSION 3.25)
project(rollcall LANGUAGES CXX DESCRIPTION "Membership and failure detection")
# Not by project(): that makes it the version of a parent project, too, if it has none.
set(PROJECT_VERSION 0.4.0)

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
rollcall_room(base)
set_source_files_properties(src/base/version.cpp PROPERTIES
  COMPILE_DEFINITIONS ROLLCALL_VERSION="${PROJECT_VERSION}")
set(commit_source "${PROJECT_BINARY_DIR}/generated/build_commit.cpp")
add_custom_target(rollcall_commit BYPRODUCTS "${commit_source}" COMMENT "Looking up the commit" VERBATIM
  COMMAND "${CMAKE_COMMAND}" "-DSOURCE=${PROJECT_SOURCE_DIR}" "-DOUTPUT=${commit_source}"
          "-DCOMMIT=${ROLLCALL_COMMIT}" -P "${PROJECT_SOURCE_DIR}/cmake/write_commit.cmake")
set_source_files_properties("${commit_source}" PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_sources(rollcall_base PRIVATE "${commit_source}")
add_dependencies(rollcall_base rollcall_commit)
rollcall_room(schema DEPENDS base)
rollcall_room(wire DEPENDS base)
rollcall_room(core DEPENDS wire schema)
rollcall_room(registry DEPENDS base)
rollcall_room(consensus DEPENDS registry)
rollcall_room(election DEPENDS registry)
rollcall_room(seal DEPENDS base LINKS sodium)
rollcall_room(os DEPENDS base)
rollcall_room(member DEPENDS core consensus seal)
rollcall_room(io DEPENDS schema os PCH asio LINKS Boost::headers Threads::Threads OpenSSL::SSL)
rollcall_room(lease DEPENDS election io)
rollcall_room(runtime DEPENDS member lease PCH asio
              LINKS Boost::headers SQLite::SQLite3 Threads::Threads resolv nlohmann_json::nlohmann_json
                    ${rollcall_nghttp2})
rollcall_room(http DEPENDS io PCH asio
              LINKS Boost::headers nlohmann_json::nlohmann_json Threads::Threads)
rollcall_room(api DEPENDS schema PCH json LINKS nlohmann_json::nlohmann_json Boost::headers)
rollcall_room(client DEPENDS api http lease PCH asio LINKS nlohmann_json::nlohmann_json Boost::headers)
# In the order in which a linker wants them.
set(client_rooms client api http lease io election registry os schema base)
set(library_rooms client api http runtime lease io election member core consensus registry seal os wire schema base)
if(NOT rollcall_has_quic)
  set_source_files_properties(src/runtime/quic/without_quic.cpp PROPERTIES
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

rollcall_room(capi DEPENDS client runtime PCH json LINKS nlohmann_json::nlohmann_json Boost::headers)
include(rollcall_shared)

# --- the daemon, the simulator and their command lines -----------------------------------------
if(ROLLCALL_PROGRAMS)
  rollcall_room(documents DEPENDS base LINKS rollcall_yaml)
  rollcall_room(charts DEPENDS base)
  rollcall_room(launcher DEPENDS base os PCH json LINKS nlohmann_json::nlohmann_json Threads::Threads)
  rollcall_room(discovery DEPENDS runtime PCH asio LINKS Boost::headers Threads::Threads resolv)
  rollcall_room(agent DEPENDS runtime api http documents discovery PCH json
                LINKS rollcall_yaml rollcall_log nlohmann_json::nlohmann_json CLI11::CLI11
                      Boost::headers ${rollcall_re2} ${rollcall_zlib})
  # It compiles Boost.JSON, which should not be repeated for a change in a neighbour.
  set_source_files_properties(src/agent/api/json_body.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  rollcall_embed(rollcall_agent agent/files/dashboard_files "${PROJECT_SOURCE_DIR}/web/dist"
                 index.html app.js app.css)
  rollcall_embed(rollcall_agent agent/files/unit_files "${PROJECT_SOURCE_DIR}/deploy/systemd"
                 rollcall.service)
  rollcall_room(terminal DEPENDS base documents PCH json LINKS CLI11::CLI11 nlohmann_json::nlohmann_json)
  rollcall_room(cli DEPENDS agent client http launcher terminal documents charts PCH json
                LINKS rollcall_yaml rollcall_log CLI11::CLI11 nlohmann_json::nlohmann_json Boost::headers)
  rollcall_program(rollcall src/cli/main.cpp LINKS rollcall_cli)

  # What needs no agent but a simulator is a program of its own, so that agents do not carry one.
  rollcall_room(sim DEPENDS member)
  rollcall_room(lab DEPENDS sim documents charts LINKS rollcall_yaml nlohmann_json::nlohmann_json)
  rollcall_room(lab_cli DEPENDS lab terminal PCH json LINKS CLI11::CLI11 nlohmann_json::nlohmann_json)
  rollcall_program(rollcall-lab src/lab_cli/main.cpp LINKS rollcall_lab_cli)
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

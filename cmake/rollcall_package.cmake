# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# What cpack makes of an installation: Debian packages, and a tarball for other systems. scripts/package calls it.
# The components are those of rollcall_install.cmake.
set(CPACK_PACKAGE_NAME rollcall)
set(CPACK_PACKAGE_VERSION "${PROJECT_VERSION}")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "")  # each component has its own
set(CPACK_PACKAGE_CONTACT "The rollcall authors <rollcall@packages.invalid>")
set(CPACK_GENERATOR DEB)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_THREADS 0)
set(CPACK_STRIP_FILES ON)

# --- for deploy/package.cmake, which adds what the installation lacks --------------------------
set(CPACK_PROJECT_CONFIG_FILE "${PROJECT_SOURCE_DIR}/deploy/package.cmake")
set(CPACK_ROLLCALL_SOURCE "${PROJECT_SOURCE_DIR}")
set(CPACK_ROLLCALL_BUILD "${PROJECT_BINARY_DIR}")
set(CPACK_ROLLCALL_PROCESSOR "${CMAKE_SYSTEM_PROCESSOR}")
if(CMAKE_CROSSCOMPILING)
  set(CPACK_ROLLCALL_CROSS ON)
endif()
set(CPACK_ROLLCALL_STRIP "${CMAKE_STRIP}")
set(CPACK_ROLLCALL_STATIC OFF)
if(TARGET rollcall-static)
  set(CPACK_ROLLCALL_STATIC ON)
  find_library(CPACK_ROLLCALL_LIBC libc.so.6 NO_CACHE)
endif()

# --- the wheel, which scripts/package makes itself ---------------------------------------------
# Where the programs can be static, there are archives for this too.
if(CPACK_ROLLCALL_STATIC AND NOT CMAKE_CROSSCOMPILING)
  include(rollcall_wheel)
endif()

# --- the Debian packages -----------------------------------------------------------------------
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_COMPONENTS_ALL rollcall library shared python lab)
set(CPACK_COMPONENTS_GROUPING IGNORE)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_RELEASE 1)
set(CPACK_DEBIAN_ROLLCALL_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_PYTHON_PACKAGE_CONTROL_STRICT_PERMISSION ON)

set(CPACK_DEBIAN_ROLLCALL_PACKAGE_NAME rollcall)
set(CPACK_DEBIAN_ROLLCALL_PACKAGE_SECTION net)
set(CPACK_DEBIAN_ROLLCALL_PACKAGE_SHLIBDEPS ON)
# Only agents that use TLS or QUIC load these libraries, so the program does not name them.
set(CPACK_DEBIAN_ROLLCALL_PACKAGE_DEPENDS "adduser, libssl3")
# Another Debian has another ngtcp2, and the package must install there too.
find_library(ROLLCALL_QUIC_LIBRARY ngtcp2_crypto_gnutls)
if(rollcall_has_quic AND ROLLCALL_QUIC_LIBRARY)
  file(REAL_PATH "${ROLLCALL_QUIC_LIBRARY}" quic_library)
  string(REGEX MATCH "[.]so[.]([0-9]+)" quic_library "${quic_library}")
  set(CPACK_DEBIAN_ROLLCALL_PACKAGE_RECOMMENDS "libngtcp2-crypto-gnutls${CMAKE_MATCH_1}")
endif()
set(CPACK_DEBIAN_ROLLCALL_PACKAGE_SUGGESTS "rollcall-lab")
set(CPACK_COMPONENT_ROLLCALL_DESCRIPTION
    "cluster membership, failure detection and agreement
An agent on each machine tells every process of a distributed system
which machines are there, and which one decides. Agents notice crashes
within milliseconds, agree on leaders and groups, and find services.")
set(deploy "${PROJECT_SOURCE_DIR}/deploy/debian")
set(CPACK_DEBIAN_ROLLCALL_PACKAGE_CONTROL_EXTRA
    "${deploy}/preinst" "${deploy}/postinst"
    "${deploy}/prerm" "${deploy}/postrm" "${deploy}/conffiles")

set(CPACK_DEBIAN_LIBRARY_PACKAGE_NAME librollcall-dev)
set(CPACK_DEBIAN_LIBRARY_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_LIBRARY_PACKAGE_DEPENDS
    "libnghttp2-dev, libsodium-dev, libsqlite3-dev, libssl-dev")
set(CPACK_DEBIAN_LIBRARY_PACKAGE_RECOMMENDS librollcall1)
set(CPACK_COMPONENT_LIBRARY_DESCRIPTION
    "headers for C and C++ programs in a rollcall cluster
Headers for C99 and C++23, and static libraries, for CMake's find_package
and for pkg-config. A program can be a member, or use the local agent.")

set(CPACK_DEBIAN_SHARED_PACKAGE_NAME librollcall1)
set(CPACK_DEBIAN_SHARED_PACKAGE_SECTION libs)
set(CPACK_DEBIAN_SHARED_PACKAGE_SHLIBDEPS ON)
# These get their permissions here, because CPack's strict ones make triggers executable.
foreach(name IN ITEMS shlibs triggers)
  configure_file("${deploy}/shared/${name}" "debian-shared/${name}" COPYONLY NO_SOURCE_PERMISSIONS)
  list(APPEND CPACK_DEBIAN_SHARED_PACKAGE_CONTROL_EXTRA "${PROJECT_BINARY_DIR}/debian-shared/${name}")
endforeach()
set(CPACK_COMPONENT_SHARED_DESCRIPTION
    "shared library for programs in a rollcall cluster
The C interface to members, events, services, groups and leader election.
A program can be a member, or use the local agent.")

set(CPACK_DEBIAN_PYTHON_PACKAGE_NAME python3-rollcall)
set(CPACK_DEBIAN_PYTHON_PACKAGE_SECTION python)
set(CPACK_DEBIAN_PYTHON_PACKAGE_ARCHITECTURE all)
set(CPACK_DEBIAN_PYTHON_PACKAGE_DEPENDS "librollcall1, python3 (>= 3.10)")
set(CPACK_DEBIAN_PYTHON_PACKAGE_CONTROL_EXTRA "${deploy}/python/prerm")
set(CPACK_COMPONENT_PYTHON_DESCRIPTION
    "Python package for programs in a rollcall cluster
Members, events, services, groups and leader election, blocking or with
asyncio. A program can be a member, or use the local agent.")

set(CPACK_DEBIAN_LAB_PACKAGE_NAME rollcall-lab)
set(CPACK_DEBIAN_LAB_PACKAGE_SECTION net)
set(CPACK_DEBIAN_LAB_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_LAB_PACKAGE_DEPENDS "rollcall, iproute2")
set(CPACK_COMPONENT_LAB_DESCRIPTION
    "simulator and local test clusters for rollcall
Runs clusters of up to a hundred thousand members in virtual time, with
faults, and predicts how fast a planned cluster notices failures. Brings
what 'rollcall cluster' needs to give each agent a network of its own.")
include(CPack)

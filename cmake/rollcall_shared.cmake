# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# librollcall.so.1: the C interface, with the whole library inside.
add_library(rollcall_shared SHARED $<TARGET_OBJECTS:rollcall_capi>)
add_library(rollcall::c ALIAS rollcall_shared)
set(version_script "${PROJECT_SOURCE_DIR}/src/capi/librollcall.map")
set_target_properties(rollcall_shared PROPERTIES
  OUTPUT_NAME rollcall EXPORT_NAME c SOVERSION 1 LINK_DEPENDS "${version_script}")
if(NOT PROJECT_IS_TOP_LEVEL AND NOT ROLLCALL_INSTALL)
  set_target_properties(rollcall_shared rollcall_capi PROPERTIES EXCLUDE_FROM_ALL ON)
endif()
target_include_directories(rollcall_shared INTERFACE
  "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>"
  "$<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>")
# By file: in a lean build the targets bring libnghttp2.a, which is not position-independent.
foreach(room IN LISTS library_rooms)
  target_link_libraries(rollcall_shared PRIVATE $<TARGET_FILE:rollcall_${room}>)
  add_dependencies(rollcall_shared rollcall_${room})
endforeach()
target_link_libraries(rollcall_shared PRIVATE sodium sqlite3 nghttp2 resolv OpenSSL::SSL Threads::Threads)
# nodelete: its threads and fork handlers may outlive dlclose().
target_link_options(rollcall_shared PRIVATE
  "LINKER:--version-script=${version_script}" LINKER:-z,nodelete,-z,relro,--as-needed,--gc-sections)
# A sanitizer's symbols come from the program that loads the library.
if(NOT ROLLCALL_SANITIZE)
  target_link_options(rollcall_shared PRIVATE LINKER:--no-undefined)
endif()

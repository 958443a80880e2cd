# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# librollcall.so.1: the C interface, with the whole library inside.

# rollcall_c_library(TARGET LIBRARY…): one link of it, with these libraries of others.
function(rollcall_c_library target)
  add_library(${target} SHARED $<TARGET_OBJECTS:rollcall_capi>)
  set(version_script "${PROJECT_SOURCE_DIR}/src/embedded/capi/librollcall.map")
  set_target_properties(${target} PROPERTIES OUTPUT_NAME rollcall SOVERSION 1 LINK_DEPENDS "${version_script}")
  # By file: in a lean build the targets bring libnghttp2.a, which is not position-independent.
  foreach(room IN LISTS library_rooms)
    target_link_libraries(${target} PRIVATE $<TARGET_FILE:rollcall_${room}>)
    add_dependencies(${target} rollcall_${room})
  endforeach()
  target_link_libraries(${target} PRIVATE ${ARGN} resolv Threads::Threads)
  # nodelete: its threads and fork handlers may outlive dlclose().
  target_link_options(${target} PRIVATE
    "LINKER:--version-script=${version_script}" LINKER:-z,nodelete,-z,relro,--as-needed,--gc-sections)
  # A sanitizer's symbols come from the program that loads the library.
  if(NOT ROLLCALL_SANITIZE)
    target_link_options(${target} PRIVATE LINKER:--no-undefined)
  endif()
endfunction()

rollcall_c_library(rollcall_shared sodium sqlite3 nghttp2 OpenSSL::SSL)
# The system's libstdc++ may be older than the compiler's, and a host such as Python may have loaded it already.
try_compile(rollcall_has_static_libstdcxx SOURCE_FROM_CONTENT static_libstdcxx.cpp "int main() {}"
            LINK_OPTIONS -static-libstdc++ NO_CACHE)
if(rollcall_has_static_libstdcxx AND NOT ROLLCALL_SANITIZE)
  target_link_options(rollcall_shared PRIVATE -static-libstdc++)
endif()
add_library(rollcall::c ALIAS rollcall_shared)
set_target_properties(rollcall_shared PROPERTIES EXPORT_NAME c)
if(NOT PROJECT_IS_TOP_LEVEL AND NOT ROLLCALL_INSTALL)
  set_target_properties(rollcall_shared rollcall_capi PROPERTIES EXCLUDE_FROM_ALL ON)
endif()
target_include_directories(rollcall_shared INTERFACE
  "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>"
  "$<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>")

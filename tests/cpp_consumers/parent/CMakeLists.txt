# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# A project that takes rollcall in from a git repository as docs/packages.md says, and objects when anything of its own is
# different afterwards, or when more than the library is built.
cmake_minimum_required(VERSION 3.25)
project(parent LANGUAGES CXX)
enable_testing()

set(own_properties COMPILE_DEFINITIONS COMPILE_OPTIONS INCLUDE_DIRECTORIES LINK_OPTIONS)
get_cmake_property(own_names VARIABLES)
foreach(name IN LISTS own_names)
  set("own_value_${name}" "${${name}}")
endforeach()
foreach(property IN LISTS own_properties)
  get_directory_property("own_${property}" ${property})
endforeach()

include(FetchContent)
FetchContent_Declare(rollcall GIT_REPOSITORY "$ENV{ROLLCALL_URL}" GIT_TAG main)
FetchContent_MakeAvailable(rollcall)

# --- what was there is as it was ---------------------------------------------------------------
foreach(name IN LISTS own_names)
  if(NOT "${${name}}" STREQUAL "${own_value_${name}}")
    message(SEND_ERROR "${name} was '${own_value_${name}}' and is '${${name}}'")
  endif()
endforeach()
foreach(property IN LISTS own_properties)
  get_directory_property(now ${property})
  if(NOT "${now}" STREQUAL "${own_${property}}")
    message(SEND_ERROR "${property} was '${own_${property}}' and is '${now}'")
  endif()
endforeach()

# --- what is new is rollcall's, or of a package that it looked for -----------------------------
get_cmake_property(names VARIABLES)
list(REMOVE_ITEM names ${own_names})
list(FILTER names INCLUDE REGEX "^(BUILD|CMAKE|CPACK|CTEST|PROJECT)_")
list(REMOVE_ITEM names CMAKE_HAVE_LIBC_PTHREAD)
if(names)
  message(SEND_ERROR "variables that are not rollcall's to set: ${names}")
endif()
get_property(tests DIRECTORY "${rollcall_SOURCE_DIR}" PROPERTY TESTS)
if(tests)
  message(SEND_ERROR "tests that are not the parent's: ${tests}")
endif()
get_property(targets DIRECTORY "${rollcall_SOURCE_DIR}" PROPERTY BUILDSYSTEM_TARGETS)
foreach(target IN LISTS targets)
  get_target_property(type ${target} TYPE)
  if(type STREQUAL "EXECUTABLE")
    message(SEND_ERROR "${target} is a program; only the library is wanted")
  endif()
endforeach()

add_executable(app main.cpp)
target_link_libraries(app PRIVATE rollcall::rollcall)
add_test(NAME app COMMAND app)
add_executable(hello "${rollcall_SOURCE_DIR}/examples/hello.cpp")
target_link_libraries(hello PRIVATE rollcall::rollcall)
add_test(NAME hello COMMAND hello)
set_tests_properties(hello PROPERTIES PASS_REGULAR_EXPRESSION "first at 127.0.0.1:[0-9]+ is alive")
add_test(NAME nothing_of_rollcall_is_installed
         COMMAND grep -L "file(INSTALL" "${rollcall_BINARY_DIR}/cmake_install.cmake")
set_tests_properties(nothing_of_rollcall_is_installed PROPERTIES PASS_REGULAR_EXPRESSION cmake_install)
add_test(NAME no_file_lists_how_rollcall_is_compiled
         COMMAND sh -c "! test -e compile_commands.json" WORKING_DIRECTORY "${PROJECT_BINARY_DIR}")

# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# rollcall_room(FOLDER [AS name] [WITHOUT folder…] [DEPENDS room…] [LINKS target…] [PCH standard|json|asio])
#
# Makes src/FOLDER the library rollcall_NAME, and its *_test.cpp files the program rollcall_NAME_tests.
# NAME is the last part of FOLDER, unless AS gives another. WITHOUT names the folders in it that are rooms
# of their own. main.cpp, static_start.cpp, bundled_openssl.cpp and *_on_demand.cpp are for a program to name.
# DEPENDS are rooms whose headers this room may include; LINKS are third-party targets that stay behind it. A room
# without sources yet is an empty target, so that the whole picture configures from the first day.
set_property(GLOBAL PROPERTY rollcall_rooms "")

# These wait more than they compute (rollcall_effort.cmake).
set(rooms_that_wait os documents charts io lease runtime http discovery api client capi agent launcher terminal cli lab_cli)

function(rollcall_room folder)
  cmake_parse_arguments(room "" "AS;PCH" "WITHOUT;DEPENDS;LINKS" ${ARGN})
  cmake_path(GET folder FILENAME name)
  if(room_AS)
    set(name ${room_AS})
  endif()
  set(target rollcall_${name})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/src/${folder}/*.cpp")
  foreach(inner IN LISTS room_WITHOUT)
    file(GLOB_RECURSE others "${PROJECT_SOURCE_DIR}/src/${folder}/${inner}/*.cpp")
    list(REMOVE_ITEM sources ${others})
  endforeach()
  if(NOT rollcall_has_quic)
    list(FILTER sources EXCLUDE REGEX "/quic/ngtcp2_[a-z_]+\\.cpp$")
  endif()
  set(tests ${sources})
  list(FILTER sources EXCLUDE REGEX "(_test|_on_demand|/static_start|/bundled_openssl|/main)\\.cpp$")
  list(FILTER tests INCLUDE REGEX "_test\\.cpp$")
  list(TRANSFORM room_DEPENDS PREPEND rollcall_)

  if(sources)
    add_library(${target} STATIC ${sources})
    target_link_libraries(${target} PUBLIC ${room_DEPENDS})
    foreach(link IN LISTS room_LINKS ITEMS rollcall_warnings)
      rollcall_link_behind(${target} ${link})
    endforeach()
    if(NOT room_PCH)
      set(room_PCH standard)
    endif()
    if(name IN_LIST rooms_that_wait)
      rollcall_set_effort(${target} waits ${room_PCH})
    else()
      rollcall_set_effort(${target} computes ${room_PCH})
    endif()
    set(scope PUBLIC)
  else()
    add_library(${target} INTERFACE)
    target_link_libraries(${target} INTERFACE ${room_DEPENDS})
    set(scope INTERFACE)
  endif()
  target_include_directories(${target} ${scope}
    "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/src>"
    "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>")
  set_target_properties(${target} PROPERTIES EXPORT_NAME ${name})

  set_property(GLOBAL APPEND PROPERTY rollcall_rooms ${name})
  set_property(GLOBAL PROPERTY rollcall_${name}_test_sources "${tests}")
  set_property(GLOBAL PROPERTY rollcall_${name}_links "${room_LINKS}")
  set_property(GLOBAL PROPERTY rollcall_${name}_pch "${room_PCH}")
endfunction()

# Links without handing the dependency's headers on. Header-only parts are needed by this build
# alone; the rest must also be found by whoever links the installed library.
function(rollcall_link_behind target link)
  if(link MATCHES "^(rollcall_warnings|Boost::headers|nlohmann_json::nlohmann_json|CLI11::CLI11)$")
    target_link_libraries(${target} PRIVATE "$<BUILD_INTERFACE:${link}>")
  elseif(link MATCHES "^-l:lib(.+)[.]a$")
    # Elsewhere there may be the shared one only.
    target_link_libraries(${target} PRIVATE "$<BUILD_INTERFACE:${link}>" "$<INSTALL_INTERFACE:${CMAKE_MATCH_1}>")
  else()
    target_link_libraries(${target} PRIVATE ${link})
  endif()
endfunction()

# rollcall_program(NAME MAIN_SOURCE LINKS target…): an executable, once its source is there.
function(rollcall_program name source)
  cmake_parse_arguments(program "" "" "LINKS" ${ARGN})
  file(GLOB found CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/${source}")
  if(NOT found)
    return()
  endif()
  add_executable(${name} ${found})
  target_link_libraries(${name} PRIVATE ${program_LINKS} rollcall_warnings)
  rollcall_set_effort(${name} waits standard)
endfunction()

# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# static/rollcall and static/rollcall-lab: the same objects as the ordinary programs, linked with every
# library inside, so that they run on any Linux. They lack QUIC, whose libraries cannot all be linked so.
add_custom_target(rollcall_static)
if(NOT ROLLCALL_STATIC OR NOT ROLLCALL_PROGRAMS)
  return()
endif()

pkg_check_modules(ROLLCALL_OPENSSL QUIET libssl)
set(static_libraries yaml-cpp re2 ${ROLLCALL_RE2_STATIC_LIBRARIES} sqlite3 sodium nghttp2
                     ssl crypto ${ROLLCALL_OPENSSL_STATIC_LIBRARIES} z resolv)
list(TRANSFORM static_libraries PREPEND -l)  # so that none is taken for a target
# Position-independent like the ordinary programs, so that their addresses are random too.
set(static_link_options -static-pie LINKER:--gc-sections)
# A libstdc++ that was built for glibc before 2.34 refers to these only weakly, and has no threads without them.
set(thread_functions cond_broadcast cond_destroy cond_signal cond_wait create detach getspecific join key_create
                     key_delete mutex_lock mutex_unlock once rwlock_rdlock rwlock_unlock rwlock_wrlock setspecific)
list(TRANSFORM thread_functions PREPEND pthread_)
list(APPEND thread_functions __pthread_key_create sched_yield)
list(TRANSFORM thread_functions PREPEND LINKER:--undefined=)
list(APPEND static_link_options ${thread_functions})

try_compile(can_link_statically SOURCE_FROM_CONTENT static.cpp "int main() {}"
            LINK_OPTIONS ${static_link_options} LINK_LIBRARIES ${static_libraries}
            OUTPUT_VARIABLE static_link_output NO_CACHE)
if(NOT can_link_statically)
  if(NOT ROLLCALL_STATIC STREQUAL "AUTO")
    message(FATAL_ERROR "ROLLCALL_STATIC needs the archive (.a) of every library:\n${static_link_output}")
  endif()
  message(STATUS "rollcall: no static program, because some libraries have no archive (.a) here")
  return()
endif()

# rollcall_static_program(PROGRAM ROOM… SOURCES file…)
function(rollcall_static_program program)
  cmake_parse_arguments(PARSE_ARGV 1 static "" "" SOURCES)
  set(target ${program}-static)
  add_executable(${target} ${static_SOURCES})
  set_target_properties(${target} PROPERTIES OUTPUT_NAME ${program} SKIP_BUILD_RPATH ON
                        RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/static")
  target_include_directories(${target} PRIVATE "${PROJECT_SOURCE_DIR}/src" "${PROJECT_SOURCE_DIR}/include")
  target_link_libraries(${target} PRIVATE rollcall_warnings)
  rollcall_set_effort(${target} waits standard)
  # By file, because the targets would bring shared libraries along.
  foreach(room IN LISTS static_UNPARSED_ARGUMENTS)
    target_link_libraries(${target} PRIVATE $<TARGET_FILE:rollcall_${room}>)
    add_dependencies(${target} rollcall_${room})
  endforeach()
  target_link_libraries(${target} PRIVATE ${static_libraries})
  target_link_options(${target} PRIVATE ${static_link_options})
  add_dependencies(rollcall_static ${target})
  # `cluster up` copies the static program that it finds beside itself, so that must never be older.
  add_dependencies(${program} ${target})
endfunction()

rollcall_static_program(rollcall cli agent launcher terminal documents charts discovery ${library_rooms}
                        SOURCES src/cli/main.cpp src/system/io/tls/static_start.cpp src/system/io/tls/bundled_openssl.cpp)
rollcall_static_program(rollcall-lab lab_cli lab terminal sim documents charts ${library_rooms}
                        SOURCES src/lab/cli/main.cpp)

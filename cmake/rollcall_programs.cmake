# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# examples/*.cpp and the C++ in documents see only what an embedding program sees, and are compiled
# with the warnings that such programs turn on, all of them; bench/*.cpp see every room.
function(rollcall_example name source)
  add_executable(${name} "${source}")
  if(name MATCHES "_(standby|balance|partitions)$")  # these use only a Client
    target_link_libraries(${name} PRIVATE rollcall::client_only)
  else()
    target_link_libraries(${name} PRIVATE rollcall::rollcall)
  endif()
  target_compile_options(${name} PRIVATE -Wall -Wextra -Wpedantic -Wshadow -Wconversion
                         $<$<BOOL:${ROLLCALL_WERROR}>:-Werror>)
  if(NOT "waits" IN_LIST ROLLCALL_OPTIMISE)
    target_compile_options(${name} PRIVATE ${least_optimisation})
  endif()
endfunction()

# Each block of C++ in a document, as it stands there, is the program rollcall_snippet_DOCUMENT_N.
function(rollcall_snippets document)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${document}")
  cmake_path(GET document STEM stem)
  file(READ "${document}" rest)
  set(fence "```cpp\n")
  string(LENGTH "${fence}" fence_length)
  foreach(number RANGE 1 100)
    string(FIND "${rest}" "${fence}" begin)
    if(begin EQUAL -1)
      return()
    endif()
    math(EXPR begin "${begin} + ${fence_length}")
    string(SUBSTRING "${rest}" ${begin} -1 rest)
    string(FIND "${rest}" "```" end)
    string(SUBSTRING "${rest}" 0 ${end} code)
    string(SUBSTRING "${rest}" ${end} -1 rest)
    set(source "${PROJECT_BINARY_DIR}/snippets/${stem}_${number}.cpp")
    file(CONFIGURE OUTPUT "${source}" CONTENT "${code}" @ONLY)
    rollcall_example(rollcall_snippet_${stem}_${number} "${source}")
  endforeach()
endfunction()

if(ROLLCALL_EXAMPLES)
  file(GLOB examples CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/examples/*.cpp")
  foreach(source IN LISTS examples)
    cmake_path(GET source STEM name)
    rollcall_example(rollcall_example_${name} "${source}")
  endforeach()
  file(GLOB documents CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/*.md" "${PROJECT_SOURCE_DIR}/docs/*.md")
  foreach(document IN LISTS documents)
    rollcall_snippets("${document}")
  endforeach()
  if(TARGET rollcall_system_tests)
    add_dependencies(rollcall_system_tests rollcall_example_hello)
  endif()
endif()

if(ROLLCALL_BENCH)
  file(GLOB benches CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/bench/*.cpp")
  foreach(source IN LISTS benches)
    cmake_path(GET source STEM name)
    add_executable(rollcall_bench_${name} ${source})
    target_link_libraries(rollcall_bench_${name} PRIVATE
      rollcall_runtime rollcall_http rollcall_sim nlohmann_json::nlohmann_json Boost::headers
      Threads::Threads benchmark::benchmark rollcall_warnings)
    rollcall_set_effort(rollcall_bench_${name} computes standard)
  endforeach()
endif()

# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# How much time the compiler spends on each target: whether it optimises, and which headers are
# precompiled. Most code waits more than it computes, so optimising it takes longer than testing it.

# g++ is quicker with -Og than with -O0, because it then drops the small functions that it has inlined.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  set(least_optimisation -Og)
else()
  set(least_optimisation -O0)
endif()

# Builds the precompiled headers alone, which clang-tidy needs too.
add_custom_target(rollcall_precompiled)

# rollcall_set_effort(TARGET KIND HEADERS)
#
# KIND is `computes` for what simulations run, `waits` for the rest of the product, or `tests`.
# ROLLCALL_OPTIMISE says which kinds get the build type's optimisation. HEADERS names a file of cmake/pch;
# they are separate, so that a target sees only the libraries that it may use.
function(rollcall_set_effort target kind headers)
  set(options "")
  set(pch rollcall_pch_${headers})
  if(NOT kind IN_LIST ROLLCALL_OPTIMISE)
    set(options ${least_optimisation})
    string(APPEND pch _unoptimised)
  endif()
  target_compile_options(${target} PRIVATE ${options})
  if(NOT ROLLCALL_PCH)
    return()
  endif()
  if(NOT TARGET ${pch})
    add_library(${pch} OBJECT EXCLUDE_FROM_ALL "${PROJECT_SOURCE_DIR}/cmake/pch/empty.cpp")
    # The same options as the files that use it: compilers refuse it otherwise.
    target_compile_options(${pch} PRIVATE ${options})
    target_link_libraries(${pch} PRIVATE rollcall_warnings Boost::headers nlohmann_json::nlohmann_json)
    if(headers MATCHES "^test")
      target_link_libraries(${pch} PRIVATE GTest::gmock)
    endif()
    target_precompile_headers(${pch} PRIVATE "${PROJECT_SOURCE_DIR}/cmake/pch/${headers}.hpp")
    add_dependencies(rollcall_precompiled ${pch})
  endif()
  target_precompile_headers(${target} REUSE_FROM ${pch})
endfunction()

# rollcall_link_first(PROGRAM ROOM…)
#
# Of the copies of a template or an inline function, the linker keeps the first. That would be the
# unoptimised one of a test, even where optimised code calls it. Link options precede all objects.
function(rollcall_link_first program)
  foreach(room IN LISTS ARGN)
    set(objects "$<TARGET_OBJECTS:rollcall_${room}>")
    target_link_options(${program} PRIVATE ${objects})
    set_property(TARGET ${program} APPEND PROPERTY LINK_DEPENDS ${objects})
    add_dependencies(${program} rollcall_${room})
  endforeach()
endfunction()

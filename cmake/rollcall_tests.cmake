# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# ctest labels: what a test is (unit, scenario, simulation, fuzz, process, system, clients, packaging), and under
# which sanitizers it can find something that the other builds cannot (asan, tsan).
include(GoogleTest)
set(ROLLCALL_UNIT_SECONDS_MAX 120)
if(CMAKE_CROSSCOMPILING)
  set(ROLLCALL_UNIT_SECONDS_MAX 1200)  # emulated
endif()
set(ROLLCALL_SIMULATION_SECONDS_MAX 300)
set(ROLLCALL_PROCESS_SECONDS_MAX 180)
set(ROLLCALL_FUZZ_SECONDS_MAX 120)
set(ROLLCALL_EMBEDDING_SECONDS_MAX 1200)
# Processes mostly wait for one another, so scripts/test gives ctest this many slots for each core. A
# test that needs a whole core takes as many (PROCESSORS).
set(ROLLCALL_SLOTS_PER_CORE 3)

# Helpers that tests of several kinds share.
if(ROLLCALL_TESTS)
  file(GLOB_RECURSE support CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/tests/support/*.cpp")
  if(support)
    add_library(rollcall_test_support STATIC ${support})
    target_link_libraries(rollcall_test_support PRIVATE rollcall_warnings)
    rollcall_set_effort(rollcall_test_support tests test)
    set(support_scope PUBLIC)
  else()
    add_library(rollcall_test_support INTERFACE)
    set(support_scope INTERFACE)
  endif()
  target_include_directories(rollcall_test_support ${support_scope} "${PROJECT_SOURCE_DIR}/tests"
                             "${PROJECT_SOURCE_DIR}")
  target_link_libraries(rollcall_test_support ${support_scope} rollcall_gossip GTest::gtest
                        GTest::gmock)
endif()

# The rooms that start threads.
set(rooms_with_threads io lease client runtime http capi agent launcher)
# The rooms that have a simulated world in their test code, which is therefore worth optimising.
set(rooms_with_simulations consensus)

# These build what the labels unit, asan and tsan run.
add_custom_target(rollcall_unit_tests)
add_custom_target(rollcall_asan_tests)
add_custom_target(rollcall_tsan_tests)
function(rollcall_sanitized_test target)
  foreach(sanitizer IN LISTS ARGN)
    add_dependencies(rollcall_${sanitizer}_tests ${target})
  endforeach()
endfunction()

# The target rollcall_for_process_tests builds everything except the programs that test themselves, so a new
# program needs no entry here. scripts/test builds the rest while the process tests wait.
function(rollcall_self_contained_test target)
  set_property(GLOBAL APPEND PROPERTY rollcall_self_contained_tests ${target})
endfunction()
function(rollcall_add_target_for_process_tests)
  get_directory_property(targets BUILDSYSTEM_TARGETS)
  get_property(self_contained GLOBAL PROPERTY rollcall_self_contained_tests)
  add_custom_target(rollcall_for_process_tests)
  foreach(target IN LISTS targets)
    get_target_property(is_excluded ${target} EXCLUDE_FROM_ALL)
    if(NOT is_excluded AND NOT target IN_LIST self_contained)
      add_dependencies(rollcall_for_process_tests ${target})
    endif()
  endforeach()
endfunction()
cmake_language(DEFER CALL rollcall_add_target_for_process_tests)

# rollcall_test_executable(NAME SOURCES file… LINKS target… [NO_SUPPORT] [COMPUTES] [ASIO])
# One GoogleTest program. NO_SUPPORT leaves out the helpers, and with them the core. COMPUTES optimises the
# test code itself, and ASIO precompiles Asio for it.
function(rollcall_test_executable name)
  cmake_parse_arguments(test "NO_SUPPORT;COMPUTES;ASIO" "" "SOURCES;LINKS" ${ARGN})
  add_executable(${name} ${test_SOURCES})
  if(NOT test_NO_SUPPORT)
    list(APPEND test_LINKS rollcall_test_support)
  endif()
  target_link_libraries(${name} PRIVATE ${test_LINKS} rapidcheck GTest::gtest_main
                        rollcall_warnings)
  target_compile_definitions(${name} PRIVATE
    ROLLCALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
    $<$<TARGET_EXISTS:rollcall>:ROLLCALL_BINARY="$<TARGET_FILE:rollcall>">)
  if(test_COMPUTES)
    rollcall_set_effort(${name} computes test)
  elseif(test_ASIO)
    rollcall_set_effort(${name} tests test_asio)
  else()
    rollcall_set_effort(${name} tests test)
  endif()
endfunction()

# rollcall_test_program(NAME LABEL label SECONDS n SHARDS n SOURCES file… LINKS target…
#                       [SANITIZERS asan tsan] [OPTIONS NO_SUPPORT COMPUTES ASIO])
# A rollcall_test_executable that ctest runs as SHARDS processes, each with its share of the tests,
# because a process for each test costs more than most tests do.
function(rollcall_test_program name)
  cmake_parse_arguments(test "" "LABEL;SECONDS;SHARDS" "SOURCES;LINKS;SANITIZERS;OPTIONS" ${ARGN})
  if(NOT test_SOURCES)
    return()
  endif()
  rollcall_test_executable(${name} SOURCES ${test_SOURCES} LINKS ${test_LINKS} ${test_OPTIONS})
  rollcall_self_contained_test(${name})
  rollcall_sanitized_test(${name} ${test_SANITIZERS})
  if(test_LABEL STREQUAL "unit")
    add_dependencies(rollcall_unit_tests ${name})
  endif()
  string(REGEX REPLACE "^rollcall_(.*)_tests$" "\\1" prefix ${name})
  # Started by hand, a program draws a new seed for its property tests.
  set(same_each_time "GTEST_BRIEF=1;RC_PARAMS=seed=1")
  math(EXPR last "${test_SHARDS} - 1")
  foreach(shard RANGE ${last})
    add_test(NAME ${prefix}.${shard} COMMAND ${name})
    set_tests_properties(${prefix}.${shard} PROPERTIES
      LABELS "${test_LABEL};${test_SANITIZERS}" TIMEOUT ${test_SECONDS}
      ENVIRONMENT "GTEST_TOTAL_SHARDS=${test_SHARDS};GTEST_SHARD_INDEX=${shard};${same_each_time}")
  endforeach()
endfunction()

# rollcall_test_folder(FOLDER …): all of tests/FOLDER as one program, whose LABEL is FOLDER unless one is given.
function(rollcall_test_folder folder)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/tests/${folder}/*.cpp")
  list(FILTER sources EXCLUDE REGEX "/known_bad/")
  rollcall_test_program(rollcall_${folder}_tests LABEL ${folder} SOURCES ${sources} ${ARGN})
endfunction()

if(ROLLCALL_TESTS)
  get_property(rooms GLOBAL PROPERTY rollcall_rooms)
  foreach(room IN LISTS rooms)
    get_property(sources GLOBAL PROPERTY rollcall_${room}_test_sources)
    get_property(links GLOBAL PROPERTY rollcall_${room}_links)
    set(sanitizers asan)
    if(room IN_LIST rooms_with_threads)
      list(APPEND sanitizers tsan)
    endif()
    get_property(pch GLOBAL PROPERTY rollcall_${room}_pch)
    set(options "")
    if(room IN_LIST rooms_with_simulations)
      set(options COMPUTES)
    elseif(pch STREQUAL "asio")
      set(options ASIO)
    endif()
    rollcall_test_program(rollcall_${room}_tests LABEL unit SECONDS ${ROLLCALL_UNIT_SECONDS_MAX}
                          SHARDS 4 SANITIZERS ${sanitizers} OPTIONS ${options}
                          SOURCES ${sources} LINKS rollcall_${room} ${links})
  endforeach()
  rollcall_test_folder(gossip_scripts LABEL scenario SECONDS ${ROLLCALL_SIMULATION_SECONDS_MAX}
                       SHARDS 1 SANITIZERS asan LINKS rollcall_sim)
  rollcall_test_folder(simulation SECONDS ${ROLLCALL_SIMULATION_SECONDS_MAX} SHARDS 16
                       SANITIZERS asan LINKS rollcall_lab rollcall_lease_server)
  rollcall_link_first(rollcall_simulation_tests base wire gossip registry consensus member sim lab)
endif()

# rollcall_real_tests(KIND PATTERN…): these files below tests/ as one program that starts real processes.
function(rollcall_real_tests kind)
  list(TRANSFORM ARGN PREPEND "${PROJECT_SOURCE_DIR}/tests/" OUTPUT_VARIABLE patterns)
  file(GLOB sources CONFIGURE_DEPENDS ${patterns})
  rollcall_test_executable(rollcall_${kind}_tests ASIO SOURCES ${sources}
                           LINKS rollcall_launcher rollcall_capi Boost::headers
                                 nlohmann_json::nlohmann_json Threads::Threads)
  add_dependencies(rollcall_${kind}_tests rollcall rollcall-lab)
endfunction()

# rollcall_discover(KIND FILTER PROPERTY VALUE…): each test of the filter is a test of ctest.
function(rollcall_discover kind filter)
  gtest_discover_tests(rollcall_${kind}_tests DISCOVERY_MODE PRE_TEST DISCOVERY_TIMEOUT 60
    TEST_PREFIX "${kind}." TEST_FILTER "${filter}"
    PROPERTIES TIMEOUT ${ROLLCALL_PROCESS_SECONDS_MAX} ${ARGN})
endfunction()

if(ROLLCALL_TESTS)
  # A suite whose name ends in SoloTest measures time or keeps a core busy, so it gets a whole core.
  # Under a sanitizer it would find a slow program, not a fault.
  # One whose name ends in LibraryTest starts no rollcall, so a sanitizer's program changes nothing.
  # One whose name begins with Netns has the same threads as the others, on another network.
  rollcall_real_tests(daemon daemon/*.cpp consul/*.cpp)
  rollcall_discover(daemon "-*SoloTest.*:*LibraryTest.*:Netns*" LABELS process)
  rollcall_discover(daemon "*LibraryTest.*" LABELS process-library)
  rollcall_discover(daemon "Netns*-*SoloTest.*" LABELS process-netns)
  rollcall_discover(daemon "*SoloTest.*" LABELS process-solo PROCESSORS ${ROLLCALL_SLOTS_PER_CORE})

  # Packages, containers, the browser and the manual. The packages are made once for all of them.
  rollcall_real_tests(system containers/*.cpp cpp_consumers/*_test.cpp dashboard/*.cpp
                      debian_package/*.cpp manual/*.cpp nemesis/*.cpp
                      daemon/agents.cpp daemon/etcd_cluster.cpp)
  set(packaging_suites "*Package*Test.*:InstalledLibraryTest.*:*ContainersTest.*")
  rollcall_discover(system "-FirstStepsTest.*:${packaging_suites}" LABELS system
                    PROCESSORS ${ROLLCALL_SLOTS_PER_CORE})
  rollcall_discover(system "${packaging_suites}" LABELS packaging PROCESSORS ${ROLLCALL_SLOTS_PER_CORE}
                    FIXTURES_REQUIRED packages)
  # The demo and the README's cluster, which also run under the address sanitizer.
  rollcall_discover(system "FirstStepsTest.*" LABELS system-first-steps
                    PROCESSORS ${ROLLCALL_SLOTS_PER_CORE})
  cmake_path(GET PROJECT_BINARY_DIR FILENAME preset)
  add_test(NAME system.packages
           COMMAND "${PROJECT_SOURCE_DIR}/scripts/package" --preset ${preset} --no-build --quick
                   --to "${PROJECT_BINARY_DIR}/packages")
  set_tests_properties(system.packages PROPERTIES LABELS packaging FIXTURES_SETUP packages
                       TIMEOUT ${ROLLCALL_PROCESS_SECONDS_MAX})
endif()

# rollcall_program_test(NAME LABEL SECONDS [WRAPPER…]): tests/*/NAME_test.py, with this build's library.
function(rollcall_program_test name label seconds)
  file(GLOB script "${PROJECT_SOURCE_DIR}/tests/*/${name}_test.py")
  list(LENGTH script count)
  if(NOT count EQUAL 1)
    message(FATAL_ERROR "${count} folders of tests/ have ${name}_test.py, but exactly one must")
  endif()
  cmake_path(GET script PARENT_PATH directory)
  cmake_path(GET directory FILENAME folder)
  add_test(NAME ${folder}.${name} COMMAND ${ARGN} /usr/bin/python3 -m unittest -v ${name}_test
           WORKING_DIRECTORY "${directory}")
  set(modules "${PROJECT_SOURCE_DIR}/python:${PROJECT_SOURCE_DIR}/tests/support")
  set_tests_properties(${folder}.${name} PROPERTIES LABELS ${label} TIMEOUT ${seconds} ENVIRONMENT
    "PYTHONPATH=${modules};ROLLCALL_LIBRARY=${PROJECT_BINARY_DIR}/librollcall.so.1")
endfunction()

if(ROLLCALL_TESTS)
  rollcall_program_test(allocations process-library ${ROLLCALL_PROCESS_SECONDS_MAX})
  rollcall_program_test(aged process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(autoscaling process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(children process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(client process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(commit system ${ROLLCALL_PROCESS_SECONDS_MAX})
  rollcall_program_test(cut_off process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(examples process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(foreign_keys process-library ${ROLLCALL_PROCESS_SECONDS_MAX})
  rollcall_program_test(founding process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(handlers process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(conditions process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(hold process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(holders process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(host_tls process-library ${ROLLCALL_PROCESS_SECONDS_MAX})
  rollcall_program_test(keyless process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(lead_command process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(limits process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(lock_names process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(locks process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(lost_leases process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(lasting_cluster process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(meta_changes process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(neighbours process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(openapi process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(own_cluster process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(package process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(plain_http process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(probes process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(released_data process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(run_shards process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(servers process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(services process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(shard_commands process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(shard_metrics process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(service_files process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(serving process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(shards process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(shared_lock process-library ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(stale_agent process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(teams process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(token_traffic process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(too_old process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(wall_clock process-library ${ROLLCALL_PROCESS_SECONDS_MAX})
  rollcall_program_test(witness process ${ROLLCALL_SIMULATION_SECONDS_MAX})
  rollcall_program_test(install packaging ${ROLLCALL_EMBEDDING_SECONDS_MAX})
  rollcall_program_test(install_from_git packaging ${ROLLCALL_EMBEDDING_SECONDS_MAX}
    "${PROJECT_SOURCE_DIR}/tests/cpp_consumers/from_git" "${PROJECT_SOURCE_DIR}" "${PROJECT_BINARY_DIR}/pip")
  set_tests_properties(artefacts.install PROPERTIES FIXTURES_REQUIRED packages
                       PROCESSORS ${ROLLCALL_SLOTS_PER_CORE})
endif()

# The checks of the nemesis, on spoiled histories. The nemesis itself is run by nemesis_test.cpp.
if(ROLLCALL_TESTS)
  add_test(NAME nemesis.checks
           COMMAND /usr/bin/python3 "${PROJECT_SOURCE_DIR}/tests/nemesis/checks_test.py")
  set_tests_properties(nemesis.checks PROPERTIES LABELS unit TIMEOUT ${ROLLCALL_UNIT_SECONDS_MAX})
endif()

# The same for the trial of shards and locks, which scripts/release runs.
if(ROLLCALL_TESTS)
  add_test(NAME sharing.checks
           COMMAND /usr/bin/python3 -B "${PROJECT_SOURCE_DIR}/bench/sharing/checks_test.py")
  set_tests_properties(sharing.checks PROPERTIES LABELS unit TIMEOUT ${ROLLCALL_UNIT_SECONDS_MAX})
endif()

# tests/cpp_consumers/parent has this source as a part of its own build, which compiles the library anew.
if(ROLLCALL_TESTS)
  add_test(NAME cpp_consumers.subproject
           COMMAND "${PROJECT_SOURCE_DIR}/tests/cpp_consumers/from_git" "${PROJECT_SOURCE_DIR}"
                   "${PROJECT_BINARY_DIR}/embedding"
                   "${CMAKE_CTEST_COMMAND}"
                   --build-and-test "${PROJECT_SOURCE_DIR}/tests/cpp_consumers/parent"
                                    "${PROJECT_BINARY_DIR}/embedding"
                   --build-generator "${CMAKE_GENERATOR}" --build-noclean
                   --build-options "-DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER}"
                   --test-command "${CMAKE_CTEST_COMMAND}" --output-on-failure)
  # Its build uses all cores.
  set_tests_properties(cpp_consumers.subproject PROPERTIES LABELS packaging RUN_SERIAL ON
                       TIMEOUT ${ROLLCALL_EMBEDDING_SECONDS_MAX})
endif()

# tests/simulation/known_bad is linked with a core that can be told to be wrong: the same sources
# with ROLLCALL_MUTANTS (src/protocol/gossip/mutants.hpp), and the simulator's own objects over it. The room's
# library would bring the right core along.
if(ROLLCALL_TESTS)
  get_target_property(gossip_sources rollcall_gossip SOURCES)
  add_library(rollcall_gossip_mutable STATIC EXCLUDE_FROM_ALL ${gossip_sources})
  target_compile_definitions(rollcall_gossip_mutable PUBLIC ROLLCALL_MUTANTS)
  target_link_libraries(rollcall_gossip_mutable PUBLIC rollcall_wire rollcall_schema PRIVATE rollcall_warnings)
  target_include_directories(rollcall_gossip_mutable PUBLIC "${PROJECT_SOURCE_DIR}/src")
  rollcall_set_effort(rollcall_gossip_mutable computes standard)
  file(GLOB sources CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/tests/simulation/known_bad/*.cpp")
  rollcall_test_program(rollcall_known_bad_tests LABEL simulation
                        SECONDS ${ROLLCALL_SIMULATION_SECONDS_MAX} SHARDS 4 OPTIONS NO_SUPPORT
                        SOURCES ${sources} LINKS rollcall_gossip_mutable rollcall_consensus rollcall_seal)
  rollcall_link_first(rollcall_known_bad_tests base wire gossip_mutable member sim)
endif()

# tests/simulation/known_bad/raft likewise, with a consensus room that can be told to be wrong
# (src/protocol/consensus/raft/mutants.hpp), and the group of replicas of its unit tests.
if(ROLLCALL_TESTS)
  get_target_property(consensus_sources rollcall_consensus SOURCES)
  add_library(rollcall_consensus_mutable STATIC EXCLUDE_FROM_ALL ${consensus_sources})
  target_compile_definitions(rollcall_consensus_mutable PUBLIC ROLLCALL_MUTANTS)
  target_link_libraries(rollcall_consensus_mutable PUBLIC rollcall_registry
                        PRIVATE rollcall_warnings)
  target_include_directories(rollcall_consensus_mutable PUBLIC "${PROJECT_SOURCE_DIR}/src")
  rollcall_set_effort(rollcall_consensus_mutable computes standard)
  file(GLOB sources CONFIGURE_DEPENDS
       "${PROJECT_SOURCE_DIR}/tests/simulation/known_bad/raft/*.cpp")
  rollcall_test_program(rollcall_raft_known_bad_tests LABEL simulation
                        SECONDS ${ROLLCALL_SIMULATION_SECONDS_MAX} SHARDS 4 OPTIONS NO_SUPPORT COMPUTES
                        SOURCES ${sources}
                                "${PROJECT_SOURCE_DIR}/src/protocol/consensus/raft/raft_world_test.cpp"
                                "${PROJECT_SOURCE_DIR}/src/protocol/consensus/raft/raft_trials_test.cpp"
                        LINKS rollcall_consensus_mutable)
endif()

# tests/simulation/known_bad/agreement likewise, with both rooms of the agreement, the member and both
# sides of leases. The registry's objects are linked one by one, so that none comes from the right registry
# behind the consensus room.
if(ROLLCALL_TESTS)
  get_target_property(registry_sources rollcall_registry SOURCES)
  add_library(rollcall_registry_mutable OBJECT EXCLUDE_FROM_ALL ${registry_sources})
  target_compile_definitions(rollcall_registry_mutable PUBLIC ROLLCALL_MUTANTS)
  target_link_libraries(rollcall_registry_mutable PUBLIC rollcall_base PRIVATE rollcall_warnings)
  target_include_directories(rollcall_registry_mutable PUBLIC "${PROJECT_SOURCE_DIR}/src")
  rollcall_set_effort(rollcall_registry_mutable computes standard)
  get_target_property(member_sources rollcall_member SOURCES)
  add_library(rollcall_member_mutable OBJECT EXCLUDE_FROM_ALL ${member_sources})
  target_compile_definitions(rollcall_member_mutable PUBLIC ROLLCALL_MUTANTS)
  target_link_libraries(rollcall_member_mutable PUBLIC rollcall_base PRIVATE rollcall_warnings)
  rollcall_set_effort(rollcall_member_mutable computes standard)
  get_target_property(election_sources rollcall_election SOURCES)
  get_target_property(lease_server_sources rollcall_lease_server SOURCES)
  add_library(rollcall_election_mutable OBJECT EXCLUDE_FROM_ALL ${election_sources} ${lease_server_sources})
  target_compile_definitions(rollcall_election_mutable PUBLIC ROLLCALL_MUTANTS)
  target_link_libraries(rollcall_election_mutable PUBLIC rollcall_base PRIVATE rollcall_warnings)
  rollcall_set_effort(rollcall_election_mutable computes standard)
  file(GLOB sources CONFIGURE_DEPENDS
       "${PROJECT_SOURCE_DIR}/tests/simulation/known_bad/agreement/*.cpp")
  rollcall_test_program(rollcall_agreement_known_bad_tests LABEL simulation
                        SECONDS ${ROLLCALL_SIMULATION_SECONDS_MAX} SHARDS 4 OPTIONS NO_SUPPORT
                        SOURCES ${sources} $<TARGET_OBJECTS:rollcall_sim>
                                $<TARGET_OBJECTS:rollcall_registry_mutable>
                                $<TARGET_OBJECTS:rollcall_member_mutable>
                                $<TARGET_OBJECTS:rollcall_election_mutable>
                        LINKS rollcall_consensus_mutable rollcall_gossip rollcall_seal)
endif()

# The model of the agreement protocol (docs/raft.pml), where spin is there to look at it.
if(ROLLCALL_TESTS)
  find_program(ROLLCALL_SPIN spin)
  if(ROLLCALL_SPIN)
    add_test(NAME model.raft COMMAND "${PROJECT_SOURCE_DIR}/scripts/check_model" --quick)
    set_tests_properties(model.raft PROPERTIES LABELS simulation
                         TIMEOUT ${ROLLCALL_SIMULATION_SECONDS_MAX})
  endif()
endif()

# Each tests/fuzz/NAME.cpp defines LLVMFuzzerTestOneInput. With ROLLCALL_FUZZ it is a fuzzer; in
# every other build the same code replays tests/fuzz/corpus/NAME/ as a test. Beside the core, NAME is
# linked with what fuzz_links_NAME lists.
set(fuzz_links_target_fuzz rollcall_http)
set(fuzz_links_event_stream_fuzz rollcall_http)
set(fuzz_links_http_request_fuzz rollcall_http Boost::headers Threads::Threads)
set(fuzz_links_dns_query_fuzz rollcall_discovery resolv)
set(fuzz_links_config_fuzz rollcall_agent nlohmann_json::nlohmann_json)
set(fuzz_links_scenario_fuzz rollcall_lab)
set(fuzz_links_raft_message_fuzz rollcall_consensus)
set(fuzz_links_registry_command_fuzz rollcall_registry)
set(fuzz_links_registry_snapshot_fuzz rollcall_registry)
set(fuzz_links_agreement_frame_fuzz rollcall_consensus)
set(fuzz_links_seal_fuzz rollcall_seal)
file(GLOB fuzzers CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/tests/fuzz/*.cpp")
set(replay_main "${PROJECT_SOURCE_DIR}/tests/fuzz/replay_main.cpp")
list(REMOVE_ITEM fuzzers "${replay_main}")
if(NOT ROLLCALL_FUZZ)
  add_library(rollcall_fuzz_replay OBJECT "${replay_main}")
  target_link_libraries(rollcall_fuzz_replay PRIVATE rollcall_warnings)
  rollcall_set_effort(rollcall_fuzz_replay tests standard)
endif()
foreach(source IN LISTS fuzzers)
  cmake_path(GET source STEM name)
  set(target rollcall_fuzz_${name})
  add_executable(${target} ${source})
  target_link_libraries(${target} PRIVATE rollcall_gossip ${fuzz_links_${name}} rollcall_warnings)
  target_include_directories(${target} PRIVATE "${PROJECT_SOURCE_DIR}/tests")
  rollcall_set_effort(${target} tests standard)
  rollcall_self_contained_test(${target})
  rollcall_sanitized_test(${target} asan)
  set(corpus "${PROJECT_SOURCE_DIR}/tests/fuzz/corpus/${name}")
  if(ROLLCALL_FUZZ)
    target_link_options(${target} PRIVATE -fsanitize=fuzzer)
    add_test(NAME fuzz.${name} COMMAND ${target} -runs=20000 -seed=1 "${corpus}")
  else()
    target_link_libraries(${target} PRIVATE rollcall_fuzz_replay)
    add_test(NAME fuzz.${name} COMMAND ${target} "${corpus}")
  endif()
  set_tests_properties(fuzz.${name} PROPERTIES LABELS "fuzz;asan" TIMEOUT ${ROLLCALL_FUZZ_SECONDS_MAX})
endforeach()

# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# The conformance suite of docs/conformance.md. Only the stage `clients` builds and runs this.
set(suite "${PROJECT_SOURCE_DIR}/clients/conformance")

rollcall_example(rollcall_cpp_driver "${suite}/drivers/cpp_library.cpp")
set_target_properties(rollcall_cpp_driver PROPERTIES EXCLUDE_FROM_ALL ON)
# The project does not enable the language C, so that its users need no compiler for that.
add_custom_command(
  OUTPUT rollcall_c_driver
  COMMAND "${CMAKE_CXX_COMPILER}" -x c -std=gnu23 -Wall -Wextra -Wpedantic -Wshadow -Wconversion
          -Werror "-I${PROJECT_SOURCE_DIR}/include" "${suite}/drivers/c_library.c"
          "-L${PROJECT_BINARY_DIR}" "-Wl,-rpath,${PROJECT_BINARY_DIR}" -lrollcall -o rollcall_c_driver
  DEPENDS "${suite}/drivers/c_library.c" rollcall_shared
  VERBATIM)
add_custom_target(rollcall_drivers DEPENDS rollcall_c_driver rollcall_cpp_driver)

set(python /usr/bin/python3 -B)
set(agent "${PROJECT_BINARY_DIR}/rollcall")
set(reference "/usr/bin/python3 -B drivers/reference.py")
add_test(NAME clients.reference WORKING_DIRECTORY "${suite}"
         COMMAND ${python} run.py --agent "${agent}" "${reference}")
add_test(NAME clients.together WORKING_DIRECTORY "${suite}"
         COMMAND ${python} run.py --agent "${agent}" --only real/random-faults --faults 60 "${reference}"
                 "/usr/bin/python3 -B drivers/python_package.py"
                 "'${PROJECT_BINARY_DIR}/rollcall_cpp_driver'" "'${PROJECT_BINARY_DIR}/rollcall_c_driver'")
add_test(NAME clients.suite WORKING_DIRECTORY "${suite}"
         COMMAND ${python} -m unittest -v breaches_test overlaps_test run_test)
set_tests_properties(clients.reference clients.together clients.suite PROPERTIES
  LABELS clients TIMEOUT ${ROLLCALL_SIMULATION_SECONDS_MAX} ENVIRONMENT
  "PYTHONPATH=${PROJECT_SOURCE_DIR}/python;ROLLCALL_LIBRARY=${PROJECT_BINARY_DIR}/librollcall.so.1")

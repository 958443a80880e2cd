# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# Installs the programs, their manual and completions, the public headers, the libraries behind them, and what
# other projects find them by: find_package(rollcall) and pkg-config. Each component is a Debian package
# (rollcall_package.cmake).
include(CMakePackageConfigHelpers)
set(package_dir "${CMAKE_INSTALL_LIBDIR}/cmake/rollcall")

if(TARGET rollcall)
  install(TARGETS rollcall RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT rollcall)
endif()
if(TARGET rollcall-lab)
  install(TARGETS rollcall-lab RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT lab)
endif()
install(FILES LICENSE DESTINATION "${CMAKE_INSTALL_DOCDIR}" COMPONENT license)

# --- the library -------------------------------------------------------------------------------
list(TRANSFORM library_rooms PREPEND rollcall_ OUTPUT_VARIABLE room_targets)
install(DIRECTORY include/rollcall DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}" COMPONENT library
        FILES_MATCHING PATTERN "*.hpp" PATTERN "*.h")
install(TARGETS rollcall_library rollcall_client_only ${room_targets}
        EXPORT rollcall_targets ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}" COMPONENT library)
install(EXPORT rollcall_targets FILE rollcallTargets.cmake NAMESPACE rollcall:: DESTINATION "${package_dir}"
        COMPONENT library)
configure_package_config_file(cmake/rollcallConfig.cmake.in
  "${PROJECT_BINARY_DIR}/rollcallConfig.cmake" INSTALL_DESTINATION "${package_dir}")
write_basic_package_version_file("${PROJECT_BINARY_DIR}/rollcallConfigVersion.cmake"
  COMPATIBILITY SameMajorVersion)
install(FILES "${PROJECT_BINARY_DIR}/rollcallConfig.cmake"
              "${PROJECT_BINARY_DIR}/rollcallConfigVersion.cmake"
        DESTINATION "${package_dir}" COMPONENT library)

# The file finds its prefix by its own place, so that the tree can be moved.
set(pkgconfig_dir "${CMAKE_INSTALL_LIBDIR}/pkgconfig")
cmake_path(RELATIVE_PATH CMAKE_INSTALL_PREFIX BASE_DIRECTORY "${CMAKE_INSTALL_PREFIX}/${pkgconfig_dir}"
           OUTPUT_VARIABLE way_to_prefix)
list(TRANSFORM room_targets PREPEND -l OUTPUT_VARIABLE room_flags)
list(JOIN room_flags " " room_flags)
list(TRANSFORM client_rooms PREPEND -lrollcall_ OUTPUT_VARIABLE client_flags)
list(JOIN client_flags " " client_flags)
foreach(name IN ITEMS rollcall rollcall-client)
  configure_file(cmake/${name}.pc.in "${PROJECT_BINARY_DIR}/${name}.pc" @ONLY)
  install(FILES "${PROJECT_BINARY_DIR}/${name}.pc" DESTINATION "${pkgconfig_dir}" COMPONENT library)
endforeach()

# --- the shared library, for C and Python ------------------------------------------------------
install(TARGETS rollcall_shared EXPORT rollcall_c_targets
        LIBRARY DESTINATION "${CMAKE_INSTALL_LIBDIR}" COMPONENT shared NAMELINK_COMPONENT library)
install(EXPORT rollcall_c_targets FILE rollcallCTargets.cmake NAMESPACE rollcall:: DESTINATION "${package_dir}"
        COMPONENT library)
configure_file(cmake/rollcall-c.pc.in "${PROJECT_BINARY_DIR}/rollcall-c.pc" @ONLY)
install(FILES "${PROJECT_BINARY_DIR}/rollcall-c.pc" DESTINATION "${pkgconfig_dir}" COMPONENT library)
# Only for the Debian package; elsewhere pip installs it.
install(DIRECTORY python/rollcall DESTINATION lib/python3/dist-packages COMPONENT python EXCLUDE_FROM_ALL
        PATTERN __pycache__ EXCLUDE)

# --- completions for shells, and the manual page: what the program prints of its own commands ---
function(rollcall_printed directory file)
  set(printed "${PROJECT_BINARY_DIR}/printed/${file}")
  add_custom_command(OUTPUT "${printed}" COMMAND rollcall ${ARGN} > "${printed}" DEPENDS rollcall VERBATIM)
  install(FILES "${printed}" DESTINATION "${directory}" COMPONENT rollcall)
  set(printed_files ${printed_files} "${printed}" PARENT_SCOPE)
endfunction()
if(TARGET rollcall)
  file(MAKE_DIRECTORY "${PROJECT_BINARY_DIR}/printed")
  rollcall_printed("${CMAKE_INSTALL_DATADIR}/bash-completion/completions" rollcall completion bash)
  rollcall_printed("${CMAKE_INSTALL_DATADIR}/zsh/site-functions" _rollcall completion zsh)
  rollcall_printed("${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d" rollcall.fish completion fish)
  rollcall_printed("${CMAKE_INSTALL_MANDIR}/man1" rollcall.1 man)
  add_custom_target(rollcall_printed ALL DEPENDS ${printed_files})
  if(TARGET rollcall_daemon_tests)
    add_dependencies(rollcall_daemon_tests rollcall_printed rollcall_shared)  # they install and package all this
  endif()
endif()

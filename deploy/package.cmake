# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# cpack reads this before each generator.
if(CPACK_GENERATOR STREQUAL "DEB")
  set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
  set(CPACK_PRE_BUILD_SCRIPTS "${CMAKE_CURRENT_LIST_DIR}/debian/stage.cmake")
elseif(CPACK_GENERATOR STREQUAL "TGZ")
  set(CPACK_PACKAGE_FILE_NAME "rollcall-${CPACK_PACKAGE_VERSION}-linux-${CPACK_ROLLCALL_PROCESSOR}")
  set(CPACK_PRE_BUILD_SCRIPTS "${CMAKE_CURRENT_LIST_DIR}/tarball/stage.cmake")
  if(CPACK_ROLLCALL_CROSS)
    # No libraries: nothing here has tried a program with them.
    set(CPACK_INSTALL_CMAKE_PROJECTS "")
    foreach(component IN ITEMS rollcall license)
      list(APPEND CPACK_INSTALL_CMAKE_PROJECTS "${CPACK_ROLLCALL_BUILD}" rollcall ${component} /)
    endforeach()
  endif()
endif()

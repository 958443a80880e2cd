# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# Run by cpack between the installation and the tarball: puts the static programs in place of the dynamic ones.
include("${CMAKE_CURRENT_LIST_DIR}/../stage_common.cmake")
set(root "${CPACK_TEMPORARY_DIRECTORY}")

set(contents program)
if(CPACK_ROLLCALL_STATIC)
  if(NOT CPACK_ROLLCALL_CROSS)
    file(RENAME "${root}/bin/rollcall" "${root}/bin/rollcall-quic")
  endif()
  install_static(rollcall "${root}/bin/rollcall")
  install_static(rollcall-lab "${root}/bin/rollcall-lab")
  list(APPEND contents static)
endif()
write_notices("${root}/share/doc/rollcall" ${contents})

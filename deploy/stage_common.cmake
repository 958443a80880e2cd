# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# What debian/stage.cmake and tarball/stage.cmake share.
unset(ENV{DESTDIR})  # of the last component; file(INSTALL) would prepend it

# run(COMMAND ARGUMENT…): ends cpack if it fails.
function(run)
  execute_process(COMMAND ${ARGN} COMMAND_ERROR_IS_FATAL ANY)
endfunction()

# install_static(PROGRAM FILE): the build's static program, stripped.
function(install_static program file)
  run(install -D -m 755 --strip "--strip-program=${CPACK_ROLLCALL_STRIP}" "${CPACK_ROLLCALL_BUILD}/static/${program}"
      "${file}")
endfunction()

# write_notices(DIRECTORY CONTENT…): the contents are those of scripts/notices.
function(write_notices directory)
  run(env "ROLLCALL_LIBC=${CPACK_ROLLCALL_LIBC}" "${CPACK_ROLLCALL_SOURCE}/scripts/notices" ${ARGN}
      OUTPUT_FILE "${directory}/NOTICES")
endfunction()

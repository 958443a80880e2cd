# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# Run by cpack between the installation and the packages: turns each component's tree into what Debian expects.
set(here "${CMAKE_CURRENT_LIST_DIR}")
include("${here}/../stage_common.cmake")
set(version "${CPACK_PACKAGE_VERSION}-${CPACK_DEBIAN_PACKAGE_RELEASE}")

# The same build has the same changelog. The time is that of the last commit, or of SOURCE_DATE_EPOCH.
set(seconds "$ENV{SOURCE_DATE_EPOCH}")
if(NOT seconds)
  execute_process(COMMAND git -C "${CPACK_ROLLCALL_SOURCE}" log -1 --format=%ct OUTPUT_VARIABLE seconds
                  OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
endif()
if(NOT seconds)
  string(TIMESTAMP seconds %s UTC)
endif()
execute_process(COMMAND date --utc --rfc-email "--date=@${seconds}" OUTPUT_VARIABLE date
                OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)

# add_documents(ROOT PACKAGE [CONTENT…]): with the notices of these contents.
function(add_documents root package)
  set(documents "${root}/usr/share/doc/${package}")
  file(MAKE_DIRECTORY "${documents}")
  configure_file("${here}/copyright" "${documents}/copyright" COPYONLY)
  configure_file("${here}/changelog.in" "${documents}/changelog.Debian" @ONLY)
  configure_file("${CPACK_ROLLCALL_SOURCE}/CHANGELOG.md" "${documents}/changelog" COPYONLY)
  file(CHMOD "${documents}/copyright" "${documents}/changelog.Debian" "${documents}/changelog"
       PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
  run(gzip -9n "${documents}/changelog.Debian" "${documents}/changelog")
  if(ARGN)
    write_notices("${documents}" ${ARGN})
  endif()
endfunction()

# --- rollcall ----------------------------------------------------------------------------------
set(root "${CPACK_TEMPORARY_DIRECTORY}/rollcall")
if(CPACK_ROLLCALL_STATIC)
  add_documents("${root}" rollcall program static)
  # What `rollcall cluster up` copies to other hosts.
  install_static(rollcall "${root}/usr/libexec/rollcall/rollcall-static")
  file(INSTALL "${here}/lintian-overrides" DESTINATION "${root}/usr/share/lintian/overrides" RENAME rollcall)
else()
  add_documents("${root}" rollcall program)
endif()
file(INSTALL "${here}/../systemd/rollcall.service" DESTINATION "${root}/lib/systemd/system")
file(INSTALL "${here}/../systemd/no-sandbox.conf" DESTINATION "${root}/usr/lib/rollcall")
file(INSTALL "${here}/default" DESTINATION "${root}/etc/default")
file(RENAME "${root}/etc/default/default" "${root}/etc/default/rollcall")
file(INSTALL "${here}/after-upgrade" DESTINATION "${root}/usr/lib/rollcall" USE_SOURCE_PERMISSIONS)
# The manual, and the files that it refers to, at their paths in the source tree so that links work.
set(documents "${root}/usr/share/doc/rollcall")
foreach(path README.md SECURITY.md PROTOCOL.md docs deploy/grafana deploy/prometheus/rollcall.rules.yml
             examples/nginx/upstreams.py)
  cmake_path(GET path PARENT_PATH parent)
  file(INSTALL "${CPACK_ROLLCALL_SOURCE}/${path}" DESTINATION "${documents}/${parent}")
endforeach()
file(CHMOD "${documents}/examples/nginx/upstreams.py"
     PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
file(RENAME "${root}/usr/share/zsh/site-functions" "${root}/usr/share/zsh/vendor-completions")
run(gzip -9n "${root}/usr/share/man/man1/rollcall.1")

# --- rollcall-lab ------------------------------------------------------------------------------
set(root "${CPACK_TEMPORARY_DIRECTORY}/lab")
add_documents("${root}" rollcall-lab lab)
file(INSTALL "${CPACK_ROLLCALL_SOURCE}/examples/scenarios" DESTINATION "${root}/usr/share/doc/rollcall-lab/examples")
file(WRITE "${root}/usr/share/man/man1/rollcall-lab.1" ".so man1/rollcall.1\n")
run(gzip -9n "${root}/usr/share/man/man1/rollcall-lab.1")

# --- librollcall1 and python3-rollcall ---------------------------------------------------------
add_documents("${CPACK_TEMPORARY_DIRECTORY}/shared" librollcall1 library)
add_documents("${CPACK_TEMPORARY_DIRECTORY}/python" python3-rollcall)
file(GLOB examples "${CPACK_ROLLCALL_SOURCE}/examples/python/*.py")
file(INSTALL ${examples} DESTINATION "${CPACK_TEMPORARY_DIRECTORY}/python/usr/share/doc/python3-rollcall/examples")

# --- librollcall-dev ---------------------------------------------------------------------------
set(root "${CPACK_TEMPORARY_DIRECTORY}/library")
add_documents("${root}" librollcall-dev library)
file(GLOB examples "${CPACK_ROLLCALL_SOURCE}/examples/*.c*")
file(INSTALL ${examples}
     DESTINATION "${root}/usr/share/doc/librollcall-dev/examples")
file(GLOB archives "${root}/usr/lib/*.a")
run(strip --strip-debug --remove-section=.comment --remove-section=.note --enable-deterministic-archives
    ${archives})

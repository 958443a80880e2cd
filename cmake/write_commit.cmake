# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# cmake -DSOURCE=DIR -DOUTPUT=FILE [-DCOMMIT=TEXT] -P write_commit.cmake
#
# Writes the source file of rollcall::build_commit(). It runs in every build, because a new commit does not
# make CMake configure again, and it touches the file only if the text has changed.
cmake_minimum_required(VERSION 4.4)

# `git archive` puts the commit here (.gitattributes).
set(hash "$Format:%H$")
set(changes "")
# Without a .git of its own, git would name the commit of a project that contains these sources.
if(NOT hash MATCHES "^[0-9a-f]+$" AND EXISTS "${SOURCE}/.git")
  set(git git --no-optional-locks -C "${SOURCE}")
  execute_process(COMMAND ${git} rev-parse HEAD
                  OUTPUT_VARIABLE hash OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  execute_process(COMMAND ${git} status --porcelain --untracked-files=no OUTPUT_VARIABLE changes ERROR_QUIET)
endif()

if(NOT "${COMMIT}" STREQUAL "")
  if(NOT COMMIT MATCHES "^[0-9A-Za-z.+_-]+$")
    message(FATAL_ERROR "ROLLCALL_COMMIT: found '${COMMIT}'; allowed: letters, digits and .+_-")
  endif()
elseif(hash MATCHES "^[0-9a-f]+$")
  string(SUBSTRING "${hash}" 0 12 COMMIT)
  if(NOT changes STREQUAL "")
    string(APPEND COMMIT "-dirty")
  endif()
else()
  set(COMMIT unknown)
endif()

file(CONFIGURE OUTPUT "${OUTPUT}" @ONLY CONTENT [[
#include "base/version.hpp"

std::string_view rollcall::build_commit() {
  return "@COMMIT@";
}
]])
